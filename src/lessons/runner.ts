/** What is played for lessons. Nothing is played twice: several steps of a lesson ask for the same run. */

import { inputOfRun, underBatch } from "#explore"
import { type Design, declarationOf, isCorrect, Mistake } from "#kit"
import {
  firstViolated,
  type Input,
  inPart,
  named,
  normalise,
  type RunResult,
  resolve,
  runInSteps,
  type Scenario,
  withFaults,
} from "#run"
import type { Lesson, RunSpec, Repair } from "./lesson.ts"

/** The seed of the runs of lessons, and that from which their storms are drawn. */
const seeds = { story: 1, storms: 11 } as const

/** What can be played: an input, and the scenario that it is of. */
export interface Playable {
  readonly scenario: Scenario
  readonly input: Input
}

/** Whose run is played: a lesson, or whatever else has one of its own. */
type Subject = RunSpec & Pick<Lesson, "title" | "scenario">

/** How the trial of a repair ended: the invariant that it broke, and when (microseconds), if it broke any. */
export interface Fate {
  readonly broken?: { readonly invariant: string; readonly at: number }
}

/** Whether a repair has passed a trial: it survives a storm, and a test finds a flaw. */
export const isPassed = ({ flaws }: Lesson, { broken }: Fate): boolean =>
  flaws === undefined ? broken === undefined : broken !== undefined

/** So many events are played at a time. */
const eventsPerSlice = 2000

function* inSlices(steps: Generator<unknown, RunResult>): Generator<void, RunResult> {
  for (;;) {
    const { done, value } = steps.next()
    if (done === true) return value
    yield
  }
}

const runToEnd = <A>(steps: Generator<void, A>): A => {
  for (;;) {
    const { done, value } = steps.next()
    if (done === true) return value
  }
}

/** A lesson's own run under a repair, while nothing goes wrong: it shows what the repair costs. */
export const withoutFaults = (lesson: Lesson, { design, parameters, operations }: Omit<Repair, "says">): RunSpec => ({
  ...(operations !== undefined && { operations }),
  design: { ...lesson.design, ...design },
  parameters: { ...lesson.parameters, ...parameters },
  faults: "none",
})

export class Played {
  readonly #scenarios: readonly Scenario[]
  /** What was worked out before, by what it is for: the screen asks in every frame. */
  readonly #playable = new Map<string, Playable>()
  readonly #runs = new Map<string, RunResult>()
  readonly #fates = new Map<string, Fate>()

  constructor(scenarios: readonly Scenario[]) {
    this.#scenarios = scenarios
  }

  #named({ title }: Subject, name: string): Scenario {
    const found = named(this.#scenarios, name)
    if (found === undefined) throw new Mistake(`${title}: there is no scenario ${name}`)
    return found
  }

