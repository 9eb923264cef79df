/** Fixtures for fault-limits.test.ts and fault-limits.slow.test.ts. */
import { Effect } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { always, client, defineSystem, type FaultOptions, type InvariantSpec, serve, successes } from "#simulator/kit"
import { defineScenario } from "#simulator/run"

const Ping = RpcGroup.make(Rpc.make("ping"))
export const responds = always("It responds.", ({ on, check }) => on(successes(Ping), () => check(true)))

export const scenarioWith = (invariants: Record<string, InvariantSpec>, faults?: FaultOptions, usesTcp = false) =>
  defineScenario({
    system: defineSystem({
      name: "pings",
      description: "Three servers respond.",
      nodes: { n: { count: 3, program: serve(Ping, { ping: () => Effect.void }) } },
      quorum: "n",
      tolerates: { jump: 1000, drift: 100_000, damages: ["wipe", "rot"] },
      usesTcp,
      calls: Ping,
      client: ({ nodes }) => client(Ping, nodes.n),
      invariants,
      ...(faults && { faults }),
    }),
    storm: { operations: 12 },
  })
