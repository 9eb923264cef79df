/** Fixtures for wal.test.ts and wal.slow.test.ts. */
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as FileSystem from "effect/FileSystem"
import type { PlatformError } from "effect/PlatformError"
import * as Scope from "effect/Scope"
import * as fc from "fast-check"
import { mixBits } from "#simulator/kernel"
import type { LogEntry } from "../../../../src/simulator/kit/storage/record-format.ts"
import { openWal, type RecoveryMode } from "../../../../src/simulator/kit/storage/wal.ts"
import { Disk, type PowerLoss } from "../../../../src/simulator/world/disk/disk.ts"

export const modes: readonly PowerLoss[] = ["lost", "torn", "scattered", "kept"]

export const entry = (lsn: number, value: string, more: Partial<LogEntry> = {}): LogEntry => ({
  lsn,
  epoch: 1,
  author: "n1",
  request: `c1-${lsn}`,
  key: "k",
  value,
  ...more,
})

/** A proxy that overrides some members of an object. */
export const override = <A extends object>(value: A, changes: Partial<A>): A =>
  new Proxy(value, {
    get: (target, name) => {
      if (Reflect.has(changes, name)) return Reflect.get(changes, name)
      const member = Reflect.get(target, name, target)
      return typeof member === "function" ? member.bind(target) : member
    },
  })

export type Wrap = (fs: FileSystem.FileSystem) => FileSystem.FileSystem

/** A disk and a process that uses it. After `fuse` disk operations, the process crashes mid-operation. */
export class Machine {
  readonly disk = new Disk({ sync: [0, 0] })
  readonly #wrap: Wrap
  #fs: FileSystem.FileSystem
  #randomState = 0
  fuse = Number.POSITIVE_INFINITY
  dead = false

  constructor(wrap: Wrap = (fs) => fs) {
    this.#wrap = wrap
    this.#fs = this.#start()
  }

  #start(): FileSystem.FileSystem {
    return this.#wrap(
      this.disk.fileSystem({
        after: (_, task) => {
          if (this.dead || this.fuse-- <= 0) this.dead = true
          else task()
        },
        random: () => mixBits(++this.#randomState),
        now: () => 0,
        note: () => {},
      }),
    )
  }

  run<A>(effect: Effect.Effect<A, PlatformError, FileSystem.FileSystem | Scope.Scope>): A | "refused" | "dead" {
    if (this.dead) return "dead"
    const exit = Effect.runSyncExit(
      effect.pipe(
        Effect.catchTag("PlatformError", () => Effect.succeed("refused" as const)),
        Effect.provideService(FileSystem.FileSystem, this.#fs),
        Effect.provideService(Scope.Scope, Scope.makeUnsafe()),
      ),
    )
    if (this.dead) return "dead"
    if (Exit.isFailure(exit)) throw new Error(`a defect: ${exit.cause}`)
    return exit.value
  }

  /** Runs an effect, and throws unless it succeeds. */
  get<A>(effect: Effect.Effect<A, PlatformError, FileSystem.FileSystem | Scope.Scope>): A {
    const result = this.run(effect)
    if (result === "refused" || result === "dead") throw new Error(`expected to succeed, but ${result}`)
    return result
  }

  /** Restarts the process after a power loss, or with "stop" after a plain exit. */
  restart(mode: PowerLoss | "stop", salt = 1): void {
    if (mode !== "stop") this.disk.powerLoss(mode, (n) => mixBits(salt * 31 + n))
    this.disk.full = false
    this.fuse = Number.POSITIVE_INFINITY
    this.dead = false
    this.#fs = this.#start()
  }

  open(recover: RecoveryMode = "checksum", segmentBytes = 600) {
    return openWal({ directory: "/wal", recover, segmentBytes })
  }

  /** Appends and syncs entries in batches. */
  grow(all: readonly LogEntry[], batch = 1, segmentBytes = 600): void {
    const { wal } = this.get(this.open("checksum", segmentBytes))
    for (let at = 0; at < all.length; at += batch) {
      this.get(wal.append(all.slice(at, at + batch)))
      this.get(wal.sync)
    }
  }
}

export const anyEnd = fc.constantFrom("stop" as const, ...modes)

type Step =
  | { readonly do: "append"; readonly lengths: readonly number[] }
  | { readonly do: "sync" | "fill" | "free" | "misdirect" }
  | { readonly do: "truncate"; readonly by: number }
  | { readonly do: "end"; readonly mode: PowerLoss | "stop"; readonly salt: number; readonly fuse: number }

