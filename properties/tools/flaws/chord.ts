/**
 * Chord's ring maintenance (Stoica et al., 2001) with the corrections of Zave (2017): a stable base of 4 nodes, and 3 that join and fail.
 * It assumes that a timeout means a failure. The times are those of the Chord paper:
 * stabilization every 15 to 45 s, and a timeout of 500 ms. Its flaw needs the loss of a node after several rounds of stabilization.
 */
import { Effect, Option, Random, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { client, defineSystem, eventually, facts, record, serve } from "snowglobe"

const listLength = 3
const ring = ["base1", "peer1", "peer2", "base2", "peer3", "base3", "base4"]
/** Whether `x` comes after `a` and before `b` on the ring. */
const between = (a: string, x: string, b: string) => {
  const distance = (to: string) => (ring.indexOf(to) - ring.indexOf(a) + ring.length) % ring.length
  return distance(x) > 0 && distance(x) < (distance(b) || ring.length)
}
const fields = { successors: Schema.Array(Schema.String), predecessor: Schema.NullOr(Schema.String) }
const Pointers = Schema.TaggedStruct("Pointers", fields)
const Peer = RpcGroup.make(Rpc.make("pointers", { success: Schema.Struct(fields) }), Rpc.make("notify"))
const pointersOf = (node: string) =>
  Effect.map(Effect.option(client(Peer, node, { timeout: 500 }).pointers()), Option.getOrUndefined)

const member = (self: string, base: readonly string[], bug: string, period: number) =>
  Effect.gen(function* () {
    let successors: readonly string[] = []
    let predecessor: string | null = null
    const recordPointers = Effect.suspend(() => record(Pointers, { successors, predecessor }))
    const follow = (node: string, theirs: readonly string[]) => {
      successors = [node, ...theirs].slice(0, listLength)
    }
    if (base.includes(self)) {
      const from = (offset: number) => base[(base.indexOf(self) + offset) % base.length] as string
      successors = [from(1), from(2), from(3)]
      predecessor = from(3)
    }
    // A joining node walks round the ring to the first live node after its own place.
    for (let at = "base1"; successors.length === 0; ) {
      let next = "base1"
      for (const candidate of (yield* pointersOf(at))?.successors ?? []) {
        const found = candidate === self ? undefined : yield* pointersOf(candidate)
        if (found === undefined) continue
        if (between(at, self, candidate)) follow(candidate, found.successors)
        next = candidate
        break
      }
      at = next
    }
    yield* recordPointers

    const stabilize = Effect.gen(function* () {
      for (const first of successors) {
        const found = yield* pointersOf(first)
        if (found === undefined) continue
        follow(first, found.successors)
        const closer = found.predecessor
        if (closer !== null && between(self, closer, first)) {
          const theirs = yield* pointersOf(closer)
          if (theirs !== undefined) follow(closer, theirs.successors)
        }
        yield* recordPointers
        return yield* Effect.ignore(client(Peer, successors[0], { timeout: 500 }).notify())
      }
    })
    const pause = Effect.flatMap(Random.nextIntBetween(period / 2, period * 1.5), Effect.sleep)
    yield* Effect.forkDetach(Effect.forever(Effect.andThen(pause, stabilize)))
    return yield* serve(Peer, {
      pointers: () => Effect.sync(() => ({ successors, predecessor })),
      notify: Effect.fn(function* (_, { from }) {
        const old = predecessor
        if (old === from) return
        const isBetter =
          old === null ||
          between(old, from, self) ||
          (bug !== "keeps-dead-predecessor" && (yield* pointersOf(old)) === undefined)
        if (isBetter && predecessor === old) predecessor = from
        yield* recordPointers
      }),
    })
  })

const ideal = (period: number) =>
  eventually(
    "The live nodes form one ordered ring.",
    facts(Pointers),
    ({ on, core }) => {
      const last = new Map<string, typeof Pointers.Type>()
      on(facts(Pointers), (pointers, { node }) => void last.set(node, pointers))
      const live = ring.filter((node) => core.includes(node))
      return () => {
        for (const [index, node] of live.entries()) {
          const [before, after] = [live.at(index - 1), live[(index + 1) % live.length]]
          const { successors, predecessor } = last.get(node) ?? { successors: [], predecessor: null }
          if (successors[0] !== after) return `the successor of ${node} is ${successors[0]}, not ${after}`
          if (predecessor !== before) return `the predecessor of ${node} is ${predecessor}, not ${before}`
        }
        return undefined
      }
    },
    { recoversWithin: 20 * period },
  )

/** Chord with a stabilization about every `period` milliseconds. */
export const chordWith = (period: number) =>
  defineSystem({
    name: "chord",
    description: "Nodes join and leave a Chord ring, which stabilization repairs.",
    designs: {
      bug: {
        description: "Which mistake does a node make?",
        values: {
          none: "The protocol has Zave's corrections.",
          "keeps-dead-predecessor": {
            description: "A node never checks whether its predecessor is alive.",
            breaks: ["ideal"],
          },
        },
      },
    },
    nodes: {
      base: {
        count: 4,
        crashes: false,
        program: ({ id, nodes, design }) => member(id, nodes.base, design.bug, period),
      },
      peer: { count: 3, program: ({ id, nodes, design }) => member(id, nodes.base, design.bug, period) },
    },
    // The quorum lets 1 of the 3 peers fail for good.
    quorum: "peer",
    faults: { include: ["crash", "bounce"] },
    invariants: { ideal: ideal(period) },
  })

export const chord = chordWith(30_000)
