/** What was taken is processed, by everybody, and its effect happens once. */
import {
  type At,
  always,
  answers,
  appended,
  calls,
  ends,
  eventually,
  facts,
  leadsTo,
  merge,
  returns,
  sometimes,
  undisturbed,
} from "#kit"
import { groupsOf } from "../design.ts"
import { bodyOf, Effects, Full, Moved, Producer, Taken, Tried } from "../protocol.ts"

const published = answers(Producer, "publish")
const effects = appended(Effects)

/** What a group is done with, by the operation that it is about: processed, parked or dropped. */
const settled = merge(facts(Taken, Moved), effects).mapAccum(
  () => new Map<string, string>(),
  (ops, event) => {
    if (!("_tag" in event)) return [ops, [event]]
    if (event._tag === "Taken") return [ops.set(event.id, event.op), []]
    const op = event.to === "dead" || event.to === "dropped" ? ops.get(event.id) : undefined
    return [ops, op === undefined ? [] : [{ op, group: event.group }]]
  },
)

/** Those who do what messages ask for, after the name of their part. */
const atWork = /(^|\.)(w\d+|db)$/

export const delivery = {
  "publishing-needs-no-worker": always(
    "While only workers or their database are down, every producer gets a response.",
    (watch) => {
      const calm = undisturbed(watch, ({ target }) => !atWork.test(target))
      const asked = new Map<string, At>()
      /** The last of them that went down. */
      let down: At | undefined
      watch.on(ends, (_, at) => {
        if (atWork.test(at.node)) down = at
      })
      watch.on(calls(Producer), ({ id }, at) => void asked.set(id, at))
      watch.on(returns(Producer), ({ id, outcome }, at) => {
        const since = asked.get(id)
        if (since === undefined || at.time - since.time > calm()) return
        // That there is no room is an answer, too.
        const isAnswered = outcome._tag !== "unknown" || outcome.reason === new Full()._tag
        watch.check(isAnswered, () => ({
          because: `the brokers are healthy, but ${at.node} does not learn whether ${id} was accepted`,
          steps: [
            [down, `${down?.node} goes down`],
            [since, `${since.node} publishes ${id}`],
            [at, `${at.node} gives up`],
          ],
        }))
      })
    },
  ),
  "acknowledged-messages-are-processed": leadsTo(
    "An acknowledged message is processed at least once, unless it is dead-lettered or a full queue drops it.",
    published.map(({ id }) => id),
    settled.map(({ op }) => op),
  ),
  "every-group-gets-every-message": eventually(
    "Every consumer group gets every acknowledged message.",
    published,
    ({ on, parameters }) => {
      const groups = groupsOf({ groups: parameters.groups ?? 1 })
      const told = new Map<string, At>()
      const got = new Map<string, Map<string, At>>()
      /** What each group was done with last. */
      const latest = new Map<string, readonly [op: string, at: At]>()
      on(published, ({ id }, at) => void told.set(id, at))
      on(settled, ({ op, group }, at) => {
        const known = got.get(op) ?? new Map<string, At>()
        got.set(op, known)
        if (!known.has(group)) known.set(group, at)
        latest.set(group, [op, at])
      })
      return () => {
        for (const [id, at] of told) {
          const by = got.get(id) ?? new Map<string, At>()
          const missing = groups.filter((group) => !by.has(group))
          if (missing.length === 0) continue
          return {
            because: `${missing.join(", ")} never got ${id}`,
            required: `${id} in ${groups.join(", ")}`,
            seen: by.size === 0 ? "in none of them" : `only in ${[...by.keys()].join(", ")}`,
            steps: [
              [at, `the producer gets an ack for ${id}`],
              ...Array.from(by, ([group, at]) => [at, `${group} has processed ${id}`] as const),
              ...missing.map((group) => {
                const [op, at] = latest.get(group) ?? []
                return [at, `${group} has processed ${op}, and never got ${id}`] as const
              }),
            ],
          }
        }
        return undefined
      }
    },
  ),
  "effects-happen-once": always(
    "The effect of a message happens at most once in each consumer group, and stores the published content.",
    ({ on, check }) => {
      const first = new Map<string, At>()
      const tried = new Map<string, At>()
      on(facts(Tried), ({ group, id }, at) => void tried.set(`${group}/${id}`, at))
      const bodies = new Map<string, string>()
      on(calls(Producer), ({ id, call }) => void bodies.set(id, bodyOf(id, call.poison)))
      on(effects, ({ op, group, key, body }, at) => {
        const sent = bodies.get(op)
        if (body !== sent)
          check(false, () => `${at.node} stores "${body}" for ${op}, but its content is "${sent ?? ""}"`)
        const name = `consumer group ${group} processes message ${op}`
        const before = first.get(name)
        check(before === undefined, () => ({
          because: `${name} twice`,
          reason: "twice",
          steps: [
            [before, `${name} for the first time`],
            [tried.get(key), `${tried.get(key)?.node} receives ${op} again`],
            [at, `${name} again`],
          ],
        }))
        first.set(name, before ?? at)
      })
    },
  ),
  // Exactly once is worth nothing where nothing is ever delivered twice.
  "redelivery-under-load": sometimes("A message is redelivered after its effect is on disk.", ({ on, check }) => {
    const done = new Set<string>()
    on(effects, ({ key }) => void done.add(key))
    on(facts(Tried), ({ group, id }) => check(done.has(`${group}/${id}`)))
  }),
}
