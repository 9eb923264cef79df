// @module-tag slow
/** What a dashboard shows, and where it is wrong. */
import { expect, it } from "vitest"
import { figure, playing, violated, withoutStacks } from "../play.ts"

const { play } = playing("monitoring")
withoutStacks()

it("the mean of ten percentiles hides the slow server that the sum of their histograms shows", () => {
  const shows = (aggregate: string) => figure(play("slow-server", { design: { aggregate } }), "p99 on the dashboard")
  expect(violated(play("slow-server"))).toEqual(["percentiles-are-accurate"])
  expect(shows("histogram-merge") / shows("mean-of-p99")).toBeGreaterThan(2.5)
})

it("a third of the lines stand before their cause, if clocks order them that differ", () => {
  expect(violated(play("clock-skew"))).toEqual(["causes-come-first"])
  // Of each order, two of its six lines.
  expect(figure(play("clock-skew"), "lines before their cause")).toBe(2000)
  expect(violated(play("clock-skew", { design: { order: "logical-clock" } }))).toEqual([])
})

it("nobody is woken in a night in which nothing is wrong, unless each sample may wake somebody", () => {
  const alerts = (alert: string) => figure(play("noisy-alert", { design: { alert } }), "alerts")
  expect([alerts("for-duration"), alerts("each-sample")]).toEqual([0, 248])
})

it("no trace is whole where each server draws its own", () => {
  const kept = play("broken-traces")
  expect(figure(kept, "traces kept")).toBeGreaterThan(300)
  expect(figure(kept, "of them whole")).toBe(0)
  const head = play("broken-traces", { design: { sampling: "head" } })
  expect(figure(head, "of them whole")).toBe(figure(head, "traces kept"))
})
