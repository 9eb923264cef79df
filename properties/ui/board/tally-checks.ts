/** Compares the numbers of a card with the tally of the same run. */
import { expect } from "vitest"
import { type Card, type RunResult, resolveSetup } from "#simulator/run"
import { RunBoard } from "#ui/board"

/** By scenario: where the card states a number, and the term of the tally that counts the same thing. */
const shared: Readonly<Record<string, readonly [sentence: RegExp, term: string, when: "at the end" | "at most"]>> = {
  "replication/lost-write": [/failover loses (\d+) of/, "lost", "at the end"],
  "replication/failover": [/loses (\d+) acknowledged writes/, "lost", "at most"],
  "replication/split-brain": [/lose (\d+) acknowledged writes/, "lost", "at the end"],
  "replication/two-of-five": [/(\d+) acknowledged writes are lost/, "lost", "at the end"],
  "replication/early-compaction": [/(\d+) of \d+ acknowledged writes/, "lost", "at the end"],
  "ring/join-under-load": [/Only (\d+) of/, "moving", "at most"],
  "queue/broker-crash": [/(\d+) of \d+ are lost/, "lost", "at the end"],
  "projection/cdc-to-olap": [/(\d+) of \d+ rows/, "skipped", "at the end"],
  "geodns/region-lost": [/region of (\d+) users/, "sent to a dead region", "at most"],
}

export const expectTallyAgrees = ({ scenario, input, world, trace }: RunResult, card: Card): void => {
  const [sentence, term, when] = shared[scenario.name] ?? []
  if (sentence === undefined) return
  const board = RunBoard.of({ scenario, input, setup: resolveSetup(scenario, input), nodeInfos: world.nodes })
  const count = () => board.model.tally.terms.find(({ label }) => [label].flat()[0] === term)?.count ?? -1
  // The peaks coincide with captions, so the tally is read only there.
  let [most, caption] = [-1, board.cluster.state.captions.at(-1)]
  for (const entry of trace) {
    board.see(entry)
    const latest = board.cluster.state.captions.at(-1)
    if (latest !== caption) [most, caption] = [Math.max(most, count()), latest]
  }
  const text = [card.answer, ...card.problem.lines.map((line) => line.text)].join(" ")
  expect(when === "at most" ? most : count(), `the tally's ${term}, and "${text}"`).toBe(
    Number(sentence.exec(text)?.[1]),
  )
}
