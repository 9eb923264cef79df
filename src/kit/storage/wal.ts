/**
 * The write-ahead log: entries in the order of their LSN, in segments, on a disk that forgets what was not synced.
 *
 * Guarantees: after any power loss, opening it again gives a prefix of what was appended, with everything that was synced;
 * what was cut off does not come back. A record that was durable and is wrong now is called damage, never a torn tail.
 * Does not guarantee: to notice that the newest records are gone as if they had never been written.
 * Breaks when: a torn tail is taken for an entry, or new records go behind it (the unsound design `recover=trust-length`).
 *
 * How torn and damaged are told apart. A power loss may keep any of the sectors that were not synced, so behind a torn
 * record there may well be whole ones. Each record therefore says how far the log was durable when it was written: if a
 * record behind the hole was written after the missing one had been synced, durable bytes are gone, and that is damage.
 * A segment is begun only after the one before it is durable, so in every segment but the last all holes are damage.
 */
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as FileSystem from "effect/FileSystem"
import type { PlatformError } from "effect/PlatformError"
import * as Scope from "effect/Scope"
import * as Semaphore from "effect/Semaphore"
import { guessRecord, type LogEntry, readRecord, writeRecord } from "./frame.ts"

/** Makes the names of a directory durable. */
export const syncDirectory = (fs: FileSystem.FileSystem, path: string): Effect.Effect<void, PlatformError> =>
  Effect.scoped(Effect.flatMap(fs.open(path, { flag: "r" }), (directory) => directory.sync))

/** The directory that a path lies in. */
const parentOf = (path: string): string => {
  const slash = path.lastIndexOf("/")
  return slash < 0 ? "." : path.slice(0, slash) || "/"
}

/** Makes a directory, and those above it, and their names durable. */
export const makeDirectory: (fs: FileSystem.FileSystem, path: string) => Effect.Effect<void, PlatformError> =
  Effect.fnUntraced(function* (fs, path) {
    const parent = parentOf(path)
    if (!(yield* fs.exists(path))) {
      if (parent !== path) yield* makeDirectory(fs, parent)
      yield* fs.makeDirectory(path, { recursive: true })
    }
    // Also when it was there: it may have been made in a life that ended before this.
    if (parent !== path) yield* syncDirectory(fs, parent)
  })

/** Whether recovery believes checksums, or the length that stands before each record. */
export type Recovery = "checksum" | "trust-length"

export interface Recovered {
  readonly entries: readonly LogEntry[]
  /** How the log ended: a torn tail has been cut off; behind damage nothing was touched, nor read. */
  readonly tail: "whole" | "torn" | "damaged"
}

/** Whoever first calls any of these on a damaged log cuts off everything behind the recovered entries. */
export interface Wal {
  /** Appends entries, numbered from `last() + 1`; not durable before `sync`. Refused, it leaves nothing behind. */
  readonly append: (entries: readonly LogEntry[]) => Effect.Effect<void, PlatformError>
  /** Makes durable all that was appended before the call. */
  readonly sync: Effect.Effect<void, PlatformError>
  /** Both in one step. Refused, it may have appended them, and can be asked again. */
  readonly write: (entries: readonly LogEntry[]) => Effect.Effect<void, PlatformError>
  /** Drops every entry after `lsn`; durable on return, and before anything is appended behind it. */
  readonly truncate: (lsn: number) => Effect.Effect<void, PlatformError>
  /** The LSN of the last appended entry; 0 when there is none. */
  readonly last: () => number
}

interface Segment {
  readonly path: string
  /** The LSN of its first record. */
  readonly first: number
  /** Where each of its records starts. */
  readonly offsets: number[]
  size: number
}

interface Log extends Recovered {
  readonly segments: Segment[]
  /** Segments behind the damage. */
  readonly beyond: string[]
}

const segmentName = (lsn: number): string => `${String(lsn).padStart(8, "0")}.seg`

const segmentLsn = (path: string): number => Number.parseInt(path.slice(-12), 10)

/** Whether a record behind a torn one shows that the torn one, `lsn`, had been durable, or landed elsewhere. */
const contradicted = (bytes: Uint8Array, start: number, lsn: number): boolean => {
  for (let at = start + 1; at < bytes.length; at++) {
    if (bytes[at] === 0) continue
    const read = readRecord(bytes, at)
    if (read.kind === "whole" && (read.synced >= lsn || read.entry.lsn <= lsn)) return true
  }
  return false
}

