/** Looks for what nobody has to think of who writes a lesson: the least trouble that reaches its goal, and its three storms. */
import * as Result from "effect/Result"
import { formatFaults, type Input, run } from "#run"
import { type Fault, faultShape } from "#world"
import { attempt, isBetterScore, isPuzzle, parOf, correctAnswerIndex, sayTrouble, scoreOf } from "./grading.ts"
import type { Lesson } from "./lesson.ts"
import { lettersOf } from "./progress.ts"
import { isPassed, type Played } from "./runner.ts"

/** The faults that are tried: each lasts, and befalls one node. */
const candidateKinds = ["isolate", "pause", "crash"] as const

/** So many instants of a run are tried, in microseconds; the order jumps, so that the whole run is soon covered. */
const startTimes = ({ calmAt }: Input, many: number): readonly number[] =>
  Array.from({ length: many }, (_, nth) => Math.floor((calmAt * ((nth * 7) % many)) / many / 1000) * 1000)

/** Whether faults of one's own reach a lesson's goal. */
export const goalPredicate = (played: Played, lesson: Lesson) => {
  const { challenge } = lesson
  const { scenario, input } = played.input(lesson, challenge.on)
  if (isPuzzle(challenge)) return () => false
  const [measure, least] = challenge.reaches
  return (faults: readonly Fault[]): boolean =>
    measure(run(scenario, { ...input, faults: [...input.faults, ...faults] }, { digest: false })).value >= least
}

/** Single faults that could reach a lesson's goal, but for how long they last. */
export const candidateFaults = (played: Played, lesson: Lesson, many = 48): readonly Fault[] => {
  const { challenge } = lesson
  const { input } = played.input(lesson, challenge.on)
  if (isPuzzle(challenge)) return []
  const { family } = challenge
  const nodes = input.core
  return startTimes(input, many).flatMap((at) =>
    candidateKinds
      .filter((kind) => family === undefined || faultShape(kind).family === family)
      .flatMap((kind) => nodes.map((target): Fault => ({ id: "h1", kind, target, at }))),
  )
}

/** The longest that are tried, in milliseconds. Longer is mostly worse; but what outlasts the run may show nothing. */
const maxDurations = [4000, 500, 60]

/** The shortest single fault that reaches a lesson's goal, as far as it is found in so many milliseconds. */
export const findPar = (played: Played, lesson: Lesson, patience: number): string | undefined => {
  const end = performance.now() + patience
  for (const longest of maxDurations) {
    const found = findShortestFault(played, lesson, longest, end)
    if (found !== undefined) return formatFaults([found])
  }
  return undefined
}

/** What was found must from then on be beaten by a tenth: this finds a good one, not the best. */
const findShortestFault = (played: Played, lesson: Lesson, longest: number, end: number): Fault | undefined => {
  const meets = goalPredicate(played, lesson)
  let best: Fault | undefined
  let millis = longest
  for (const place of candidateFaults(played, lesson)) {
    if (performance.now() > end) break
    const lasting = (length: number): Fault => ({ ...place, for: length * 1000 })
    let high = best === undefined ? millis : Math.floor(millis * 0.9)
    if (high < 1 || !meets([lasting(high)])) continue
    for (let low = 0; high - low > 1; ) {
      const middle = (low + high) >> 1
      if (meets([lasting(middle)])) high = middle
      else low = middle
    }
    millis = high
    best = lasting(high)
  }
  return best
}

export interface Storms {
  readonly storms: readonly [number, number, number]
  /** How many unsound repairs survive them. */
  readonly survivors: number
}

/** Of so many storms, the three with the fewest faults that together break each unsound repair, and no sound one. */
export const findStorms = (played: Played, lesson: Lesson, many: number): Storms | undefined => {
  const sound = lesson.repairs.filter((repair) => played.isSound(lesson, repair))
  const unsound = lesson.repairs.filter((repair) => !played.isSound(lesson, repair))
  const found = Array.from({ length: many }, (_, index) => {
    const nth = index + 1
    const isFair = sound.every((repair) => played.runTrial(played.storm(lesson, nth, repair)).broken === undefined)
    const breaks = isFair
      ? unsound.filter((repair) => played.runTrial(played.storm(lesson, nth, repair)).broken !== undefined)
      : []
    return { nth, breaks, faults: played.storm(lesson, nth, sound[0] ?? {}).input.faults.length }
  }).filter(({ breaks, faults }) => breaks.length > 0 && faults > 0)
  let best: (Storms & { readonly cost: number }) | undefined
  for (const [a, one] of found.entries())
    for (const [b, two] of found.entries())
      for (const three of b > a ? found.slice(b + 1) : []) {
        const survivors = unsound.length - new Set([one, two, three].flatMap(({ breaks }) => breaks)).size
        const cost = survivors * 1000 + one.faults + two.faults + three.faults
        if (cost < (best?.cost ?? Number.POSITIVE_INFINITY))
          best = { storms: [one.nth, two.nth, three.nth], survivors, cost }
      }
  return best
}

/** Something that a lesson claims, and whether it is so. */
export interface ProofResult {
  readonly holds: boolean
  readonly says: string
}

const proved = (holds: boolean, says: string): ProofResult => ({ holds, says })

