/** Feeds whose authors have more posts than a row keeps. Random runs are too short for that. */
import { expect, it } from "vitest"
import type { Completion } from "#simulator/consistency"
import { Kind } from "#simulator/kernel"
import { defineScenario, every, run } from "#simulator/run"
import { ring } from "#systems/ring"
import { postsKept } from "../../../src/systems/ring/extensions/feeds.ts"

it.each(["", "cut:s1->s2@400+4s,cut:s2->s1@400+4s", "crash:s1@3500+300,crash:s2@3500+300"])(
  "a feed has the newest posts of each author: %s",
  (faults) => {
    const extra = 10
    const scenario = defineScenario({
      system: ring,
      name: "ring/many-posts",
      script: {
        calls: [
          every(
            70,
            2 * (postsKept + extra),
            (at, nth) => ({ at, client: 1, call: { _tag: "post", author: nth % 2 } }),
            400,
          ),
          every(500, 16, (at) => ({ at, client: 2, call: { _tag: "feed", reader: 2 } }), 500),
        ],
        faults,
        calmAt: 8500,
        until: 20_000,
      },
    })
    const { invariants, trace } = run(scenario, scenario.script(1))
    expect(invariants.filter(({ verdict }) => verdict === "violated")).toEqual([])
    // The posts of user 1 fan out on write, and those of user 0 on read.
    const value = [1, 0].flatMap((author) =>
      Array.from({ length: postsKept }, (_, nth) => ({ author, seq: extra + nth + 1 })),
    )
    const last = trace.filter(({ kind }) => kind === Kind.return).at(-1)?.value as Completion
    expect(last.outcome).toMatchObject({ value })
  },
)
