/** The choices and parameters of an outline, in the shape that systems have. */
import { type Expect, expectKnown } from "./mistakes.ts"
import type { Designs, PairOutline, Parameter } from "./outline.ts"
import type { Choice, DesignValue, Pair, ParameterRange } from "./system.ts"

export const choicesOf = (
  designs: Designs,
  invariants: readonly string[],
  expect: Expect,
): Readonly<Record<string, Choice>> =>
  Object.fromEntries(
    Object.entries(designs).map(([name, { description = `${name}?`, values, default: given }]): [string, Choice] => {
      const usual = given ?? (Object.keys(values)[0] as string)
      expectKnown(expect, `designs.${name}.default`, usual, Object.keys(values))
      const told = Object.entries(values).map(([value, what]): [string, DesignValue] => {
        const {
          description,
          breaks = [],
          unspecified = [],
          aliases,
        } = typeof what === "string" ? { description: what } : what
        for (const each of [...breaks, ...unspecified])
          expectKnown(expect, `designs.${name}.${value}`, each, invariants)
        return [value, { description, breaks, unspecified, ...(aliases && { aliases }) }]
      })
      const sound = told.find(([value]) => value === usual)?.[1].breaks ?? []
      expect(
        sound.length === 0,
        `designs.${name}.default is ${usual}, which violates ${sound.join(", ")}; the default must be a correct design`,
      )
      return [name, { description, default: usual, values: Object.fromEntries(told) }]
    }),
  )

/** Pairs break what their values break by themselves, and what they say. */
export const pairsOf = (
  pairs: readonly PairOutline<Designs>[],
  choices: Readonly<Record<string, Choice>>,
  invariants: readonly string[],
  expect: Expect,
): readonly Pair[] =>
  pairs.map(({ values, breaks = [], unspecified = [] }, nth) => {
    const where = `pairs[${nth}]`
    const alone = Object.entries(values as Readonly<Record<string, string>>).map(([name, value]) => {
      expectKnown(expect, where, name, Object.keys(choices))
      const known = choices[name]?.values ?? {}
      expectKnown(expect, `${where}.values.${name}`, value, Object.keys(known))
      return known[value] as DesignValue
    })
    for (const each of [...breaks, ...unspecified]) expectKnown(expect, where, each, invariants)
    const all = (own: readonly string[], field: "breaks" | "unspecified") => [
      ...new Set([...own, ...alone.flatMap((value) => value[field] ?? [])]),
    ]
    const broken = all(breaks, "breaks")
    return {
      values: values as Readonly<Record<string, string>>,
      breaks: broken,
      unspecified: all(unspecified, "unspecified").filter((each) => !broken.includes(each)),
    }
  })

export const parametersOf = (
  parameters: Readonly<Record<string, Parameter>>,
  expect: Expect,
): Readonly<Record<string, ParameterRange>> =>
  Object.fromEntries(
    Object.entries(parameters).map(([name, { description = name, min, max, default: usual = min }]) => {
      expect(min <= max, `parameters.${name} has min ${min} above max ${max}`)
      expect(min <= usual && usual <= max, `parameters.${name}.default is ${usual}, not between ${min} and ${max}`)
      return [name, { description, min, max, default: usual }]
    }),
  )
