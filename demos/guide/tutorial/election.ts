/** Three nodes elect a leader for one term after another, as in Raft. demos/guide/writing-a-protocol.md explains this file. */
import { Effect, Random, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { client, defineSystem, facts, Invariant, Storage, serve, type View } from "snowglobe"
import { makeSteps } from "snowglobe/protocol"

const Status = RpcGroup.make(Rpc.make("currentTerm", { success: Schema.Int }))
const Peer = RpcGroup.make(
  Rpc.make("requestVote", { payload: { term: Schema.Int } }),
  Rpc.make("vote", { payload: { term: Schema.Int } }),
)

const Term = Storage.durable("/term", Schema.Int, 0)
const Elected = Schema.TaggedStruct("Elected", { term: Schema.Int })

const voter = (peers: readonly string[], checksTerm: boolean) =>
  serve(
    Peer.merge(Status),
    Effect.gen(function* () {
      const steps = yield* makeSteps
      const term = yield* steps.value(Term)
      const send = steps.sender(Peer)
      let isCandidate = false
      yield* steps.every(Random.nextIntBetween(100, 200), () => {
        term.set(term.value + 1)
        isCandidate = true
        for (const peer of peers) send(peer).requestVote({ term: term.value })
      })
      return {
        // A node votes only when it enters a term, so it has 1 vote in each term.
        requestVote: (request, { from }) =>
          steps.run(() => {
            if (request.term <= term.value) return
            term.set(request.term)
            isCandidate = false
            send(from).vote({ term: term.value })
          }),
        // The candidate's own vote and 1 other are a majority of 3.
        vote: (vote) =>
          steps.run(() => {
            if (!isCandidate || (checksTerm && vote.term !== term.value)) return
            isCandidate = false
            steps.record(Elected, { term: term.value })
          }),
        currentTerm: () => steps.run(() => term.value),
      }
    }),
  )

const board: View.BoardSpec = ({ on, keep, say, cluster }) => {
  const leaders = keep(new Map<number, readonly string[]>())
  on(facts(Elected), ({ term }, { node }) => {
    leaders.set(term, [...(leaders.get(term) ?? []), node])
    say(`${node} is elected in term ${term}.`)
  })
  const draw = (): View.Board => {
    const shared = [...leaders.values()].filter((nodes) => nodes.length > 1).length
    const boxes = cluster.nodes("n").map((id): View.Box => {
      const won = [...leaders].filter(([, nodes]) => nodes.includes(id))
      const cells = won.map(([term, nodes]) => ({ glyph: `${term}`, colour: nodes.length > 1 ? "bad" : "ok" }) as const)
      return {
        id,
        rows: [
          { left: [["terms won", "dim"]], right: [[`${won.length}`]] },
          { cells, lines: 3 },
        ],
      }
    })
    const terms = [
      { count: leaders.size - shared, label: "with one leader", colour: "ok" },
      { count: shared, label: "with several", colour: "bad", explains: ["one-leader"] },
    ] as const
    return {
      tally: { of: "terms", terms },
      columns: [{ title: "The terms that each node has won", boxes }],
    }
  }
  return { draw }
}

export const election = defineSystem({
  name: "election",
  description: "Three nodes elect a leader for each term.",
  designs: {
    votes: {
      description: "Which votes does a candidate count?",
      values: {
        current: "A candidate counts only the votes of its current term.",
        any: { description: "A candidate counts any vote that it receives.", breaks: ["one-leader"] },
      },
    },
  },
  nodes: {
    n: {
      count: 3,
      program: ({ id, nodes, design }) =>
        voter(
          nodes.n.filter((node) => node !== id),
          design.votes === "current",
        ),
    },
  },
  quorum: "n",
  calls: Status,
  client: ({ nodes }) => client(Status, nodes.n),
  invariants: {
    "one-leader": Invariant.agreement(
      "No term has two leaders.",
      facts(Elected).map(({ term }, { node }) => ({ key: term, value: node })),
      (term, node) => `${node} is elected in term ${term}`,
    ),
  },
  leads: facts(Elected).map(({ term }) => `term ${term}`),
  board,
})
