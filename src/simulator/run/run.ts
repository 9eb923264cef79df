/**
 * Executes one input on a simulated world, and checks the invariants while the trace grows. `run` is a single
 * synchronous call.
 *
 * Nodes boot, and faults are injected until `calmAt`. Then the nodes of the `core` are healed. `eventually` is checked only
 * in this recovery phase.
 */
import type { Checker, CheckerContext, Invariant, Outcome, Verdict, Violation } from "#simulator/consistency"
import {
  callSiteIn,
  canRetryWithPromises,
  type Entry,
  Kind,
  type Trace,
  type TraceRetention,
  throwSiteIn,
  withoutStack,
  withStackTraces,
} from "#simulator/kernel"
import { type CallResolver, DefinitionError, declarationOf, type Metric, type MetricsCollector } from "#simulator/kit"
import { type Fault, faultShape, type OutgoingMessage, World } from "#simulator/world"
import { Clients, maxCallWaitMillis } from "./clients.ts"
import { checkBudget, hasBudget, spendEvents } from "./event-budget.ts"
import { canRecover, faultsOverBudget } from "./input/fault-budget.ts"
import { type Input, nodeRelease, type Operation } from "./input/input.ts"
import { announceInput } from "./input-observer.ts"
import { isInJest } from "./jest.ts"
import { messageCopier, nodesOf } from "./nodes.ts"
import { inPart, type ResolvedPart, resolveParts } from "./resolve.ts"
import { endedWithoutVerdict, type InvariantResult, type NodeInfo, type RunOutcome, type RunResult } from "./result.ts"
import { horizonOf } from "./scenario/parameters.ts"
import type { Scenario } from "./scenario/scenario.ts"
import { Supervisor } from "./supervisor.ts"
import { entryFormatter } from "./text/format-entry.ts"

/** The options of `run`. */
export interface RunOptions {
  /** How much of the trace to keep: `"everything"`, `"rows"` without their values, or `"nothing"`. */
  readonly keep?: TraceRetention
  /** Ends the run at the first violation of a selected invariant. */
  readonly stopAtViolation?: boolean
  /** Interrupts `advance` at each violation of a selected invariant. The run can continue. */
  readonly haltAtViolation?: boolean
  /** Checks only this invariant, given as `part.name`. */
  readonly only?: string
  /**
   * Reports an invariant as unknown if the faults exceed what the design tolerates, unless it was violated before they did.
   * Searches set this, because such a run is no evidence for or against the design.
   */
  readonly toleratedOnly?: boolean
  /** Sends every message through its Schema, so that no two nodes share an object. */
  readonly check?: boolean
  /** Tracks where fibers wait, for the report of a deadlock. */
  readonly diagnose?: boolean
  /** The maximum number of events (tasks and timers). It stops runaway programs. */
  readonly budget?: number
  /** The run does not end before this time (microseconds) even if it has settled, so that it can be drawn beside a longer one. */
  readonly minEnd?: number
  /** `false` skips the digest, which searches do not need. */
  readonly digest?: boolean
  /** `false` skips the metrics, which searches do not need. */
  readonly metrics?: boolean
}

/** The invariants that apply to every system. A result lists them only if they are violated. */
export const builtInInvariants = {
  defect: { name: "no-defects", kind: "always", description: "No node or client crashes with an unhandled error." },
  busy: {
    name: "no-busy-loops",
    kind: "always",
    description: "No node or client loops forever without letting simulated time advance.",
  },
} as const

/** The `reason` of the violation by a final check that has used up its retries. Its last error may vary between runs. */
export const neverSucceeds = "the final check never succeeds"

const tooFewHealthy = "too few nodes are healthy after the faults"

/** More events than a correct run of a few simulated minutes needs. */
const defaultEventBudget = 20_000_000
/** How often the recovery phase checks whether the run is done, in microseconds. */
const livenessCheckInterval = 100_000

/** A node that has never served requests counts as send-only once it has been up for this long, in microseconds. */
const startupGrace = 1_000_000

/** How long a run waits for plain Node programs to start, in microseconds. */
export const maxStartup = 60_000_000

