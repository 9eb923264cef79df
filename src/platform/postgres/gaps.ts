/**
 * What the Postgres node cannot honour. No gap may decide a verdict, so each is refused in one of three ways, as early as possible:
 *
 * - If `setup` has it, the definition fails in one line.
 * - If a statement has it, the client gets an error, and the verdict names the gap.
 * - If no statement can fail in its place, the run ends without a verdict.
 */

export interface Gap {
  readonly name: string
  /** What the user can do about it. */
  readonly instead: string
  /** Matches the errors that the server itself sends because of the gap. */
  readonly error?: RegExp
}

export const gaps = {
  promotion: { name: "pg_promote()", instead: "set promotable on the replica, and use the fault promote" },
  logicalReplication: {
    name: "logical replication (change data capture)",
    instead: "let the program poll a table or use LISTEN",
    error:
      /logical decoding requires "?wal_level|replication slots can only be used if "?wal_level|^a replication connection|to create subscription/,
  },
  outside: {
    name: "a real file, program or server in SQL",
    instead: "use COPY with STDIN or STDOUT, or let setup replace the function or the foreign table by a local one",
    error:
      /to COPY (?:to|from) (?:a file|or from an external)|^foreign-data wrapper .* has no handler|for function lo_(?:im|ex)port$|^absolute path not allowed|^path must be in or below|^reference to parent directory/,
  },
  superuser: { name: "a statement that needs a superuser", instead: "move it to setup" },
} as const satisfies Readonly<Record<string, Gap>>

export type GapKey = keyof typeof gaps

/** The errors of missing rights that a real superuser would not get, even after SET ROLE. */
export const needsSuperuser =
  /superuser|^must be (?:member of|able to SET) role|^permission denied (?:for language|to (?:set|create (?!extension)|alter|grant))|^access to library/i

const marker = "not simulated: "

/** A statement of PL/pgSQL that fails because of a gap. `subject` is an SQL expression for what the program has used. */
export const refusing = (gap: GapKey, subject: string): string =>
  `raise feature_not_supported using message = ${subject} || ' cannot be used in a simulation', hint = '${marker}${gap}';`

/** The gap that has caused an error of the server, if any. */
export const gapOf = ({ M: message = "", H: hint }: Readonly<Record<string, string | undefined>>): Gap | undefined =>
  Object.entries<Gap>(gaps).find(([key, { error }]) => hint === marker + key || error?.test(message))?.[1]
