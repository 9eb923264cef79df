/** Every argument of a public function has a shape. The test spoils each part of a valid call, and expects a refusal in one line. */
import { inspect } from "node:util"
import { Effect, Schema } from "effect"
import * as snowglobe from "snowglobe"
import { defineNodeSystem } from "snowglobe/node"
import { expect, it } from "vitest"
import { DefinitionError } from "#simulator/kit"
import { subjectShape } from "#simulator/run"
import { ServerNode } from "../../../../src/platform/node/server-node.ts"
import { publicModules, supportingTypes } from "../../../tools/docs/api.ts"
import { examples, instances, Whole } from "./public-functions.fixtures.ts"

type Callable = (...given: unknown[]) => unknown

/** Effect's Schemas, groups, services and errors are functions too. */
const isOwnFunction = (value: unknown): value is Callable =>
  typeof value === "function" &&
  !(Schema.isSchema(value) || Effect.isEffect(value) || "requests" in value || value.prototype instanceof Error)

const modules = publicModules()
const entries = [...modules.flatMap(({ exports }) => exports), ...supportingTypes(modules)]
const functions = new Map<string, Callable>()
for (const { name: module, exports } of modules) {
  const values = Reflect.get(snowglobe, module) ?? (await import(module))
  for (const { name } of exports) {
    const value = values[name.replace(/.*\./, "")]
    if (isOwnFunction(value)) functions.set(name, value)
  }
}

const isLiteral = (value: unknown): value is object =>
  Array.isArray(value) || (value instanceof Object && Object.getPrototypeOf(value) === Object.prototype)

const unwrapped = (value: unknown): unknown => {
  if (value instanceof Whole) return value.value
  if (Array.isArray(value)) return value.map(unwrapped)
  if (!isLiteral(value)) return value
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, unwrapped(each)]))
}

/** Some fields are checked when they are first needed, so this also uses a definition. */
const use = (made: unknown): unknown => {
  if (made instanceof ServerNode)
    return defineNodeSystem({ name: "a", description: "", nodes: { made }, invariants: () => ({}) })
  return subjectShape.test(made) && snowglobe.scenarioOf(made as snowglobe.Scenario).script(1)
}

const call = (name: string, example: unknown): unknown => {
  const given = unwrapped(example) as unknown[]
  const own = functions.get(name)
  if (own !== undefined) return /^class\b/.test(`${own}`) ? Reflect.construct(own, given) : own(...given)
  const dot = name.lastIndexOf(".")
  return Reflect.get(instances, name.slice(0, dot))[name.slice(dot + 1)](...given)
}

const typo = { typo: Number.NaN }
const junk = [Number.NaN, [Number.NaN], typo, Promise.resolve(), new Map()]

/** Each copy of an object or a list in which one part is junk, or has an unknown field. */
function* spoiled(parent: object, path: string): Generator<readonly [change: string, copy: unknown]> {
  for (const [key, part] of Object.entries(parent)) {
    if (part instanceof Whole && part.isFree) continue
    const replaced = (value: unknown) => Object.assign(Array.isArray(parent) ? [] : {}, parent, { [key]: value })
    for (const value of junk) yield [`${path}.${key} = ${inspect(value)}`, replaced(value)]
    if (!isLiteral(part)) continue
    if (!Array.isArray(part)) yield [`${path}.${key}.typo`, replaced({ ...part, ...typo })]
    for (const [change, copy] of spoiled(part, `${path}.${key}`)) yield [change, replaced(copy)]
  }
}

it("has an example for each public function, and for each method that takes options", () => {
  const methods = entries.flatMap(({ name, fields }) =>
    fields.flatMap(({ signature }) =>
      /[(,] ?(options\??:|\w+\?: \{)/.test(signature) ? `${name}.${/\w+/.exec(signature)}` : [],
    ),
  )
  expect(methods).toContain("NodeSystemEvents.linearizable")
  expect([...functions.keys(), ...methods].filter((name) => !(name in examples))).toEqual([])
})

it.each(Object.entries(examples))("%s refuses what it cannot use", async (name, example) => {
  use(await call(name, example))
  const attempts = [...spoiled(example, "arguments")]
  // A function without options must not ignore them. This also shows that the example omits no unchecked argument.
  if (!isLiteral(example.at(-1))) attempts.push(["further options", [...example, typo]])
  const mistakes: string[] = []
  for (const [change, given] of attempts) {
    try {
      use(await call(name, given))
      mistakes.push(`${change} is accepted`)
    } catch (error) {
      if (!(error instanceof DefinitionError) || error.message.includes("\n")) mistakes.push(`${change}: ${error}`)
    }
  }
  expect(mistakes).toEqual([])
})