/** Reads segments up to the first record that is not whole, or not the next. */
const readChecked = (files: readonly (readonly [path: string, bytes: Uint8Array])[]): Log => {
  const entries: LogEntry[] = []
  const segments: Segment[] = []
  const log = (tail: Recovered["tail"]): Log => ({
    entries,
    segments,
    tail,
    beyond: files.slice(segments.length).map(([path]) => path),
  })
  for (const [path, bytes] of files) {
    const first = entries.length + 1
    if (segmentLsn(path) !== first) return log("damaged")
    const segment: Segment = { path, first, offsets: [], size: 0 }
    segments.push(segment)
    while (segment.size < bytes.length) {
      const lsn = entries.length + 1
      const read = readRecord(bytes, segment.size)
      if (read.kind === "whole" && read.entry.lsn === lsn) {
        entries.push(read.entry)
        segment.offsets.push(segment.size)
        segment.size = read.end
      } else {
        const torn = read.kind === "torn" && segments.length === files.length
        return log(torn && !contradicted(bytes, segment.size, lsn) ? "torn" : "damaged")
      }
    }
  }
  return log("whole")
}

/** Reads segments as a chain of lengths. */
const readTrusting = (files: readonly (readonly [path: string, bytes: Uint8Array])[]): Log => {
  const entries: LogEntry[] = []
  const segments = files.map(([path, bytes]): Segment => {
    const segment: Segment = { path, first: entries.length + 1, offsets: [], size: bytes.length }
    for (let at = 0; at < bytes.length; ) {
      const { entry, end } = guessRecord(bytes, at, entries.at(-1))
      entries.push(entry)
      segment.offsets.push(at)
      at = end
    }
    return segment
  })
  return { entries, segments, tail: "whole", beyond: [] }
}

/** What the log does with its disk, step by step. Methods are made once, and closures in every run. */
type Steps<A> = Effect.gen.Return<A, PlatformError>

interface Handle {
  readonly path: string
  readonly file: FileSystem.File
  readonly scope: Scope.Closeable
}

/** A log that is open. */
class SegmentedLog implements Wal {
  readonly #fs: FileSystem.FileSystem
  readonly #scope: Scope.Scope
  readonly #directory: string
  readonly #segmentBytes: number
  readonly #segments: Segment[]
  readonly #beyond: string[]
  readonly #one = Semaphore.makeUnsafe(1)
  #last: number
  #durable = 0
  /** The directory has names that are not durable. */
  #unnamed = true
  /** The disk has bytes behind the last entry, or segments behind the last segment. */
  #ragged: boolean
  #handle: Handle | undefined = undefined

  constructor(
    fs: FileSystem.FileSystem,
    scope: Scope.Scope,
    directory: string,
    segmentBytes: number,
    { beyond, entries, segments, tail }: Log,
  ) {
    this.#fs = fs
    this.#scope = scope
    this.#directory = directory
    this.#segmentBytes = segmentBytes
    this.#segments = segments
    this.#beyond = beyond
    this.#last = entries.length
    this.#ragged = tail !== "whole"
  }

  last(): number {
    return this.#last
  }

  append(entries: readonly LogEntry[]): Effect.Effect<void, PlatformError> {
    return entries.length === 0 ? Effect.void : this.#alone(() => this.#append(entries))
  }

  get sync(): Effect.Effect<void, PlatformError> {
    return Effect.suspend(() => {
      const lsn = this.#last
      return this.#alone(() => this.#sync(lsn))
    })
  }

  write(entries: readonly LogEntry[]): Effect.Effect<void, PlatformError> {
    return this.#alone(() => this.#write(entries))
  }

  truncate(lsn: number): Effect.Effect<void, PlatformError> {
    return this.#alone(() => this.#truncate(lsn))
  }

  /** Cuts off a torn tail, and makes durable what was found. Damage is left alone. */
  *settle(tail: Recovered["tail"]): Steps<void> {
    if (tail === "torn") yield* this.#cut()
    if (tail === "whole") yield* this.#flush()
  }

