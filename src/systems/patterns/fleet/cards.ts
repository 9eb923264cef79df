/** The explanation cards of the `fleet` scenarios. */
import { facts, responses, sliceResults, stored, successes } from "#simulator/kit"
import { type CardSpec, chart, lanes, mark, prose, type Recording } from "#simulator/run"
import { assignmentChanges } from "./invariants.ts"
import { Backlog, Fleet, firstRelease, Machine, Serving, Stopped } from "./messages.ts"
import { capacity, requestRateOf, secondsPerImage, serversFor } from "./orchestrator.ts"

/** The life of a server: it boots from `startedAt`, and serves from `from` to `to`. */
interface Server {
  readonly node: string
  readonly isNewRelease: boolean
  readonly startedAt: number
  readonly from: number
  readonly to: number
}

/** Every server that has served, in that order. The initial ones have a negative `startedAt`. */
const serversOf = (run: Recording): readonly Server[] => {
  const stops = run.events(facts(Stopped))
  return run.events(facts(Serving)).map(({ node, at, value }) => ({
    node,
    isNewRelease: value.release.number > firstRelease.number,
    startedAt: at - run.parameter("boot"),
    from: at,
    to: stops.find((stop) => stop.node === node && stop.at > at)?.at ?? Number.POSITIVE_INFINITY,
  }))
}

const addedServers = (run: Recording) => serversOf(run).filter(({ startedAt }) => startedAt > 0)

/** The nth server that starts during the run. A negative index counts from the last. */
const addedServer = (run: Recording, nth: number): Server => {
  const server = addedServers(run).at(nth)
  if (server === undefined) throw new Error("The run starts too few servers.")
  return server
}

/** These count servers at a time. */
const serving = (servers: readonly Server[]) => (at: number) =>
  servers.filter(({ from, to }) => from <= at && at < to).length
const booting = (servers: readonly Server[]) => (at: number) =>
  servers.filter(({ startedAt, from }) => startedAt > 0 && startedAt <= at && at < from).length

const serverLayers = (run: Recording, bootingLabel = "booting") =>
  [
    { label: "serving", tone: "ok", level: serving(serversOf(run)) },
    { label: bootingLabel, tone: "info", level: booting(serversOf(run)) },
  ] as const

/**
 * A failure counts when the users record it. A server reports its successes only after the users' timeout, when it may have stopped
 * serving, so those count when they arrive.
 */
const requestsByOutcome = (run: Recording) => {
  const failed = run.events(sliceResults.map(({ first, inTime }) => first - inTime))
  const served = run
    .events(responses(Machine, "handle"))
    .flatMap(({ value }) => (value.isOk ? { at: value.arrived.time / 1000, value: value.response.inTime } : []))
  return [
    { label: "succeed", tone: "ok", rate: served },
    { label: "fail", tone: "bad", rate: failed },
  ] as const
}

const requestRate = (run: Recording, percent = run.parameter("demand")) =>
  requestRateOf(percent, { machines: run.parameter("machines") })

/** One lane for each machine. `steps` has the step to pin at the boot of a machine. */
const deployLanes = (run: Recording, to: number, steps: Readonly<Record<string, number>>) => {
  const spansOf = ({ node, isNewRelease, startedAt, ...serves }: Server) =>
    isNewRelease
      ? [
          { from: startedAt, to: serves.from, label: mark("boots", "info", steps[node]) },
          { ...serves, label: mark("new", "ok") },
        ]
      : [{ ...serves, label: "old" }]
  const byMachine = [...Map.groupBy(serversOf(run), ({ node }) => node)].sort(([a], [b]) => a.localeCompare(b))
  return lanes(
    { title: "the release that each machine serves", to },
    Object.fromEntries(byMachine.map(([node, servers]) => [node, servers.flatMap(spansOf)])),
  )
}

