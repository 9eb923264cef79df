/** The hash space as the board and the cards draw it. */
import { HashRing, type Placement, positionOf, ringSize } from "../placement/hash-ring.ts"

const degrees = 360

/** The hash of a key as a share of the turn, from 0 to 1. */
export const turnOf = (key: string): number => positionOf(key) / ringSize

/** The owner of the hash in the middle of each degree. Only a ring assigns ranges of hashes, so other placements have no owners. */
export const rangesOf = (placement: Placement): readonly (string | undefined)[] =>
  Array.from({ length: degrees }, (_, nth) =>
    placement instanceof HashRing ? placement.ownerAt(((nth + 0.5) / degrees) * ringSize) : undefined,
  )