interface CheckedInvariant {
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

/** The consumers of one system's trace entries: its checkers, indexed by entry kind and by fact tag, and its metrics collector. */
interface Observers {
  readonly resolver: CallResolver<unknown> | undefined
  readonly byKind: readonly (readonly CheckedInvariant[])[]
  readonly facts: Map<string, readonly CheckedInvariant[]>
  readonly meter: MetricsCollector | undefined
  readonly unrecorded: ReturnType<NonNullable<ResolvedPart["system"]["collectUnrecorded"]>> | undefined
}

/** The checkers that subscribe to an entry. */
const checkersOf = ({ byKind: checked, facts }: Observers, { kind, value }: Entry): readonly CheckedInvariant[] => {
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

/** A run in progress. It can be advanced in steps, and accepts faults while it runs. */
export class Run {
  readonly scenario: Scenario
  readonly world: World
  readonly parts: readonly ResolvedPart[]
  /** It is set if there are plain Node programs. */
  readonly supervisor: Supervisor | undefined
  readonly #options: RunOptions
  readonly #checked: CheckedInvariant[] = []
  readonly #byPart = new Map<string, Observers>()
  /** Caches `exceeded` for each part, because all invariants of a part need the same result. */
  readonly #excess = new Map<ResolvedPart, Excess>()
  readonly #resolvers = new Map<ResolvedPart, CallResolver<unknown>>()
  readonly #clients: Clients
  readonly #startedAt = performance.now()
  /** The observers of each node, by node index. */
  readonly #observersByNode: readonly (Observers | undefined)[]
  /** Every node and client, in the order of their indexes. */
  readonly nodeInfos: readonly NodeInfo[]
  #input: Input
  #violated = false
  #outcome: RunOutcome | undefined = undefined
  /** An error that an invariant threw. It is a bug in the invariant, so it stays out of the trace. */
  #checkerError: DefinitionError | undefined = undefined

  constructor(scenario: Scenario, input: Input, options: RunOptions = {}) {
    if (isInJest(scenario))
      throw new Error(`${scenario.name}: run, shake and shrink do not work under Jest; use holds, breaks or matrix`)
    this.scenario = scenario
    this.#input = input
    this.#options = options
    this.parts = resolveParts(scenario, input)
    for (const { nodes } of this.parts) for (const { server } of nodes) server?.prepare()
    this.world = new World({
      seed: input.seed,
      strategy: input.strategy,
      calmAt: input.calmAt,
      keep: options.keep ?? "everything",
      ...(options.check === true && { copy: messageCopier(this.parts) }),
      ...(options.diagnose === true && { diagnose: true }),
      nodes: this.parts.flatMap(nodesOf),
    })
    const supervised = this.parts.flatMap(({ system, nodes }) => (system.needsPromises ? nodes : []))
    this.supervisor = supervised.length === 0 ? undefined : new Supervisor(this.world, supervised)
    this.world.supervisor = this.supervisor
    if (this.supervisor !== undefined) announceInput(input)
    this.world.simulation.trace.digesting = options.digest !== false
    const roles = new Map(this.parts.flatMap(({ nodes }) => nodes.map(({ id, role }) => [id, role] as const)))
    this.nodeInfos = this.world.nodes.map(({ id, region, client, part }) => {
      return { id, region, client, part, role: roles.get(id) ?? "client" }
    })
    for (const part of this.parts) this.#createCheckers(part)
    this.#observersByNode = this.world.nodes.map(({ part }) => this.#byPart.get(part))
    // V8 allocates a function literal in the old generation if it is assigned directly to a property, which would keep this run
    // alive. Assigning it to a local variable first avoids that.
    const watch = (entry: Entry) => this.#see(entry)
    this.world.simulation.trace.watch = watch
    // Faults are scheduled first, so that they precede other events at the same time.
    for (const fault of input.faults) this.world.faults.inject(fault)
    this.world.boot()
    this.#clients = new Clients(this.world, this.parts, input.operations, this.#resolvers, {
      onChecked: (...result) => this.#onChecked(...result),
      waits: (part, name) => waitsOf(this.#checkedOf(part, name)),
    })
    this.#scheduleRecovery()
  }

  #scheduleRecovery(): void {
    const { calmAt, core } = this.#input
    this.world.faults.startRecovery(calmAt, core, () => {
      this.#clients.isRecovering = true
      for (const checked of this.#checked) this.#scheduleDeadline(checked)
    })
  }

  /**
   * Schedules the deadline of an invariant with `within`. It is violated if it is still waiting then, regardless of
   * other violations.
   */
  #scheduleDeadline(checked: CheckedInvariant): void {
    const { invariant } = checked
    if (invariant.within === undefined) return
    this.world.simulation.at(this.now + invariant.within, () => {
      const waits = waitsOf(checked)
      if (waits === undefined || this.ended || !canRecover(checked.part, this.#input)) return
      this.#violate(checked, this.#livenessViolation(checked, waits))
      if (this.#violated && this.#options.stopAtViolation === true) this.world.simulation.halt()
    })
  }

  #checkedOf(part: ResolvedPart, name: string): CheckedInvariant | undefined {
    return this.#checked.find((each) => each.part === part && each.invariant.name === name)
  }

  /** Records the outcome of a final check, which is described at `FinalCheck`. */
  #onChecked(part: ResolvedPart, name: string, outcome: Outcome, entry: number): void {
    const checked = this.#checkedOf(part, name)
    if (checked === undefined || checked.violation !== undefined) return
    checked.final = outcome
    if (outcome._tag === "unknown") return
    checked.tested ??= { at: this.now, entry }
    const [because] = outcome._tag === "ok" ? Object.values(outcome.value as Record<string, string>) : [outcome.reason]
    if (because === undefined) return
    const reason = outcome._tag === "ok" ? because : neverSucceeds
    const proof = callChecker(checked, () => checked.checker.pending?.())
    this.#violate(checked, { evidence: [entry], ...proof, because, reason, at: this.now, entry })
    if (this.#violated && this.#options.stopAtViolation === true) this.world.simulation.halt()
  }

  /** The violation of a liveness invariant that is still waiting now. */
  #livenessViolation(checked: CheckedInvariant, waits: string): NonNullable<CheckedInvariant["violation"]> {
    const proof = callChecker(checked, () => checked.checker.pending?.()) ?? { evidence: [] }
    const entry = Math.max(0, this.trace.length - 1)
    const because = this.input.faults.length > 0 ? `at the recovery deadline, ${waits}` : waits
    return { because, ...proof, at: this.now, entry }
  }

  /** The input, including the faults that were injected interactively. */
  get input(): Input {
    return this.#input
  }

  #createCheckers(part: ResolvedPart): void {
    const { input } = this
    const name = (node: number) => this.world.nodes[node]?.id ?? "no node"
    const core = input.core.filter((id) => part.nodes.some((node) => node.id === id))
    const seen: CheckerContext = {
      name,
      nodes: this.nodeInfos.filter((node) => node.part === part.as),
      core,
      parameters: part.parameters,
      design: part.design,
      longestSync: part.topology.sync[1],
      now: () => this.now,
      operation: () => this.world.transport.operation,
    }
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
        checker: callChecker({ part, invariant }, () => invariant.checker(seen)),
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
    const meter =
      this.#options.metrics === false ? undefined : part.system.collectMetrics({ name, parameters: part.parameters })
    const resolver = part.system.resolver?.(name)
    if (resolver !== undefined) this.#resolvers.set(part, resolver)
    const unrecorded = part.system.collectUnrecorded?.()
    this.#byPart.set(part.as, { byKind, facts: new Map(), meter, resolver, unrecorded })
  }

