/** The views of roles and logs that several cards share. */
import { exits, facts, merge, sends, starts } from "#simulator/kit"
import { type Label, logs, mark, type Recording, spansOf } from "#simulator/run"
import { Elected, type EntryId, Followed, SteppedDown } from "../../algorithm/facts.ts"
import { isRequestVote } from "../../algorithm/messages.ts"
import { logChanges, ObservedLogs } from "../../invariants/observed-logs.ts"

export const replicasOf = (run: Recording) => run.result.world.nodes.filter(({ client }) => !client).map(({ id }) => id)

/** The role that each replica believes it has. A primary has the tone of its node, unless another one shares its epoch. */
export const roleChanges = (run: Recording) => {
  const elections = Map.groupBy(run.events(facts(Elected)), ({ value }) => value.epoch)
  return run.events(
    merge(
      facts(Elected).map(({ epoch }, { node }) =>
        mark(`primary, epoch ${epoch}`, elections.get(epoch)?.length === 1 ? replicasOf(run).indexOf(node) : "bad"),
      ),
      merge(starts, facts(Followed, SteppedDown)).map(() => mark("replica", "dim")),
      sends.map(({ message }) => (isRequestVote(message) ? mark("candidate", "plain") : undefined)),
      exits.map(() => mark("down", "warn")),
    ),
  )
}

/** A role that lasts for fewer seconds is too short to draw. */
const shortestRole = 0.03

/** One lane of roles for each replica. `steps` pins a step at the time when a node is the primary. */
export const roleLanes = (run: Recording, steps: Readonly<Record<string, number>> = {}, changes = roleChanges(run)) => {
  const pinned = (label: Label, step?: number) =>
    typeof label !== "string" && label.label.startsWith("primary") ? { ...label, step } : label
  const laneOf = (name: string) =>
    spansOf(changes.filter(({ node }) => node === name))
      .filter(({ from, to = from }) => to - from > shortestRole)
      .map((span) => ({ ...span, label: pinned(span.label, steps[name]) }))
  return Object.fromEntries(replicasOf(run).map((name) => [name, laneOf(name)]))
}

export const logsAt = (run: Recording, time: number): ObservedLogs => {
  const observed = new ObservedLogs()
  for (const { at, node, value } of run.events(logChanges)) if (at <= time) observed.update(node, value)
  return observed
}

export const entry = (label: string, tone: "plain" | "dim" | "ok" | "bad", isCommitted = true) => ({
  label,
  tone,
  isCommitted,
})

/** Returns a function that draws every replica's log at a time. Each entry shows its epoch, and no-op entries are dim. */
export const logsWithEpochs =
  (run: Recording, range: { first: number; columns: number }, toneOf: (request: string) => "plain" | "ok" | "bad") =>
  (title: string, time: number, roles: Readonly<Record<string, Label>>) => {
    const cell = ({ request, epoch }: EntryId) =>
      entry(`${request || "no-op"} e${epoch}`, request === "" ? "dim" : toneOf(request))
    const rows = replicasOf(run).map((name) => ({
      name,
      role: roles[name] ?? mark("replica", "dim"),
      entries: logsAt(run, time).of(name).entries().map(cell),
    }))
    return logs({ title, ...range }, rows)
  }
