/** The replay of a counterexample with its fix has one verdict, in the command, in `holds` and in the terminal UI. */

import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, afterEach, describe, expect, it, vi } from "vitest"
import { holds } from "#search/testing"
import { conclusionOf, formatConclusion, run, validateInput, withTimeForCalls } from "#simulator/run"
import { endOf } from "#simulator/world"
import { scenarioNamed } from "#systems"
import { formatSessionSummary } from "../../src/cli/output/session-summary.ts"
import { runCliInline, runCliInlineJson } from "../cli/run-cli.ts"
import { toRun, User } from "../ui/user.ts"
import { designFlags, eachSystem, fixedRunOf, type Stored, storedCounterexamples } from "./confirmed-fix.fixtures.ts"

const folder = mkdtempSync(join(tmpdir(), "snowglobe-fix-"))
afterAll(() => rmSync(folder, { recursive: true }))
afterEach(() => vi.restoreAllMocks())

const inOneLine = (text: string) => text.replace(/\s+/g, " ")

const controllerOf = ({ navigator }: User) => navigator.lastRun ?? expect.fail("No run is open.")
const summaryOf = (user: User) => formatSessionSummary(controllerOf(user).session.end(), []).join("\n")
const open = ({ scenario, input, invariant }: Stored) =>
  new User({ _tag: "run", scenario, session: { input, invariant } })

describe("the stored counterexamples", () => {
  it.each([...Map.groupBy(storedCounterexamples, ({ system }) => system)])("of %s pass with their fix", (_, all) => {
    for (const each of all) {
      const result = fixedRunOf(each)
      const { outcome, headline, details } = conclusionOf(result)
      const wasChecked = result.invariants.some(({ name, verdict }) => name === each.invariant && verdict === "holds")
      expect([result.verdict, outcome], each.token).toEqual(["holds", wasChecked ? "holds" : "avoided"])
      expect(headline).toBe(wasChecked ? `✔ ${each.invariant} holds` : `○ ${each.invariant} had nothing to check`)
      const hasNoSuccess = result.calls.started > 0 && result.calls.succeeded === 0
      expect(details.join(" ").includes("No call succeeded")).toBe(hasNoSuccess)
    }
  })

  it("get more time for their calls, but not for their faults, and no fix fails for that", () => {
    const longer = storedCounterexamples.flatMap((stored) => {
      const short = fixedRunOf(stored)
      const input = withTimeForCalls(short)
      return input === undefined ? [] : { ...stored, short: short.input, input }
    })
    expect(longer.length).toBeGreaterThan(0)
    for (const { scenario, short, input, token } of longer) {
      expect(validateInput(scenario, input), token).toBeUndefined()
      expect(input.faults.map((fault) => endOf(fault, input.calmAt))).toEqual(
        short.faults.map((fault) => Math.min(endOf(fault, short.calmAt), short.calmAt)),
      )
      const { verdict, calls } = run(scenario, input, { keep: "nothing", digest: false, metrics: false })
      expect([verdict === "violated", calls.started], token).toEqual([false, input.operations.length])
    }
  })
})

describe.each(eachSystem)("a fixed counterexample of $name", ({ get }) => {
  it("has the same verdict in the command, in holds, on the last frame and after quitting", async () => {
    const stored = get()
    const conclusion = conclusionOf(fixedRunOf(stored))
    const { headline, details } = conclusion

    const { code, out } = await runCliInline("replay", stored.token, ...designFlags(stored))
    const lines = out.split("\n")
    expect([code, lines[0]]).toEqual([0, headline])
    expect(lines.at(-1)).toContain(`${headline} after`)
    expect(inOneLine(out)).toContain(details.join(" "))
    expect(out).toContain(`snowglobe shake ${stored.scenario.name} --design`)
    expect(out).not.toContain("client()")

    const info = vi.spyOn(console, "info").mockImplementation(() => {})
    vi.spyOn(console, "warn").mockImplementation(() => {})
    await holds(stored.scenario, { token: stored.token, design: stored.fix })
    expect(info.mock.calls.join("\n")).toContain(formatConclusion(conclusion))

    const user = open(stored)
    controllerOf(user).redesign(stored.fix)
    for (let stops = 0; stops < 5 && !user.does("wait").keyBar.includes("r restart"); stops++) user.does("space")
    expect(inOneLine(user.screen)).toContain(formatConclusion(conclusion))
    expect(summaryOf(user)).toContain([headline, ...details].join("\n  "))
  })
})

