/** A teacher follows the guide on labs. Its named parts are checked, handed in and graded on their own. */
import { cpSync, mkdtempSync, readdirSync, readFileSync } from "node:fs"
import { join } from "node:path"
import * as Effect from "effect/Effect"
import { beforeEach, expect, it } from "vitest"
import { scoredParts } from "../../../src/cli/grading/named-parts.ts"
import { read } from "../../tools/docs/sections.ts"
import { runCli, runCliInline } from "../run-cli.ts"
import { inTeachersProject, write } from "./classroom.ts"

inTeachersProject(read("demos/guide/writing-a-lab.md"))

// This process loads a file only once, so each test has its own copy of the lab.
beforeEach(() => {
  const [project, files] = [process.cwd(), readdirSync(".").filter((name) => !/^(?:node_modules|copy-)/.test(name))]
  const copy = mkdtempSync("copy-")
  for (const name of files) cpSync(name, join(copy, name), { recursive: true })
  process.chdir(copy)
  return () => process.chdir(project)
})

/** A node spreads the rumour until each peer has acknowledged it. Without `saves`, a peer that crashes forgets it for good. */
const gossip = (saves: boolean) => `export const startGossip = (node, peers) => {
  let knows = node.restored === true
  const unaware = new Set(peers)
  const spread = () => {
    if (knows) for (const peer of unaware) node.send(peer, { type: "rumour" })
    node.setTimer("spread", 200, spread)
  }
  const learn = () => { knows = true; node.save(${saves}) }
  const onMessage = (from, { type }) => {
    if (type === "thanks") return void unaware.delete(from)
    learn()
    node.send(from, { type: "thanks" })
  }
  spread()
  return { onRumour: learn, onMessage, state: () => ({ knows }) }
}`

it("check and submit say that the starter is not solved", async () => {
  expect(await runCliInline("check", "gossip", "--part", "crashes")).toMatchObject({
    code: 3,
    err: [expect.stringContaining("not solved yet")],
  })
  const { code, out } = await runCliInline("submit", "labs.ts")
  expect({ code, out }).toEqual({ code: 3, out: "gossip/network  not started\ngossip/crashes  not started" })
})

it("check shows the parts in order, and the counterexample of the first that fails", async () => {
  write({ "gossip/exercise.ts": gossip(false) })
  const { code, out } = await runCliInline("check", "gossip", "--runs", "100")
  expect([code, out.match(/^== .*/gm)]).toEqual([1, ["== network: right ==", "== crashes: wrong (spreads) =="]])
  expect(out).not.toContain("Add --verbose")
  const [, replay = ""] = /npx snowglobe (replay .*)/.exec(out) ?? []
  expect(await runCli(...replay.split(" "))).toMatchObject({ code: 1 })
  expect(await runCliInline("check", "gossip", "--part", "crash")).toMatchObject({
    code: 3,
    err: [expect.stringContaining("did you mean crashes?")],
  })
})

it("a TODO line that is not reached hides no bug", async () => {
  write({
    "gossip/exercise.ts": `export const startGossip = () => [][0].term\nconst later = () => { throw new Error("TODO: later") }`,
  })
  const { code, out } = await runCli("check", "gossip", "--part", "network")
  expect([code, out]).toEqual([1, expect.stringContaining("TypeError")])
})

it("grade gives each part its own points", async () => {
  write({ "class/ann/exercise.ts": gossip(true), "class/bob/exercise.ts": gossip(false) })
  expect(await runCliInline("grade", "labs.ts", "class", "--csv", "grades.csv", "--runs", "100")).toMatchObject({
    code: 0,
  })
  expect(readFileSync("grades.csv", "utf8")).toBe(
    "\uFEFFstudent,points,gossip/network,gossip/crashes\r\nann,5,2,3\r\nbob,2,2,0\r\n",
  )
  expect(readFileSync("feedback/bob.txt", "utf8")).toContain("npx snowglobe check gossip --part crashes")
})

it.each([
  [1, [0.33, 0.34, 0.33]],
  [undefined, [1, 1, 1]],
  [{ c: 4 }, [4]],
])("three parts share the points %j as %j", (points, shares) => {
  const parts = Effect.runSync(scoredParts({ exercise: "lab", ...(points && { points }) }, ["a", "b", "c"]))
  expect(parts.map((part) => part.points)).toEqual(shares)
})

it("refuses points for a part that the exercise lacks", () => {
  const { line } = Effect.runSync(Effect.flip(scoredParts({ exercise: "lab", points: { d: 1 } }, ["a"])))
  expect(line).toContain("unknown part 'd' of lab")
})
