/**
 * The rules of the growing-site game. The load doubles every day. When a day fails, the player chooses a remedy, and the same days run
 * again.
 */
import { type Input, Run, type RunResult, type Scenario } from "#run"
import { type Cause, type DayStats, lastDay, SiteStatistics } from "#systems/site"
import { canBuild, designOf, type Remedy, remediesOf } from "./remedies.ts"

/** Whether a scenario opens as this game. */
export const isGrowing = ({ name }: Scenario): boolean => name === "site/growing-up"

/** The fewest remedies that last 12 days. An exhaustive search showed that 8 are never enough. */
export const minRemedies = 9

/** A change to the site, and the last day that the site reached with it. */
export interface Attempt {
  readonly change: PlanChange | undefined
  readonly end: DayStats
}
export type PlanChange =
  | { readonly is: "built" | "taken back"; readonly remedy: Remedy }
  | { readonly is: "injected"; readonly by: string; readonly moment: GameTime }
  | { readonly is: "healed" }

/** The statistics of a day's first failure, and the remedy that fixed it. */
export interface FailedDay {
  readonly day: DayStats
  readonly ended?: Remedy
}

/** The wall milliseconds per simulated hour: for a new day, for the last day of the previous attempt, and for earlier days. */
const millisPerHour = { newDay: 150, lastDayReached: 30, before: 3 }

export class Game {
  readonly #scenario: Scenario
  #input: Input
  /** The number of scripted faults. The player's faults follow them in the input. */
  readonly #scriptedFaults: number
  #site: Days
  built: readonly Remedy[]
  /** In `choose`, the last day has failed and the player can build a remedy. */
  step: "begin" | "play" | "choose" | "end" = "begin"
  /** The days of the current attempt. The last one is being shown. */
  days: readonly DayStats[] = []
  /** How many hours of the last day have been shown. */
  hours = 0
  readonly attempts: Attempt[] = []
  readonly failedDays = new Map<number, FailedDay>()
  change: PlanChange | undefined
  /** The effect of the last remedy on the day that had failed. */
  improvement: { readonly remedy: Remedy; readonly before: DayStats; readonly after: DayStats } | undefined
  hints = 0

  /** Starts with the remedies that the input's design already has. */
  constructor(scenario: Scenario, input = scenario.script(1)) {
    this.#scenario = scenario
    this.#input = input
    this.#scriptedFaults = input.faults.length
    this.built = remediesOf(input.design)
    this.#site = new Days(scenario, input, this.built)
  }

  /** Returns the result of the last attempt. */
  end(): RunResult {
    return this.#site.end()
  }

  get today(): DayStats | undefined {
    return this.days.at(-1)
  }

  /** The cause of the current failure. */
  get symptom(): Cause | undefined {
    return this.step === "choose" ? this.today?.worst.cause : undefined
  }

  /** The number of remedies after which the site lasted no longer than before. */
  get wastedRemedies(): number {
    return this.attempts.filter(
      ({ change, end }, nth) =>
        change?.is === "built" && end.isFailed && end.day <= (this.attempts[nth - 1]?.end.day ?? 0),
    ).length
  }

