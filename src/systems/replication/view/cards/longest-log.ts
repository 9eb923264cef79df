/** The card of the scenario about Raft's election restriction. */
import { facts, successes } from "#simulator/kit"
import { type CardSpec, mark, prose, type Recording } from "#simulator/run"
import { Appended, Elected, Truncated } from "../../algorithm/facts.ts"
import { Calls } from "../../algorithm/messages.ts"
import { logsWithEpochs } from "./roles-and-logs.ts"

/** The write that n1 misses while it is partitioned. */
const missed = "w5"

/** The acknowledgement of that write, the elections before and after it, and the last deletion of entries. */
const stagesOf = (run: Recording) => {
  const { at } = run.first(successes(Calls).filter(({ id }) => id === missed))
  const after = run.first(facts(Elected), at)
  return { at, before: run.last(facts(Elected), at), after, repairedAt: run.last(facts(Truncated)).at }
}

export const longestLog: CardSpec = {
  concept: "Raft's election restriction",
  hook: "the longest log erases a write",
  headings: ["Vote for the longest log", "Compare the last epochs first"],
  prefer: "elect=up-to-date",
  views: (run, { isFix }) => {
    const { at, before, after, repairedAt } = stagesOf(run)
    const toneOf = (request: string) => {
      if (request === missed) return "ok"
      return isFix || request === "w1" ? "plain" : "bad"
    }
    // Every log starts with the no-op entry of epoch 1.
    const logsOf = logsWithEpochs(run, { first: 2, columns: 4 }, toneOf)
    return [
      logsOf(`logs when ${missed} is acknowledged (e = epoch)`, at, {
        n1: mark("partitioned", "warn", 1),
        [before.node]: mark("primary", "plain", 2),
      }),
      logsOf("logs after the next election", repairedAt + 0.1, { [after.node]: mark("primary", "plain", 3) }),
    ]
  },
  text: (problem, fix) => {
    const { at, before } = stagesOf(problem)
    const lastAlone = problem.first(facts(Appended).filter(({ request }) => request === "w4"))
    return {
      answer: `No. The acknowledged write ${missed} is erased.`,
      steps: [
        "n1 is partitioned, and appends 3 writes.",
        prose`${before.node} wins epoch ${before.value.epoch}, and acknowledges ${missed}.`,
        `n1 wins the next election, and erases ${missed}.`,
      ],
      times: { 1: lastAlone.at, 2: at, 3: problem.first(facts(Truncated)).at },
      why: `${before.node} loses its last replica, and steps down. n1 then returns with a log that is longer, but ends in an older epoch and lacks ${missed}.`,
      fix: `A voter compares the epochs of the last entries, and the lengths only if those are equal. n1 cannot win, and ${stagesOf(fix).after.node} is elected.`,
      price: "n1 deletes its 3 writes, none of which was acknowledged.",
    }
  },
  read: "Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm (2014), §5.4.1",
}
