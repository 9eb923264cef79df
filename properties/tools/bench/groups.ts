/**
 * The benchmark groups and their budgets.
 *
 * Budgets and regression limits are printed but never fail a test, because times depend on the machine and its load. Ratios within one
 * run vary less: by about 15 % on a busy machine.
 */
import { casRegister, register } from "#consistency"
import { findPostgres } from "#platform/postgres"
import { run } from "#run"
import { scenarios } from "#scenarios"
import { matrixSeconds, startUpRatios, twoJobsSpeedup } from "./command.ts"
import { countBudgets, countsOf } from "./counts.ts"
import { type Effort, median, medianRatio, type Rounds, sideBySide } from "./measure.ts"
import { shrinkSeeds } from "./shrinking/cases.ts"
import { type BenchRow, formatNumber, row } from "./table.ts"
import { bareRaft, callsOnBareEffect, rawHeap, ringOnBareEffect, sleepersOnBareEffect } from "./workloads/baselines.ts"
import {
  casRegisters,
  largeLists,
  largeRegister,
  realHistories,
  uniqueRegister,
  verdictsOnly,
  verdictsWithProofs,
} from "./workloads/histories.ts"
import {
  busyNodes,
  callsOnKernel,
  callsOnTestClock,
  heartbeats,
  idleNodes,
  messagesPerHour,
  ringOnKernel,
  ringOnTestClock,
  sleepersOnKernel,
  sleepersOnTestClock,
} from "./workloads/kernel.ts"
import { cohortRequests, faultFreeDay, growingSite } from "./workloads/load.ts"
import { bytesPerEntry, megabytesGrown } from "./workloads/memory.ts"
import { postgresDemos, runsPerSecond } from "./workloads/postgres.ts"
import { largeRuns, passes, runOptions, shakeOptions, smallRuns, withoutFaults } from "./workloads/replication.ts"
import { quorumByHand, quorumOnKit, quorumSharing } from "./workloads/rpc.ts"
import { measureRewind, measureTerminal, terminalCpu } from "./workloads/terminal.ts"

type Budget = readonly [first: number, goal: number]

/** The allowed slowdown from recording a trace and a digest: the first target, and the final goal. */
const recording: Budget = [1.25, 1.1]

const nano = 1e-9

/**
 * Regression limits of the kernel, each 20 % below the measured value. Each is a speed relative to the raw heap, to Effect's TestClock
 * or to a run without trace and digest. To renew them, run `npm run bench -- --only time --only messages --only calls` on a quiet
 * machine.
 */
const kernelLimits = {
  W1: { ofRaw: 0.049, overTestClock: 5.9 },
  W2: { ofRaw: 0.021, overTestClock: 11.2, plainOfRaw: 0.058, ofUntraced: 0.58 },
  W3: { ofRaw: 0.0115, overTestClock: 9.7 },
} as const

/** A table row with the cost of an operation, and its speed relative to the baseline (a plain timer heap). */
const costRow = (name: string, rounds: Rounds, raw: Rounds, limit?: number): BenchRow =>
  row(name, median(rounds), "ns", { ofRaw: 1 / medianRatio(rounds, raw), ...(limit !== undefined && { limit }) })

/** The rows for a workload on the kernel, on bare Effect and on Effect's TestClock. */
const comparisonRows = (
  id: keyof typeof kernelLimits,
  description: string,
  rounds: Readonly<Record<"raw" | "kernel" | "bare" | "testClock", Rounds>>,
): readonly BenchRow[] => {
  const { raw, kernel, bare, testClock } = rounds
  const limits = kernelLimits[id]
  return [
    costRow(`${id} ${description}`, kernel, raw, limits.ofRaw),
    costRow(`${id} on bare Effect`, bare, raw),
    costRow(`${id} on Effect's TestClock`, testClock, raw),
    row(`${id} against TestClock`, medianRatio(testClock, kernel), "×", { limit: limits.overTestClock }),
  ]
}

const time = async (effort: Effort) => {
  const rounds = await sideBySide(
    {
      raw: rawHeap,
      kernel: sleepersOnKernel,
      bare: sleepersOnBareEffect,
      testClock: sleepersOnTestClock,
    },
    effort,
  )
  return [costRow("raw heap, an event", rounds.raw, rounds.raw), ...comparisonRows("W1", "sleepers, a wake-up", rounds)]
}

