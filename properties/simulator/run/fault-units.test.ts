/** A number in a fault's object means what it means in the text of `--faults`. */
import { Effect } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import * as fc from "fast-check"
import { anyFault, client, defineSystem, Events, type ScriptFault, serve, simulate } from "snowglobe"
import { expect, it } from "vitest"
import { allKinds, faultShape } from "#simulator/world"

const Ping = RpcGroup.make(Rpc.make("ping"))
const server = serve(Ping, { ping: () => Effect.void })
const system = defineSystem({
  name: "ping",
  description: "A client calls one of two servers.",
  nodes: { a: server, b: server },
  calls: Ping,
  client: client(Ping, "a"),
  hasWork: true,
  usesTcp: true,
  invariants: {},
})
const calls = [0, 100, 200, 300].map((at) => ({ at, client: 1, call: { _tag: "ping" } }) as const)
const runWith = (faults: string | readonly ScriptFault[]) => simulate(system, { calls, faults })

const targets = { link: "c1->a", node: "a", nodes: "a+b", groups: "a|b", message: "c1->a#p2", region: "east" }

/** A value as the field of an object, and as text. */
const valueIn = (min: number, max: number, suffix: string, scale = 1) =>
  fc.integer({ min, max }).map((value) => ({ field: { value: value * scale }, text: `=${value}${suffix}` }))
const values = {
  none: fc.constant({ field: {}, text: "" }),
  micros: valueIn(1, 500, ""),
  "signed micros": valueIn(-500, 500, ""),
  permille: valueIn(0, 100, "%"),
  factor: valueIn(1, 100, "x"),
  ppm: valueIn(-50, 50, "%", 10_000),
}

/** These need a Node program or a real server. Their refusal quotes the fault, so it can be compared instead of a run. */
const refusedKinds = ["kill", "evict", "promote"]

it.for(allKinds)("the text and the object of a fault of the kind %s give the same run", (kind) => {
  const { unit, targetKind, instant } = faultShape(kind)
  const target = targets[targetKind]
  const property = fc.property(values[unit], fc.nat(300), fc.integer({ min: 1, max: 500 }), (value, at, length) => {
    const object = { kind, target, at, ...value.field, ...(!instant && { for: length }) }
    const text = `${kind}:${target}${value.text}@${at}${instant ? "" : `+${length}`}`
    if (refusedKinds.includes(kind)) {
      for (const faults of [text, [object]]) expect(() => runWith(faults)).toThrow(`${kind}:${target}@${at}`)
      return
    }
    const [fromText, fromObject] = [runWith(text), runWith([object])]
    expect(fromObject.input).toEqual(fromText.input)
    expect(fromObject.digest).toBe(fromText.digest)
    expect(Events.collect(Events.faults, fromText)).toMatchObject([{ kind, at, ...value.field }])
  })
  return fc.assert(property, { numRuns: 5 })
})

const shares = allKinds.filter((kind) => faultShape(kind).unit === "permille")

it.for([0.01, 0.3, 0.99, 101, 300, -5])("an object refuses a share of %d", (value) => {
  for (const kind of shares)
    expect(() => runWith([{ kind, target: "*->*", at: 0, value }])).toThrow("expected a percentage from 1 to 100")
})

it("`anyFault` generates shares in percent, which an input stores in thousandths", () =>
  fc.assert(
    fc.property(anyFault(system, { kinds: shares, until: 300 }), (fault) => {
      expect(runWith([fault]).input.faults[0]?.value).toBeCloseTo(10 * Number(fault.value))
    }),
    { numRuns: 30 },
  ))
