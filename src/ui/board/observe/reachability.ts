/** Which members of a board can exchange messages, under the faults that are active. */
import { assert } from "#simulator/kit"
import { type Fault, faultShape, groupsOf, isOutage, linksOf } from "#simulator/world"
import { idsOf, type Members, serversIn } from "./members.ts"

export const isRegional = ({ kind }: Fault): boolean => faultShape(kind).targetKind === "region"

/** Whether a fault stops all messages on some links. */
const cutsLinks = (fault: Fault): boolean => faultShape(fault.kind).links !== undefined && isOutage(fault)

/** Whether a fault separates nodes from the others, and not only the ends of a link. */
export const cutsOffNodes = (fault: Fault): boolean => cutsLinks(fault) && faultShape(fault.kind).targetKind !== "link"

const linkTests = new WeakMap<Fault, ReturnType<typeof linksOf> | undefined>()

/** The test for the links that a fault cuts, if it cuts any. A frame tests every pair of nodes, so the target is parsed only once. */
const linkTestOf = (fault: Fault) => {
  if (!linkTests.has(fault)) linkTests.set(fault, cutsLinks(fault) ? linksOf(fault) : undefined)
  return linkTests.get(fault)
}

export class Reachability {
  readonly #members: Members
  readonly #faults: ReadonlyMap<number, Fault>

  /** The caller keeps the active `faults` up to date. */
  constructor(members: Members, faults: ReadonlyMap<number, Fault>) {
    this.#members = members
    this.#faults = faults
  }

  /** Whether any link is cut. */
  get hasCuts(): boolean {
    return [...this.#faults.values()].some((fault) => linkTestOf(fault) !== undefined)
  }

  /** Whether a fault stops all messages from one member to another. A name that is no member has no links. */
  isCut(from: string, to: string): boolean {
    const sender = this.#members.get(from)
    const receiver = this.#members.get(to)
    if (sender === undefined || receiver === undefined || from === to) return false
    for (const fault of this.#faults.values()) if (linkTestOf(fault)?.(sender, receiver)) return true
    return false
  }

  /** Whether a member of one group and a member of another reach each other. */
  areConnected(one: readonly string[], other: readonly string[]): boolean {
    return one.some((a) => other.some((b) => !this.isCut(a, b) && !this.isCut(b, a)))
  }

  /** Whether a node reaches no other member. */
  isAlone(node: string): boolean {
    return [...this.#members.keys()].every((other) => other === node || this.isCut(node, other))
  }

  /** Whether the servers of two regions exchange no messages. */
  areRegionsApart(one: string, other: string): boolean {
    if (!this.hasCuts) return false
    const others = serversIn(this.#members, other)
    return serversIn(this.#members, one).every((a) => others.every((b) => this.isCut(a, b) && this.isCut(b, a)))
  }

  /** The nodes that a fault isolates, or that are on the smaller side of its partition. */
  cutOffBy(fault: Fault): readonly string[] {
    if (!cutsOffNodes(fault)) return []
    if (faultShape(fault.kind).targetKind === "groups") return this.#smallerSideOf(fault)
    if (isRegional(fault)) return idsOf(this.#members, ({ region }) => region === fault.target)
    return idsOf(this.#members, ({ id }) => id === fault.target)
  }

  /** The side with fewer servers. Clients only break a tie. */
  #smallerSideOf(partition: Fault): readonly string[] {
    const serverCount = (side: readonly string[]) => side.filter((id) => !this.#members.get(id)?.client).length
    const sides = groupsOf(partition.target)?.toSorted((a, b) => serverCount(a) - serverCount(b) || a.length - b.length)
    assert(sides?.[0] !== undefined, "a run injects only partitions that have sides")
    return sides[0]
  }
}
