/**
 * One long outage, and nothing else. Pursuits strike again and again, and only those who lead; but some flaws show only once everybody has
 * given up on a node, or while a leader that was replaced long ago is still asked.
 */

import type { Run } from "#run"
import { Kind } from "#sim"
import type { Fault } from "#world"
import { castOf, rolesOf } from "./correlated.ts"
import type { Chase } from "./leader-chase.ts"
import type { Dice } from "./random.ts"

/** It begins within this share of the time before the calm, and lasts until then. */
const early = 1 / 4

/**
 * Takes away a node of some role, each role as often as another. Any of them goes down; or, mostly, the one that has answered a client last is
 * cut off from the other nodes, who may replace it, while all clients reach it. Its clock is then set back as far as its design
 * tolerates, so that it sees no lease end by the time of day.
 */
export const longOutage = (run: Run, dice: Dice): Chase => {
  const { calmAt } = run.input
  const peers = dice.pick(rolesOf(run.parts))
  let from = dice.below(Math.ceil(calmAt * early))
  let asked: (typeof peers)[number] | undefined
  return {
    awaits: ({ at, kind, node, peer }) => {
      if (kind === Kind.send && run.cast[peer]?.client)
        asked = peers.find(({ id }) => id === run.cast[node]?.id) ?? asked
      return at >= from
    },
    strike: (id): readonly Fault[] => {
      from = calmAt
      const at = run.now + 1
      const base = { id, at, for: calmAt - at }
      if (asked === undefined || peers.length === 1 || dice.below(4) === 0) {
        return [{ ...base, kind: "crash", target: dice.pick(peers).id }]
      }
      const { id: target, part } = asked
      const others = castOf(run.cast, run.input).nodes.filter((each) => each !== target)
      const cut: Fault = { ...base, kind: "partition", target: `${target}|${others.join("+")}` }
      const { jump } = part.system.tolerates(part.parameters, part.design)
      return jump === 0 ? [cut] : [cut, { id: `${id}j`, kind: "jump", target, at, value: -jump }]
    },
  }
}
