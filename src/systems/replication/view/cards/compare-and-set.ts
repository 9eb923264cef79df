/** The card of the scenario about compare-and-set. */
import { facts, sends } from "#simulator/kit"
import { type CardSpec, type Label, mark, prose, type Recording, sequence } from "#simulator/run"
import { Appended } from "../../algorithm/facts.ts"
import { Calls, isReply, isRequest } from "../../algorithm/messages.ts"

const updatesOf = (run: Recording) => run.operations(Calls, "compare-and-set")

export const compareAndSet: CardSpec = {
  concept: "Compare-and-set",
  hook: "a lost update between the check and the write",
  headings: ["Compare when the request arrives", "Compare when the entry is applied"],
  views: (run) => {
    const [first, second] = updatesOf(run).map(({ id }) => id)
    const nameOf = (value: string | null | undefined) => {
      if (value === first) return "A"
      return value === second ? "B" : "old"
    }
    return [
      sequence(
        run,
        { actors: { c1: "client 1", n1: "primary", c2: "client 2" }, from: run.operations(Calls, "read")[0]?.to ?? 0 },
        sends.map(({ to, message }): Label | undefined => {
          if (isRequest(message) && message._tag === "Write")
            return `if ${nameOf(message.expected)}, set ${nameOf(message.value)}`
          if (!isReply(message)) return undefined
          if (message._tag === "Value") return mark(`fails: it is ${nameOf(message.value)}`, "ok")
          return to === "c1" ? mark("succeeds", "ok") : mark("succeeds too", "bad", 3)
        }),
        facts(Appended).map(({ request }, { node }) => {
          if (node !== "n1") return undefined
          if (run.uses("compare=on-apply")) return `logs "if old, set ${nameOf(request)}"`
          return request === first ? mark("sees old, logs A", "plain", 1) : mark("sees old, logs B", "bad", 2)
        }),
      ),
    ]
  },
  text: (_, fix) => ({
    answer: "No. Both succeed, and B silently overwrites A.",
    steps: [
      "The first comparison passes, and A is logged.",
      "A is not applied yet, so the second passes too.",
      "Both clients believe that they replaced it.",
    ],
    why: "The comparison reads the state machine, which does not include the entries that are still being replicated.",
    fix: "Put the comparison into the log entry. Replicas apply entries in order, so the second comparison sees A, and fails.",
    price: prose`A request that fails costs a log entry and a quorum's disk writes too. It takes ${updatesOf(fix)[1]?.millis ?? 0} ms here.`,
  }),
  read: "Herlihy and Wing, Linearizability: A Correctness Condition for Concurrent Objects (1990)",
}
