/** A verdict on transactions over registers, for people: as one on lists is told (`../explain.ts`). */
import type { Value } from "#consistency"
import type { CycleStep } from "../cycles.ts"
import { Kind } from "../dependencies.ts"
import { boundary, count, cutLine, endings, tally, transactions, wrap } from "../explain.ts"
import { describe, shown } from "../sentences.ts"
import type { RegisterAnomaly, RegisterTransactionsResult } from "./check.ts"
import type { ReadAnomaly } from "./facts.ts"
import type { Order } from "./orders.ts"
import type { OrderAnomaly } from "./proof.ts"
import { type RecordedRegisterTransaction, type RegisterTransactionHistory, stepsOf } from "./transaction.ts"

/** More steps are too many to follow. */
const mostSteps = 10

const said = (value: Value | undefined): string => (value == null ? "nil" : shown(String(value)))

const plain: Partial<Readonly<Record<RegisterAnomaly["name"], string>>> = {
  "lost-update": "two read one version, and both wrote over it",
  "garbage-read": "a read of what nobody had written",
}

/** An argument in steps, the last of which is the contradiction. */
const argumentOfRead = ({ name, key, saw, expected }: ReadAnomaly, isRefused: boolean): readonly string[] => {
  const [what, where] = [said(saw), shown(key)]
  switch (name) {
    case "internal":
      return [
        `By what T1 itself had read or written, ${where} was ${said(expected)}.`,
        `But then it read ${where} = ${what}.`,
      ]
    case "future-read":
      return [`T1 read ${where} = ${what}.`, `Only T1 itself ever wrote that, and only after that.`]
    case "garbage-read":
      return [
        `T1 read ${where} = ${what}.`,
        isRefused ? "When it returned, nobody had written that." : "Nobody ever wrote that.",
      ]
    case "G1a":
      return [
        `T2 was to write ${where} = ${what} and was refused: it never happened.`,
        `But T1 read ${where} = ${what}.`,
      ]
    case "G1b":
      return [`T2 wrote ${where} = ${what}, and then something else.`, `T1 read ${where} = ${what}: half of T2.`]
  }
}

/** Tells why a few transactions have no order. */
class Argument {
  readonly #anomaly: OrderAnomaly
  readonly #told = new Set<string>()
  readonly steps: string[] = []

  constructor(anomaly: OrderAnomaly) {
    this.#anomaly = anomaly
    for (const step of anomaly.cycle) this.#tell(step)
  }

  #wrote(place: number, key: string): string {
    const write = stepsOf(this.#anomaly.history[place] as RecordedRegisterTransaction).findLast(
      (step) => step._tag === "write" && step.key === key,
    )
    return write?._tag === "write" ? said(write.value) : "?"
  }

  #read(place: number, key: string): string {
    const read = stepsOf(this.#anomaly.history[place] as RecordedRegisterTransaction).find(
      (step) => step._tag === "read" && step.key === key,
    )
    return read?._tag === "read" ? said(read.saw) : "?"
  }

  #say(sentence: string): void {
    if (!this.#told.has(sentence)) this.steps.push(sentence)
    this.#told.add(sentence)
  }

  /** One step of a cycle, after what it rests on. */
  #tell({ from, to, kind, label }: CycleStep): void {
    const [one, other] = [`T${from + 1}`, `T${to + 1}`]
    const key = this.#anomaly.keys[label] ?? ""
    const before = `So ${one} < ${other}.`
    if (kind === Kind.wr)
      this.#say(`${other} read ${shown(key)} = ${this.#read(to, key)}, which ${one} wrote. ${before}`)
    else if (kind === Kind.realtime) this.#say(`${one} had returned when ${other} was called. ${before}`)
    else if (kind === Kind.process) this.#say(`${one} had returned when its client called ${other}. ${before}`)
    else {
      const order = this.#orderOf(label, kind === Kind.ww ? from : undefined, to)
      if (order !== undefined) this.#tellOrder(order)
      if (kind === Kind.ww) return
      const read = this.#read(from, key)
      this.#say(
        read === "nil"
          ? `${one} read that nobody had written ${shown(key)}, which ${other} did. ${before}`
          : `${one} read ${shown(key)} = ${read}, and not yet ${other}'s ${this.#wrote(to, key)}. ${before}`,
      )
    }
  }

  #orderOf(register: number, first: number | undefined, second: number): Order | undefined {
    return this.#anomaly.known.find(
      (order) =>
        order.register === register && order.second === second && (first === undefined || order.first === first),
    )
  }

  /** Why one transaction wrote before another. */
  #tellOrder({ register, first, second, path, reader }: Order): void {
    const key = this.#anomaly.keys[register] ?? ""
    const name = `${register} ${first} ${second}`
    if (this.#told.has(name)) return
    this.#told.add(name)
    for (const step of path) this.#tell(step)
    // That one read what the other wrote says it already.
    if (path.length === 1 && reader === undefined) return
    const [one, other] = [`T${first + 1}`, `T${second + 1}`]
    const why = reader === undefined ? "" : `T${reader + 1} came after ${one} and read ${other}'s ${shown(key)}: `
    this.#say(`${why}${one} wrote ${shown(key)} before ${other} did. So ${one} < ${other}.`)
  }
}

