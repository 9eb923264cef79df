/**
 * Tests the formatting of trace entries: timestamps become times since the start of the run, and control characters are
 * escaped.
 */
import { Clock, Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { describe, expect, it } from "vitest"
import { type Finding, formatReport, formatRun, reportOf } from "#search/report"
import { epochMillis } from "#simulator/kernel"
import { always, client, defineSystem, serve, successes } from "#simulator/kit"
import { entryFormatter, type Input, parseFaults, run, scenarioOf } from "#simulator/run"
import { textSanitizer } from "../../../src/simulator/run/text/format-entry.ts"

/** A system with one node that returns the wall-clock time, and an invariant that the time is monotonic. */
const Clocks = RpcGroup.make(Rpc.make("ask", { success: Schema.Finite }))
const clock = scenarioOf(
  defineSystem({
    name: "clock",
    description: "One node returns the time of day.",
    nodes: { n1: serve(Clocks, { ask: () => Clock.currentTimeMillis }) },
    calls: Clocks,
    client: client(Clocks, "n1"),
    invariants: {
      "goes-on": always(
        "It is never earlier than it was.",
        ({ on, check }) => {
          let latest = 0
          on(successes(Clocks), ({ response: now }) => {
            const before = latest
            latest = Math.max(latest, now)
            check(now >= before, () => ({
              because: `it was ${before}, and is ${now}`,
              required: `${before}`,
              seen: `${now}`,
            }))
          })
        },
        { assumes: [] },
      ),
    },
  }),
)

const input = (): Input => {
  const faults = parseFaults("jump:n1=-400ms@500ms")
  if (faults._tag === "Failure") throw new Error(faults.failure)
  const ask = (id: string, at: number) => ({ id, client: "c1", at: at * 1000, call: { _tag: "ask" } })
  return { ...clock.script(1), operations: [ask("o1", 448), ask("o2", 600)], faults: faults.success }
}

describe("a Unix timestamp", () => {
  const result = run(clock, input())
  const finding: Finding = { scenario: clock, input: input(), result, invariant: "goes-on" }

  it("is shown as the time since the start, in all output about a run", () => {
    expect(result.verdict).toBe("violated")
    const shown = [
      ...formatRun(result),
      ...formatReport(reportOf(finding)),
      ...[...result.trace].map(entryFormatter(result)),
    ]
    expect(shown.filter((line) => line.includes(`${epochMillis}`.slice(0, 7)))).toEqual([])
    const report = reportOf(finding)
    expect(report.because).toMatch(/^it was 4\d\d ms, and is 2\d\d ms$/)
    expect(report.workload.map(({ answer }) => answer)).toEqual([report.rule.required, report.rule.seen])
  })

  it("is converted only if it is within the run's length of the start", () => {
    const shown = textSanitizer({ until: 30_000_000 })
    expect(shown(`waits from ${epochMillis + 448} to ${epochMillis + 30_000}`)).toBe("waits from 448 ms to 30000 ms")
    expect(shown(`{"due":${epochMillis - 2590}}`)).toBe('{"due":-2590 ms}')
    for (const other of [
      `${epochMillis + 30_001}`,
      `${epochMillis - 30_001}`,
      `w${epochMillis}`,
      `${epochMillis}0`,
      `0.${epochMillis}`,
      `${epochMillis}.5`,
      "4111111111111",
    ])
      expect(shown(other)).toBe(other)
  })

  it("is left as it is within an id, and converted beside other punctuation", () => {
    const [shown, now] = [textSanitizer({ until: 30_000_000 }), epochMillis + 100]
    for (const joint of "-_.:/#@")
      for (const id of [`n3${joint}${now}`, `${now}${joint}n3`, `7${joint}${now}${joint}0`])
        expect(shown(`${id} occurs twice`)).toBe(`${id} occurs twice`)
    for (const text of ["due=T", "due: T.", "[T,T]", "at T: late", "(T)", "T - T"])
      expect(shown(text.replaceAll("T", `${now}`))).toBe(text.replaceAll("T", "100 ms"))
  })
})

describe("text from a system", () => {
  const Pages = RpcGroup.make(Rpc.make("page", { success: Schema.String }))
  const text = "first line\nsecond \u001b[31mred\u001b[2J\u202e"
  const pages = scenarioOf(
    defineSystem({
      name: "pages",
      description: "Answers with a page of text.",
      nodes: {
        web: serve(Pages, {
          page: () =>
            Effect.sync(() => {
              console.log(text)
              return text
            }),
        }),
      },
      calls: Pages,
      client: client(Pages, "web"),
      invariants: {
        plain: always("A page is plain.", ({ on, check }) =>
          on(successes(Pages), ({ response }) => check(response === "", () => `it says ${response}`)),
        ),
      },
    }),
  )

  it("contains no control characters or line breaks in the output", () => {
    const result = run(pages, pages.script(1))
    const report = reportOf({ scenario: pages, input: result.input, result, invariant: "plain" })
    const lines = [
      ...formatRun(result, { trace: true }),
      ...formatRun(result),
      ...formatReport(report),
      ...[...result.trace].map(entryFormatter(result)),
    ]
    const torn = lines.filter((line) => /[\p{Cc}\u202e]/u.test(line))
    expect(torn).toEqual([])
    expect(lines.filter((line) => line.includes("first line⏎second ␛[31mred␛[2J�")).length).toBeGreaterThan(5)
  })
})
