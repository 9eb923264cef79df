/** Feeds the trace to the checkers of the invariants, and records each violation when it happens. `verdicts.ts` interprets that record. */
import type { Checker, CheckerContext, Invariant, Outcome, Violation } from "#simulator/consistency"
import { callSiteIn, type Entry, Kind } from "#simulator/kernel"
import { DefinitionError, declarationOf } from "#simulator/kit"
import type { Fault, World } from "#simulator/world"
import { canRecover, faultsOverBudget } from "./input/fault-budget.ts"
import type { Input } from "./input/input.ts"
import type { RunSettings } from "./options.ts"
import { inPart, type ResolvedPart } from "./resolve.ts"
import type { InvariantResult } from "./result.ts"

/** The `reason` of the violation by a final check that has used up its retries. Its last error may vary between runs. */
export const neverSucceeds = "the final check never succeeds"

export interface CheckedInvariant {
  readonly part: ResolvedPart
  readonly invariant: Invariant
  readonly checker: Checker
  /**
   * Whether the invariant's verdict is reported. Liveness invariants are always checked, because they decide when the
   * run ends.
   */
  readonly isSelected: boolean
  /** The faults that had exceeded the design's fault budget when the invariant was violated. */
  untolerated: readonly Fault[]
  violation: InvariantResult["violation"]
  tested: InvariantResult["tested"]
  /** The outcome of the invariant's final check, once that has finished. */
  final: Outcome | undefined
}

/** A cached result: the faults that exceeded a system's fault budget after the first `begun` faults had been injected. */
interface Excess {
  readonly faults: readonly Fault[]
  readonly begun: number
  readonly byClass: ReturnType<typeof faultsOverBudget>
}

/** The invariants of one system, indexed by the entry kinds and by the fact tags that they read. */
export interface Subscriptions {
  readonly byKind: readonly (readonly CheckedInvariant[])[]
  readonly facts: Map<string, readonly CheckedInvariant[]>
}

/** The checkers that subscribe to an entry. */
const checkersOf = ({ byKind: checked, facts }: Subscriptions, { kind, value }: Entry): readonly CheckedInvariant[] => {
  const all = checked[kind] as readonly CheckedInvariant[]
  if (kind !== Kind.fact) return all
  const { _tag: tag = "" } = value as { readonly _tag?: string }
  let some = facts.get(tag)
  if (some === undefined) {
    some = all.filter(({ checker }) => checker.facts?.includes(tag) ?? true)
    facts.set(tag, some)
  }
  return some
}

export class Checkers {
  readonly #world: World
  /** The run's current input, which grows with the faults that are injected while it runs. */
  readonly #input: () => Input
  readonly #options: RunSettings
  readonly #checked: CheckedInvariant[] = []
  /** Caches the faults over the budget for each part, because all invariants of a part need the same result. */
  readonly #excess = new Map<ResolvedPart, Excess>()
  #violated = false
  /** An error that an invariant threw. It is a bug in the invariant, so it stays out of the trace. */
  error: DefinitionError | undefined = undefined

  constructor(world: World, input: () => Input, options: RunSettings) {
    this.#world = world
    this.#input = input
    this.#options = options
  }

  get all(): readonly CheckedInvariant[] {
    return this.#checked
  }

  /** Whether a violation ends the run, because of `stopAtViolation`. */
  get stopsRun(): boolean {
    return this.#violated && this.#options.stopAtViolation === true
  }

  /** Creates the checkers of a system. */
  add(part: ResolvedPart, context: CheckerContext): Subscriptions {
    const { unspecified } = declarationOf(part.system, part.design)
    const { only } = this.#options
    const checked = part.system.invariants
      .filter(({ name }) => !Object.hasOwn(unspecified, name))
      .map((invariant) => ({ invariant, isSelected: only === undefined || inPart(part.as, invariant.name) === only }))
      .filter(({ invariant, isSelected }) => isSelected || invariant.kind === "eventually")
      .map(({ invariant, isSelected }) => ({
        part,
        invariant,
        isSelected,
        checker: callChecker({ part, invariant }, () => invariant.checker(context)),
        untolerated: [],
        violation: undefined,
        tested: undefined,
        final: undefined,
      }))
    this.#checked.push(...checked)
    const byKind = Object.values(Kind).reduce<CheckedInvariant[][]>((all, kind) => {
      all[kind] = checked.filter(({ checker }) => checker.kinds?.includes(kind) ?? true)
      return all
    }, [])
    return { byKind, facts: new Map() }
  }

  see(entry: Entry, subscriptions: Subscriptions): void {
    const { at, index } = entry
    for (const each of checkersOf(subscriptions, entry)) {
      if (each.violation !== undefined) continue
      const violation = this.#seenBy(each, entry)
      if (each.tested === undefined && each.checker.exercised() > 0) each.tested = { at, entry: index }
      if (violation !== undefined) this.#violate(each, { ...violation, at, entry: index })
    }
    if (this.stopsRun) this.#world.simulation.halt()
  }

