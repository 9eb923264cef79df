/** What must hold between two stores: the second has what the first has, in its order, and nobody refers to what is gone. */
import { type At, always, answers, type Explanation, eventually, sends, undisturbed } from "#kit"
import { References } from "../catalogue/products.ts"
import type { Event } from "../events.ts"
import { did, Happened, Kept, opened, Reported, Sunk } from "../facts.ts"
import { boughtIn } from "../model.ts"
import { Application } from "../protocol.ts"

/** So many of the products that differ are told of. */
const mostSteps = 6

/** So many milliseconds after its product is gone an item is still being looked for, where nothing is broken. */
const reconciled = 1000

/** What a product was called from an event on. */
interface Label {
  readonly label: string
  readonly position: number
  readonly at: At
}

const labelled = did(Happened).map(({ event: { stream, position, body } }) =>
  body._tag === "labelled" ? { product: stream, position, label: body.label } : undefined,
)
/** Events after which an item refers to a product that is gone, or is struck for that. */
const withdrawals = did(Happened).mapAccum(
  () => new References(),
  (known, { event }) => {
    known.take(event)
    return [known, event.body._tag === "struck" || known.dangling.length > 0 ? [event] : []]
  },
)

export const stores = {
  "the-sink-is-a-prefix": always(
    "The analytical store holds a prefix of the event log, in order, and its reports match those events.",
    ({ on, check }) => {
      let log: Event[] = []
      let committed: At[] = []
      let rows = 0
      let last: At | undefined
      let sums: Record<string, number> = {}
      on(opened, (part) => {
        if (part === "store") [log, committed] = [[], []]
        if (part === "sink") [rows, sums] = [0, {}]
      })
      on(did(Happened), ({ event }, at) => {
        log.push(event)
        committed.push(at)
      })
      on(did(Sunk), ({ sale: { position, stream, user } }, at) => {
        const event = log[rows]
        const before = last
        last = at
        rows++
        if (user !== "") sums[user] = (sums[user] ?? 0) + (event === undefined ? 0 : boughtIn(event))
        const explain = () => ({
          because: `row ${rows} of the analytical store is event ${position} of the log`,
          required: `event ${rows}, ${event?.request ?? "which does not exist yet"}`,
          seen: `event ${position}, ${log[position - 1]?.request ?? "which does not exist"}`,
          steps: [
            [committed[rows - 1], `event ${rows} is committed`],
            [committed[position - 1], `event ${position} is committed`],
            [at, `event ${position} is stored where event ${rows} belongs`],
          ] as const,
        })
        check(position === rows && event?.stream === stream, explain, ...(before === undefined ? [] : [before]))
      })
      on(did(Reported), (report) => {
        if (report.rows !== rows) return
        const user = Object.keys(sums).find((each) => sums[each] !== report.sums[each])
        if (user === undefined) return
        check(false, () => ({
          because: `a report says that ${user} has spent ${report.sums[user] ?? 0}, but the correct sum is ${sums[user]}`,
          required: `${sums[user]}`,
          seen: `${report.sums[user] ?? 0}`,
        }))
      })
    },
  ),
  "two-stores-agree": eventually(
    "Reads that have switched to the new store match the log. After faults stop, both stores agree.",
    labelled,
    ({ on, parameters: { catalogue = 0 } }) => {
      const old = new Map<string, readonly Label[]>()
      const anew = new Map<string, string>()
      const kept = new Map<string, At>()
      /** What the new store has shown when it was asked alone, and was not so in the log when it had come so far. */
      let wrong: Explanation | undefined
      on(opened, (part) => {
        if (part === "store") old.clear()
        if (part === "catalogue") anew.clear()
      })
      on(labelled, ({ product, position, label }, at) => {
        old.set(product, [...(old.get(product) ?? []), { label, position, at }])
      })
      on(did(Kept), ({ product, as }, at) => {
        anew.set(product, as.label)
        kept.set(product, at)
      })
      on(answers(Application, "look"), ({ answer: { moved, saw, label } }, at) => {
        const then = old.get(saw.key)?.findLast((each) => each.position <= saw.position)
        if (!moved || then === undefined || then.label === label || wrong !== undefined) return
        const is = label || "nothing"
        wrong = {
          because: `${saw.key} is ${then.label} in the log, but the new store returns ${is}`,
          required: then.label,
          seen: is,
          since: at,
          steps: [
            [then.at, `${saw.key} is ${then.label} from now on`],
            [kept.get(saw.key), `the new store saves it as ${is}`],
            [at, `a read from only the new store returns ${is}`],
          ],
        }
      })
      return () => {
        if (catalogue === 0 || wrong !== undefined) return wrong
        const differing = [...old].flatMap(([product, labels]) => {
          const last = labels.at(-1)
          return last === undefined || anew.get(product) === last.label ? [] : [[product, last] as const]
        })
        const [first] = differing
        if (first === undefined) return undefined
        const [product, { label }] = first
        return {
          because: `${product} is ${label} in the old store and ${anew.get(product) ?? "missing"} in the new one`,
          required: "the same labels in both stores",
          seen: `${differing.length} of ${old.size} that differ`,
          steps: differing.slice(0, mostSteps).map(([name, last]) => [last.at, `${name} is ${last.label} from now on`]),
        }
      }
    },
  ),
  "references-dangle-briefly": always(
    "Without faults, an item whose product was withdrawn is removed within 1 s.",
    (watch) => {
      const calm = undisturbed(watch)
      let known = new References()
      const since = new Map<string, At>()
      const look = (at: At) => {
        if (watch.parameters.catalogue === 0 || since.size === 0) return
        for (const { item, payment, product } of known.dangling) {
          const gone = since.get(item) ?? at
          const age = at.time - gone.time
          if (age === 0 || age > calm()) continue
          watch.check(age <= reconciled, () => ({
            because: `${item} of ${payment} has referred to ${product}, which is withdrawn, for ${Math.round(age)} ms`,
            required: `at most ${reconciled} ms`,
            seen: `${Math.round(age)} ms`,
            steps: [
              [gone, `${item} refers to ${product}, which is withdrawn`],
              [at, `${payment} still has ${item}`],
            ],
          }))
        }
      }
      watch.on(opened, (part) => {
        if (part === "store") known = new References()
      })
      watch.on(did(Happened), ({ event }, at) => {
        look(at)
        known.take(event)
        for (const { item } of known.dangling) since.set(item, since.get(item) ?? at)
      })
      // Where nobody strikes it, nothing else may ever happen.
      watch.on(sends, (_, at) => look(at))
    },
  ),
  "no-reference-dangles": eventually(
    "After faults stop, every item whose product was withdrawn is removed from its payment.",
    withdrawals,
    ({ on, parameters: { catalogue = 0 } }) => {
      let known = new References()
      on(opened, (part) => {
        if (part === "store") known = new References()
      })
      on(did(Happened), ({ event }) => known.take(event))
      return () => {
        const [first] = catalogue === 0 ? [] : known.dangling
        return first && `${first.item} of ${first.payment} refers to ${first.product}, which is withdrawn`
      }
    },
  ),
}
