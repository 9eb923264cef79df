/** The detail pages of nodes and links. A node's page shows its health, log positions and faults, and a client's latest operation. */
import { type Describable, sayFault, traceOperation } from "#run"
import { type Entry, Kind } from "#sim"
import { faultShape } from "#world"
import { inSeconds } from "../panels/format.ts"
import { troublesOf } from "../panels/faults.ts"
import type { StyledLine } from "../scene.ts"
import type { NodeView, View } from "../session/view.ts"
import { journeyLines } from "./event.ts"

/** Returns the entry of a client's latest call, or -1. */
const latestCall = ({ trace }: Describable, { index, asks }: NodeView, end: number): number => {
  if (asks !== undefined) return asks
  for (let at = end - 1; at >= 0; at--) {
    const { kind, node } = trace.entry(at)
    if (kind === Kind.call && node === index) return at
  }
  return -1
}

export const aboutNode = (
  run: Describable,
  say: (entry: Entry) => string,
  node: NodeView,
  view: View,
): readonly (string | StyledLine)[] => {
  const { id, region, role, health, since, picture, client } = node
  const log = picture?.log
  const hurt = troublesOf(node, view)
  const call = client ? latestCall(run, node, view.index) : -1
  const journey = call < 0 ? undefined : traceOperation(run.trace, call, view.index)
  return [
    { words: `${id}: ${role} in ${region}`, look: "strong" },
    `  ${health} since ${inSeconds(since)} s`,
    ...(picture === undefined ? [] : [`  ${picture.role}, ${picture.term}`]),
    ...(log === undefined
      ? []
      : [
          "",
          `  ${String(log.last).padStart(7)}  last: the newest log entry in memory`,
          `  ${String(log.durable).padStart(7)}  durable: on disk, survives a crash`,
          `  ${String(log.commit).padStart(7)}  committed: stored on as many nodes as the design requires`,
          `  ${String(log.applied).padStart(7)}  applied: visible to reads`,
        ]),
    "",
    ...(hurt.length === 0
      ? ["  no active faults"]
      : hurt.map(
          (fault) => `  ${sayFault(fault)} since ${inSeconds(fault.at)} s: ${faultShape(fault.kind).description}`,
        )),
    ...(journey === undefined ? [] : ["", ...journeyLines(run, journey, say)]),
  ]
}