const messages = async (effort: Effort) => {
  const kernel = ringOnKernel("W2 ring", { nodes: 10, peers: 1, record: "all" })
  const off = ringOnKernel("W2 ring, no trace", { nodes: 10, peers: 1, record: "nothing" })
  const plain = ringOnKernel("W2 ring, plain handlers", { nodes: 10, peers: 1, record: "all", isPlain: true })
  const rounds = await sideBySide(
    {
      raw: rawHeap,
      kernel,
      off,
      plain,
      bare: ringOnBareEffect,
      testClock: ringOnTestClock,
    },
    effort,
  )
  return [
    ...comparisonRows("W2", "mailbox ring, a delivery", rounds),
    costRow("W2 with plain functions as handlers", rounds.plain, rounds.raw, kernelLimits.W2.plainOfRaw),
    row("W2 speed with trace and digest against without", medianRatio(rounds.off, rounds.kernel), "×", {
      limit: kernelLimits.W2.ofUntraced,
    }),
  ]
}

const calls = async (effort: Effort) => {
  const rounds = await sideBySide(
    {
      raw: rawHeap,
      kernel: callsOnKernel,
      bare: callsOnBareEffect,
      testClock: callsOnTestClock,
    },
    effort,
  )
  return comparisonRows("W3", "call with a deadline, a call", rounds)
}

const long = async (effort: Effort) => {
  const { beats } = await sideBySide({ beats: heartbeats }, effort)
  return [
    row("W4 five nodes with heartbeats, a virtual hour", median(beats) * messagesPerHour * nano, "s", {
      budget: [1.4, 0.8],
    }),
  ]
}

const wide = async (effort: Effort) => {
  const nodes = effort.thorough ? 1000 : 100
  const few = ringOnKernel("few nodes", { nodes: 10, peers: 8, record: "all" })
  const many = ringOnKernel("many nodes", { nodes, peers: 8, record: "all" })
  const rounds = await sideBySide({ idle: idleNodes(nodes), busy: busyNodes(nodes), few, many }, effort)
  const line = (what: string, value: number, unit: string, budget: Budget) =>
    row(what, value, unit, effort.thorough ? { budget } : {})
  const count = nodes === 1000 ? "1,000" : `${nodes}`
  return [
    line(`${count} nodes that sleep, 10 virtual s`, median(rounds.idle) * nano, "s", [0.05, 0.01]),
    line(`${count} nodes with a 50 ms timer, 10 virtual s`, median(rounds.busy) * nano, "s", [0.3, 0.15]),
    line(`a delivery among ${count} nodes against 10`, medianRatio(rounds.many, rounds.few), "×", [1.7, 1.3]),
  ]
}

const memory = async (effort: Effort) => {
  // A multiple of the trace's chunk size, so that no unused part of a chunk is counted.
  const deliveries = effort.thorough ? 2 ** 19 : 2 ** 16
  const [from, to] = effort.thorough ? [5, 30] : [3, 4]
  const growth = megabytesGrown("replication/lost-write", from, to)
  return [
    row("an entry of the trace", bytesPerEntry("all", deliveries), "bytes", { budget: [48, 24] }),
    row("an entry without its message", bytesPerEntry("rows", deliveries), "bytes", { budget: [48, 24] }),
    row(`terminal UI, growth from minute ${from} to ${to}`, growth, "MB", { budget: [10, 5] }),
  ]
}

const perSecond = (rounds: Rounds): number => 1 / (median(rounds) * nano)

const runs = async (effort: Effort) => {
  const count = effort.thorough ? 12 : 1
  const large = largeRuns(count)
  const faultFree = withoutFaults(large)
  const small = smallRuns(count)
  /** Compute the client operations per virtual second, so that the Raft baseline can write at the same rate. */
  const seconds =
    faultFree.inputs.reduce((sum, input) => sum + run(faultFree.scenario, input, shakeOptions).virtualMicros, 0) / 1e6
  const writes = faultFree.inputs.reduce((sum, { operations }) => sum + operations.length, 0) / seconds
  const rounds = await sideBySide(
    {
      bare: bareRaft(5, writes),
      storm: passes("storm", large, runOptions, "virtual second"),
      stormShake: passes("storm, swept", large, shakeOptions, "virtual second"),
      faultFreeShake: passes("calm, swept", faultFree, shakeOptions, "virtual second"),
      small: passes("small runs", small, runOptions, "run"),
      smallShake: passes("small runs, swept", small, shakeOptions, "run"),
    },
    effort,
  )
  const speed: Budget = [1600, 2000]
  const rate: Budget = [450, 700]
  return [
    row("replication 5 + 4 in storms, × real time", perSecond(rounds.storm), "×", { budget: speed }),
    row("replication 5 + 4 in storms, as shake sweeps", perSecond(rounds.stormShake), "×", { budget: speed }),
    row("replication 5 + 4 without faults, as shake sweeps", perSecond(rounds.faultFreeShake), "×"),
    row("the same, against a Raft of bare callbacks", medianRatio(rounds.faultFreeShake, rounds.bare), "×", {
      budget: [16, 12],
    }),
    row("replication with trace and digest against without", medianRatio(rounds.storm, rounds.stormShake), "×", {
      budget: recording,
    }),
    row("small runs in storms", perSecond(rounds.small), "/s", { budget: rate }),
    row("small runs in storms, as shake sweeps", perSecond(rounds.smallShake), "/s", { budget: rate }),
  ]
}