  /** Interrupts `advance` at each entry for which it returns true. The run can continue. */
  breakpoint: ((entry: Entry) => boolean) | undefined = undefined

  #see(entry: Entry): void {
    this.supervisor?.see(entry)
    if (this.breakpoint?.(entry) === true) this.world.simulation.halt()
    if (entry.node < 0) {
      for (const observers of this.#byPart.values()) this.#show(entry, observers)
      return
    }
    const observers = this.#observersByNode[entry.node]
    if (observers !== undefined) this.#show(entry, observers)
  }

  #show(entry: Entry, observers: Observers): void {
    const { at, index } = entry
    observers.meter?.see(entry)
    observers.resolver?.see(entry)
    observers.unrecorded?.see(entry)
    for (const each of checkersOf(observers, entry)) {
      if (each.violation !== undefined) continue
      const violation = this.#seenBy(each, entry)
      if (each.tested === undefined && each.checker.exercised() > 0) each.tested = { at, entry: index }
      if (violation !== undefined) this.#violate(each, { ...violation, at, entry: index })
    }
    if (this.#violated && this.#options.stopAtViolation === true) this.world.simulation.halt()
  }

  #seenBy(checked: CheckedInvariant, entry: Entry): Violation | undefined {
    try {
      return checked.checker.see(entry)
    } catch (error) {
      // Do not throw here: the error would surface in the node that is appending the entry.
      this.#checkerError ??= thrownBy(checked, error)
      this.world.simulation.halt()
      return undefined
    }
  }

  /** Records a violation, and interrupts the run if the options ask for that. */
  #violate(checked: CheckedInvariant, violation: NonNullable<CheckedInvariant["violation"]>): void {
    checked.violation = violation
    checked.untolerated = this.#untolerated(checked)
    if (!checked.isSelected || (this.#options.toleratedOnly === true && checked.untolerated.length > 0)) return
    this.#violated = true
    if (this.#options.haltAtViolation === true) this.world.simulation.halt()
  }

  get #budget(): number {
    return this.#options.budget ?? defaultEventBudget
  }

  get now(): number {
    return this.world.simulation.now
  }

  get trace(): Trace {
    return this.world.simulation.trace
  }

  get ended(): boolean {
    return this.#outcome !== undefined
  }

  /** Injects a fault into the running world, as a key press does, and adds it to the input. */
  inject(fault: Fault): void {
    this.#setFaults([...this.#input.faults, fault])
    this.world.faults.inject(fault)
  }

  /** Whether a client has no operation in progress or scheduled. */
  isIdle(client: string): boolean {
    return this.#clients.isIdle(client)
  }

  /** Lets an idle client perform an operation at a future time, and adds the operation to the input. */
  call(operation: Operation): void {
    const { operations } = this.#input
    this.#setInput({ ...this.#input, operations: [...operations, operation] })
    this.#clients.add(operation, operations.length)
  }

  /**
   * Calls `choose` for each message that is sent after time 0. If it returns a network fault, the fault begins at once, affects that
   * message, and is added to the input. Its `at` must be in the past, so that it affects the message on replay too.
   */
  injectOnSend(choose: (message: OutgoingMessage) => Fault | undefined): void {
    const onSend = (message: OutgoingMessage) => {
      const fault = this.now > 0 ? choose(message) : undefined
      if (fault === undefined) return
      this.#setFaults([...this.#input.faults, fault])
      this.world.faults.beginNow(fault)
    }
    this.world.transport.onSend = onSend
  }

  /** Ends an active fault 1 microsecond from now, and records its actual duration in the input. */
  heal(id: string): void {
    const at = this.now + 1
    if (!this.world.faults.heal(id, at)) return
    this.#setFaults(this.#input.faults.map((fault) => (fault.id === id ? { ...fault, for: at - fault.at } : fault)))
  }

  /** Moves the start of the recovery phase to a future time (microseconds), and updates the input to match. */
  startRecoveryAt(calmAt: number): void {
    const lasts = this.#input.until - this.#input.calmAt
    this.#input = { ...this.#input, calmAt, until: calmAt + lasts }
    this.#setFaults(this.#input.faults.filter(({ at }) => at < calmAt))
    this.#scheduleRecovery()
  }

  #setFaults(faults: readonly Fault[]): void {
    this.#setInput({ ...this.#input, faults })
  }

  #setInput(input: Input): void {
    this.#input = input
    announceInput(input)
  }

  /** The faults so far that exceed the design's fault budget, in the fault classes that this invariant `assumes` to be bounded. */
  #untolerated({ part, invariant }: CheckedInvariant): readonly Fault[] {
    const { faults, calmAt } = this.#input
    const begun = faults.filter(({ at }) => at <= this.now)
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

  /**
   * Advances to `until` (microseconds) or the end of the run, processing at most `events` events. It can be called
   * repeatedly. Completion is checked at fixed times, so the result does not depend on how the run is sliced.
   */
  advance(until: number, events = Number.POSITIVE_INFINITY): void {
    // Enter the sandbox once: swapping the globals costs more than most steps.
    const { sandbox } = this.world.simulation
    try {
      sandbox.enter(() => this.#advance(until, events))
    } catch (error) {
      // The run cannot continue, and must not keep its real servers.
      if (error instanceof DefinitionError) this.world.simulation.dispose()
      throw error
    }
    // The sandbox finds some escapes only when it is left.
    if (sandbox.firstEscape !== undefined) this.#outcome = "escape"
    if (this.ended) this.world.simulation.dispose()
  }

  /** Whether a step has ended among the events at the time of a completion check. The next step must still make that check. */
  #isCheckPending = false

  #advance(until: number, events: number): void {
    const { input, world } = this
    const { simulation } = world
    const target = Math.min(until, input.until)
    const limit = Math.min(simulation.events + events, this.#budget)
    while (this.#outcome === undefined && (this.now < target || this.now >= input.until)) {
      const checkAt = this.#isCheckPending ? this.now : Math.min(this.#nextCheckTime(), input.until)
      const stop = Math.min(target, checkAt)
      const outcome = world.advance(stop, limit - simulation.events)
      if (this.#checkerError !== undefined) throw this.#checkerError
      this.#isCheckPending = (outcome === "budget" || outcome === "halted") && this.now === checkAt
      if (outcome === "budget" && simulation.events < this.#budget) return
      if (outcome === "halted" && this.#options.stopAtViolation !== true) return
      if (outcome === "halted") this.#outcome = "done"
      else if ((outcome === "quiescent" || stop === checkAt) && this.#startChecks(outcome)) continue
      // With no events left, a liveness invariant that is still waiting can never become true.
      else if (outcome === "quiescent") this.#outcome = this.#isStuck ? "quiescent" : "done"
      else if (outcome !== "horizon") this.#outcome = outcome
      else if (stop === checkAt && this.#isDone()) this.#outcome = "done"
      else if (stop >= input.until && this.#extendRecovery()) {
        this.#advance(this.#input.until, limit - simulation.events)
        return
      } else if (stop >= input.until) this.#outcome = "horizon"
      const isWhole = outcome !== "halted" && (this.#outcome === "done" || this.#outcome === "horizon")
      if (isWhole && this.supervisor?.conclude(input.calmAt) === true) this.#outcome = "defect"
    }
  }

  /** Moves the horizon if the run's parameters need that, unless the user has set the end. Returns whether it has moved. */
  #extendRecovery(): boolean {
    const input = this.#input
    if (input.minEnd !== undefined || input.until === input.calmAt) return false
    const until = horizonOf(this.scenario, input)
    if (until === input.until || this.#checked.some(({ violation }) => violation !== undefined)) return false
    this.#setInput({ ...input, until })
    return true
  }

  /** Starts the final checks if they are due, given how the last step ended. Returns whether it started them. */
  #startChecks(outcome: RunOutcome): boolean {
    if (outcome !== "horizon" && outcome !== "quiescent") return false
    const isOverdue = outcome === "quiescent" || this.now >= this.#input.calmAt + maxCallWaitMillis * 1000
    if (!isOverdue && this.supervisor?.isWaiting === true) return false
    return this.#clients.startChecks(isOverdue, (part) => canRecover(part, this.#input))
  }

  get #hasRealServer(): boolean {
    return this.parts.some(({ nodes }) => nodes.some(({ server }) => server !== undefined))
  }

  /** Whether a lack of events is an error. A database driver has no timeout by default, so its calls may never return after a crash. */
  get #isStuck(): boolean {
    return !this.#clients.isRecovering || (this.#clients.pendingCalls > 0 && !this.#hasRealServer)
  }

  /** The next time at which completion is checked: `calmAt`, and at fixed intervals after it. */
  #nextCheckTime(): number {
    const since = this.now - this.#input.calmAt
    return (
      this.#input.calmAt + (since < 0 ? 0 : (Math.floor(since / livenessCheckInterval) + 1) * livenessCheckInterval)
    )
  }

  /** Whether faults have stopped, every call has returned, and no liveness invariant is waiting. */
  #isDone(): boolean {
    if (
      !this.#clients.isRecovering ||
      this.now < Math.max(this.#options.minEnd ?? 0, this.#input.minEnd ?? 0) ||
      this.#clients.isBusy ||
      this.world.unobserved.hasAny ||
      this.#waiting().length > 0
    )
      return false
    // A node that is still restarting may yet violate an invariant.
    if (this.supervisor?.isWaiting === true && this.now < this.#input.calmAt + maxStartup) return false
    return this.parts.every((part) => part.system.isAwaited !== true || this.#hasStarted(part))
  }

  /**
   * Whether every core node of a part has finished starting. A server has finished when it serves requests. A send-only node, such as
   * a load generator or a scheduler, never serves any, so it only has to be up for `startupGrace`.
   */
  #hasStarted({ nodes }: ResolvedPart): boolean {
    const { core } = this.#input
    return nodes.every(({ id }) => {
      const node = this.world.directory.node(id)
      if (!core.includes(id) || node?.gone === true || node?.incarnation?.handler !== undefined) return true
      return node?.up === true && !node.hasServed && this.now - node.bootedAt >= startupGrace
    })
  }

  /** What the `eventually` invariants are still waiting for. */
  #waiting(): readonly string[] {
    return this.#checked.flatMap((checked) => (checked.invariant.kind === "eventually" ? (waitsOf(checked) ?? []) : []))
  }

  /** Ends the run now, with the outcome `stopped`. */
  stop(): void {
    this.#outcome ??= "stopped"
    this.world.simulation.dispose()
  }

  /** Advances to the end, and returns the result. */
  runToEnd(): RunResult {
    this.advance(this.input.until)
    return this.result()
  }

  /**
   * The current state of every invariant. Liveness invariants are not evaluated before the recovery phase, because that
   * is expensive.
   */
  get invariants(): readonly InvariantResult[] {
    const checked = this.#checked
      .filter(({ isSelected }) => isSelected)
      .map((checked) =>
        this.#resultOf(checked, this.#clients.isRecovering ? waitsOf(checked) : "checked after faults stop"),
      )
    return [...checked, ...this.#selectedBuiltIn()]
  }

  /** The defect that ended the run, as the violation of a built-in invariant. */
  #builtIn(): readonly InvariantResult[] {
    const { defects, simulation } = this.world
    const [defect] = defects
    // A program that fails because the sandbox refused a call is an escape, not a defect.
    if (defect === undefined || simulation.sandbox.firstEscape !== undefined) return []
    const { kind, node, text, at, entry } = defect
    const invariant = builtInInvariants[kind]
    const part = this.world.directory.node(node)?.part ?? ""
    const place = throwSiteIn(text)
    const remedy = text.includes("Service not found") ? "; provide it to the node's program" : ""
    const what = `${node}: ${withoutStack(text).replace(/\s+/g, " ")}${remedy}`
    const because = place === "" ? what : `${what} at ${place}`
    // A loop can be interrupted at any of its lines, so its reason omits the location.
    const violation = { because, reason: kind === "busy" ? what : because, evidence: [entry], at, entry }
    return [{ ...invariant, part, verdict: "violated", exercised: 1, tested: { at, entry }, violation }]
  }

  #selectedBuiltIn(): readonly InvariantResult[] {
    const { only } = this.#options
    return this.#builtIn().filter(({ part, name }) => only === undefined || only === inPart(part, name))
  }

  /** The metrics so far. */
  get metrics(): readonly Metric[] {
    return [...this.#byPart].flatMap(([as, { meter }]) =>
      (meter?.metrics() ?? []).map((metric) => ({
        ...metric,
        name: as === "" ? metric.name : `${as}: ${metric.name}`,
      })),
    )
  }

  result(): RunResult {
    const { simulation } = this.world
    const { trace } = simulation
    const ended = this.#outcome ?? "horizon"
    const checked = this.#checked
      .filter(({ isSelected }) => isSelected)
      .map((checked) => this.#resultOf(checked, waitsOf(checked)))
    const invariants = [...checked, ...this.#selectedBuiltIn()]
    const fired: Record<string, number> = {}
    for (const { kind, target } of this.world.faults.fired) {
      // Plain Node programs often keep no files, and a fault of an unused disk has no effect.
      const isUnused = faultShape(kind).family === "disk" && !this.world.directory.node(target)?.disk.isUsed
      if (isUnused && this.supervisor !== undefined) continue
      fired[kind] = (fired[kind] ?? 0) + 1
    }
    const defect = this.#defect(ended)
    const { started, succeeded, pending, hasStalled, lastFailure } = this.#clients.statistics
    return {
      scenario: this.scenario,
      input: simulation.awaitsPromises ? { ...this.input, node: nodeRelease } : this.input,
      outcome: ended,
      ...(defect !== undefined && { defect }),
      digest: trace.digest,
      events: simulation.events,
      virtualMicros: simulation.now,
      wallMillis: performance.now() - this.#startedAt,
      verdict: this.#verdict(invariants),
      invariants,
      faultsFired: fired,
      calls: { started, succeeded },
      unreturned: pending,
      hasStalled,
      retriedChecks: [...this.#clients.retriedChecks],
      unrecordedFacts: [...this.#byPart.values()].flatMap(({ unrecorded }) => unrecorded?.names() ?? []),
      unknownHosts: [...this.world.directory.unknownHosts],
      warnings: [...this.world.simulation.sandbox.warnings.values()],
      lastFailure: lastFailure && this.world.directory.withIds(lastFailure),
      exits: { ...this.supervisor?.exits },
      deadlines: (started > 0 && this.supervisor?.deadlines.counts) || {},
      metrics: this.metrics,
      trace,
      keyOf: (message) => this.world.transport.keyOf(message),
      world: { nodes: this.nodeInfos },
    }
  }

  #resultOf(checked: CheckedInvariant, waits: string | undefined): InvariantResult {
    const { part, invariant, checker, violation, tested, final } = checked
    const exercised = checker.exercised() + (final === undefined || final._tag === "unknown" ? 0 : 1)
    const closest = checker.closest?.()
    const undecided = checker.undecided?.() ?? (final?._tag === "unknown" ? final.reason : undefined)
    const base = {
      name: invariant.name,
      part: part.as,
      kind: invariant.kind,
      description: invariant.description,
      exercised,
      // The terminal UI shows an invariant as holding from the time of its first check.
      ...(tested !== undefined && (violation !== undefined || !(this.#isAborted || undecided)) && { tested }),
      ...(closest !== undefined && { closest }),
    }
    const untolerated = violation === undefined ? this.#untolerated(checked) : checked.untolerated
    const skipped = (why: string): InvariantResult => ({
      ...base,
      verdict: "unknown",
      waits: `not checked: ${why}`,
      skipped: why,
    })
    const unfinished = (why: string, detail = why): InvariantResult => ({
      ...base,
      verdict: "unknown",
      waits: detail,
      undecided: why,
    })
    const finished: InvariantResult = { ...base, verdict: exercised > 0 ? "holds" : "unknown" }
    if (untolerated.length > 0 && this.#options.toleratedOnly === true)
      return skipped("the faults exceed what the design tolerates")
    const violated = { ...base, verdict: "violated", ...(untolerated.length > 0 && { untolerated }) } as const
    if (violation !== undefined) return { ...violated, violation, read: checker.read?.() ?? [] }
    if (undecided !== undefined) return unfinished(undecided, `not decided: ${undecided}`)
    const open = this.#clients.unfinishedCheck(part, invariant.name)
    if (invariant.kind === "eventually") {
      // A run that ended early gives no verdict on liveness.
      if (this.#cutShort) return { ...skipped("the run stopped early"), ...(waits !== undefined && { waits }) }
      if (!canRecover(part, this.input)) return skipped(tooFewHealthy)
      if (waits === undefined) return finished
      if (open !== undefined && part.clients.length > 0) return unfinished(open.reason, `${waits}; ${open.reason}`)
      if (this.#outcome === "horizon" && this.now < this.input.calmAt + (invariant.within ?? 0)) {
        const why = "the run ended before the invariant's deadline"
        return unfinished(why, `${waits}; ${why}`)
      }
      return { ...violated, violation: this.#livenessViolation(checked, waits), waits, read: checker.read?.() ?? [] }
    }
    if (this.#isAborted) return skipped("the run did not finish")
    if (open === undefined || !this.ended) return finished
    if (this.#cutShort) return skipped("the run stopped early")
    if (!canRecover(part, this.input)) return skipped(tooFewHealthy)
    const lastError = open.lastError === undefined ? "" : `. Its last error: ${open.lastError}`
    return unfinished(open.reason, `not decided: ${open.reason}${lastError}`)
  }

  /** Whether the run was stopped or ended without a verdict. */
  get #isAborted(): boolean {
    const outcome = this.#outcome
    return outcome === "stopped" || (outcome !== undefined && endedWithoutVerdict({ outcome, verdict: "unknown" }))
  }

  /** Whether the run is unfinished, or ended before the liveness invariants could be decided. */
  get #cutShort(): boolean {
    const halted = this.#violated && this.#options.stopAtViolation === true
    const whole = this.#outcome === "done" || this.#outcome === "horizon" || this.#outcome === "quiescent"
    return !this.#clients.isRecovering || halted || !whole
  }

  #verdict(invariants: readonly InvariantResult[]): Verdict {
    if (invariants.some(({ verdict }) => verdict === "violated")) return "violated"
    if (this.#isAborted || invariants.some(({ undecided }) => undecided !== undefined)) return "unknown"
    const about = this.scenario.about
    const unknown = invariants.some(
      ({ verdict, part, name }) => verdict === "unknown" && about.includes(inPart(part, name)),
    )
    return unknown ? "unknown" : "holds"
  }

  get #isKept(): boolean {
    return (this.#options.keep ?? "everything") === "everything"
  }

  #formatEntry(entry: number): string {
    const { nodeInfos, input, scenario, trace } = this
    return entryFormatter({ scenario, input, trace, world: { nodes: nodeInfos } })(trace.entry(entry))
  }

  #defect(outcome: RunOutcome): string | undefined {
    const { world } = this
    const escaped = world.simulation.sandbox.firstEscape
    if (escaped !== undefined) {
      const { entry, global, instead, node, site, failure } = escaped
      const where =
        site !== "" ? ` at ${site}` : this.#isKept && entry >= 0 ? `, after “${this.#formatEntry(entry)}”` : ""
      const [who, used] = [world.nodes[node]?.id ?? "the simulation", `used ${global}${where}: ${instead}`]
      if (failure === undefined) return `${who} ${used}`
      const { error, isCertain } = failure
      const failed =
        typeof error === "string"
          ? `failed with “${error}”`
          : `exited with code ${error}${this.supervisor?.afterOutput(node) ?? ""}`
      return `${who} ${failed}, ${isCertain ? "" : "possibly "}because it ${used}`
    }
    if (outcome === "quiescent") {
      const waiting = world.waiting()
      return `the run is stuck with no events left${waiting.length > 0 ? `: ${waiting.join(", ")}` : ""}`
    }
    // If `only` selects another invariant, the defect is not reported as a violation, so describe it here.
    if (outcome === "defect" && this.#selectedBuiltIn().length === 0) return this.#builtIn()[0]?.violation?.because
    if (outcome === "budget") return `more than ${this.#budget} events by ${world.simulation.now} microseconds`
    return undefined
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

const waitsOf = (checked: CheckedInvariant | undefined): string | undefined =>
  checked && callChecker(checked, () => checked.checker.waits?.())

/**
 * Runs an input, and yields every `events` events so that the caller can stop it. A deadlocked run is repeated to find
 * the waiting fibers. A run in which an invariant throws is repeated to get a stack trace.
 */
export function* runInSteps(
  scenario: Scenario,
  input: Input,
  options: RunOptions,
  events: number,
): Generator<Run, RunResult> {
  let result: RunResult
  let refusedPromise: boolean
  try {
    const one = new Run(scenario, input, options)
    // A run can move its horizon beyond that of `input`.
    for (one.advance(input.until, events); !one.ended; one.advance(one.input.until, events)) {
      spendEvents(events)
      yield one
    }
    spendEvents(one.world.simulation.events % events)
    result = one.result()
    refusedPromise = one.world.simulation.sandbox.firstEscape?.global === "a promise"
  } catch (error) {
    if (error instanceof DefinitionError) withStackTraces(() => new Run(scenario, input, options).runToEnd())
    throw error
  }
  if (result.outcome === "escape" && canRetryWithPromises()) return yield* runInSteps(scenario, input, options, events)
  if (refusedPromise && Object.values(scenario.parts).some(({ system }) => system.needsPromises)) {
    throw new Error(
      `${scenario.name}: plain Node programs cannot run at the top level of a module or after an await; ` +
        "call this function inside setImmediate(() => …), or use holds",
    )
  }
  if (result.outcome !== "quiescent" || options.diagnose === true) return result
  return yield* runInSteps(scenario, input, { ...options, diagnose: true }, events)
}

/** An event budget is checked after this many events. */
const eventsPerBudgetCheck = 250

/**
 * Runs an input to its end, synchronously. The same input always gives the same trace. A violation is part of the
 * result, and `run` throws if an invariant throws. A system of plain Node programs can run only in a callback of the event loop, such
 * as that of `setImmediate`. At the top level of a module or after an `await`, `run` throws an error that says so.
 *
 * @example
 * const scenario = scenarioOf(system)
 * const { verdict, digest } = run(scenario, scenario.script(1))
 */
export const run = (scenario: Scenario, input: Input, options: RunOptions = {}): RunResult => {
  for (
    const steps = runInSteps(scenario, input, options, hasBudget() ? eventsPerBudgetCheck : Number.POSITIVE_INFINITY);
    ;
  ) {
    checkBudget()
    const { done, value } = steps.next()
    if (done === true) return value
  }
}