  #once(key: readonly unknown[], make: () => Playable): Playable {
    const name = JSON.stringify(key)
    const playable = this.#playable.get(name) ?? make()
    this.#playable.set(name, playable)
    return playable
  }

  /** What a lesson means by a play. */
  input(lesson: Subject, execute: RunSpec): Playable {
    return this.#once([lesson.title, execute], () => this.#input(lesson, execute))
  }

  #input(lesson: Subject, play: RunSpec): Playable {
    const scenario = this.#named(lesson, play.scenario ?? lesson.scenario)
    const size = { ...lesson.parameters, ...play.parameters }
    const input: Input = {
      ...scenario.story(seeds.story),
      design: { ...lesson.design, ...play.design },
      size,
      core: resolve(scenario, { design: {}, size }).flatMap(({ nodes }) => nodes.map(({ id }) => id)),
    }
    const asked = play.operations ?? lesson.operations
    const operations = input.operations.filter(({ id }) => asked?.includes(id) ?? true)
    const faults = play.faults ?? lesson.faults
    if (faults === undefined) return { scenario, input: { ...input, operations } }
    const struck = withFaults(scenario, { ...input, operations, faults: [] }, faults)
    if (struck._tag === "Failure") throw new Mistake(`${lesson.title}: ${struck.failure}`)
    return { scenario, input: struck.success }
  }

  run(lesson: Lesson, play: RunSpec): RunResult {
    return this.play(this.input(lesson, play))
  }

  play(playable: Playable): RunResult {
    return runToEnd(this.executeInSlices(playable))
  }

  /** The same, a little each time. */
  *executeInSlices({ scenario, input }: Playable): Generator<void, RunResult> {
    const key = JSON.stringify(input)
    const known = this.#runs.get(key)
    if (known !== undefined) return known
    const result = yield* inSlices(runInSteps(scenario, input, { digest: false }, eventsPerSlice))
    this.#runs.set(key, result)
    return result
  }

  /** Plays ahead what a lesson will ask for, a little each time, so that nobody has to wait for it. */
  *prefetch(lesson: Lesson): Generator<void> {
    const { challenge, questions, repairs } = lesson
    const answers = questions.flatMap((each) => each.answers.flatMap(({ rightIf }) => rightIf ?? []))
    for (const play of [{}, ...answers, challenge.on]) yield* this.executeInSlices(this.input(lesson, play))
    for (const repair of repairs) {
      for (const trial of this.trials(lesson, repair)) yield* this.#fate(trial)
      if (lesson.cost !== undefined) yield* this.executeInSlices(this.input(lesson, withoutFaults(lesson, repair)))
    }
  }

  /** The system that a lesson is about, and its design as a repair has it. */
  #repaired(lesson: Lesson, repair: Omit<Repair, "says">) {
    const [part] = resolve(this.#named(lesson, lesson.scenario), { design: {}, size: {} })
    if (part === undefined) throw new Mistake(`${lesson.title}: ${lesson.scenario} has no system`)
    const design: Design = { ...part.design, ...lesson.design, ...repair.design }
    return { system: part.system, design }
  }

  /** Whether a repair is declared to break nothing. A test is sound if it finds each flaw, and nothing where there is none. */
  isSound(lesson: Lesson, repair: Omit<Repair, "says">): boolean {
    const { system, design } = this.#repaired(lesson, repair)
    if (lesson.flaws !== undefined) {
      const sound = lesson.flaws.flatMap((flaw) =>
        Object.keys(flaw.design).map((choice) => [choice, system.designs[choice]?.default ?? ""] as const),
      )
      const without = this.input(lesson, { ...repair, design: Object.fromEntries(sound) })
      return (
        this.runTrial(without).broken === undefined &&
        this.trials(lesson, repair).every((trial) => isPassed(lesson, this.runTrial(trial)))
      )
    }
    return isCorrect(declarationOf(system, design))
  }

  /** A storm over the whole system under a repair. It is drawn for one that is sound, so that all repairs meet the same. */
  storm(lesson: Lesson, nth: number, repair: Omit<Repair, "says">): Playable {
    return this.#once([lesson.title, nth, repair], () => this.#storm(lesson, nth, repair))
  }

  #storm(lesson: Lesson, nth: number, repair: Omit<Repair, "says">): Playable {
    const { system, design } = this.#repaired(lesson, repair)
    const scenario = this.#named(lesson, `${system.name}/storm`)
    const sound = lesson.repairs.find((each) => this.isSound(lesson, each)) ?? {}
    const { design: calm } = this.#repaired(lesson, sound)
    const drawn = underBatch(scenario, inputOfRun(scenario, seeds.storms, nth - 1), calm)
    const size = { ...drawn.size, ...repair.parameters }
    return { scenario, input: normalise(scenario, { ...drawn, design, size }) }
  }

  /** What a repair is put to: the lesson's storms, or, where it is a test, the designs with a flaw. */
  trials(lesson: Lesson, repair: Omit<Repair, "says">): readonly Playable[] {
    const { flaws, storms } = lesson
    return flaws === undefined
      ? storms.map((nth) => this.storm(lesson, nth, repair))
      : flaws.map(({ design }) => this.input(lesson, { ...repair, design }))
  }

  /** What breaks in a trial, if anything does. */
  runTrial(trial: Playable): Fate {
    return runToEnd(this.#fate(trial))
  }

  /** The same, if it has been played by now. */
  cachedTrial({ input }: Playable): Fate | undefined {
    return this.#fates.get(JSON.stringify(input))
  }

  *#fate({ scenario, input }: Playable): Generator<void, Fate> {
    const key = JSON.stringify(input)
    const known = this.#fates.get(key)
    if (known !== undefined) return known
    const options = {
      keep: "nothing",
      digest: false,
      figures: false,
      stopAtViolation: true,
      toleratedOnly: true,
    } as const
    const broken = firstViolated(yield* inSlices(runInSteps(scenario, input, options, eventsPerSlice)))
    const fate =
      broken?.violation === undefined
        ? {}
        : { broken: { invariant: inPart(broken.part, broken.name), at: broken.violation.at } }
    this.#fates.set(key, fate)
    return fate
  }
}
