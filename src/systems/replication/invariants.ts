/** What must hold of a replicated log, judged by what nodes did to their logs and by what clients were told. */
import { monotonicReads, type Observe, readYourWrites } from "#consistency"
import { agreement, answers, available, facts, type InvariantSpec, sometimes } from "#kit"
import { Appended, Followed, Led } from "./facts.ts"
import { acknowledgedWritesSurvive } from "./invariants/acknowledged-writes-survive.ts"
import { converges } from "./invariants/converges.ts"
import { epochsNeverGoBack } from "./invariants/epochs-never-go-back.ts"
import { everySuccessorIsComplete } from "./invariants/every-successor-is-complete.ts"
import { linearizable } from "./invariants/linearizable.ts"
import { logsAgree } from "./invariants/logs-agree.ts"
import { readsReturnWrittenValues } from "./invariants/reads-return-written-values.ts"
import { recoversTheDurablePrefix } from "./invariants/recovers-the-durable-prefix.ts"
import { withAnswerer } from "./invariants/sessions.ts"
import { stateIsAPrefix } from "./invariants/state-is-a-prefix.ts"
import { type Answer, keyName, Log } from "./protocol.ts"

const onePrimaryPerEpoch = agreement(
  "Each epoch has at most one primary (no split brain).",
  facts(Led, Followed, Appended).map((fact, { node }) => ({
    key: fact.epoch,
    value: fact._tag === "Led" ? node : fact._tag === "Followed" ? fact.primary : fact.author,
  })),
  (epoch, primary, node) =>
    node === primary ? `${node} writes as primary of epoch ${epoch}` : `${node} follows ${primary} in epoch ${epoch}`,
)

/** What an answer tells a session. */
export const observe: Observe = ({ call, outcome }) => {
  if (outcome._tag !== "ok") return []
  const key = keyName((call as { readonly key: number }).key)
  const { wrote, saw } = outcome.value as Answer
  return [
    ...(wrote === undefined ? [] : [{ key, wrote: true, version: wrote }]),
    ...(saw === undefined ? [] : [{ key, wrote: false, version: saw }]),
  ]
}

/** Not about the log but about the test: without a change of primary under load, survival proves little. */
const failoverUnderLoad = sometimes("A primary is replaced after it has acknowledged writes.", ({ on, check }) => {
  let hasWritten = false
  let latest = 0
  on(answers(Log), ({ answer }) => {
    hasWritten ||= answer.wrote !== undefined
  })
  on(facts(Followed), ({ epoch }) => {
    check(hasWritten && latest > 0 && epoch > latest)
    latest = Math.max(latest, epoch)
  })
})

const availableUnlessSlow = available(
  "Without faults, every read and write succeeds, unless nodes take time to apply entries.",
  Log,
  {
    // Nodes that apply slowly reject writes (backpressure), and may not reach a session's token before its read times out.
    mayFail: (_, { parameters }) => (parameters.apply ?? 0) > 0,
  },
)

export const invariants = {
  "acknowledged-writes-survive": acknowledgedWritesSurvive,
  "every-successor-is-complete": everySuccessorIsComplete,
  "recovers-the-durable-prefix": recoversTheDurablePrefix,
  "one-primary-per-epoch": onePrimaryPerEpoch,
  "epochs-never-go-back": epochsNeverGoBack,
  "logs-agree": logsAgree,
  "state-is-a-prefix": stateIsAPrefix,
  "read-your-writes": withAnswerer(readYourWrites(observe)),
  "monotonic-reads": withAnswerer(monotonicReads(observe)),
  "reads-return-written-values": readsReturnWrittenValues,
  linearizable,
  available: availableUnlessSlow,
  converges,
  "failover-under-load": failoverUnderLoad,
} satisfies Readonly<Record<string, InvariantSpec>>
