/** `postgres`, which defines a node, and the program of that node. */
import { dirname } from "node:path"
import * as Effect from "effect/Effect"
import { type Events, expectIn, facts, SqlStatement } from "#kit"
import { callerOf, outsideSandbox } from "#world"
import { ServerNode } from "../node/server-node.ts"
import { projectRoot } from "../node/source-files.ts"
import { Connections } from "../tcp.ts"
import { Lockstep, writingFunctionsOf } from "./lockstep.ts"
import { Template } from "./server.ts"
import { accept } from "./session.ts"
import { resultOf } from "./setup.ts"
import { postgresError } from "./supervisor.ts"

/** The options of `postgres`. */
export interface PostgresOptions {
  /**
   * What creates the initial state of every run: SQL, the output of `pg_dump`, or a function. Each string of an array runs in its own
   * transaction, like a migration. A function receives a connection URL, runs once outside the simulation, and has 60 s.
   */
  readonly setup?: string | readonly string[] | ((url: string) => unknown)
  /**
   * Queries on the committed state, by name. They run at the start and after each transaction. If the rows of one have changed, the
   * node records them as an array of JSON objects, which invariants read with `facts(name)`.
   */
  readonly watch?: Readonly<Record<string, string>>
  /** The node's host names besides its id, such as `db.example.com`. */
  readonly hosts?: readonly string[]
  /** The simulated TCP port. Default: 5432. */
  readonly port?: number
  /** How often the server probes whether a client still has its connection, in milliseconds. Default: 5000. */
  readonly keepAliveMillis?: number
  /** Whether generated faults may crash or stop the server. Default: true. */
  readonly crashes?: boolean
}

/** Emits each statement that a Postgres node completes, or that starts to wait. The texts are those of reports. */
export const statements: Events<{ readonly connection: string; readonly sql: string; readonly result: string }> =
  facts(SqlStatement)

/** The templates of this process. Nodes with the same SQL share one. */
const templates = new Map<string, Template>()

const notSetUp = "setup is a function, which a synchronous run cannot wait for; use holds, breaks or the command"

const isText = (value: unknown): boolean => typeof value === "string"

/**
 * Defines a node of `defineNodeSystem` that is a real Postgres server. Drivers connect to the node's name, with any user, password
 * and database name. The first run starts a temporary server from the `initdb` of this machine. It throws a `DefinitionError` if
 * Postgres 14 or newer is not installed, or if `setup` or a query of `watch` fails.
 *
 * @example
 * const db = postgres({
 *   setup: "CREATE TABLE accounts (name text PRIMARY KEY, balance int)",
 *   watch: { total: "SELECT sum(balance) FROM accounts" },
 * })
 */
export const postgres = (options: PostgresOptions = {}): ServerNode => {
  const expect = expectIn("postgres")
  expect(typeof options === "object", 'the argument must be an object, such as { setup: "CREATE TABLE …" }')
  const { setup = [], watch = {}, hosts, port = 5432, keepAliveMillis = 5000, crashes = true, ...others } = options
  const [unknown] = Object.keys(others)
  expect(
    unknown === undefined,
    `unknown option "${unknown}"; expected setup, watch, hosts, port, keepAliveMillis or crashes`,
  )
  /** The SQL of `setup`. For a function, it is known after `setUp`. */
  let scripts: readonly string[] | Error = typeof setup === "function" ? postgresError(notSetUp) : [setup].flat()
  expect(
    scripts instanceof Error || scripts.every(isText),
    "setup must be SQL as a string, an array of such strings, or a function that receives a connection URL",
  )
  expect(!String(setup).startsWith("PGDMP"), "setup is a dump in the custom format; use pg_dump --format=plain")
  expect(typeof watch === "object" && Object.values(watch).every(isText), "watch must map names to SQL queries")
  expect(Number.isInteger(port) && keepAliveMillis > 0, "port and keepAliveMillis must be positive numbers")

  const file = callerOf(postgres)
  let known: Template | undefined
  const template = (): Template => {
    if (known !== undefined) return known
    const [sql, key] = [scripts, JSON.stringify([scripts, watch])]
    if (sql instanceof Error) throw sql
    known = templates.get(key) ?? outsideSandbox(() => new Template(sql, watch))
    templates.set(key, known)
    return known
  }
  return new ServerNode({
    hosts,
    ...(typeof setup === "function" && {
      setUp: async (given) => {
        const result = given ?? resultOf(setup, projectRoot(dirname(file ?? "")))
        scripts = await Promise.all([result]).catch((error: Error) => error)
        return scripts instanceof Error ? undefined : scripts[0]
      },
    }),
    prepare: template,
    nondeterminism: () => {
      const suspect = known?.suspect
      return suspect && `\`${suspect}\` in SQL is the likely cause, because its result depends on the real machine`
    },
    atomicFunctions: writingFunctionsOf,
    role: {
      crashes,
      program: Effect.fnUntraced(function* ({ id }) {
        const node = yield* Lockstep.boot(id, template(), watch)
        const { ports } = yield* Connections.own
        ports.set(port, (connection) => {
          connection.keepAlive(keepAliveMillis)
          accept(node, connection)
        })
        return yield* Effect.onInterrupt(Effect.never, () => Effect.sync(() => node.shutDown()))
      }),
    },
  })
}
