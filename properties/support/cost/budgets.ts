/**
 * The work that a file of slow tests may do in CI. A file that exceeds its budget fails, on a fast machine as on a slow one.
 *
 * The budget is that of a whole file, because its tests share fixtures, and many small cases cost as much as one large one.
 */
import type { Work } from "./meter.ts"

export const standardBudget: Work = { events: 500_000, processes: 20 }

/**
 * The files that need more, with the reason. First try the remedies in CONTRIBUTING.md. Leave some room, because the first file of a
 * worker also pays for what later ones share, such as a server or the runs of a lesson.
 */
// biome-ignore format: a table
export const largerBudgets: readonly (readonly [file: string, budget: Partial<Work>, reason: string])[] = [
  ["cli/grading/limits",                      { processes: 40 },     "Each limit ends a worker."],
  ["cli/terminal-ui",                         { processes: 35 },     "Each way to open or leave the UI needs a terminal."],
  ["cli/work-queue/queue",                    { processes: 40 },     "Its searches and workers are processes."],
  ["lessons/plain-text",                      { events: 1_700_000 }, "It runs the commands of lessons."],
  ["lessons/proofs",                          { events: 1_900_000 }, "It runs each answer and fix of lessons."],
  ["lessons/screens",                         { events: 1_700_000 }, "It plays lessons and the talk to their end."],
  ["lessons/search",                          { events: 1_100_000 }, "It makes the searches of lessons."],
  ["package/install",                         { processes: 30 },     "It packs, installs and uses the package."],
  ["platform/postgres/gaps",                  { processes: 45 },     "Each setup needs a server of its own."],
  ["platform/postgres/outside",               { processes: 170 },    "It tries each way out of a real server."],
  ["platform/postgres/read-only",             { processes: 280 },    "It tries each tool and driver against a real server."],
  ["platform/server/supervisor",              { processes: 25 },     "Each signal ends a process."],
  ["search/confirmed-fix",                    { events: 2_100_000 }, "It replays a fix of each system in each interface."],
  ["search/longer-wait",                      { events: 3_300_000 }, "Its services wait for up to an hour."],
  ["search/report/complete",                  { events: 1_200_000 }, "It is a property over random failing runs."],
  ["search/report/default-card",              { events: 2_000_000 }, "A card reruns its input to find the cause and the fix."],
  ["search/report/flaw",                      { events: 700_000 },   "It reruns each counterexample to mark its flaw."],
  ["search/report/rows",                      { events: 600_000 },   "It reports counterexamples of the main systems."],
  ["search/schedule",                         { events: 800_000 },   "It runs every strategy."],
  ["search/shrink/minimality",                { events: 600_000 },   "It shrinks recorded runs."],
  ["search/strategies/interrupted-broadcast", { events: 1_000_000 }, "It inspects the runs of whole searches."],
  ["search/strategies/outage",                { events: 2_800_000 }, "Its outages last for minutes."],
  ["search/testing/budget",                   { events: 4_200_000 }, "It tests how many runs a search makes."],
  ["simulator/kit/demos",                     { events: 1_300_000 }, "It searches the example protocols."],
  ["simulator/kit/invariant-exercises",       { events: 700_000 },   "The grader collects the states of hundreds of runs."],
  ["simulator/kit/invariants/pairs",          { events: 700_000 },   "It searches a system for each ready-made invariant."],
  ["simulator/kit/load/station",              { events: 1_600_000 }, "It compares long queues with their formulas."],
  ["simulator/run/slow-recovery",             { events: 1_000_000 }, "Its runs last until long deadlines."],
  ["systems/cluster/scenarios",               { events: 1_600_000 }, "It shrinks counterexamples of the whole cluster."],
  ["systems/combinations",                    { events: 900_000 },   "It is a property over the designs of 8 systems."],
  ["systems/designs",                         { events: 4_500_000 }, "It searches every system, and replays stored violations."],
  ["systems/geodns/scenarios",                { events: 1_200_000 }, "Its runs last for minutes."],
  ["systems/patterns/checkout/outage",        { events: 700_000 },   "Its outages are long."],
  ["systems/patterns/fleet/fleet",            { events: 3_900_000 }, "Its runs last for minutes under load."],
  ["systems/ring/regressions",                { events: 2_800_000 }, "It puts shards under a steady load."],
  ["systems/ring/scenarios",                  { events: 600_000 },   "It reshards under load."],
  ["systems/scenarios/chart-causality",       { events: 800_000 },   "It runs 6 long scripts twice."],
  ["systems/scenarios/every-scenario",        { events: 6_500_000 }, "It runs every script, and computes cards."],
  ["systems/total-loss",                      { events: 600_000 },   "It wipes the disks of each main system in several ways."],
  ["tools/bench/bench",                       { processes: 35 },     "It runs each group of the benchmark."],
  ["tools/check/plan",                        { processes: 60 },     "It calls git."],
  ["tools/claims/promises",                   { events: 1_400_000 }, "It checks the articles' promises under load."],
  ["ui/board/plain-text",                     { events: 700_000 },   "It draws the board of every scenario."],
  ["ui/first-minute",                         { events: 700_000 },   "It plays the whole cluster."],
  ["ui/from-home",                            { events: 1_400_000 }, "It opens each main system, and searches it."],
  ["ui/keys",                                 { events: 1_000_000 }, "It is a property over random keys on each screen."],
  ["ui/lesson",                               { events: 2_300_000 }, "It plays lessons to their end."],
  ["ui/navigation",                           { events: 1_400_000 }, "It opens every row of the home screen."],
  ["ui/session/history-window",               { events: 700_000 },   "Its runs outlast the window of the history."],
  ["ui/students",                             { events: 1_000_000 }, "It plays lessons off their script."],
  ["ui/terminal/pty",                         { processes: 25 },     "Each way to end the UI needs a terminal."],
  ["web/confirmed-fix",                       { events: 1_400_000 }, "It plays the fixes of several systems."],
  ["web/formats",                             { events: 600_000 },   "It plays the cluster and lessons on pages."],
  ["web/lessons-by-touch",                    { events: 700_000 },   "It saves the pages of whole lessons."],
]

/** Says what a file has exceeded. It is undefined if the file has kept to its budget. `file` is relative to `properties`. */
export const whyOverBudget = (file: string, done: Work): string | undefined => {
  const [, larger] = largerBudgets.find(([name]) => file.startsWith(`${name}.slow.test.`)) ?? []
  const budget = { ...standardBudget, ...larger }
  const exceeded = (["events", "processes"] as const).find((kind) => done[kind] > budget[kind])
  if (exceeded === undefined) return undefined
  const remedy = "make its tests cheaper, or give the reason in properties/support/cost/budgets.ts"
  return `${file} needs ${done[exceeded]} ${exceeded}, but its budget is ${budget[exceeded]}; ${remedy}`
}
