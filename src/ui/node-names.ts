/** Short names for nodes and links. */
import type { NodeInfo } from "#run"

type Named = Pick<NodeInfo, "id" | "part">

/** Returns a node's name without its part: `s1` for `shards.s1`. */
export const shortName = ({ id, part }: Named): string => (part === "" ? id : id.slice(part.length + 1))

/** Formats a link. A shared part is named only once: `shards.s1→s2`. */
export const formatLink = (from: Named, to: Named): string =>
  `${from.id}→${from.part === to.part ? shortName(to) : to.id}`