export const restart: CardSpec = {
  concept: "Zero-downtime deployment",
  hook: "a restart is an outage",
  headings: ["Stop the old server first", "Start the new server first"],
  views: (run, { problem }) => {
    const { from } = addedServer(problem, 0)
    const pins = { 2: from - 1, 3: from + 8 }
    return [
      deployLanes(run, 110, { machine1: 1 }),
      chart({ title: "requests per second", to: 110, every: 2, pins }, ...requestsByOutcome(run)),
    ]
  },
  text: (problem, fix) => ({
    answer: prose`All fail for ${problem.parameter("boot")} s.`,
    steps: [
      "The only server stops, and boots the release.",
      prose`No server is left: ${problem.metric("errors")} requests fail.`,
      "The new server is ready, and serves again.",
    ],
    why: "A restart in place removes a server for its whole boot time, and no other can take over.",
    fix: prose`Boot the release on a spare machine, and only then stop the old server. ${fix.metric("errors")} requests fail.`,
    price: prose`A second machine. Both releases serve side by side for ${fix.first(facts(Stopped)).at - addedServer(fix, 0).from} s, so they must be compatible.`,
  }),
  read: "Humble and Farley, Continuous Delivery (2010)",
}

export const noHeadroom: CardSpec = {
  concept: "N+1 redundancy",
  hook: "a rolling deploy needs headroom",
  headings: ["Restart each server in place", "Add a server, then remove one"],
  views: (run, { problem }) => [
    chart(
      {
        title: "requests per second",
        to: 180,
        every: 4,
        pins: { 2: addedServer(problem, 0).from - 10 },
        limit: { value: capacity, label: "1 server's max" },
      },
      ...requestsByOutcome(run),
    ),
    deployLanes(run, 180, { machine1: 1, machine2: 3 }),
  ],
  text: (problem, fix) => ({
    answer: prose`No: ${problem.metric("errors")} requests fail.`,
    steps: [
      "machine1 stops to boot the new release.",
      prose`machine2 gets ${requestRate(problem)} requests/s, but handles ${capacity}.`,
      "machine2 restarts, and overloads machine1.",
    ],
    why: prose`Each server is only ${(100 * requestRate(problem)) / (2 * capacity)} % busy, but the load needs both. None can be spared for a restart.`,
    fix: prose`Boot an extra server before each old one stops, so that 2 always serve. ${fix.metric("errors")} requests fail.`,
    price: prose`A third machine, and the last old server stops at ${fix.last(facts(Stopped)).at} s instead of ${problem.last(facts(Stopped)).at} s.`,
  }),
  read: "Beyer et al., Site Reliability Engineering (2016)",
}

export const badRelease: CardSpec = {
  concept: "Canary release",
  hook: "a bug is rolled out everywhere",
  headings: ["Roll out without checking", "Try one server first"],
  views: (run, { problem }) => {
    const { old = [], bad = [] } = Object.groupBy(serversOf(run), (each) => (each.isNewRelease ? "bad" : "old"))
    const to = problem.end - 10
    const pins = { 1: addedServer(problem, 0).from + 10, 2: addedServer(problem, 2).from + 10 }
    return [
      chart(
        { title: "servers, by release", to, every: 5, pins },
        { label: "old release", tone: "ok", level: serving(old) },
        { label: run.uses("rollout=canary") ? "canary" : "bad release", tone: "bad", level: serving(bad) },
      ),
      chart({ title: "requests per second", to, every: 10, pins: { 3: to } }, ...requestsByOutcome(run)),
    ]
  },
  text: (problem, fix) => ({
    answer: prose`To all ${addedServers(problem).length} servers.`,
    steps: [
      prose`The release fails ${problem.first(successes(Fleet, "release")).value.call.failsPercent} % of its requests.`,
      "Health checks pass, so the rollout continues.",
      prose`Errors grow with each server, to ${problem.metric("errors")} in all.`,
    ],
    why: "The rollout checks that a new server is up, but ignores its error rate.",
    fix: prose`Measure the errors of the first server (the canary). The rollback comes after ${addedServer(fix, 0).to - addedServer(fix, 0).from} s.`,
    price: prose`Real users test the canary: ${fix.metric("errors")} requests fail. Good releases must wait for this test too.`,
  }),
  read: "Beyer et al., The Site Reliability Workbook (2018), Canarying Releases",
}

const started = (run: Recording) => run.metric("servers started by the autoscaler")

