/** An exercise is a function from a student's answer to what checks it. The file `check.ts` applies it to the export of `exercise.ts`. */
import { DefinitionError, Is } from "#simulator/kit"
import { type AnySystem, type Scenario, scenarioOf } from "#simulator/run"
import type { InvariantExercise } from "./rule-grader.ts"

/** An answer still has a TODO line. */
export class NotSolved extends Error {
  /** Without a stack, the command line does not name the teacher's file as the place of the error. */
  override stack = ""

  /** The error for the first TODO line in `source`, which is the code of `place`. */
  static in(source: string, place: string): NotSolved | undefined {
    const [line, , task] = /\bError\(\s*(["'`])TODO\b:? *(.*?)\1/.exec(source) ?? []
    if (line === undefined) return undefined
    return new NotSolved(`the exercise is not solved yet. Replace the TODO line in ${place}${task ? `: ${task}` : ""}`)
  }
}

/** It reads the source of the answer, because a call outside a run could loop forever. */
const unsolvedIn = (answer: unknown): NotSolved | undefined =>
  typeof answer === "function" ? NotSolved.in(String(answer), answer.name) : undefined

/** Throws a mistake in the teacher's `build`, so that it shows with the starter file. A `build` that calls the answer cannot be tried. */
const tryBuild = <Answer>(build: (answer: Answer) => unknown, starter: Answer, unsolved: NotSolved): void => {
  let isCalled = false
  const refuse = (): never => {
    isCalled = true
    throw unsolved
  }
  try {
    build(new Proxy(Object(starter), { apply: refuse, construct: refuse }))
  } catch (error) {
    if (!isCalled) throw error
  }
}

type Build<Answer> = (answer: Answer) => Scenario | AnySystem

/** The options of an exercise with named parts. */
export interface NamedPartsOptions {
  /** How many runs check each part, unless `--runs` is given. Default: 1000. */
  readonly runs?: number
}

interface NamedParts extends NamedPartsOptions {
  readonly scenarios: ReadonlyMap<string, Scenario>
}

const namedParts = new WeakMap<object, NamedParts>()

/** The named parts of an exercise, in order. Any other value has none. */
export const namedPartsOf = (exported: unknown): NamedParts | undefined => namedParts.get(Object(exported))

/** The result is a list of scenarios, which `--load` takes. A TODO line shows when a part reaches it, so that the other parts can pass. */
const buildParts = <Answer>(
  parts: Readonly<Record<string, Build<Answer>>>,
  options: NamedPartsOptions,
  answer: Answer,
): readonly Scenario[] => {
  const scenarios = new Map(Object.entries(parts).map(([name, build]) => [name, scenarioOf(build(answer))]))
  const all = [...scenarios.values()]
  const repeated = all.find(({ name }, nth) => all.findIndex((each) => each.name === name) !== nth)
  if (repeated !== undefined)
    throw new DefinitionError(`defineExercise: two parts have the scenario ${repeated.name}; give each its own name`)
  namedParts.set(all, { ...options, scenarios })
  return all
}

const buildWhole = <Answer>(build: Build<Answer>, answer: Answer): Scenario => {
  const unsolved = unsolvedIn(answer)
  if (unsolved === undefined) return scenarioOf(build(answer))
  tryBuild(build, answer, unsolved)
  throw unsolved
}

const runsShape = Is.shape("a whole number from 1", (value) => Number.isInteger(value) && Is.positive.test(value))

const partsShape = Is.shape("an object with a function for each part, whose names are in kebab case", (value) => {
  const parts = Is.object.test(value) ? Object.entries(Object(value)) : []
  return parts.length > 0 && parts.every(([name, build]) => /^[a-z][a-z\d-]*$/.test(name) && Is.callback.test(build))
})

/**
 * Defines an exercise in which the student writes an algorithm. `build` puts an answer into a system or a scenario, whose invariants
 * check it. Apply the result to the student's function, and make that the default export of `check.ts`.
 * It throws if the function still has a line such as `throw new Error("TODO: choose a region")`.
 *
 * An exercise with named parts has one `build` for each, as in `{ election: …, replication: … }`. All get the same answer, and each
 * earns its points on its own.
 */
export const defineExercise: {
  <Answer>(build: Build<Answer>): (answer: Answer) => Scenario
  <Answer>(
    parts: Readonly<Record<string, Build<Answer>>>,
    options?: NamedPartsOptions,
  ): (answer: Answer) => readonly Scenario[]
} = Is.guard("defineExercise", {
  build: Is.either(Is.callback, partsShape),
  "options?": Is.struct<NamedPartsOptions>({ runs: runsShape }),
})(<Answer>(build: Build<Answer> | Readonly<Record<string, Build<Answer>>>, options?: NamedPartsOptions) => {
  if (typeof build !== "function") return (answer: Answer) => buildParts(build, options ?? {}, answer)
  if (options !== undefined) throw new DefinitionError("defineExercise: only an exercise with named parts has options")
  return (answer: Answer) => buildWhole(build, answer)
}) as typeof defineExercise

/** A student's rule, together with the exercise that grades it. */
export class StatedInvariant<Input = unknown, State = unknown> {
  readonly exercise: InvariantExercise<Input, State>
  readonly rule: (state: State) => boolean

  constructor(exercise: InvariantExercise<Input, State>, rule: (state: State) => boolean) {
    this.exercise = exercise
    this.rule = rule
  }
}

const designShape = Is.struct({ name: Is.string, statesOf: Is.callback }, "name", "statesOf")

const exerciseShape = Is.struct<InvariantExercise<unknown, unknown>>(
  {
    inputs: Is.having("an arbitrary of fast-check", "generate"),
    correct: designShape,
    flawed: {
      ...Is.list(designShape),
      name: "a list of at least 1 design",
      test: (value) => Array.isArray(value) && value.length > 0,
    },
    harmIn: Is.callback,
    excuseFor: Is.callback,
    sizeOf: Is.callback,
    noun: Is.oneOf("state", "history"),
    runs: runsShape,
    flawedShare: Is.shape("a number above 0, up to 1", (value) => Is.positive.test(value) && Number(value) <= 1),
    summary: Is.list(Is.string),
  },
  "inputs",
  "correct",
  "flawed",
  "harmIn",
)

/**
 * Defines an exercise in which the student states an invariant: a pure function that returns whether a state is allowed. It is too strong
 * if it rejects a state of the correct design, and too weak if it accepts a harmful state of a flawed one.
 * Use the result like that of `defineExercise`.
 */
export const defineInvariantExercise = Is.guard("defineInvariantExercise", { exercise: exerciseShape })(
  <Input, State>(exercise: InvariantExercise<Input, State>): ((rule: (state: State) => boolean) => object) =>
    (rule) => {
      const unsolved = unsolvedIn(Is.checked(Is.callback, rule, "the invariant"))
      if (unsolved !== undefined) throw unsolved
      return new StatedInvariant(exercise, rule)
    },
)
