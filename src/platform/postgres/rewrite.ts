/** Rewrites the parts of a statement that cannot be replaced in the catalog: keywords for the time, settings, and names of databases. */
import { withoutLiterals } from "./commit.ts"
import { refusing } from "./gaps.ts"
import { anyTimeout, isValidTimeout, requestCode, type Timeout, timeKeywords, timeouts } from "./overrides.ts"

const identifier = String.raw`(?:"(?:[^"]|"")+"|[\w$\x80-\uffff]+)`
const timeoutValue = String.raw`'[^']*'|-?\d+|(?!default\b)[a-z]+(?=\s*(?:;|$))`
const createDatabase = String.raw`\bcreate\s+database\s+(?<created>${identifier})[^;]*`

/** The settings with which the server would wait for a standby that it cannot have, run a program, or connect to another server. */
const refusedSettings = String.raw`synchronous_standby_names|\w+_command|archive_library|primary_conninfo`

/** What `rewrite` may replace, followed by what it skips: the SET of an UPDATE, comments and quoted names. */
const tokens = new RegExp(
  [
    String.raw`(?<!\.|\bas\s+)\b(?<keyword>current_catalog|${Object.keys(timeKeywords).join("|")})\b(?<precision>\s*\()?`,
    String.raw`\b(?<command>(?:set(?:\s+local|\s+session)?|reset|show)\s+)"?(?<timeout>${anyTimeout})\b"?(?=(?:\s*(?:=|to)\s*(?<value>${timeoutValue}))?)`,
    createDatabase,
    String.raw`\b(?<database>alter\s+database\s+|(?:on|in)\s+database\s+(?=${identifier}\s+(?:to|from|is|set|reset)\b))${identifier}`,
    String.raw`\b(?<catalog>(?:from|join)\s+)(?:"?pg_catalog"?\.)?(?:pg_database\b|"pg_database")`,
    String.raw`\balter\s+system\s+set\s+"?(?<refused>${refusedSettings})"?\s*(?:=|to\b)(?!\s*(?:''(?!')|default\b))(?:[^;']|'[^']*')*`,
    String.raw`(?<commit>\bcommit(?<=(?:;|\b(?:begin|then|else|loop))(?:\s|--.*\n|/\*[^*]*\*/)*commit)(?:\s+and\s+(?:no\s+)?chain)?\s*;)`,
    String.raw`(?<before>\b(?:as|do|plpgsql)\s*)?(?<string>\be'(?:[^'\\]|\\[^]|'')*'|(?:'[^']*')+|(?=\$)(?<=^|[^\w$]|\b(?:as|do|plpgsql))(?<quote>\$(?:[a-z_]\w*)?\$)[^]*?\k<quote>)`,
    String.raw`\bupdate\s+(?:[\w."]+\s+){0,3}set\b|--.*|/\*[^]*?\*/|"[^"]*"`,
  ].join("|"),
  "gi",
)

const escapes: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", "\\": "\\", "'": "'" }