/** The cost of the kit's RPC compared with direct network calls. */
const kit = async (effort: Effort) => {
  const rounds = await sideBySide({ kit: quorumOnKit, sharing: quorumSharing, byHand: quorumByHand }, effort)
  return [
    row("a quorum register on the kit, runs in storms", perSecond(rounds.kit), "/s"),
    row("the same with calls by hand", perSecond(rounds.byHand), "/s"),
    row("the kit against calls by hand", medianRatio(rounds.kit, rounds.byHand), "×", { budget: [1, 0.9] }),
    row("copying messages against sharing them", medianRatio(rounds.kit, rounds.sharing), "×", {
      budget: [1.05, 1.02],
    }),
  ]
}

/** A service under load, which gets 288,000 requests in 2 virtual minutes. */
const load = async (effort: Effort) => {
  const days = effort.thorough ? 12 : 6
  const rounds = await sideBySide({ cohorts: cohortRequests, days: growingSite(days) }, effort)
  const requests = 288_000
  return [
    row("288,000 requests to a service, in cohorts", (median(rounds.cohorts) * requests) / 1e9, "s", {
      budget: [0.2, 0.1],
    }),
    row(`the first ${days} days of a growing site`, median(rounds.days) * nano, "s", {
      ...(days === 12 && { budget: [2, 1] }),
    }),
  ]
}

/** One virtual day of GeoDNS with four regions. */
const regions = async (effort: Effort) => {
  const { day } = await sideBySide({ day: faultFreeDay }, effort)
  return [row("four regions, a name, ten users, a virtual day", median(day) * 24 * nano, "s", { budget: [10, 3] })]
}

/** The terminal UI in a real pseudo-terminal, and rewinding a session of 10 virtual minutes. */
const screen = async (effort: Effort) => {
  const millis = effort.thorough ? 8000 : 300
  const seen = await measureTerminal(millis, effort.thorough ? 600 : 5)
  const shop = await terminalCpu("shop/end-to-end", millis)
  const virtualSeconds = effort.thorough ? 600 : 20
  const past = measureRewind("shop/end-to-end", virtualSeconds)
  return [
    ...seen.cpu.map(({ speed, percent }) =>
      row(`screen 120×40 at ${speed}×, CPU`, percent, "% of a core", { budget: [8, 4] }),
    ),
    row("the whole shop on it at 1×, CPU", shop, "% of a core", { budget: [8, 4] }),
    row("screen, bytes a frame", seen.bytesPerFrame, "bytes", { budget: [4096, 2048] }),
    row("screen, frames a second", seen.framesPerSecond, "/s"),
    row("screen, from a key to the terminal, p95", seen.keyMillis, "ms", { budget: [25, 10] }),
    row("screen, bytes while paused", seen.bytesWhilePaused, "bytes", { budget: [0, 0] }),
    row("screen, memory after ten virtual minutes", seen.megabytes, "MB"),
    row("screen, of which those ten minutes took", seen.megabytesGrown, "MB", { budget: [10, 0] }),
    row("shop, looking back over ten minutes, p95", past.look, "ms", { budget: [100, 20] }),
    row("shop, something else after ten minutes", past.branch, "ms", { budget: [5000, 2000] }),
    row("shop, executed again, × real time", (virtualSeconds * 1000) / past.branch, "×", { budget: [200, 1000] }),
  ]
}

/** The linearizability checker: its fast path for unique values, and its general search. */
const checkers = async (effort: Effort) => {
  const many = effort.thorough ? 100_000 : 1000
  const few = effort.thorough ? 52 : 4
  const unique = uniqueRegister(many)
  const short = casRegisters(few)
  const rounds = await sideBySide(
    {
      unique: verdictsWithProofs("unique values", register(), [unique]),
      decided: verdictsOnly("short histories", casRegister(), short),
    },
    effort,
  )
  const line = (what: string, samples: Rounds, operations: number, budget?: Budget) =>
    row(what, (median(samples) * operations) / 1e6, "ms", budget && { budget })
  const operations = short.reduce((sum, { length }) => sum + length, 0)
  return [
    line(
      `linearizability of ${formatNumber(many)} unique values, proved`,
      rounds.unique,
      many,
      effort.thorough ? [50, 25] : undefined,
    ),
    line(`linearizability of ${few} × 84 with cas`, rounds.decided, operations, effort.thorough ? [4, 2] : undefined),
    ...(await againstPorcupine(effort)),
  ]
}

