/** Slower code can keep a client busy until the faults stop. A replay that passes must not hide the calls that it has then left out. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { always, client, defineSystem, Events, holds, run, scenarioOf, serve, shake } from "snowglobe"
import { describe, expect, it, vi } from "vitest"
import { asReplay, conclusionOf, tokenOfRun } from "#simulator/run"

const Calls = RpcGroup.make(Rpc.make("next", { success: Schema.Int }))

const unique = always("No number is issued twice.", ({ on, check }) => {
  const seen = new Set<number>()
  on(Events.successes(Calls, "next"), ({ response }) => {
    check(!seen.has(response), `${response} was issued twice`)
    seen.add(response)
  })
})

/** `slow` has the bug of `constant`, and takes longer than the faults of a counterexample. */
const handlersOf = (design: string) =>
  Effect.sync(() => {
    let issued = 0
    if (design === "counter") return { next: () => Effect.sync(() => ++issued) }
    return { next: () => Effect.succeed(1).pipe(Effect.delay(design === "slow" ? 5000 : 0)) }
  })

const numbers = defineSystem({
  name: "numbers",
  description: "A server issues numbers.",
  designs: {
    issue: {
      description: "How does the server choose a number?",
      values: {
        slow: "The server takes 5 s.",
        counter: "The server counts.",
        constant: { description: "The server always issues 1.", breaks: ["unique"] },
      },
    },
  },
  clients: 1,
  nodes: { server: { count: 1, program: ({ design }) => serve(Calls, handlersOf(design.issue)) } },
  calls: Calls,
  client: ({ nodes }) => client(Calls, nodes.server, { timeout: 10_000 }),
  invariants: { unique },
})
const scenario = scenarioOf(numbers)
const { input } =
  shake(numbers, { design: { issue: "constant" }, seed: 1, numRuns: 50 }).violation ?? expect.unreachable()
const token = tokenOfRun(run(scenario, input), "unique") ?? expect.unreachable()
const detailsWith = (issue: string) =>
  conclusionOf(asReplay(run(scenario, { ...input, design: { issue } }), "unique")).details

const sentence = "1 of the input's 2 calls never started."

describe("the calls that never started in the replay of a counterexample", () => {
  it("are counted by its verdict", () => {
    expect(detailsWith("slow")).toEqual(["The violation is gone.", sentence])
    expect(detailsWith("counter")).toEqual(["The violation is gone."])
  })

  it("are counted by a test that passes", async () => {
    using info = vi.spyOn(console, "info").mockReturnValue()
    await holds(numbers, { token, design: { issue: "slow" } })
    expect(info.mock.calls.join("\n")).toContain(`The violation is gone. ${sentence}`)
  })

  it("are counted by the fix of a report", async () => {
    const error = await holds(numbers, { token }).catch(String)
    expect(`${error}`.replace(/\s+/g, " ")).toContain(`issue=slow: The server takes 5 s. ${sentence}`)
  })
})
