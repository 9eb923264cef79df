/** The card of the scenario about Figure 8 of the Raft paper. */
import { facts, successes } from "#simulator/kit"
import { type CardSpec, mark, prose, type Recording } from "#simulator/run"
import { Elected, Truncated } from "../../algorithm/facts.ts"
import { Calls } from "../../algorithm/messages.ts"
import { logsWithEpochs } from "./roles-and-logs.ts"

/** The first acknowledgement, which is that of w1, and the elections before and after it. */
const stagesOf = (run: Recording) => {
  const { at } = run.first(successes(Calls))
  return { at, before: run.last(facts(Elected), at), after: run.first(facts(Elected), at) }
}

export const figure8: CardSpec = {
  concept: "Raft's commit rule",
  hook: "a write on a majority is overwritten (Figure 8)",
  headings: ["Count the copies of any entry", "Commit a no-op entry first"],
  prefer: "commit=own-epoch",
  views: (run, { isFix }) => {
    const { at, after } = stagesOf(run)
    const toneOf = (request: string) => {
      if (request === "w1") return "ok"
      return isFix ? "plain" : "bad"
    }
    // With `commit=own-epoch`, every log starts with the no-op entry of epoch 1.
    const logsOf = logsWithEpochs(run, { first: run.uses("commit=own-epoch") ? 2 : 1, columns: 3 }, toneOf)
    return [
      logsOf("logs when w1 is acknowledged (e = epoch)", at, {
        n1: mark("primary", "plain", 2),
        n2: mark("partitioned", "warn", 1),
      }),
      logsOf("logs after the next election", after.at + 0.3, {
        n1: mark("down", "warn"),
        [after.node]: mark("primary", "plain", 3),
      }),
    ]
  },
  text: (problem, fix) => ({
    answer: "No. The acknowledged write w1 is overwritten.",
    steps: [
      "n2 wins epoch 2, and alone stores w2.",
      prose`In epoch ${stagesOf(problem).before.value.epoch}, n1 copies w1 to n3, and acks it.`,
      "n1 crashes. n3 elects n2, and deletes w1.",
    ],
    times: { 1: stagesOf(problem).before.at - 0.01, 2: stagesOf(problem).at, 3: problem.first(facts(Truncated)).at },
    why: "A voter compares the epochs (Raft's terms) of the last entries. w1 keeps epoch 1 when it is copied, so n2's log still counts as newer.",
    fix: `n1 first appends a no-op entry of its own epoch, and commits w1 only with it. n3 then refuses to vote for n2, and ${stagesOf(fix).after.node} is elected.`,
    price: "Each election costs 1 log entry, and nothing commits until a majority has it.",
  }),
  read: "Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm (2014), §5.4.2",
}