/** Applies `change` to the text of a string constant. It stays as it is if it has a rare escape, such as a code point. */
const changeString = (string: string, change: (text: string) => string): string => {
  const [quote] = /^\$\w*\$/.exec(string) ?? []
  if (quote !== undefined) return quote + change(string.slice(quote.length, -quote.length)) + quote
  const hasEscapes = !string.startsWith("'")
  let isKnown = true
  const text = string.slice(hasEscapes ? 2 : 1, -1).replace(hasEscapes ? /['\\](.)/gs : /'(')/g, (_, letter) => {
    isKnown &&= letter in escapes
    return escapes[letter] ?? letter
  })
  const changed = change(text)
  return changed === text || !isKnown ? string : `'${changed.replaceAll("'", "''")}'`
}

/** A sleep of NaN seconds takes no time. The node reads the committed state while the backend waits in it. */
const pause = "perform pg_catalog.snowglobe_sleep('NaN');"

/** What CREATE DATABASE becomes. */
export const noOperation = "do 'begin end'"

/**
 * Where SQL is: in a request, in the body of a function, in a body with dynamic SQL, or in a string of such a body. That string may be
 * a piece of a statement or a message, so only its keywords and timeouts change.
 */
type Place = "request" | "body" | "dynamic body" | "piece"

const placeOf = (body: string): Place => (/\bexecute\b/i.test(withoutLiterals(body)) ? "dynamic body" : "body")

/** Whether a string after this code is a message or a value, and so no piece of dynamic SQL. */
const isData = (before: string): boolean => {
  const statement = withoutLiterals(before).split(";").at(-1) ?? ""
  return /\b(?:raise|return|insert|update|delete)\b/i.test(statement) && !/\bexecute\b/i.test(statement)
}

type OnSet = (name: Timeout, value: string) => void

const rewriteIn = (place: Place, sql: string, onSet?: OnSet): string =>
  sql.replace(tokens, (text: string, ...rest: unknown[]) => {
    const groups = rest.at(-1) as Readonly<Record<string, string | undefined>>
    const offset = rest.at(-3) as number
    const { keyword, precision, command, timeout, value, before, string } = groups
    if (keyword !== undefined) return `"${keyword.toLowerCase()}"${precision ?? "()"}`
    if (timeout !== undefined) {
      if (value !== undefined && !isValidTimeout(value.replaceAll("'", ""))) return text
      const name = timeout.toLowerCase() as Timeout
      if (value !== undefined) onSet?.(name, value)
      return /^show/i.test(text) ? `select current_setting('${name}') as ${name}` : `${command}snowglobe.${name}`
    }
    if (place === "piece") return text
    // The body of a DO runs now, and that of a function does not.
    if (string !== undefined && before !== undefined)
      return (
        before + changeString(string, (body) => rewriteIn(placeOf(body), body, /^as/i.test(before) ? undefined : onSet))
      )
    // A single word in lower case is more likely a name, such as a key of JSON.
    if (string !== undefined && place === "dynamic body" && !/^'[a-z_]*'$/.test(string))
      return isData(sql.slice(0, offset)) ? text : changeString(string, (piece) => rewriteIn("piece", piece))
    // The second COMMIT lets the next statement still choose its isolation level.
    if (groups.commit !== undefined && place !== "request") return `${text} ${pause} ${text}`
    if (groups.created !== undefined) return noOperation + text.replace(/[^\n]+/g, "")
    if (groups.database !== undefined) return `${groups.database}postgres`
    if (groups.catalog !== undefined) return `${groups.catalog}information_schema.pg_database`
    if (groups.refused !== undefined) return `do $$ begin ${refusing(`'${groups.refused.toLowerCase()}'`)} end $$`
    return text
  })

/** Rewrites a request, with the bodies of its functions. `onSet` receives each timeout that is set. */
export const rewrite = (sql: string, onSet?: OnSet): string => rewriteIn("request", sql, onSet)

/** The command tag that makes the node drop the responses of a pause: its own tag, a warning, and the tag of its COMMIT. */
export const pauseTag = "PAUSE"

/** The body of a function in standard SQL has an END of its own. */
const middleCommits =
  /\b(?=(?:commit|end)\b)(?<=(?:^|;)\s*)(?:commit|(?<!\bbegin\s+atomic\b.*)end)(?:\s+work|\s+transaction)?(?:\s+and\s+(?:no\s+)?chain)?\s*;(?=[\s;]*\w)/gis

/** Adds a pause after each COMMIT in the middle of a simple query. */
export const withPauses = (sql: string): string =>
  [...withoutLiterals(sql).matchAll(middleCommits)].reduceRight((text, { 0: commit, index }) => {
    const end = index + commit.length
    const tag = `raise info using errcode = '${requestCode}', message = 'tag', detail = '${pauseTag}';`
    return `${text.slice(0, end)} do $$ begin ${pause} ${tag} end $$; ${commit}${text.slice(end)}`
  }, sql)

/** The statements of a request that create a database. */
export const creationsIn = (sql: string): readonly string[] =>
  /\bcreate\s+database\b/i.test(sql)
    ? [...sql.matchAll(tokens)].flatMap((match) => (match.groups?.created ? match[0] : []))
    : []

const databaseMentions = new RegExp(`${createDatabase}|datname"?\\)?\\s*=\\s*(?:lower\\()?'(?<sought>[^']+)'`, "gi")

/** The databases that a statement creates, or looks up in `pg_database`. */
export const databasesIn = (sql: string): readonly string[] =>
  Array.from(sql.matchAll(databaseMentions), ([, created = "", sought]) =>
    created.startsWith('"') ? created.slice(1, -1).replaceAll('""', '"') : (sought ?? created.toLowerCase()),
  )

const timeoutOption = new RegExp(String.raw`(?<=-c\s*|--)(?:${anyTimeout})=((?:\\.|\S)*)`, "g")

/** Renames a parameter of a startup message if it is a timeout, and the timeouts in the value of `options`. */
export const renameTimeouts = (name: string, value: string): readonly [string, string] => {
  if (Object.hasOwn(timeouts, name)) return [isValidTimeout(value) ? `snowglobe.${name}` : name, value]
  const rename = (option: string, given: string) =>
    isValidTimeout(given.replaceAll("\\", "")) ? `snowglobe.${option}` : option
  return [name, value.replace(timeoutOption, rename)]
}

/**
 * What is not replaced: time keywords inside strings, statistics, sizes, samples, and encryption with random
 * padding.
 */
const notReplaced =
  /(?<!["'])\b(?:current_(?:date|time|timestamp)|localtime(?:stamp)?|pg_stat(?:io)?_(?!activity|replication\b|wal_receiver)\w+|pg_\w+_size|pg_switch_wal|pg_replication_slots|pg_(?:control|ls|read)_\w+|pg_settings|pg_conf_load_time|explain\W+analy[sz]e|tablesample|array_(?:shuffle|sample)|pgp_\w+_encrypt\w*)\b/i

/** The part of a rewritten statement whose result may differ between two runs of the same input, if any. */
export const nondeterminismIn = (rewritten: string): string | undefined => notReplaced.exec(rewritten)?.[0]
