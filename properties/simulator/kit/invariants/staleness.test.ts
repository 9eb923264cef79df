/** Tests the events of in-memory tables, the staleness of reads, and sum and ratio metrics. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { describe, expect, it } from "vitest"
import {
  client,
  defineSystem,
  type Events,
  memory,
  memoryChanges,
  percentage,
  serve,
  sometimes,
  staleness,
  successes,
} from "#simulator/kit"
import { runScript } from "../helpers.ts"

const version = Schema.Int
/** The server echoes the version that the client passes. */
const Copies = RpcGroup.make(
  Rpc.make("write", { payload: { version }, success: Schema.Struct({ wrote: version }) }),
  Rpc.make("read", { payload: { version }, success: Schema.Struct({ read: version }) }),
  Rpc.make("drop"),
)
const Held = memory<string, number, string | undefined>("rows", (row) => (row === 0 ? undefined : `v${row}`))

const reads = staleness(
  Copies,
  successes(Copies, "write", "read").map(({ response }) => ({ key: "row", ...response })),
)

const seen: unknown[] = []
const seeing = (events: Events<unknown>) =>
  sometimes("It is seen.", ({ on }) => on(events, (value, { node }) => void seen.push([node, value])))

const copies = defineSystem({
  name: "copies",
  description: "Responds with the version that the request specifies.",
  nodes: {
    copy: serve(
      Copies,
      Effect.map(Held, (rows) => ({
        write: ({ version }) => Effect.sync(() => void rows.set("row", version)).pipe(Effect.as({ wrote: version })),
        read: ({ version }) => Effect.succeed({ read: version }),
        drop: () => Effect.sync(() => void rows.delete("row")),
      })),
    ),
  },
  calls: Copies,
  client: client(Copies, "copy"),
  invariants: { held: seeing(memoryChanges(Held)) },
  metrics: {
    ages: reads.map(({ age }) => Math.round(age / 100)),
    old: percentage(reads.map(({ age }) => [age > 0 ? 1 : 0, 1])),
  },
})

const write = (version: number) => ({ _tag: "write", version })
const read = (version: number) => ({ _tag: "read", version })
const result = runScript(copies, {
  calls: [
    [100, read(0)],
    [200, write(1)],
    [300, write(2)],
    [400, read(2)],
    [500, read(1), "c2"],
    [600, read(0), "c2"],
    [700, write(0)],
    [780, read(1), "c2"],
    [800, write(3)],
    [900, { _tag: "drop" }],
  ],
})

describe("cached copies", () => {
  it("emit the shown value of each row, and undefined for a deleted row", () => {
    const row = (value: string | undefined) => ["copy", { key: "row", value }]
    expect(seen).toEqual([row("v1"), row("v2"), row(undefined), row("v3"), row(undefined)])
  })

  it("are stale since the first newer version was acknowledged", () => {
    const metricOf = (name: string) => result.metrics.find((each) => each.name === name)
    // 200 ms since version 2, 400 since version 1, and 480 since version 2, which the late write of version 0 does not hide.
    expect(metricOf("ages")).toEqual({ name: "ages", value: 11, unit: "" })
    expect(metricOf("old")).toEqual({ name: "old", value: 60, unit: "%" })
  })
})
