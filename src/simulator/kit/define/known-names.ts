/** The parameters and the design as a user's callbacks get them. An unknown name throws, because undefined could turn a violation into a pass. */
import { formatUnknownName } from "#simulator/text"
import { callSiteHere } from "#simulator/world"
import { DefinitionError } from "./errors.ts"

/** Promises and `JSON.stringify` look for these on any object. */
const probes = ["then", "toJSON"]

let mistake: string | undefined

/** Calls `work`, and throws if that has read an unknown name or has called `refuseInRun`. A program may catch the first error, or restart after it. */
export const refuseUnknownNames = (system: string, work: () => void): void => {
  mistake = undefined
  work()
  if (mistake !== undefined) throw new DefinitionError(`${system}: ${mistake}`)
}

/** Refuses the definition from inside a program, whose own error would count as a defect of the system. */
export const refuseInRun = (problem: string, site = ""): never => {
  mistake ??= `${problem}${site && ` (at ${site})`}`
  throw new DefinitionError(problem)
}

/** Returns a function that copies values. Only the prototype of a copy is a proxy, so a known name costs nothing. */
const strict = (noun: string) => {
  const prototype = new Proxy(
    {},
    {
      get: (plain, name, values) => {
        if (name in plain || typeof name === "symbol" || probes.includes(name)) return Reflect.get(plain, name)
        return refuseInRun(formatUnknownName(name, Object.keys(values), noun), callSiteHere())
      },
    },
  )
  return <A extends object>(values: A): A => Object.setPrototypeOf({ ...values }, prototype)
}

export const strictParameters = strict("parameter")
export const strictDesign = strict("design choice")
