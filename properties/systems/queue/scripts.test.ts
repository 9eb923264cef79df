/**
 * The golden scripts of the queue. They run the whole system in the simulator, with a network latency and a disk sync of 1 ms each.
 * Every `wait` runs the input again from the start, which gives the same events because the simulator is deterministic.
 */
import { appended, type Events, facts, listen, merge, requests, returns } from "#simulator/kit"
import { defineScenario, type Input, run } from "#simulator/run"
import { queue } from "#systems/queue"
import { leadership } from "#systems/replication"
import {
  AttemptStarted,
  BrokerApi,
  Effects,
  ProducerApi,
  StateChanged,
} from "../../../src/systems/queue/algorithm/messages.ts"
import { type Commands, goldenScripts } from "../golden.ts"
import { faults, withoutStacks } from "../play.ts"

withoutStacks()

/** The time 0 of a script, in milliseconds. By then, b1 is the leader and the workers wait for messages. */
const origin = 800
/** How long `check` lets the system run without faults, in milliseconds. */
const recoveryDuration = 3000

const brokerLines = merge(
  facts(StateChanged).map(({ group, id, to }) => `${group}/${id} is ${to}`),
  requests(BrokerApi, "enqueue", "extend", "ack", "nack").map(({ from, request }) => {
    const { id } = request._tag === "enqueue" ? request.message : request
    return `receives ${request._tag} ${id} from ${from}`
  }),
)
const elections = leadership.map((epoch) => (epoch === null ? undefined : { epoch }))

/** The events that a script prints. Followers are left out: they only redirect requests and repeat the leader's state changes. */
const lines: Events<string> = merge(
  merge(elections, brokerLines).mapAccum(
    () => "",
    (leader, event, { node }) =>
      typeof event === "string" ? [leader, node === leader ? [event] : []] : [node, ["becomes the leader"]],
  ),
  facts(AttemptStarted).map(({ id, attempt }) => `processes ${id}, attempt ${attempt}`),
  appended(Effects).map(({ op, group }) => `stores the effect of ${op} for ${group}`),
  returns(ProducerApi).map(({ id, outcome }) => {
    if (outcome._tag !== "ok") return `publish ${id} fails: ${outcome.reason}`
    const { dropped } = outcome.value as { readonly dropped: readonly string[] }
    return `publish ${id} succeeds${dropped.length === 0 ? "" : `, and drops ${dropped.join(", ")}`}`
  }),
)

/** Splits words such as `work=100 dedupe=none` into parameters and design choices. */
const scenarioOf = (words: readonly string[]) => {
  const settings = words.map((word) => word.split("=") as [string, string])
  const [design, parameters] = [true, false].map((isChoice) =>
    settings.filter(([name]) => name in queue.designs === isChoice),
  )
  return defineScenario({
    system: queue,
    name: "queue/script",
    summary: "A golden script.",
    design: Object.fromEntries(design ?? []),
    parameters: { clients: 1, ...Object.fromEntries(parameters?.map(([name, value]) => [name, Number(value)]) ?? []) },
    topology: { local: [1, 1], remote: [1, 1], sync: [1, 1] },
    expects: "holds",
    script: { calls: [], calmAt: origin, until: origin },
  })
}

const makeCommands = (print: (line: string) => void): Commands => {
  let scenario = scenarioOf([])
  let operations: Input["operations"] = []
  let injected: string[] = []
  let now = origin
  const inputUntil = (until: number) => {
    const input = { operations, faults: faults(injected.join() || "none"), calmAt: until * 1000, until: until * 1000 }
    return { ...scenario.script(1), ...input, strategy: "fifo" as const }
  }
  const inject = (kind: string) => (target: string, _for: string, millis: string) =>
    void injected.push(`${kind}:${target}@${now}+${millis}`)
  return {
    /** `start work=100 dedupe=none` starts a new cluster. */
    start: (...words) => {
      scenario = scenarioOf(words)
      operations = []
      injected = []
      now = origin
    },
    /** `publish m1`, `publish m1 poison` or `publish m1 delay 200`, each with an optional `key x`. */
    publish: (id, ...words) => {
      const [delay = 0, key] = ["delay", "key"].map((name) => words.find((_, nth) => words[nth - 1] === name))
      const call = { _tag: "publish", poison: words.includes("poison"), delay: Number(delay), ...(key && { key }) }
      operations = [...operations, { id, client: "c1", at: now * 1000, call }]
    },
    /** `crash w1 for 500`, `pause w1 for 500` and `cut w1->b1 for 500`. */
    crash: inject("crash"),
    pause: inject("pause"),
    cut: inject("cut"),
    /** `wait 100` advances the time by 100 ms, and prints the events. */
    wait: (millis) => {
      const since = now
      now += Number(millis)
      const { trace, world } = run(scenario, inputUntil(now), { keep: "everything", digest: false })
      const see = listen(
        lines,
        (index) => world.nodes[index]?.id ?? "",
        (line, { node, time }) => {
          if (time >= since && time < now)
            print(`${String(Math.round(time - origin)).padStart(4)} ms  ${node}  ${line}`)
        },
      )
      for (const entry of trace) see(entry)
    },
    /** Ends the faults, lets the system recover, and prints the violated invariants. */
    check: () => {
      const { invariants } = run(
        scenario,
        { ...inputUntil(now), until: (now + recoveryDuration) * 1000 },
        { keep: "nothing", digest: false },
      )
      const violated = invariants.filter(({ verdict }) => verdict === "violated")
      print(
        violated.length === 0 ? "no invariant is violated" : `violated: ${violated.map(({ name }) => name).join(", ")}`,
      )
    },
  }
}

goldenScripts(new URL("scripts/", import.meta.url), makeCommands)