/** Checks real histories with proofs. The budget is the time that Porcupine takes for the verdict alone. */
const againstPorcupine = async (effort: Effort) => {
  const rows: BenchRow[] = []
  for (const { name, proved, porcupine } of realHistories()) {
    const rounds = await sideBySide({ proved }, effort)
    rows.push(row(`${name}, proved`, median(rounds.proved) / 1000, "µs", { budget: [porcupine, porcupine / 2] }))
  }
  return rows
}

/** `snowglobe check` on large files, from process start to verdict. */
const histories = async ({ thorough }: Effort) => {
  const [share, rounds] = thorough ? [1, 3] : [0.001, 1]
  const lines = (size: number, what: string, check: typeof largeRegister) => {
    const { megabytes, rounds: costs } = check(size * share, rounds)
    const name = `check ${formatNumber(size * share)} ${what}`
    return [
      row(`${name}, ${formatNumber(megabytes)} MB`, median(costs.map((each) => each.seconds)), "s", {
        budget: [5, 3.5],
      }),
      row(`${name}, memory`, Math.max(...costs.map((each) => each.megabytes)), "MB", { budget: [600, 500] }),
    ]
  }
  return [...lines(1_000_000, "operations", largeRegister), ...lines(100_000, "transactions", largeLists)]
}

/** How long shrinking takes, and how often it reaches the smallest known counterexample. */
const exploring = async (effort: Effort) => {
  const ends = shrinkSeeds(effort.thorough ? 500 : 1)
  const quantile = (share: number) => ends.millis[Math.floor((ends.millis.length - 1) * share)] ?? 0
  return [
    row("shrinks that end at the fewest lines known", ends.minimalShare * 100, "%", { budget: [95, 99] }),
    row("a shrink, median", quantile(0.5), "ms"),
    row("a shrink, p95", quantile(0.95), "ms"),
    ...ends.distribution.flatMap(({ name, lines }) =>
      lines.map(([count, seeds]) => row(`${name} ends with ${count} line${count === 1 ? "" : "s"}`, seeds, "seeds")),
    ),
  ]
}

/** The wall-clock time of commands. */
const commands = async (effort: Effort) => {
  const old = ["replication", "ring", "queue", "checkout", "partitioned-log", "list", "projection", "geodns"]
  const systems = effort.thorough ? old : ["list"]
  return [
    row("list, against node -e 0", median(startUpRatios(effort.thorough ? 9 : 1)), "×", { budget: [3.5, 2.5] }),
    row(
      "shake --jobs 2 over --jobs 1",
      twoJobsSpeedup(effort.thorough ? 20_000 : 4),
      "×",
      effort.thorough ? { budget: [1.7, 1.9] } : {},
    ),
    row(
      `matrix of ${systems.length === 1 ? systems[0] : `${systems.length} systems`}`,
      matrixSeconds(systems),
      "s",
      effort.thorough ? { budget: [120, 60] } : {},
    ),
  ]
}

/** Searches with a real Postgres server as a node. */
const postgres = async (effort: Effort) => {
  if (findPostgres() === undefined) {
    console.error("skipped the group postgres, because Postgres is not installed")
    return []
  }
  const rows: BenchRow[] = []
  for (const scenario of await postgresDemos()) {
    const rate = await runsPerSecond(scenario, effort.thorough ? 30 : 2)
    rows.push(row(`${scenario.name} on Postgres, runs by the wall clock`, rate, "/s", { budget: [3, 10] }))
  }
  return rows
}

/** Machine-independent counts. A test enforces their budgets too. */
const counts = async () =>
  scenarios.flatMap((scenario) => {
    const [system = "", scenarioName] = scenario.name.split("/")
    const budgets = countBudgets[system]
    if (scenarioName !== "storm" || budgets === undefined) return []
    const { operations, fibers, contexts, events } = countsOf(scenario)
    const line = (what: string, value: number, first: number) =>
      row(`a storm of ${system}, ${what}`, value, "", { budget: [first, Math.ceil(first / 2)] })
    return [
      line("Effect operations", operations, budgets[0]),
      line("fibers", fibers, budgets[1]),
      line("contexts", contexts, budgets[2]),
      line("events", events, budgets[3]),
    ]
  })

const groups = {
  counts,
  memory,
  time,
  messages,
  calls,
  long,
  wide,
  runs,
  kit,
  load,
  regions,
  checkers,
  histories,
  exploring,
  postgres,
  commands,
  screen,
}

/** The group names that `--only` accepts. */
export const groupNames = Object.keys(groups)

/** Runs the groups in `only`, and returns their rows. `onGroup` is called before each group starts. */
export const bench = async (
  effort: Effort,
  onGroup: (name: string) => void = () => {},
  only: readonly string[] = groupNames,
): Promise<readonly BenchRow[]> => {
  const rows: BenchRow[] = []
  for (const [name, group] of Object.entries(groups)) {
    if (!only.includes(name)) continue
    onGroup(name)
    rows.push(...(await group(effort)))
  }
  return rows
}