/** Each answer is right in the run that it names, and the one that names none in the lesson's own. */
export function* proveAnswers(played: Played, lesson: Lesson): Generator<ProofResult> {
  for (const question of lesson.questions) {
    const reading = question.measured(played.run(lesson, {}))
    const right = correctAnswerIndex(question, reading)
    for (const [nth, { says, rightIf, because }] of question.answers.entries()) {
      if (nth === right) yield proved(rightIf === undefined, `“${says}” is right: ${reading.says}`)
      else if (rightIf === undefined)
        yield proved(false, `“${says}” is wrong (${reading.says}), and no run has it right`)
      else {
        const there = question.measured(played.run(lesson, rightIf))
        yield proved(correctAnswerIndex(question, there) === nth, `“${says}” is right ${because}: ${there.says}`)
      }
    }
  }
}

/** A goal is reached with par, and not without. */
export function* provePar(played: Played, lesson: Lesson): Generator<ProofResult> {
  const { challenge } = lesson
  const { par } = challenge
  if (!isPuzzle(challenge)) {
    const [measure, least] = challenge.reaches
    const without = measure(played.run(lesson, challenge.on))
    yield proved(!(without.value >= least), `without a fault the goal is not reached: ${without.says}`)
  }
  const judged = attempt(played, lesson, par)
  yield Result.match(judged, {
    onFailure: (line) => proved(false, par === "" ? "it has no par yet" : `par ${par}: ${line}`),
    onSuccess: ({ isMet, reading, score: trouble }) =>
      proved(isMet, `par, ${sayTrouble(trouble)}, reaches it: ${reading.says}`),
  })
}

/** So many different letters, in every order. */
const permutations = (letters: readonly string[], length: number): readonly string[] =>
  length === 0
    ? [""]
    : permutations(letters, length - 1).flatMap((word) =>
        letters.flatMap((letter) => (word.includes(letter) ? [] : `${word}${letter}`)),
      )

/** No single fault that is a fifth shorter than par reaches the goal, whomever it befalls, from so many starts; and no fewer letters do. */
export function* proveParIsMinimal(played: Played, lesson: Lesson, starts: number): Generator<ProofResult> {
  const { challenge } = lesson
  const judged = attempt(played, lesson, challenge.par)
  if (Result.isFailure(judged)) return
  if (isPuzzle(challenge)) {
    const found = permutations(lettersOf(challenge.pieces), challenge.par.length - 1).find((word) => {
      const fewer = attempt(played, lesson, word)
      return Result.isSuccess(fewer) && fewer.success.isMet
    })
    yield proved(found === undefined, found === undefined ? "no fewer letters do" : `${found} is less than par`)
    return
  }
  const { score: trouble } = judged.success
  const shorter = Math.floor(((trouble.micros ?? 0) * 0.8) / 1000) * 1000
  if (shorter === 0) return
  const meets = goalPredicate(played, lesson)
  const found = candidateFaults(played, lesson, starts).find((place) => meets([{ ...place, for: shorter }]))
  yield proved(
    found === undefined,
    found === undefined
      ? `no fault of ${shorter / 1000} ms does`
      : `${formatFaults([{ ...found, for: shorter }])} is less than par`,
  )
}

/** The trials tell the repairs apart: those that are sound pass all of them, and no other does. */
export function* proveTrials(played: Played, lesson: Lesson): Generator<ProofResult> {
  for (const repair of lesson.repairs) {
    const fates = played.trials(lesson, repair).map((trial) => played.runTrial(trial))
    const passes = fates.every((fate) => isPassed(lesson, fate))
    const told = fates.map(({ broken }) => (broken === undefined ? "✔" : `✗ ${broken.invariant}`)).join("  ")
    yield proved(passes === played.isSound(lesson, repair), `${repair.says}: ${told}`)
  }
}

/** A field of a lesson as it has to be written. */
export interface FieldUpdate {
  readonly field: "par" | "storms"
  readonly value: string
}

/** So many storms are tried. */
const maxStorms = 120

/** Par is looked for in so many milliseconds; also where there is one, if `isBetter` is wanted. */
export function* mend(
  played: Played,
  lesson: Lesson,
  { patience = 60_000, isBetter = false }: { readonly patience?: number; readonly isBetter?: boolean } = {},
): Generator<ProofResult | FieldUpdate> {
  yield* proveAnswers(played, lesson)

  const pars = [...provePar(played, lesson)]
  yield* pars
  const isReached = pars.every(({ holds }) => holds)
  if (!isReached || isBetter) {
    const value = findPar(played, lesson, patience)
    const score = value === undefined ? undefined : scoreOf(played, lesson, value)
    if (value === undefined && !isReached)
      yield { holds: false, says: "no fault of a single node was found that reaches it: look for par by hand" }
    if (value !== undefined && score !== undefined && (!isReached || isBetterScore(score, parOf(played, lesson))))
      yield { field: "par", value: JSON.stringify(value) }
  }

  const trials = [...proveTrials(played, lesson)]
  yield* trials
  if (lesson.flaws !== undefined || trials.every(({ holds }) => holds)) return
  const found = findStorms(played, lesson, maxStorms)
  yield found === undefined
    ? { holds: false, says: `none of ${maxStorms} storms breaks a repair that is not sound` }
    : { field: "storms", value: `[${found.storms.join(", ")}]` }
}
