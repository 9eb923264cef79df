/** What must hold of documents that every region changes: what was acknowledged stays, what is newer stays, and users see their own. */
import { operationName } from "#consistency"
import { type At, always, answers, calls, eventually, facts, returns, starts } from "#kit"
import { regionsAmong } from "../places.ts"
import { Holds, type Known, Made, Shows, Site } from "../protocol.ts"
import { Lineage, seenIn } from "./lineage.ts"
import { blank, kindOf } from "./model.ts"
import { shownBy } from "./shown.ts"

const changes = answers(Site, "change")

export const documentInvariants = {
  "acknowledged-changes-have-a-copy": always(
    "An acknowledged change is on disk in at least 2 regions, so it survives the loss of one.",
    ({ on, check }) => {
      const lineage = new Lineage(on)
      const held = new Map<string, Known>()
      on(facts(Holds), ({ known }, { node }) => void held.set(node, known))
      on(changes, ({ id }, { node }) => {
        const made = lineage.of(id)
        if (made === undefined) return
        const holders = [...held].flatMap(([name, known]) => ((known[made.region] ?? 0) >= made.nth ? name : []))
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
      const told = new Map<string, At>()
      on(changes, ({ id }, at) => void told.set(id, at))

      /** How many likes a region must count, and may: of those that nobody was told of, any may count. */
      const boundsOf = (key: string) => {
        const known = lineage.likes(key, (op) => told.has(op))
        const all = lineage.likes(key, () => true)
        return [known.given - all.takenBack, all.given - known.takenBack] as const
      }
      return () => {
        for (const region of regionsAmong(core)) {
          for (const [op, at] of told) {
            const key = lineage.of(op)?.key
            if (key === undefined) continue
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
    ({ on, check }) => {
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
        // Of a cart the whole is written anew where the latest wins: what comes back comes with something newer.
        for (const op of kindOf(key) === "cart" ? [] : (its ?? [])) {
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
    },
  ),
}
