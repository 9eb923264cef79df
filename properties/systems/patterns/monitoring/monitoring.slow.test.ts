/** The monitoring scenarios: what a dashboard shows, and when it misleads. */
import { expect, it } from "vitest"
import { figure, playing, violated, withoutStacks } from "../../play.ts"

const { play } = playing("monitoring")
withoutStacks()

it("the mean of 10 percentiles hides a slow server that merged histograms reveal", () => {
  const p99With = (aggregate: string) => figure(play("slow-server", { design: { aggregate } }), "p99 on the dashboard")
  expect(violated(play("slow-server"))).toEqual(["percentiles-are-accurate"])
  expect(p99With("histogram-merge") / p99With("mean-of-p99")).toBeGreaterThan(2.5)
})

it("a third of the log lines precede their cause when sorted by skewed clocks", () => {
  expect(violated(play("clock-skew"))).toEqual(["causes-come-first"])
  // Each order writes 6 log lines, and 2 of them appear before their cause.
  expect(figure(play("clock-skew"), "lines before their cause")).toBe(200)
  expect(violated(play("clock-skew", { design: { order: "logical-clock" } }))).toEqual([])
})

it("a night with one outage fires one alert, unless a single sample can fire one", () => {
  const alerts = (alert: string) => figure(play("noisy-alert", { design: { alert } }), "alerts")
  expect([alerts("for-duration"), alerts("each-sample")]).toEqual([1, 251])
})
