/** Errors in the terms of `defineNodeSystem`. Those of `defineSystem` would name its own fields, and Schemas, which such a system does not have. */
import * as Schema from "effect/Schema"
import { type DefinitionCheck, fieldsOf, findNonJson } from "#simulator/kit"
import { cycleIn } from "#simulator/world"

/** Refuses a field that is neither one of the `documented` ones, nor passed on to a `kind` of `defineSystem`. */
export const expectKnownFields = (
  given: object,
  kind: "system" | "role",
  documented: readonly string[],
  where: string,
  expect: DefinitionCheck,
): void => {
  const known = [...documented, ...Object.keys(fieldsOf({})[kind])]
  const [unknown] = Object.entries(given).find(([name, value]) => value !== undefined && !known.includes(name)) ?? []
  expect(
    unknown === undefined,
    `unknown field "${unknown}"${where && ` in ${where}`}; expected ${documented.join(", ")}`,
  )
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
