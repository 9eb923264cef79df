/** Follows the latest request of each client to its coordinator, and from there to the replicas. */
import { type BoardWatch, calls, deliveries, isFailed, sends, traceEntries } from "#simulator/kit"
import { Kind } from "#simulator/world"
import { Calls } from "../algorithm/messages.ts"

export interface Quorum {
  readonly kind: "read" | "write"
  readonly key: string
  readonly coordinator: string
  /** R or W. */
  readonly size: number
  /** The nodes whose responses the coordinator has counted, including itself. It has at most `size`. */
  readonly members: Set<string>
  /** Whether any attempt of the read has had to write its result back to W owners. */
  isWritingBack: boolean
  /** The trace entries of the request and of the messages that follow from it. */
  readonly entries: Set<number>
}

type Request = { readonly _tag?: string; readonly payload: { readonly key: string } }

/** Returns the quorum of each client's latest request. */
export const observeQuorums = ({ on, keep, parameters, design }: BoardWatch): ReadonlyMap<string, Quorum> => {
  const quorums = keep(new Map<string, Quorum>())
  const counting = { read: ["fetch"], write: design.quorum === "sloppy" ? ["store", "hint"] : ["store"] }
  const quorumAt = (entry: number) => [...quorums.values()].find(({ entries }) => entries.has(entry))
  const count = ({ members, size }: Quorum, node: string) => void (members.size < size && members.add(node))

  on(sends, ({ to: coordinator, message }, { node, entry }) => {
    const { _tag: kind, payload } = (message ?? {}) as Request
    if (kind !== "read" && kind !== "write") return
    const size = (kind === "read" ? parameters.r : parameters.w) ?? 1
    const isWritingBack = kind === "read" && quorums.get(node)?.isWritingBack === true
    const [members, entries] = [new Set<string>(), new Set([entry])]
    quorums.set(node, { kind, key: payload.key, coordinator, size, members, entries, isWritingBack })
  })
  on(calls(Calls), (_, { node }) => void Object.assign(quorums.get(node) ?? {}, { isWritingBack: false }))
  on(traceEntries(Kind.send, Kind.deliver), ({ kind, index, cause, value }, { node }) => {
    const quorum = quorumAt(cause)
    if (quorum === undefined) return
    const isOwn = node === quorum.coordinator
    const isOwnSend = isOwn && kind === Kind.send
    // A coordinator reads its own row at once. It sends nothing for a write until its own disk has the row.
    if (isOwnSend || (isOwn && quorum.kind === "read")) count(quorum, node)
    const tag = (value as Request | null)?._tag ?? ""
    if (isOwnSend && quorum.kind === "read" && tag === "store")
      quorum.isWritingBack = design["read-repair"] === "blocking"
    const isFollowed = isOwnSend ? counting[quorum.kind].includes(tag) : !isFailed(value)
    if (isFollowed) quorum.entries.add(index)
  })
  on(deliveries, ({ from }, { node, entry }) => {
    const quorum = quorumAt(entry)
    if (node === quorum?.coordinator && !quorums.has(from)) count(quorum, from)
  })
  return quorums
}