export const autoscalerOvershoot: CardSpec = {
  concept: "Autoscaler overshoot",
  hook: "feedback that arrives late",
  headings: ["Count only serving servers", "Count booting servers too"],
  views: (run, { problem }) => {
    const { startedAt, from } = addedServer(problem, 0)
    const requests = requestRate(run, run.first(successes(Fleet, "demand")).value.call.percent)
    const needed = serversFor({ requests, images: 0 }, { machines: run.parameter("machines") })
    return [
      chart(
        {
          title: "servers",
          to: problem.end,
          pins: { 1: startedAt, 2: (startedAt + from) / 2, 3: addedServer(problem, -1).from },
          limit: { value: needed, label: prose`${needed} needed` },
        },
        ...serverLayers(run, run.uses("autoscale=count-booting") ? "booting, counted" : "booting, not counted"),
      ),
    ]
  },
  text: (problem, fix) => ({
    answer: prose`It starts ${started(problem)}.`,
    steps: [
      "The load rises, and 1 more server is needed.",
      prose`The autoscaler starts one every ${problem.parameter("look")} s.`,
      prose`All ${started(problem)} finish booting: ${started(problem) - started(fix)} too many.`,
    ],
    why: prose`A server boots for ${problem.parameter("boot")} s. Until then, each check sees the same shortage, and starts another.`,
    fix: prose`Count booting servers as capacity. The autoscaler starts ${started(fix)} server, and waits for it.`,
    price: "A server that hangs while booting counts too, and hides a real shortage.",
  }),
  read: "Hellerstein et al., Feedback Control of Computing Systems (2004)",
}

const replaced = (run: Recording) => run.metric("unhealthy servers replaced")

export const selfHealingOutage: CardSpec = {
  concept: "Cascading failure",
  hook: "self-healing causes the outage",
  headings: ["Replace all unhealthy servers", "Replace only a few at a time"],
  views: (run, { problem }) => {
    const { startedAt, from } = addedServer(problem, 0)
    const frame = { to: 360, every: 6, bands: run.bands("slow database") }
    return [
      chart(
        { ...frame, title: "servers", pins: { 1: startedAt - 1, 2: startedAt + 15, 3: from } },
        ...serverLayers(run, "replaced, booting"),
      ),
      chart({ ...frame, title: "requests per second" }, ...requestsByOutcome(run)),
    ]
  },
  text: (problem, fix) => ({
    answer: "All of them are replaced at once.",
    steps: [
      "A slow database makes all health checks fail.",
      prose`The orchestrator restarts ${replaced(problem)} servers at once.`,
      prose`They boot for ${problem.parameter("boot")} s: ${problem.metric("errors")} requests fail.`,
    ],
    why: "The health check tests a shared dependency, so all servers fail it together.",
    fix: prose`Limit how many servers are replaced at a time (a disruption budget). It replaces only ${replaced(fix)}.`,
    price: prose`${fix.metric("errors")} requests still fail. If many servers really break, their repair takes several rounds.`,
  }),
  read: "Beyer et al., Site Reliability Engineering (2016), Addressing Cascading Failures",
}

const images = stored(Backlog).map(({ value }) => value)
const peakBacklog = (run: Recording) => Math.max(...run.events(images).map(({ value }) => value))
const peakServers = (run: Recording) => Math.max(...run.events(assignmentChanges).map(({ value }) => value.running))

export const backlog: CardSpec = {
  concept: "Queue-based autoscaling",
  hook: "scaling on the wrong metric",
  headings: ["Scale on the request rate", "Scale on the backlog too"],
  views: (run, { problem: { end: to } }) => [
    chart(
      { title: "images in the queue", to, pins: { 1: to / 30, 3: 0.95 * to } },
      { label: "waiting", tone: "bad", level: run.events(images) },
    ),
    chart({ title: "servers", to, pins: { 2: to / 4 } }, ...serverLayers(run)),
  ],
  text: (problem, fix) => ({
    answer: prose`No. It stays at ${peakServers(problem)}.`,
    steps: [
      prose`${peakBacklog(problem)} images arrive. Each takes ${secondsPerImage} s.`,
      "The request rate is flat, so no server is added.",
      prose`After ${problem.end / 60} minutes, ${problem.metric("backlog of images")} images still wait.`,
    ],
    why: "Servers pull images at their own pace, so waiting work never shows up in the request rate.",
    fix: prose`Size the fleet by the length of the queue too. It is empty after ${fix.metric("last image converted") / 60} minutes.`,
    price: prose`You pay for up to ${peakServers(fix)} servers instead of ${peakServers(problem)}.`,
  }),
  read: "Gandhi et al., AutoScale: Dynamic, Robust Capacity Management for Multi-Tier Data Centers (2012)",
}