describe("a counterexample that a search has saved", () => {
  const file = join(folder, "found.json")
  const passes = /^✔ acknowledged-writes-survive holds\n {2}The violation is gone\.\n/

  it("passes with its fix, and still fails without it, or with a wrong one", async () => {
    await runCliInline("shake", "replication/storm", "--design", "ack=local", "--save", file)
    expect(await runCliInline("replay", file, "--design", "ack=quorum")).toMatchObject({
      code: 0,
      out: expect.stringMatching(passes),
    })
    expect((await runCliInline("replay", file)).code).toBe(1)
    expect((await runCliInline("replay", file, "--design", "ack=memory")).code).toBe(1)
    expect((await runCliInlineJson("replay", file, "--design", "ack=quorum")).json).toMatchObject({
      verdict: "holds",
      counterexample: { invariant: "acknowledged-writes-survive", outcome: "holds" },
    })
  })

  it("keeps its verdict in the token and the file of the fixed run", async () => {
    const fixed = join(folder, "fixed.json")
    const { out } = await runCliInline("replay", file, "--design", "ack=quorum", "--save", fixed)
    for (const what of [fixed, /sg1\.\S+/.exec(out)?.[0] ?? expect.fail(out)])
      expect(await runCliInline("replay", what)).toMatchObject({ code: 0, out })
  })

  it("is unknown if a limit stops the fixed run", async () => {
    const { code, out } = await runCliInline("replay", file, "--design", "ack=quorum", "--max-events", "50")
    expect([code, out.split("\n")[0]]).toEqual([2, "? acknowledged-writes-survive is unknown"])
  })
})

describe("the terminal UI", () => {
  const lostWrite = () => {
    const isLoss = ({ system, input }: Stored) => system === "replication" && input.design.ack === "local"
    return storedCounterexamples.find(isLoss) ?? expect.fail()
  }

  it("plays the fix of a card to the end of its run, which then looks ended", () => {
    const stored = lostWrite()
    const user = open(stored).does("space wait enter wait enter wait")
    const { screen, keyBar } = user
    expect(screen).toMatch(new RegExp(`[✔○] ${stored.invariant} (holds|had nothing to check)\\. The violation is gone`))
    expect(screen).toMatch(/━● +■ /)
    expect(keyBar).toMatch(/^ r restart {2}s search/)
    expect(user.does("space").screen).toBe(screen)
    expect(user.does("s").navigator.top?._tag).toBe("search")
  })

  it("says how to reach the violation of a counterexample that has just opened", () =>
    expect(open(lostWrite()).does("enter").screen).toContain("Press space to play it."))

  it("claims no fix if the user has stopped the faults before the violation", () => {
    const user = open(lostWrite())
    const controller = controllerOf(user)
    controller.seek(1)
    controller.runToEnd()
    expect(user.does("wait").screen).not.toContain("The violation is gone")
    expect(summaryOf(user)).not.toContain("The violation is gone")
  })

  it("names the invariant where the fix of a script stops, and again after quitting", () => {
    const user = new User(toRun("replication/lost-write")).does("x")
    for (let stops = 0; stops < 6 && !user.does("wait").keyBar.includes("play the fix"); stops++) user.does("space")
    expect(user.does("enter wait").screen).toContain("✔ acknowledged-writes-survive holds so far")
    expect(summaryOf(user)).toContain(": holds\n✔ acknowledged-writes-survive holds\n  The violation is gone.")
  })

  it("shows and prints the same verdict for a run that is no counterexample", () => {
    const scenario = scenarioNamed("replication/storm")
    const user = new User({ _tag: "run", scenario, session: { input: { ...lostWrite().input, design: {} } } })
    controllerOf(user).runToEnd()
    const [headline] = /✔ \d+ invariants hold/.exec(user.does("wait").screen) ?? expect.fail(user.screen)
    expect(summaryOf(user)).toContain(`: holds\n${headline}\n  The run did not check `)
  })

  it("stops a run with the user's own fault on its verdict, and does not restart it", () => {
    const user = new User(toRun("projection/dual-write"))
    const { session } = controllerOf(user)
    user.does("wait down x")
    for (let stops = 0; stops < 8 && !user.does("wait").keyBar.includes("r restart  "); stops++) user.does("space")
    expect(controllerOf(user).session).toBe(session)
    expect(session.run.ended).toBe(true)
    expect(session.end().result.input.faults.length).toBeGreaterThan(session.originalFaults.length)
  })
})
