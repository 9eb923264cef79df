/** What must hold of documents that every region changes: what was acknowledged stays, what is newer stays, and users see their own. */
import { operationName } from "#consistency"
import { type At, always, answers, calls, eventually, facts, returns, starts, undisturbed } from "#kit"
import { parametersOf } from "../design.ts"
import { regionsAmong } from "../places.ts"
import { Holds, type Known, Made, Shows, Site } from "../protocol.ts"
import { had, missed, onReads, rangeOfLikes, type SentChange, unwritten } from "./history.ts"
import { Lineage, seenIn } from "./lineage.ts"
import { blank, kindOf } from "./model.ts"
import { shownBy } from "./shown.ts"

const changes = answers(Site, "change")

/** Milliseconds that a change needs to cross the earth and reach a disk, after a lost attempt has timed out. */
const transit = 400

export const documentInvariants = {
  "acknowledged-changes-have-a-copy": always(
    "An acknowledged change is on disk in at least 2 regions, so it survives the loss of one.",
    ({ on, check }) => {
      const lineage = new Lineage(on)
      const held = new Map<string, Known>()
      on(facts(Holds), ({ known }, { node }) => void held.set(node, known))
      on(changes, ({ id }, { node }) => {
        const made = lineage.of(id)
        const holders = [...held].flatMap(([name, known]) =>
          made && (known[made.region] ?? 0) >= made.nth ? name : [],
        )
        check(
          holders.length > 1,
          () => `${node} gets an ack for ${operationName(id)}, but only ${holders[0] ?? "no region"} has it on disk`,
        )
      })
    },
  ),
  "acknowledged-changes-are-kept": eventually(
    "After faults stop, every region shows each acknowledged change, or a later change that replaced it.",
    changes,
    ({ on, core }) => {
      const lineage = new Lineage(on)
      const shown = shownBy(on)
      const acked = new Map<string, { readonly key: string; readonly at: At }>()
      const sent: { readonly op: string; readonly key: string; readonly undo: boolean }[] = []
      on(
        calls(Site, "change"),
        ({ id, call: { what, nth, undo } }) => void sent.push({ op: id, key: `${what}/${nth}`, undo }),
      )
      on(changes, ({ id, call: { what, nth } }, at) => void acked.set(id, { key: `${what}/${nth}`, at }))

      /** An unacknowledged like may count if a region has made it. */
      const boundsOf = (key: string) =>
        rangeOfLikes(
          sent.filter((each) => each.key === key && (acked.has(each.op) || lineage.of(each.op) !== undefined)),
          ({ op }) => acked.has(op),
        )
      return () => {
        for (const region of regionsAmong(core)) {
          for (const [op, { key, at }] of acked) {
            const document = shown.get(region)?.get(key) ?? blank
            if (kindOf(key) !== "likes") {
              if (lineage.livesOn(op, seenIn(document))) continue
              const because = `${region} does not show ${operationName(op)}, which was acknowledged, nor anything that replaced it in ${key}`
              return { because, steps: [[at, `${at.node} gets an ack for ${operationName(op)}`]] }
            }
            const [least, most] = boundsOf(key)
            if (document.count >= least && document.count <= most) continue
            const wanted = least === most ? `${least}` : `${least} to ${most}`
            return `${region} counts ${document.count} ${key}, and ${wanted} were acknowledged`
          }
        }
        return undefined
      }
    },
  ),
  "no-change-yields-to-an-earlier-one": always(
    "A region that has shown a change never reverts to a value that the change replaced.",
    ({ on, check, design }) => {
      // Under last-write-wins a cart is one value, so a removed article can return as part of a newer cart.
      const isCartOneValue = design.merge === "hybrid-clock" || design.merge === "wall-clock"
      const lineage = new Lineage(on)
      /** The changes that each region has made or shown since it started. */
      const known = new Map<string, Set<string>>()
      const made = new Map<string, At>()
      on(starts, (_, { node }) => void known.set(node, new Set()))
      on(facts(Made), ({ op }, at) => {
        known.get(at.node)?.add(op)
        if (!made.has(op)) made.set(op, at)
      })
      on(facts(Shows), ({ key, shown }, at) => {
        const { node } = at
        const its = known.get(node)
        const seen = seenIn(shown)
        for (const op of isCartOneValue && kindOf(key) === "cart" ? [] : (its ?? [])) {
          const its = lineage.of(op)
          if (its?.key !== key || its.replaces.length === 0) continue
          const before = its.replaces.find((replaced) => seen.has(replaced))
          const [back, next] = [operationName(before ?? ""), operationName(op)]
          check(before === undefined, () => ({
            because: `${node} had replaced ${back} by ${next}, and shows ${back} again in ${key}`,
            steps: [
              [made.get(before ?? ""), `${made.get(before ?? "")?.node} makes ${back}`],
              [made.get(op), `${made.get(op)?.node} replaces it by ${next}`],
              [at, `${node} shows ${back} again, and ${next} is lost`],
            ],
          }))
        }
        for (const op of seen) its?.add(op)
      })
    },
  ),
  "sessions-see-their-own-changes": always(
    "In any region, a user's read includes all of that user's acknowledged changes, or is rejected.",
    ({ on, check }) => {
      const lineage = new Lineage(on)
      /** The changes of each client, and who had taken them. */
      const own = new Map<string, Map<string, { readonly region: string; readonly at: At }>>()
      on(changes, ({ id, answer: { region } }, at) => {
        own.set(at.node, (own.get(at.node) ?? new Map()).set(id, { region, at }))
      })
      const asked = new Map<string, At>()
      on(calls(Site, "look"), ({ id }, at) => void asked.set(id, at))
      on(returns(Site, "look"), ({ id, call: { what, nth }, outcome }, at) => {
        const { node } = at
        // A refusal does not break the session's guarantee.
        if (outcome._tag === "refused") check(true)
        if (outcome._tag !== "ok" || what === "likes") return
        const { region, shown } = outcome.value
        const key = `${what}/${nth}`
        const seen = seenIn(shown)
        for (const [op, made] of own.get(node) ?? []) {
          if (lineage.of(op)?.key !== key) continue
          const name = operationName(op)
          check(lineage.livesOn(op, seen), () => ({
            because: `${made.region} acknowledged ${name} to ${node}, but ${region} shows ${key} without it (${operationName(id)})`,
            steps: [
              [made.at, `${node} gets an ack for ${name} from ${made.region}`],
              [asked.get(id), `${node} reads ${key}`],
              [at, `${region} shows ${key} without ${name}`],
            ],
          }))
        }
      })
      // The lineage is exact but comes from the regions. The clients' own history also covers likes.
      onReads(on, (read) => {
        const isOwn = ({ ack }: SentChange) => ack?.at.node === read.called.node
        if (!read.changes.some(isOwn)) return
        const wrong = missed(read, isOwn)
        check(wrong === undefined, () => wrong ?? "")
      })
    },
  ),
  "reads-return-written-values": always(
    "A read returns only values that clients wrote to that document and field, and a count that their likes can add up to.",
    ({ on, check }) =>
      onReads(on, (read) => {
        const wrong = unwritten(read)
        check(wrong === undefined, () => `${read.called.node} reads ${read.key} from ${read.region} and gets ${wrong}`)
      }),
  ),
  "reads-are-fresh": always(
    "A read reflects every change that its region has acknowledged or returned before. Without faults, it reflects all acknowledged changes within 2 request timeouts plus 400 ms.",
    (watch) => {
      const { on, check } = watch
      const bound = 2 * parametersOf(watch.parameters).patience + transit
      const faultless = undisturbed(watch)
      onReads(on, (read) => {
        const { region, called, returned } = read
        const hasSpread = ({ ack }: SentChange) =>
          ack !== undefined && called.time - Math.max(ack.at.time, returned.time - faultless()) > bound
        const wrong = missed(read, (change) => had(region, change, called) || hasSpread(change))
        check(wrong === undefined, () => wrong ?? "")
      })
    },
  ),
}
