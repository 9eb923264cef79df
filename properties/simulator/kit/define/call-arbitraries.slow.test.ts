/** Every generated or shrunk value satisfies its Schema, for Effect's checks alone and in pairs. */
import * as Schema from "effect/Schema"
import type * as SchemaAST from "effect/SchemaAST"
import { describe, expect, it } from "vitest"
import { DefinitionError } from "#simulator/kit"
import { drawValues } from "#simulator/run"
import { arbitraryOf } from "../../../../src/simulator/kit/define/call-arbitraries.ts"

type Check = SchemaAST.Check<never>

const bounds: readonly Check[] = [
  Schema.isInt(),
  Schema.isFinite(),
  Schema.isBetween({ minimum: 0, maximum: 5 }),
  Schema.isBetween({ minimum: -1, maximum: 1, exclusiveMinimum: true, exclusiveMaximum: true }),
  ...[Schema.isGreaterThan, Schema.isGreaterThanOrEqualTo, Schema.isLessThan, Schema.isLessThanOrEqualTo].flatMap(
    (check) => [-1e12, -0.5, -0, 0, 2.5, 5, 1e12].map((limit) => check(limit)),
  ),
]
const numbers = [
  ...bounds,
  Schema.isInt32(),
  Schema.isUint32(),
  Schema.isMultipleOf(3),
  Schema.makeFilter((n: number) => n % 2 === 1, { expected: "odd", arbitraryConstraint: { number: "integer" } }),
]
const lengths: readonly Check[] = [
  Schema.isNonEmpty(),
  Schema.isBetweenLength(2, 4),
  ...[0, 3, 20].flatMap((length) => [Schema.isMinLength(length), Schema.isMaxLength(length)]),
]
const strings = [
  ...lengths,
  ...[Schema.isTrimmed, Schema.isUppercased, Schema.isLowercased, Schema.isCapitalized, Schema.isUncapitalized].map(
    (check) => check(),
  ),
  ...[Schema.isStartingWith, Schema.isEndingWith, Schema.isIncluding].map((check) => check("a")),
  Schema.isPattern(/^[a-c]+$/),
  Schema.isUUID(),
  Schema.isBase64(),
  Schema.isMinCodePoints(3),
  Schema.isMaxCodePoints(3),
]
const arrays = [...lengths, Schema.isUnique()]

const checked = (base: Schema.Top, checks: readonly Check[]) =>
  checks
    .flatMap((one) => [[one], ...checks.map((other) => [one, other])])
    .map((all) => ({
      name: all.map(({ annotations }) => annotations?.expected).join(" and "),
      schema: base.check(...(all as [SchemaAST.Check<unknown>])),
    }))

/** Some generated values, and the candidates for shrinking them. It is empty if the Schema is refused. */
const valuesOf = ({ ast }: Schema.Top): readonly unknown[] => {
  try {
    const arbitrary = arbitraryOf(ast, {}, "calls.put")
    const values = drawValues(arbitrary, { seed: 1, numRuns: 15 })
    const shrinkable = values.slice(0, 3).filter((value) => arbitrary.canShrinkWithoutContext(value))
    return [
      ...values,
      ...shrinkable.flatMap((each) => [...arbitrary.shrink(each, undefined)].slice(0, 20).map(({ value }) => value)),
    ]
  } catch (error) {
    expect(error).toBeInstanceOf(DefinitionError)
    expect((error as Error).message).toMatch(/^no value can be generated for calls\.put; .*$/)
    return []
  }
}

describe("a generated value", () => {
  it.each<[string, Schema.Top, readonly Check[]]>([
    ["numbers", Schema.Number, numbers],
    ["integers", Schema.Int, bounds],
    ["strings", Schema.String, strings],
    ["arrays", Schema.Array(Schema.Int), arrays],
    ["tuples", Schema.Tuple([Schema.Int, Schema.optionalKey(Schema.Int)]), [...arrays, Schema.isMaxLength(1)]],
    ["unions", Schema.Literals(["", "a", "abcd"]), lengths],
  ])("satisfies the checks of %s, unless they are refused in one line", (_, base, checks) => {
    for (const { name, schema } of checked(base, checks))
      expect(
        valuesOf(schema).filter((value) => !Schema.is(schema)(value)),
        name,
      ).toEqual([])
  })

  it.each<[string, Schema.Top, readonly Check[], readonly unknown[]]>([
    ["numbers", Schema.Number, bounds, [-2e12, -1e12, -1, -0.5, 0, 1, 2.5, 3, 5, 6, 1e12, 2e12]],
    ["arrays", Schema.Array(Schema.Int), arrays, [0, 1, 3, 20].map((length) => [...Array(length).keys()])],
  ])("exists for bounds on %s that an example satisfies", (_, base, checks, examples) => {
    for (const { name, schema } of checked(base, checks))
      if (examples.some((each) => Schema.is(schema)(each))) expect(valuesOf(schema), name).not.toEqual([])
  })

  it("shrinks to the tightest of several bounds", () => {
    expect(valuesOf(Schema.Int.check(Schema.isGreaterThan(2.5), Schema.isGreaterThan(0)))).toContain(3)
  })
})

it("names the field whose checks contradict each other", () => {
  const { ast } = Schema.Struct({ price: Schema.Int.check(Schema.isGreaterThan(1), Schema.isLessThan(2)) })
  expect(() => arbitraryOf(ast, {}, "calls.put")).toThrow("for calls.put.price;")
})
