/** A link's page shows its latency, its faults, and its in-flight and lost messages. */
import { sayFault, sayReason } from "#run"
import { faultShape } from "#world"
import { inSeconds, millis } from "../panels/format.ts"
import { troublesBetween, troublesEverywhere } from "../panels/faults.ts"
import type { StyledLine } from "../scene.ts"
import type { Link, View } from "../session/view.ts"

export const aboutLink = (
  view: View,
  { from, to }: Link,
  say: (entry: number) => string,
): readonly (string | StyledLine)[] => {
  const [sender, receiver] = [view.nodes[from], view.nodes[to]]
  if (sender === undefined || receiver === undefined) return []
  const usual = view.usual(from, to)
  const isHere = (way: { readonly from: number; readonly to: number }) => way.from === from && way.to === to
  const flights = [...view.flights].filter(isHere)
  const dead = view.lostMessages.filter(isHere).slice(-8)
  const faults = [...troublesEverywhere(view), ...troublesBetween(sender.id, receiver.id, view)]
  return [
    { words: `from ${sender.id} in ${sender.region} to ${receiver.id} in ${receiver.region}`, look: "strong" },
    usual === undefined ? "  no message has been delivered yet" : `  the latest message took ${millis(usual)} ms`,
    ...faults.map((fault) => `  ${sayFault(fault)}: ${faultShape(fault.kind).description}`),
    "",
    ...(flights.length === 0 ? ["  no messages are in flight"] : []),
    ...flights.map(
      ({ sentAt, entry, held }) =>
        `  ${inSeconds(sentAt)}  ${say(entry)}${held === undefined ? "" : `: held, ${sayReason(held)}`}`,
    ),
    ...dead.map(
      ({ lostAt, entry, reason }): StyledLine => ({
        words: `  ${inSeconds(lostAt)}  ${say(entry)}: ${sayReason(reason)}`,
        look: "bad",
      }),
    ),
  ]
}
