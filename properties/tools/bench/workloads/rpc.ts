/** Random runs of a quorum register on 3 nodes, with the kit's RPC and with direct network calls. An operation is a run. */
import * as Effect from "effect/Effect"
import { register } from "#consistency"
import { copying, defineSystem, durable, linearizable, majority } from "#kit"
import { drawValues, type Input, run, type Scenario, scenarioOf } from "#run"
import { Network } from "#world"
import { isNewer, quorum, Register, Row } from "../../../../demos/protocols/quorum.ts"
import type { Workload } from "../measure.ts"

const replica = Effect.gen(function* () {
  const network = yield* Network
  const row = yield* durable("/row", Row, { version: 0, writer: "", value: null })
  yield* network.serve((message) => {
    const request = message as { readonly _tag: "get" } | { readonly _tag: "put"; readonly payload: Row }
    if (request._tag === "get") return Effect.succeed(row.value)
    const { payload } = request
    return Effect.as(
      row.update((stored) => (isNewer(payload, stored) ? payload : stored)),
      "ok",
    )
  })
})

const attempt = { timeout: 200 }
const attempts = 9

const byHand = defineSystem({
  name: "quorum-by-hand",
  description: quorum.description,
  nodes: { replica: { count: 3, program: replica } },
  quorum: "replica",
  clients: 4,
  calls: Register,
  client: ({ id, nodes }) =>
    Effect.map(Network, (network) => {
      const send = (message: unknown) =>
        majority(nodes.replica.map((node) => Effect.retry(network.call(node, message, attempt), { times: attempts })))
      const newest = Effect.map(send({ _tag: "get" }), (rows) =>
        (rows as readonly Row[]).reduce((a, b) => (isNewer(b, a) ? b : a)),
      )
      const put = (payload: Row) => send({ _tag: "put", payload })
      return {
        read: Effect.fn(function* () {
          const row = yield* newest
          yield* put(row)
          return row.value
        }),
        write: Effect.fn(function* ({ value }) {
          const { version } = yield* newest
          yield* put({ version: version + 1, writer: id, value })
        }),
      }
    }),
  invariants: { linearizable: linearizable(register(), Register) },
})

const inputs: readonly Input[] = drawValues(scenarioOf(quorum).inputs, { seed: 5, numRuns: 12 })

const quorumRuns = (name: string, scenario: Scenario): Workload => ({
  name,
  // Inputs differ in cost, so all compared workloads run the same ones.
  run: (passes) => {
    for (let pass = 0; pass < passes; pass++) {
      const verdicts = inputs.map((input) => run(scenario, input, { keep: "nothing", digest: false }).verdict)
      if (!verdicts.includes("holds")) throw new Error(`${name} completed no operation.`)
    }
    return passes * inputs.length
  },
})

export const quorumOnKit = quorumRuns("a quorum on the kit", scenarioOf(quorum))
/** The same workload without copying messages between nodes, which shows what the copying costs. */
export const quorumSharing: Workload = {
  name: "a quorum that copies nothing",
  run: (passes) => {
    copying.isOn = false
    try {
      return quorumOnKit.run(passes)
    } finally {
      copying.isOn = true
    }
  },
}
export const quorumByHand = quorumRuns("a quorum by hand", scenarioOf(byHand))