  /** The day on which the previous attempt ended. */
  get #reached(): number {
    return this.attempts.at(-1)?.end.day ?? 0
  }

  canBuild(remedy: Remedy): boolean {
    return this.step === "choose" && canBuild(this.built, remedy)
  }

  build(remedy: Remedy): void {
    if (this.canBuild(remedy)) this.#replay([...this.built, remedy], { remedy, is: "built" })
  }

  undo(): void {
    const remedy = this.built.at(-1)
    if (remedy !== undefined && this.step !== "play")
      this.#replay(this.built.slice(0, -1), { remedy, is: "taken back" })
  }

  /** The faults that the player injected. */
  get injectedFaults(): Input["faults"] {
    return this.#input.faults.slice(this.#scriptedFaults)
  }

  /** Injects a fault and reruns the same days. */
  inject(gameFault: (typeof gameFaults)[number], moment: GameTime): void {
    if (this.step !== "choose" && this.step !== "end") return
    const { faults } = this.#input
    this.#input = { ...this.#input, faults: [...faults, faultAt(gameFault, moment, `x${faults.length}`)] }
    this.#replay(this.built, { is: "injected", by: gameFault.name, moment })
  }

  /** Removes all faults that the player injected. */
  heal(): void {
    if (this.injectedFaults.length === 0 || this.step === "play") return
    this.#input = { ...this.#input, faults: this.#input.faults.slice(0, this.#scriptedFaults) }
    this.#replay(this.built, { is: "healed" })
  }

  /** Whether the simulation is ahead of the animation. If it is not, call `work`. */
  get isAhead(): boolean {
    return this.step !== "play" || this.days.length === lastDay || this.#site.isSimulated(this.days.length + 1)
  }
  work(): void {
    this.#site.simulate(this.days.length + 1)
  }

  /** Advances the animation. It waits at the end of a day until the next day has been simulated. */
  pass(millis: number): void {
    if (this.step !== "play") return
    const { today } = this
    if (today !== undefined && this.hours < 24) {
      const { newDay, lastDayReached, before } = millisPerHour
      const reached = this.#reached
      this.hours += millis / (today.day < reached ? before : today.day === reached ? lastDayReached : newDay)
    }
    if (today === undefined || this.hours >= 24) {
      this.hours = Math.min(24, this.hours)
      if (this.isAhead || today?.isFailed === true) this.proceed()
    }
  }

  /** Starts the game, or skips to the end of the current day. */
  proceed(): void {
    if (this.step === "begin") this.step = "play"
    if (this.step !== "play") return
    const { today } = this
    if (today === undefined) this.#nextDay()
    else if (today.isFailed) this.#fail(today)
    else this.#survive(today)
  }

  #nextDay(): void {
    this.hours = 0
    this.days = [...this.days, this.#site.report(this.days.length + 1)]
  }

  #fail(today: DayStats): void {
    if (!this.failedDays.has(today.day)) this.failedDays.set(today.day, { day: today })
    this.#end("choose", today)
  }

  #survive(today: DayStats): void {
    const before = this.attempts.at(-1)?.end
    if (before?.isFailed === true && before.day === today.day && this.change?.is === "built") {
      const { remedy } = this.change
      this.improvement = { remedy, before, after: today }
      const failed = this.failedDays.get(today.day)
      if (failed !== undefined) this.failedDays.set(today.day, { ...failed, ended: remedy })
    }
    if (today.day < lastDay) this.#nextDay()
    else this.#end("end", today)
  }

  #end(step: "choose" | "end", end: DayStats): void {
    this.hours = 24
    this.step = step
    this.hints = 0
    this.attempts.push({ change: this.change, end })
  }

  #replay(built: readonly Remedy[], change: PlanChange): void {
    this.built = built
    this.change = change
    this.improvement = undefined
    this.#site = new Days(this.#scenario, this.#input, built)
    this.days = []
    this.hours = 0
    this.step = "play"
  }
}

const second = 1_000_000
/** A day can be reported once the requests of its last hour have completed or timed out. */
const endOf = (day: number): number => (24 * day + 2.5) * second
/** The virtual time to simulate in one step, in microseconds. */
const stepMicros = second / 4

/** The simulated days of one site design. They form a single run, which advances on demand. */
class Days {
  readonly #run: Run
  readonly #statistics: SiteStatistics
  #read = 0

  constructor(scenario: Scenario, input: Input, built: readonly Remedy[]) {
    this.#run = new Run(scenario, { ...input, design: { ...designOf(built) } })
    this.#statistics = new SiteStatistics((node) => this.#run.nodeInfos[node]?.id ?? "")
  }

  isSimulated(day: number): boolean {
    return this.#run.now >= endOf(day) || this.#run.ended
  }

  /** Simulates one more step towards the end of a day. */
  simulate(day: number): void {
    this.#run.advance(Math.min(endOf(day), this.#run.now + stepMicros))
  }

  /** Returns the results of a day, after simulating whatever is missing. */
  report(day: number): DayStats {
    this.#run.advance(endOf(day))
    const { trace } = this.#run
    for (; this.#read < trace.length; this.#read++) this.#statistics.see(trace.entry(this.#read))
    return this.#statistics.day(day)
  }

  /** Ends the run at the current time and returns its result. */
  end(): RunResult {
    const run = this.#run
    if (!run.ended) run.startRecoveryAt(run.now + 1)
    return run.runToEnd()
  }
}

// The faults that the player can inject at any hour of any day.

type Fault = Input["faults"][number]

/** A day (from 1) and an hour of that day (from 0). */
export interface GameTime {
  readonly day: number
  readonly hour: number
}

interface GameFault {
  readonly name: string
  readonly fault: Pick<Fault, "kind" | "target" | "value">
  /** The duration of the fault. */
  readonly hours: number
}

export const gameFaults: readonly GameFault[] = [
  { name: "power loss in the east", fault: { kind: "power", target: "east" }, hours: 6 },
  { name: "the east is isolated", fault: { kind: "isolate", target: "east" }, hours: 6 },
  { name: "the east is 5× slower", fault: { kind: "slow-cpu", target: "east", value: 5 }, hours: 3 },
  { name: "email is down", fault: { kind: "crash", target: "mail" }, hours: 3 },
]

/** One simulated second represents one hour. */
const hourMicros = 1_000_000

const faultAt = ({ fault, hours }: GameFault, { day, hour }: GameTime, id: string): Fault => ({
  ...fault,
  id,
  at: (24 * (day - 1) + hour) * hourMicros,
  for: hours * hourMicros,
})

/** Returns the day and hour at which a fault starts. */
export const startOf = ({ at }: Fault): GameTime => {
  const hours = Math.floor(at / hourMicros)
  return { day: 1 + Math.floor(hours / 24), hour: hours % 24 }
}
