/** Tests `defineSystem`, including its errors, which name the location and the valid alternatives. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { matrixRowsOf } from "#search"
import { client, defineSystem, facts, intBelow, labels, type SystemSpec, serve, sometimes } from "#simulator/kit"
import { drawValues, faultsOverBudget, type Input, resolveSetup, scenarioOf } from "#simulator/run"
import { Kind } from "#simulator/world"

const Group = RpcGroup.make(Rpc.make("ask", { payload: { key: intBelow("keys") } }))
const server = serve(Group, { ask: () => Effect.void })

const whole = {
  name: "small",
  description: "Small.",
  parameters: { keys: { min: 1, max: 4 } },
  designs: { how: { values: { well: "well", badly: { description: "badly", breaks: ["fresh"] } } } },
  nodes: { server },
  calls: Group,
  client: client(Group, "server"),
  invariants: { fresh: sometimes("It is fresh.", () => {}) },
} as const

type Loose = SystemSpec<string, Readonly<Record<string, never>>, string, Rpc.Any>

const defining = (more: object) => () => defineSystem({ ...whole, ...more } as unknown as Loose)

describe("a system definition", () => {
  const refused: readonly (readonly [more: object, line: string])[] = [
    [
      { designs: { how: { default: "nevr", values: whole.designs.how.values } } },
      'small: designs.how.default refers to the unknown name "nevr"; valid names: well, badly',
    ],
    [
      { designs: { how: { default: "badly", values: whole.designs.how.values } } },
      "small: designs.how.default is badly, which violates fresh; the default must be a correct design",
    ],
    [
      { designs: { how: { values: { well: { description: "well", unspecified: ["fresh"] } } } } },
      "small: designs.how.well.unspecified must give a reason for each invariant",
    ],
    [{ counterexamples: { "how=bad": {} } }, 'small: counterexamples["how=bad"].values.how refers to the unknown name'],
    [
      { counterexamples: { "how=well": { fresh: "sg1.x" } } },
      "small: designs.how.default is well, which violates fresh; the default must be a correct design",
    ],
    [
      { invariants: {} },
      'small: designs.how.badly refers to the unknown name "fresh"; valid names: no-defects, no-busy-loops',
    ],
    [{ parameters: {} }, 'small: calls.ask refers to the unknown name "keys"; none is defined'],
    [
      { parameters: { keys: { min: 1, max: 4, default: 9 } } },
      "small: parameters.keys.default is 9, not between 1 and 4",
    ],
    [
      { nodes: { a: { names: ["x", "y"], program: server }, x: server } },
      'small: two nodes are named "x"; node names must be unique',
    ],
    [
      { constraints: [{ rule: "any", on: ["key"], holds: () => true }] },
      'small: constraints refers to the unknown name "key"; valid names: keys',
    ],
    [
      { constraints: [{ rule: "keys is negative", on: ["keys"], holds: ({ keys = 0 }) => keys < 0 }] },
      'small: the default parameters violate the constraint "keys is negative"',
    ],
    [{ quorum: { regions: 9 } }, "small: quorum.regions is 9; give a number of regions from 1 to 1"],
    [{ nodes: {} }, "small: nodes is empty; define at least one node"],
    [{ invariants: undefined, invariant: {} }, 'small: unknown field "invariant"; expected invariants'],
    [{ parameter: {} }, 'small: unknown field "parameter"; expected name, description, nodes, '],
    [{ client: undefined }, "small: the definition must include client"],
    [{ name: undefined }, "defineSystem: the definition must include name"],
    [{ name: "My Counter" }, "My Counter: the name must be in kebab case, such as my-counter"],
    [{ pairs: [{ values: { hw: "badly" } }] }, 'small: pairs[0] refers to the unknown name "hw"; valid names: how'],
    [
      { pairs: [{ values: { how: "bad" } }] },
      'small: pairs[0].values.how refers to the unknown name "bad"; valid names: well, badly',
    ],
  ]
  it.each(refused.map(([more, line]) => ({ more, line })))("is refused: $line", ({ more, line }) => {
    expect(defining(more)).toThrow(line)
  })

  it("is also checked by the compiler", () => {
    const attempts = () => [
      // @ts-expect-error: the design refers to an undefined invariant.
      defineSystem({ ...whole, invariants: { frsh: whole.invariants.fresh } }),
      // @ts-expect-error: the default is not one of the values.
      defineSystem({ ...whole, designs: { how: { default: "nevr", values: { well: "well" } } } }),
      // @ts-expect-error: a handler is missing.
      serve(Group, {}),
      // @ts-expect-error: no node has that role.
      defineSystem({ ...whole, quorum: "servr" }),
    ]
    expect(attempts).toBeTypeOf("function")
  })

  it("gives a pair its own violations and those of its values", () => {
    const values = { description: "", breaks: ["fresh"] }
    const system = defineSystem({
      ...whole,
      designs: { how: whole.designs.how, else: { values: { a: "a", b: { ...values, breaks: [] } } } },
      invariants: { ...whole.invariants, safe: sometimes("It is safe.", () => {}) },
      pairs: [{ values: { how: "badly", else: "b" }, breaks: ["safe"] }],
    })
    expect(matrixRowsOf(system).at(-1)?.declared).toEqual({ fresh: "violated", safe: "violated" })
  })

  it("uses custom arbitraries and labels, with inferred types", () => {
    const Answer = RpcGroup.make(Rpc.make("ask", { payload: { key: Schema.Int }, success: Schema.Int }))
    const system = defineSystem({
      ...whole,
      nodes: { server: serve(Answer, { ask: ({ key }) => Effect.succeed(key) }) },
      calls: Answer,
      client: client(Answer, "server"),
      arbitraries: { ask: (parameters) => fc.constant({ key: 10 * parameters.keys }) },
      labels: labels(Answer, { ask: ({ key }) => `what is ${key}?` }, { ask: (answer) => `it is ${answer}` }),
    })
    const [call] = drawValues(system.calls({ keys: 3 }), { seed: 1, numRuns: 1 })
    expect(call).toEqual({ _tag: "ask", key: 30 })
    expect(system.format({ _tag: "ask", payload: { key: 30 } })).toBe("what is 30?")
    expect(system.format({ _tag: "ok", value: 7 }, call)).toBe("it is 7")
  })

  it("uses custom weights, metrics and turning points", () => {
    const Asked = RpcGroup.make(Rpc.make("often"), Rpc.make("rarely"))
    const Slept = Schema.TaggedStruct("Slept", {})
    const system = defineSystem({
      ...whole,
      calls: Asked,
      client: { often: () => Effect.void, rarely: () => Effect.void },
      weights: { often: 9 },
      turningPoints: facts(Slept),
      metrics: (on, { keys = 0 }) => {
        let slept = 0
        on(facts(Slept), () => void slept++)
        return () => [{ name: "slept", value: slept * keys, unit: "times" }]
      },
    })
    const often = drawValues(system.calls({ keys: 3 }), { seed: 1, numRuns: 1000 }).filter((call) => {
      return (call as { readonly _tag: string })._tag === "often"
    })
    expect(Math.abs(often.length - 900)).toBeLessThan(50)
    const value = { _tag: "Slept" }
    const fact = { index: 0, at: 0, kind: Kind.fact, node: 0, peer: -1, value, detail: 0, n: -1, cause: -1 }
    expect(system.isTurningPoint?.(fact, () => "server")).toBe(true)
    expect(system.isTurningPoint?.({ ...fact, value: { _tag: "Woke" } }, () => "server")).toBe(false)
    const meter = system.collectMetrics({ name: () => "server", parameters: { keys: 3 } })
    meter.see(fact)
    expect(meter.metrics().at(-1)).toEqual({ name: "slept", value: 3, unit: "times" })
  })

  it("tolerates disk damage only on the nodes that declare it", () => {
    const group = { program: server, damages: ["wipe", "rot"] } as const
    const system = defineSystem({ ...whole, nodes: { server, copy: { count: 2, ...group } } })
    const scenario = scenarioOf(system)
    const isTolerated = (kind: "wipe" | "lie", target: string) => {
      const fault: Input["faults"][number] = { id: "f", kind, target, at: 1000, for: 1000 }
      const input = { ...scenario.script(1), faults: [fault] }
      return !faultsOverBudget(resolveSetup(scenario, input), input.faults, input.calmAt).has("damage")
    }
    expect([isTolerated("wipe", "copy1"), isTolerated("wipe", "server"), isTolerated("lie", "copy2")]).toEqual([
      true,
      false,
      false,
    ])
  })

  it("accepts only external calls that match their Schema", () => {
    const read = Schema.is(defineSystem(whole).call)
    expect(
      [{ _tag: "ask", key: 1 }, { _tag: "ask", key: "1" }, { _tag: "ask" }, { _tag: "tell", key: 1 }, null].map(
        (call) => read(call),
      ),
    ).toEqual([true, false, false, false, false])
  })

  it("uses the same labels for client calls and for requests between nodes", () => {
    const { format } = defineSystem({ ...whole, labels: labels(Group, { ask: ({ key }) => `who is ${key}?` }) })
    expect([format({ _tag: "ask", key: 3 }), format({ _tag: "ask", payload: { key: 3 } })]).toEqual([
      "who is 3?",
      "who is 3?",
    ])
    expect(format({ _tag: "told", key: 3 })).toBe("told 3")
  })

  it("names nodes by role, by number or explicitly", () => {
    const system = defineSystem({
      ...whole,
      nodes: {
        server,
        worker: { count: "keys", program: server },
        peer: { names: ["airline", "hotel"], program: server },
      },
      quorum: "peer",
    })
    expect(system.nodes({ keys: 2 }).map(({ id }) => id)).toEqual(["server", "worker1", "worker2", "airline", "hotel"])
    expect(system.quorum?.({ keys: 1 })).toEqual({ members: [["airline"], ["hotel"]], needed: 2 })
    expect(system.tolerates({ keys: 1 }, {}).absent).toBe(0)
  })
})
