/** The hash space as the board and the cards draw it. */
import { HashRing, type Placement, positionOf, ringSize } from "../algorithm/placement/hash-ring.ts"

const degrees = 360

/** The hash of a key as a share of the turn, from 0 to 1. */
export const turnOf = (key: string): number => positionOf(key) / ringSize

/** The owner of the hash in the middle of each degree. Only a ring assigns ranges of hashes, so other placements have no owners. */
export const rangesOf = (placement: Placement): readonly (string | undefined)[] =>
  Array.from({ length: degrees }, (_, nth) =>
    placement instanceof HashRing ? placement.ownerAt(((nth + 0.5) / degrees) * ringSize) : undefined,
  )

/** Most arcs of virtual nodes are shorter than a cell of the terminal, so a marked arc reaches at least this many degrees to each side. */
const minArcReach = 3

/** The indexes of the `ranges` that form the arc of `owner` around the share `at` of the turn. */
export const arcAround = (ranges: readonly (string | undefined)[], at: number, owner: string): ReadonlySet<number> => {
  const arc = new Set<number>()
  for (const direction of [-1, 1]) {
    let isOwned = true
    for (let distance = 0; distance < degrees; distance++) {
      const index = (Math.floor(at * degrees) + direction * distance + degrees) % degrees
      isOwned &&= distance === 0 || ranges[index] === owner
      if (!isOwned && distance > minArcReach) break
      arc.add(index)
    }
  }
  return arc
}