const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 8,
    arbitrary: fc.record({
      do: fc.constant("append" as const),
      lengths: fc.array(fc.oneof({ weight: 3, arbitrary: fc.nat({ max: 60 }) }, fc.nat({ max: 900 })), {
        minLength: 1,
        maxLength: 4,
      }),
    }),
  },
  { weight: 4, arbitrary: fc.record({ do: fc.constant("sync" as const) }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constantFrom("fill" as const, "free" as const) }) },
  { weight: 2, arbitrary: fc.record({ do: fc.constant("truncate" as const), by: fc.nat({ max: 8 }) }) },
  {
    weight: 3,
    arbitrary: fc.record({
      do: fc.constant("end" as const),
      mode: anyEnd,
      salt: fc.nat(),
      // -1 crashes immediately, and n crashes after n more disk operations.
      fuse: fc.oneof(fc.constant(-1), fc.nat({ max: 8 })),
    }),
  },
)

export const script = fc.array(step, { maxLength: 30, size: "max" })

/** A script in which the disk also misdirects writes. */
export const scriptWithMisdirects = fc.array(
  fc.oneof({ weight: 8, arbitrary: step }, fc.constant<Step>({ do: "misdirect" })),
  { maxLength: 30, size: "max" },
)

const same = (a: LogEntry | undefined, b: LogEntry | undefined): boolean => JSON.stringify(a) === JSON.stringify(b)

/**
 * Runs a script and returns the first violation. A recovered log must be a prefix of the appended entries with all
 * synced ones. After a misdirected write, recovery may report damage instead.
 */
export const findViolation = (
  steps: readonly Step[],
  recover: RecoveryMode = "checksum",
  wrap?: Wrap,
): string | undefined => {
  const machine = new Machine(wrap)
  let writes = 0
  /** The log must be a prefix of `appended` with at least `minLength` entries. */
  let appended: LogEntry[] = []
  let minLength = 0
  let isMisdirected = false
  let end: { readonly mode: PowerLoss | "stop"; readonly salt: number } = { mode: "lost", salt: 0 }
  let opened = machine.get(machine.open(recover))

  const reopen = (): string | undefined => {
    machine.restart(end.mode, end.salt)
    opened = machine.get(machine.open(recover))
    const { entries: found, tail } = opened.recovered
    if (tail === "damaged" && !isMisdirected) return `a power loss (${end.mode}) is taken for damage`
    if (tail !== "damaged" && found.length < minLength) return `of ${minLength} synced entries ${found.length} are left`
    if (found.some((entry, i) => !same(entry, appended[i]))) return "an entry was never appended, or is out of place"
    if (opened.wal.last() !== found.length) return "the log numbers on from elsewhere"
    appended = [...found]
    // Recovery does not sync a damaged log.
    minLength = tail === "damaged" ? Math.min(minLength, found.length) : found.length
    return undefined
  }

  for (const step of [...steps, ...ending]) {
    const before = appended
    const { wal } = opened
    let result: unknown
    switch (step.do) {
      case "append": {
        const batch = step.lengths.map((length, i) =>
          entry(wal.last() + 1 + i, "v".repeat(length), { request: `${writes++}` }),
        )
        result = machine.run(wal.append(batch))
        if (result !== "refused") appended = [...appended, ...batch]
        break
      }
      case "sync":
        result = machine.run(wal.sync)
        if (result === undefined) minLength = appended.length
        break
      case "truncate": {
        const lsn = Math.max(0, wal.last() - step.by)
        result = machine.run(wal.truncate(lsn))
        minLength = Math.min(minLength, lsn)
        if (result === undefined) appended = before.slice(0, lsn)
        break
      }
      case "end":
        end = step
        if (step.fuse < 0) result = "dead"
        else machine.fuse = step.fuse
        break
      case "misdirect":
        machine.disk.misdirecting = true
        isMisdirected = true
        break
      default:
        machine.disk.full = step.do === "fill"
    }
    if (result === "dead") {
      const wrong = reopen()
      if (wrong) return wrong
    }
  }
  return opened.recovered.entries.length === appended.length ? undefined : "the last life lost synced entries"
}

/** Final steps that check twice that the log is still usable. */
const ending: readonly Step[] = [0, 1].flatMap(() => [
  { do: "free" },
  { do: "end", mode: "kept", salt: 0, fuse: -1 },
  { do: "append", lengths: [10, 20] },
  { do: "sync" },
  { do: "end", mode: "scattered", salt: 3, fuse: -1 },
])