const doing = (operation: RecordedRegisterTransaction, keys: readonly string[]): string => {
  const all = stepsOf(operation)
  const told = all.flatMap((step) => {
    if (!keys.includes(step.key)) return []
    if (step._tag === "write") return [`write ${shown(step.key)} = ${said(step.value)}`]
    return [step.saw === undefined ? `read ${shown(step.key)}` : `read ${shown(step.key)} = ${said(step.saw)}`]
  })
  return [...told, ...(told.length < all.length ? ["…"] : [])].join(", ")
}

const evidence = (history: RegisterTransactionHistory, anomaly: RegisterAnomaly): readonly string[] => {
  const named = new Map(history.map((operation) => [operation.id, operation]))
  const cast = anomaly.operations.flatMap((id) => named.get(id) ?? [])
  const isOrder = "cycle" in anomaly
  const keys = isOrder ? anomaly.keys : [anomaly.key]
  const steps = isOrder ? new Argument(anomaly).steps : argumentOfRead(anomaly, cast.length > 1)
  const first = isOrder ? `T${(anomaly.cycle[0]?.from ?? 0) + 1}` : ""
  const contradiction = isOrder ? `${first} would come before itself: a contradiction.` : "A contradiction."
  const left = steps.length - mostSteps
  const few =
    left > 0 ? [...steps.slice(0, mostSteps - 2), `And so on, ${left + 1} steps more.`, ...steps.slice(-1)] : steps
  return [
    ...cast.map((operation, nth) => {
      const who = `${shown(operation.id)} of ${shown(operation.process)}${endings[operation.outcome._tag]}`
      return cutLine(`   T${nth + 1} = ${who}: ${doing(operation, keys)}`)
    }),
    "",
    ...few.flatMap((step, nth) => wrap(`   ${nth === 0 ? "why" : "   "} ${String(nth + 1).padStart(2)}  `, step)),
    ...wrap("           ", contradiction),
  ]
}

/** A verdict in lines for people; the history is the one that was checked. */
export const explainRegisterTransactions = (
  history: RegisterTransactionHistory,
  { level, verdict, violations, ladder, unknown }: RegisterTransactionsResult,
): readonly string[] => {
  const title = level.toUpperCase()
  const all = transactions(history.length)
  const [gravest, ...rest] = violations
  const isTold = (each: RegisterAnomaly): boolean => each.operations.join() === gravest?.operations.join()
  if (gravest === undefined || verdict !== "violated") {
    const holds = verdict === "holds"
    return [
      ...wrap(` ${holds ? title : `${title}?`}   `, holds ? all : `nobody can say, of ${all}`),
      "",
      ...wrap(
        "   ",
        holds ? "An order was found and played in which each reads what it did read." : `Unknown: ${unknown}.`,
      ),
      "",
      ...boundary(ladder.filter((rung) => rung.verdict !== "unknown")),
    ]
  }
  const few = gravest.operations.length
  return [
    ...wrap(` NOT ${title}   `, `${gravest.name}: ${plain[gravest.name] ?? describe(gravest.name)}`),
    ...wrap("   ", `${count(few)} of ${all} ${few === 1 ? "is" : "are"} enough`),
    "",
    ...evidence(history, gravest),
    "",
    ...boundary(ladder.filter((rung) => rung.verdict !== "unknown")),
    ...tally(
      "found too",
      rest.filter((each) => !isTold(each)),
    ),
  ]
}
