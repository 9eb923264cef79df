/**
 * Golden scripts of the event store and its projectors. The nodes run in the simulator, with 1 ms for a message and 2 ms for a sync.
 *
 *     start [NAME=VALUE]...          starts a new cluster, with these design values and parameters
 *     CALL CLIENT [NAME=VALUE]... [&]  makes a call such as `add` or `show`, and waits 50 ms, unless the line ends with &
 *     fault FAULT [MS]               injects a fault, in the syntax of `--faults`
 *     crash-after-sync NODE          crashes and restarts the node right after its next disk sync
 *     wait MS
 *     check                          ends the faults, finishes the run, and prints the violated invariants
 */
import { isStateFact } from "#simulator/kit"
import { defineScenario, entryFormatter, type Input, Run, run } from "#simulator/run"
import { type Entry, Kind } from "#simulator/world"
import { projection } from "#systems/projection"
import { goldenScripts } from "../golden.ts"
import { faults } from "../play.ts"

const ms = 1000

const settingsOf = (words: readonly string[]) =>
  words.flatMap((word) => {
    const [name = "", value] = word.split("=")
    return value === undefined ? [] : [[name, /^\d+$/.test(value) ? Number(value) : value] as const]
  })

const defaultPayloads = {
  add: { payment: 0, product: 0, euros: 5, build: 2, currency: "EUR" },
  show: { payment: 0, view: 0 },
  rebuild: { view: 0 },
  rename: { user: 0 },
  settle: { payment: 0 },
  withdraw: { product: 0 },
}

const scenario = defineScenario({
  system: projection,
  topology: { local: [1, 1], remote: [1, 1], sync: [2, 2] },
})

/** A run is a function of its input, so each command extends the input, repeats the run, and prints the new part of the trace. */
goldenScripts(new URL("scripts/", import.meta.url), (print) => {
  let input: Input
  let now = 0
  let doomed: string | undefined

  const addFault = (text: string) => {
    const added = faults(text).map((fault) => ({ ...fault, id: `f${input.faults.length + 1}` }))
    input = { ...input, faults: [...input.faults, ...added] }
  }

  const entriesUntil = (end: number) => {
    const running = new Run(scenario, input)
    running.advance(end)
    const entries = [...running.trace].filter(({ at }) => at >= now && at < end)
    return { running, entries, nameOf: ({ node }: Entry) => running.nodeInfos[node]?.id }
  }

  const wait = (millis: number) => {
    const end = now + millis * ms
    if (doomed !== undefined) {
      const { entries, nameOf } = entriesUntil(end)
      const sync = entries.find((entry) => entry.kind === Kind.sync && nameOf(entry) === doomed)
      if (sync !== undefined) addFault(`bounce:${doomed}@${(sync.at + 1) / ms}ms`)
      if (sync !== undefined) doomed = undefined
    }
    const { running, entries, nameOf } = entriesUntil(end)
    const format = entryFormatter({ scenario, input, trace: running.trace, world: { nodes: running.nodeInfos } })
    for (const entry of entries) {
      const { kind, value } = entry
      // The facts of the nodes already describe their disk writes.
      if (isStateFact(value)) continue
      const {
        _tag,
        payload = value,
        error,
      } = (value ?? {}) as { _tag?: string; payload?: unknown; error?: { _tag: string } }
      const {
        events = [],
        head,
        version,
      } = (payload ?? {}) as { events?: { position: number }[]; head?: number; version?: number }
      const line = (text: string) => print(`${nameOf(entry)} ${text}`)
      if (kind === Kind.crash) line("crashes")
      if (kind === Kind.return) line(`returns ${format(entry).replace(/^\S+ /, "")}`)
      if (kind === Kind.fact && _tag !== "Reloaded") line(format(entry))
      if (kind === Kind.deliver && error !== undefined) line(`receives the error ${error._tag}`)
      if (kind === Kind.deliver && head !== undefined && version === undefined && events.length > 0) {
        line(`${payload === value ? "reads" : "is pushed"} event ${events.map(({ position }) => position).join(", ")}`)
      }
    }
    now = end
  }

  const calls = Object.entries(defaultPayloads).map(([_tag, payload]) => [
    _tag,
    (client = "", ...words: string[]) => {
      const call = { _tag, ...payload, ...Object.fromEntries(settingsOf(words)) }
      const id = `${_tag}${input.operations.length + 1}`
      input = { ...input, operations: [...input.operations, { id, client, at: now, call }] }
      if (!words.includes("&")) wait(50)
    },
  ])

  return {
    ...Object.fromEntries(calls),
    start: (...words) => {
      const settings = settingsOf(words)
      const size = Object.fromEntries(settings.filter(([, value]) => typeof value === "number")) as Input["size"]
      const design = Object.fromEntries(settings.filter(([, value]) => typeof value === "string")) as Input["design"]
      const core = projection.nodes(size).map(({ id }) => id)
      input = { ...scenario.script(1), design, size, core, operations: [], calmAt: 60_000 * ms, until: 70_000 * ms }
      // The nodes have started and subscribed by then.
      now = 50 * ms
    },
    fault: (fault, millis) => addFault(`${fault}@${now / ms}ms${millis === undefined ? "" : `+${millis}ms`}`),
    "crash-after-sync": (node) => {
      doomed = node
    },
    wait: (millis) => wait(Number(millis)),
    check: () => {
      const { invariants } = run(scenario, { ...input, calmAt: now, until: now + 3000 * ms }, { keep: "nothing" })
      const violated = invariants.filter(({ verdict }) => verdict === "violated")
      for (const { name, violation } of violated) print(`violated ${name}: ${violation?.because}`)
      if (violated.length === 0) print("no invariant is violated")
    },
  }
})