  /** One after the other, each to its end. */
  #alone(steps: () => Steps<void>): Effect.Effect<void, PlatformError> {
    return this.#one.withPermit(Effect.uninterruptible(Effect.gen(steps)))
  }

  *#open(path: string, flag: FileSystem.OpenFlag): Steps<FileSystem.File> {
    const previous = this.#handle
    const scope = yield* Scope.fork(this.#scope)
    const file = yield* this.#fs.open(path, { flag }).pipe(
      Scope.provide(scope),
      Effect.onError(() => Scope.close(scope, Exit.void)),
    )
    this.#handle = { path, file, scope }
    if (previous) yield* Scope.close(previous.scope, Exit.void)
    return file
  }

  /** The last segment's file. */
  *#file({ path }: Segment): Steps<FileSystem.File> {
    return this.#handle?.path === path ? this.#handle.file : yield* this.#open(path, "r+")
  }

  *#flush(): Steps<void> {
    const segment = this.#segments.at(-1)
    if (segment) yield* (yield* this.#file(segment)).sync
    if (this.#unnamed) yield* syncDirectory(this.#fs, this.#directory)
    this.#unnamed = false
    this.#durable = this.#last
  }

  /** Makes the disk end where the log ends: newest first, so that a power loss in between leaves no gap. */
  *#cut(): Steps<void> {
    const beyond = this.#beyond
    for (let path = beyond.at(-1); path !== undefined; path = beyond.at(-1)) {
      yield* this.#fs.remove(path, { force: true })
      yield* syncDirectory(this.#fs, this.#directory)
      beyond.pop()
    }
    const segment = this.#segments.at(-1)
    if (segment) yield* (yield* this.#file(segment)).truncate(segment.size)
    yield* this.#flush()
    this.#ragged = false
  }

  /** The segment that takes the next record. */
  *#writable(): Steps<Segment> {
    const current = this.#segments.at(-1)
    if (current && current.size < this.#segmentBytes) return current
    if (current && (this.#durable < this.#last || this.#unnamed)) yield* this.#flush()
    // Lengths that were trusted can have miscounted; a name must still sort behind the one before.
    const lsn = Math.max(this.#last, current ? segmentLsn(current.path) : 0) + 1
    const path = `${this.#directory}/${segmentName(lsn)}`
    yield* this.#open(path, "w+")
    this.#unnamed = true
    const segment: Segment = { path, first: this.#last + 1, offsets: [], size: 0 }
    this.#segments.push(segment)
    return segment
  }

  *#append(entries: readonly LogEntry[]): Steps<void> {
    if (entries.some((entry, index) => entry.lsn !== this.#last + 1 + index)) {
      yield* Effect.die(`not the entries after ${this.#last}: ${entries.map((entry) => entry.lsn).join(", ")}`)
    }
    if (this.#ragged) yield* this.#cut()
    const segment = yield* this.#writable()
    const records = entries.map((entry) => writeRecord(entry, this.#durable))
    const batch = new Uint8Array(records.reduce((sum, record) => sum + record.length, 0))
    let at = 0
    const offsets = records.map((record) => {
      batch.set(record, at)
      at += record.length
      return segment.size + at - record.length
    })
    const file = yield* this.#file(segment)
    yield* file.seek(BigInt(segment.size), "start")
    this.#ragged = true
    // Refused half-way: cut now, so that the refused half is not made durable; if the disk refuses that too, cut later.
    yield* Effect.onError(file.writeAll(batch), () => Effect.ignore(Effect.gen(() => this.#cut())))
    this.#ragged = false
    segment.offsets.push(...offsets)
    segment.size += batch.length
    this.#last += entries.length
  }

  *#sync(lsn: number): Steps<void> {
    if (this.#ragged) yield* this.#cut()
    if (this.#durable < lsn || this.#unnamed) yield* this.#flush()
  }

  *#write(entries: readonly LogEntry[]): Steps<void> {
    // What was written before its sync was refused is there already.
    if ((entries[0]?.lsn ?? 0) > this.#last) yield* this.#append(entries)
    yield* this.#sync(this.#last)
  }

  *#truncate(lsn: number): Steps<void> {
    const segments = this.#segments
    if (lsn < this.#last) {
      for (let tail = segments.at(-1); tail && tail.first > lsn; tail = segments.at(-1)) {
        this.#beyond.unshift(tail.path)
        segments.pop()
      }
      const segment = segments.at(-1)
      if (segment) {
        segment.size = segment.offsets[lsn + 1 - segment.first] ?? segment.size
        segment.offsets.length = Math.min(segment.offsets.length, lsn + 1 - segment.first)
      }
      this.#last = lsn
      this.#ragged = true
    }
    if (this.#ragged) yield* this.#cut()
  }
}

/** Opens the log in a directory of its own, which is made if need be. */
export const openWal: (options: {
  readonly directory: string
  readonly recover: Recovery
  readonly segmentBytes?: number
}) => Effect.Effect<
  { readonly wal: Wal; readonly recovered: Recovered },
  PlatformError,
  FileSystem.FileSystem | Scope.Scope
> = Effect.fnUntraced(function* ({ directory, recover, segmentBytes = 16_384 }) {
  const fs = yield* FileSystem.FileSystem
  const scope = yield* Scope.Scope
  yield* makeDirectory(fs, directory)

  const names = (yield* fs.readDirectory(directory)).filter((name) => /^\d{8}\.seg$/.test(name)).sort()
  const files: [string, Uint8Array][] = []
  for (const name of names) files.push([`${directory}/${name}`, yield* fs.readFile(`${directory}/${name}`)])
  const log = recover === "checksum" ? readChecked(files) : readTrusting(files)
  const wal = new SegmentedLog(fs, scope, directory, segmentBytes, log)
  yield* wal.settle(log.tail)
  return { wal, recovered: { entries: log.entries, tail: log.tail } }
})

