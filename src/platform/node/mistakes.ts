/** Errors in the terms of `defineNodeSystem`. Those of `defineSystem` would name its own fields, and Schemas, which such a system does not have. */
import * as Schema from "effect/Schema"
import { type DefinitionCheck, fieldsOf, findNonJson } from "#simulator/kit"
import { cycleIn } from "#simulator/world"

/** The names of all fields of the type `A`. The compiler keeps the list complete. */
export const fieldNames = <A>(fields: NoInfer<Readonly<Record<keyof A, 1>>>): readonly string[] => Object.keys(fields)

/**
 * Refuses a field that is not `documented`. A system and a role may also have those that they pass on to `defineSystem`. The fields of a
 * server, such as `postgres()`, are called options.
 */
export const expectKnownFields = (
  given: object,
  kind: "system" | "role" | "server",
  documented: readonly string[],
  where: string,
  expect: DefinitionCheck,
): void => {
  const known = kind === "server" ? documented : [...documented, ...Object.keys(fieldsOf({})[kind])]
  const [unknown] = Object.entries(given).find(([name, value]) => value !== undefined && !known.includes(name)) ?? []
  const names = documented.join(", ")
  const [noun, expected] = kind === "server" ? ["option", names.replace(/, (?=\w+$)/, " or ")] : ["field", names]
  expect(unknown === undefined, `unknown ${noun} "${unknown}"${where && ` in ${where}`}; expected ${expected}`)
}

const isJson = Schema.is(Schema.Json)

/** What to do about a value that JSON lacks, by its description. */
const remedies = [
  [/^(NaN|-?Infinity)$/, "use finite numbers, as in fc.double({ noNaN: true, noDefaultInfinity: true })"],
  [/^undefined$/, "use null, as in fc.constant(null)"],
  [/^a Date$/, "use a string, as in fc.date({ noInvalidDate: true }).map((date) => date.toISOString())"],
  [/^-?\d+n$/, "use a string, as in fc.bigInt().map(String)"],
] as const

/** Refuses the input of a call unless it is a JSON value. */
export const expectJsonInput = (name: string, input: unknown, expect: DefinitionCheck): void => {
  // The codec of the call explains a cycle.
  if (isJson(input) || cycleIn(input) !== undefined) return
  const [path, [what]] = findNonJson(input, []) ?? [[], ["not plain data"]]
  const [, remedy = "convert it to arrays and plain objects"] = remedies.find(([pattern]) => pattern.test(what)) ?? []
  const found = path.length === 0 ? `is ${what}` : `has ${what} at ${path.join(".")}`
  expect(false, `an input of calls.${name} ${found}, but it must be a JSON value; ${remedy}`)
}
