/** Checks that a caption is true of the trace, and that it names only what its board shows. */
import { expect } from "vitest"
import { Kind } from "#simulator/kernel"
import { layOut, type RunBoard } from "#ui/board"
import { sizes } from "./frames.ts"
import type { Frame } from "./readings.ts"

const isElected = ({ facts }: Frame, node: string): boolean => facts("Elected").some((each) => each.node === node)

/** Whether a node has an entry of one of these kinds at the present instant. */
const hasJust =
  (...kinds: readonly Kind[]) =>
  ({ all, past }: Frame, node: string): boolean =>
    kinds.flatMap(all).some((each) => each.node === node && each.at === past.at(-1)?.at)

/** What captions claim, each with a reading of the trace. It gets the groups of the pattern. */
const claims: readonly (readonly [RegExp, (frame: Frame, ...groups: string[]) => boolean])[] = [
  [/^(\S+) (?:crashes|stops|pauses|is shut down)\b/, hasJust(Kind.crash, Kind.stopped, Kind.pause)],
  [/^(\S+) (?:restarts|runs again)\./, hasJust(Kind.boot, Kind.resume)],
  [/^(\S+) becomes (?:primary|the leader)/, isElected],
  [
    /^(\S+) takes the lead of the (queue|shard map|shard s\d)/,
    ({ board, facts, text }, region, what) => {
      const nth = board.regions?.indexOf(region) ?? -1
      const node = { queue: `b${nth + 1}`, "shard map": `m${nth + 1}` }[what] ?? `${what.slice(-2)}${"abc"[nth]}`
      // The board has no row for a spare shard, so no caption may name one.
      const isDrawn = !/s\d/.test(what) || new RegExp(`^${what.slice(-2)}`, "m").test(text())
      return isDrawn && facts("Elected").some((each) => each.node === node)
    },
  ],
  [
    /^(\S+) starts an election for epoch (\d+)/,
    ({ all, board }, node, epoch) =>
      board.columns[0]?.logs?.rows.find((row) => row.node === node)?.epoch[0] === epoch &&
      all(Kind.send).some(
        (each) => each.node === node && each.value?._tag === "RequestVote" && each.value.epoch === Number(epoch),
      ),
  ],
  [
    /(\S+) marks (\S+) as (down|healthy)/,
    ({ board, facts }, name, region, status) => {
      // The cluster's board calls a name server by its region.
      const node = board.regions === undefined ? name : `ns${board.regions.indexOf(name) + 1}`
      const latest = facts("StatusChanged").findLast((each) => each.node === node && each.value.region === region)
      return (latest?.value.status === "down") === (status === "down")
    },
  ],
  [/(\d+) acknowledged writes? lost/, ({ term }, count) => term(/lost/) >= Number(count)],
  [
    /^The confirmed order (\S+) is lost/,
    ({ term, succeeded }, id) => term(/lost/) > 0 && succeeded("order").includes(id),
  ],
  [/^Message .* is lost with/, ({ term }) => term(/lost/) > 0],
  [
    /^The broker sends .* again, to (\w+)/,
    ({ facts }, node) => facts("AttemptStarted").findLast((each) => each.node === node)?.value.attempt > 1,
  ],
  [/becomes a dead letter/, ({ facts }) => facts("StateChanged").some(({ value }) => value.to === "dead")],
  [/^(\S+) falls (\d+) events behind/, ({ text }, view, count) => text(view).includes(` ${count} behind`)],
  [/without (\d+) acknowledged messages?\./, ({ term }, count) => term(/lost/) >= Number(count)],
  [/^A partition cuts off (\w+\d\w?)(?:\.| from )/, ({ troubleOf }, node) => troubleOf(node) !== undefined],
  [/^(\S+) catches up/, ({ text }, view) => !/\d behind/.test(text(view))],
]

/** The words of a state that can end. A caption stays on the screen after that, so it may only report an event. */
const state = /\b(now|(?<!may )still|keeps?|cannot|has caught up|is (full|over)|(each|no) write waits)\b/

/** The words of a cause. A board sees events and not what they have waited for, so a cause needs a reading that confirms it. */
const cause = /\b(because|due to|waited for a|wait for)\b/

const wordsOf = (text: string): readonly string[] => text.match(/[a-z][a-z\d]*(?:-[a-z\d]+)*/gi) ?? []

/** `frame` gives that of `board`, after all entries at the time of the caption. */
export const expectTrueCaption = (text: string, frame: () => Frame, whole: RunBoard, board: RunBoard): void => {
  expect(text).not.toMatch(state)
  if (!claims.some(([pattern]) => pattern.test(text))) expect(text).not.toMatch(cause)
  for (const [pattern, isTrue] of claims) {
    const [found, ...groups] = pattern.exec(text) ?? []
    if (found !== undefined) expect(isTrue(frame(), ...groups), `“${text}” is true`).toBe(true)
  }
  // Regions and clients are exempt, because the caption of a fault must name its target even if the board does not draw that.
  const named = wordsOf(text).filter((word) => whole.cluster.members.get(word)?.client === false)
  if (named.length === 0) return
  const { marks, targets } = layOut(whole, ...sizes[0], { zoom: board.title ? board : undefined, hasCaptions: false })
  const shown = new Set([
    ...marks.flatMap((mark) => (mark.kind === "text" ? wordsOf(mark.text) : [])),
    ...targets.map(({ node }) => node),
  ])
  // The box of a group shows the faults of all its nodes.
  const groups = board.model.columns.flatMap(({ boxes = [] }) => boxes.map(({ nodes = [] }) => nodes))
  const isShown = (name: string) =>
    shown.has(name) || groups.some((all) => all.includes(name) && shown.has(all[0] ?? ""))
  expect(
    named.filter((name) => !isShown(name)),
    `what “${text}” names`,
  ).toEqual([])
}