  #seenBy(checked: CheckedInvariant, entry: Entry): Violation | undefined {
    try {
      return checked.checker.see(entry)
    } catch (error) {
      // Do not throw here: the error would surface in the node that is appending the entry.
      this.error ??= thrownBy(checked, error)
      this.#world.simulation.halt()
      return undefined
    }
  }

  /** Starts the deadline of each invariant with `within`. It is violated if it is still waiting then, regardless of other violations. */
  startDeadlines(): void {
    const { simulation } = this.#world
    for (const checked of this.#checked) {
      const { within } = checked.invariant
      if (within === undefined) continue
      simulation.at(simulation.now + within, () => {
        const waits = waitsOf(checked)
        if (waits !== undefined && canRecover(checked.part, this.#input()))
          this.#violate(checked, this.livenessViolation(checked, waits))
      })
    }
  }

  /** What an invariant is still waiting for. */
  waits(part: ResolvedPart, name: string): string | undefined {
    return waitsOf(this.#checkedOf(part, name))
  }

  #checkedOf(part: ResolvedPart, name: string): CheckedInvariant | undefined {
    return this.#checked.find((each) => each.part === part && each.invariant.name === name)
  }

  /** Records the outcome of a final check, which is described at `FinalCheck`. `entry` is its index in the trace. */
  onChecked(part: ResolvedPart, name: string, outcome: Outcome, entry: number): void {
    const checked = this.#checkedOf(part, name)
    if (checked === undefined || checked.violation !== undefined) return
    checked.final = outcome
    if (outcome._tag === "unknown") return
    checked.tested ??= { at: this.#world.simulation.now, entry }
    const [because] = outcome._tag === "ok" ? Object.values(outcome.value as Record<string, string>) : [outcome.reason]
    if (because === undefined) return
    const reason = outcome._tag === "ok" ? because : neverSucceeds
    const proof = callChecker(checked, () => checked.checker.pending?.())
    this.#violate(checked, { evidence: [entry], ...proof, because, reason, at: this.#world.simulation.now, entry })
  }

  /** The violation of a liveness invariant that is still waiting now. */
  livenessViolation(checked: CheckedInvariant, waits: string): NonNullable<CheckedInvariant["violation"]> {
    const proof = callChecker(checked, () => checked.checker.pending?.()) ?? { evidence: [] }
    const entry = Math.max(0, this.#world.simulation.trace.length - 1)
    const because = this.#input().faults.length > 0 ? `at the recovery deadline, ${waits}` : waits
    return { because, ...proof, at: this.#world.simulation.now, entry }
  }

  /** The faults so far that exceed the design's fault budget, in the fault classes that this invariant `assumes` to be bounded. */
  untolerated({ part, invariant }: CheckedInvariant): readonly Fault[] {
    const { faults, calmAt } = this.#input()
    const begun = faults.filter(({ at }) => at <= this.#world.simulation.now)
    let known = this.#excess.get(part)
    if (known?.faults !== faults || known.begun !== begun.length) {
      known = { faults, begun: begun.length, byClass: faultsOverBudget(part, begun, calmAt) }
      this.#excess.set(part, known)
    }
    const { byClass } = known
    // Every invariant assumes that the nodes with `crashes: false` keep their memory.
    const assumed = ["amnesia", ...invariant.assumes] as const
    return begun.filter((fault) => assumed.some((each) => byClass.get(each)?.includes(fault)))
  }

  /** Records a violation, and interrupts the run if the options ask for that. */
  #violate(checked: CheckedInvariant, violation: NonNullable<CheckedInvariant["violation"]>): void {
    const { toleratedOnly, haltAtViolation } = this.#options
    checked.violation = violation
    checked.untolerated = this.untolerated(checked)
    const counts = checked.isSelected && !(toleratedOnly === true && checked.untolerated.length > 0)
    this.#violated ||= counts
    if (this.stopsRun || (counts && haltAtViolation === true)) this.#world.simulation.halt()
  }
}

/** Wraps an error that an invariant threw, with the invariant's name and the source location. */
const thrownBy = (
  { part, invariant }: Pick<CheckedInvariant, "part" | "invariant">,
  error: unknown,
): DefinitionError => {
  const { stack = "" } = (error ?? {}) as Partial<Error>
  // A value that the library refuses comes from a callback that has already returned.
  const place = (error instanceof DefinitionError && part.system.file) || callSiteIn(stack)
  const where = place === "" ? "" : ` at ${place}`
  return new DefinitionError(`invariant "${inPart(part.as, invariant.name)}" throws${where}: ${error}`)
}

/** Calls a checker between two steps of the run, and attributes any error to its invariant. */
const callChecker = <A>(whose: Pick<CheckedInvariant, "part" | "invariant">, call: () => A): A => {
  try {
    return call()
  } catch (error) {
    throw thrownBy(whose, error)
  }
}

export const waitsOf = (checked: CheckedInvariant | undefined): string | undefined =>
  checked && callChecker(checked, () => checked.checker.waits?.())
