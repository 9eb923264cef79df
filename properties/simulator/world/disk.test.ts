/**
 * Tests the disk against independent models: a file is its last synced bytes plus the later writes, and a directory is its last
 * synced entries plus the later changes.
 */
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as FileSystem from "effect/FileSystem"
import * as Option from "effect/Option"
import type { PlatformError } from "effect/PlatformError"
import type * as Scope from "effect/Scope"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { hashText, randomBits, uniformBelow } from "#simulator/kernel"
import { Disk } from "#simulator/world"

type DiskHost = Parameters<Disk["fileSystem"]>[0]
type PowerLoss = Parameters<Disk["powerLoss"]>[0]

const modes: readonly PowerLoss[] = ["lost", "torn", "scattered", "kept"]
const mode = fc.constantFrom(...modes)
const seed = fc.nat(0xffff_ffff)
const randomOf = (seed: number) => (n: number) => randomBits(seed, 1, n)

type Note = Parameters<DiskHost["note"]>

/** A file system for a new incarnation, with no I/O latency. Its trace events are appended to `notes`. */
const live = (disk: Disk, seed = 0, notes: Note[] = []) => {
  let n = 0
  return disk.fileSystem({
    after: (_, task) => task(),
    random: () => randomBits(seed, 0, n++),
    now: () => 0,
    note: (...note) => notes.push(note),
  })
}

const quick = () => new Disk({ sync: [0, 0] })

type Fallible<A> = Effect.Effect<A, PlatformError, Scope.Scope>
const go = <A>(effect: Fallible<A>): A => Effect.runSync(Effect.scoped(effect))

/** The tag of the error of an effect, or "ok". */
const tagOf = <A>(effect: Fallible<A>): string =>
  Exit.match(Effect.runSyncExit(Effect.scoped(Effect.flip(effect))), {
    onSuccess: (error) => error.reason._tag,
    onFailure: () => "ok",
  })

const syncing = (fs: FileSystem.FileSystem, ...paths: readonly string[]) =>
  go(Effect.forEach(paths, (path) => Effect.flatMap(fs.open(path), (file) => file.sync)))

const writing = (
  fs: FileSystem.FileSystem,
  path: string,
  at: number,
  bytes: Uint8Array,
  flag: FileSystem.OpenFlag = "r+",
) =>
  go(
    Effect.gen(function* () {
      const file = yield* fs.open(path, { flag })
      yield* file.seek(BigInt(at), "start")
      yield* file.writeAll(bytes)
    }),
  )

const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString("latin1")
const bytesOf = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, "latin1"))
const textsOf = (files: ReadonlyMap<string, Uint8Array>): Record<string, string> =>
  Object.fromEntries([...files].map(([path, bytes]) => [path, text(bytes)]))

const changeText = (old: string, at: number, bytes: string): string =>
  old.padEnd(at, "\0").slice(0, at) + bytes + old.slice(at + bytes.length)

const cutText = (old: string, length: number): string => old.padEnd(length, "\0").slice(0, length)

/** A write of `bytes` at an offset, or, without `bytes`, a truncation to that offset. */
interface Change {
  readonly at: number
  readonly bytes?: string
}

const changed = (old: string, { at, bytes }: Change): string =>
  bytes === undefined ? cutText(old, at) : changeText(old, at, bytes)

/** A file in the model. */
class Content {
  durable = ""
  cached = ""
  changes: Change[] = []

  change(change: Change): void {
    this.cached = changed(this.cached, change)
    this.changes.push(change)
  }

  settle(text = this.cached): void {
    this.durable = text
    this.cached = text
    this.changes = []
  }

  /** Whether a power loss in this mode may leave these contents. */
  allows(mode: PowerLoss, left: string): boolean {
    switch (mode) {
      case "lost":
        return left === this.durable
      case "kept":
        return left === this.cached
      case "torn": {
        let text = this.durable
        for (const change of this.changes) {
          const size = change.bytes?.length ?? 1
          for (let cut = 0; cut < size; cut++)
            if (
              left === (cut === 0 ? text : changed(text, { at: change.at, bytes: change.bytes?.slice(0, cut) ?? "" }))
            )
              return true
          text = changed(text, change)
        }
        return left === text
      }
      case "scattered": {
        let texts = new Set([this.durable])
        for (const change of this.changes)
          for (const piece of piecesOf(change))
            texts = new Set([...texts, ...[...texts].map((text) => changed(text, piece))])
        return texts.has(left)
      }
    }
  }
}

const piecesOf = ({ at, bytes }: Change): readonly Change[] => {
  if (bytes === undefined) return [{ at }]
  const pieces = new Map<number, Change>()
  for (let i = 0; i < bytes.length; i++) {
    const sector = Math.floor((at + i) / 512)
    const piece = pieces.get(sector) ?? { at: at + i, bytes: "" }
    pieces.set(sector, { at: piece.at, bytes: `${piece.bytes}${bytes[i]}` })
  }
  return [...pieces.values()]
}

type Names = ReadonlyMap<string, Content>

const name = fc.constantFrom("/a", "/b", "/c")
const at = fc.constantFrom(0, 3, 100, 505, 512, 700)
const command = fc.oneof(
  { weight: 6, arbitrary: fc.record({ does: fc.constant("write"), name, at, size: fc.constantFrom(1, 5, 20, 600) }) },
  { weight: 2, arbitrary: fc.record({ does: fc.constant("truncate"), name, at }) },
  { weight: 2, arbitrary: fc.record({ does: fc.constant("sync"), name }) },
  { weight: 2, arbitrary: fc.record({ does: fc.constant("sync names") }) },
  { weight: 2, arbitrary: fc.record({ does: fc.constant("rename"), name, to: name }) },
  { weight: 1, arbitrary: fc.record({ does: fc.constant("remove"), name }) },
  { weight: 2, arbitrary: fc.record({ does: fc.constant("power loss"), mode, seed }) },
)
type Command = {
  does: string
  name?: string
  to?: string
  at?: number
  size?: number
  mode?: PowerLoss
  seed?: number
}

describe("disk", () => {
  it("matches the model under random operations and power losses", async () => {
    await fc.assert(
      fc.property(fc.array(command, { maxLength: 24 }), (commands: readonly Command[]) => {
        const disk = quick()
        let fs = live(disk)
        let names = new Map<string, Content>()
        /** The directory's entries at its last sync, and after each later change. */
        let history: Names[] = [new Map()]
        const renamed = () => history.push(new Map(names))
        commands.forEach(({ does, name = "", to = "", at = 0, size = 0, mode = "lost", seed = 0 }, i) => {
          const content = names.get(name)
          if (does === "write") {
            const bytes = String.fromCharCode(65 + i).repeat(size)
            const file = content ?? new Content()
            if (content === undefined) {
              names.set(name, file)
              renamed()
            }
            writing(fs, name, at, bytesOf(bytes), content === undefined ? "wx" : "r+")
            file.change({ at, bytes })
          } else if (does === "sync names") {
            syncing(fs, "/")
            history = [new Map(names)]
          } else if (does === "power loss") {
            const { lost, torn } = disk.powerLoss(mode, randomOf(seed))
            const left = textsOf(disk.durable())
            expect(textsOf(disk.cached())).toEqual(left)
            const survived = Object.entries(left)
            const fits = (candidate: Names) =>
              survived.length === candidate.size &&
              survived.every(([path, text]) => candidate.get(path)?.allows(mode, text) === true)
            if (mode === "lost") expect(history.slice(0, 1).some(fits), JSON.stringify(left)).toBe(true)
            if (mode === "torn") expect(history.some(fits), JSON.stringify(left)).toBe(true)
            if (mode === "kept") {
              expect(fits(names), JSON.stringify(left)).toBe(true)
              expect({ lost, torn }).toEqual({ lost: 0, torn: 0 })
            }
            if (mode === "scattered") {
              for (const path of ["/a", "/b", "/c"]) {
                const text = left[path]
                const ever = history.map((names) => names.get(path))
                expect(
                  ever.some((content) => (text === undefined ? !content : content?.allows(mode, text))),
                  `${path} ${JSON.stringify(text)}`,
                ).toBe(true)
              }
            }
            fs = live(disk)
            names = new Map()
            for (const [path, text] of survived) {
              const content = new Content()
              content.settle(text)
              names.set(path, content)
            }
            history = [new Map(names)]
          } else if (content === undefined) {
            const effect =
              does === "truncate"
                ? fs.truncate(name, at)
                : does === "rename"
                  ? fs.rename(name, to)
                  : does === "remove"
                    ? fs.remove(name)
                    : fs.open(name)
            expect(tagOf<unknown>(effect)).toBe("NotFound")
          } else if (does === "truncate") {
            go(fs.truncate(name, at))
            if (at !== content.cached.length) content.change({ at })
          } else if (does === "sync") {
            syncing(fs, name)
            content.settle()
          } else if (does === "rename") {
            go(fs.rename(name, to))
            names.delete(name)
            names.set(to, content)
            if (name !== to) renamed()
          } else {
            go(fs.remove(name))
            names.delete(name)
            renamed()
          }
          const seen = Object.fromEntries([...names].map(([path, content]) => [path, content.cached]))
          expect(textsOf(disk.cached())).toEqual(seen)
          for (const [path, text] of Object.entries(seen)) expect(go(fs.readFileString(path, "latin1"))).toBe(text)
          expect(go(fs.readDirectory("/"))).toEqual([...names.keys()].map((path) => path.slice(1)).sort())
        })
      }),
      { numRuns: 250 },
    )
  })

  it("never loses synced bytes, and loses unsynced ones only as the mode allows", async () => {
    const change = fc.oneof(
      { weight: 3, arbitrary: fc.record({ at, size: fc.constantFrom(1, 5, 20, 600) }) },
      { weight: 1, arbitrary: fc.record({ at }) },
    )
    await fc.assert(
      fc.property(
        fc.constantFrom(0, 10, 510, 1000),
        fc.array(change, { minLength: 1, maxLength: 4 }),
        mode,
        seed,
        (length, changes: readonly { at: number; size?: number }[], mode, seed) => {
          const disk = quick()
          const fs = live(disk)
          const content = new Content()
          content.settle("o".repeat(length))
          go(fs.writeFileString("/log", content.durable))
          syncing(fs, "/log", "/")
          changes.forEach(({ at, size }, i) => {
            if (size === undefined) go(fs.truncate("/log", at))
            else writing(fs, "/log", at, bytesOf(`${i}`.repeat(size)))
            content.change(size === undefined ? { at } : { at, bytes: `${i}`.repeat(size) })
          })
          expect(textsOf(disk.cached())).toEqual({ "/log": content.cached })
          expect(textsOf(disk.durable())).toEqual({ "/log": content.durable })
          disk.powerLoss(mode, randomOf(seed))
          const left = textsOf(disk.durable())
          expect(content.allows(mode, left["/log"] ?? "gone"), JSON.stringify(left)).toBe(true)
          expect(textsOf(disk.cached())).toEqual(left)
        },
      ),
      { numRuns: 500 },
    )
  })

  it("loses all unsynced writes in the mode `lost`", async () => {
    await fc.assert(
      fc.property(fc.array(fc.uint8Array({ minLength: 1, maxLength: 900 }), { minLength: 1 }), (writes) => {
        const disk = quick()
        const fs = live(disk)
        for (const bytes of writes) go(fs.writeFile("/log", bytes, { flag: "a" }))
        syncing(fs, "/")
        const losses = disk.powerLoss("lost", randomOf(0))
        expect(textsOf(disk.durable())).toEqual({ "/log": "" })
        expect(losses).toEqual({ lost: writes.length, torn: 0, kept: 0, paths: ["/log"] })
      }),
    )
  })

  it("loses a new file, even a synced one, if its directory was not synced", async () => {
    await fc.assert(
      fc.property(fc.constantFrom("/log", "/kept/log", "/new/log"), fc.boolean(), (path, syncsNew) => {
        const disk = quick()
        const fs = live(disk)
        go(fs.makeDirectory("/kept"))
        syncing(fs, "/")
        go(fs.makeDirectory("/new"))
        go(fs.writeFileString(path, "bytes"))
        syncing(fs, path)
        if (syncsNew) syncing(fs, "/new") // The entry of /new in the root is still not durable.
        go(fs.writeFileString(path, "more", { flag: "a" }))
        const { lost, paths } = disk.powerLoss("lost", randomOf(0))
        expect(textsOf(disk.durable())).toEqual({})
        expect(go(live(disk).readDirectory("/", { recursive: true }))).toEqual(["kept"])
        expect(lost).toBeGreaterThanOrEqual(2)
        expect(paths).toContain(path)
      }),
    )
  })

  it("brings a removed file back unless its directory was synced", async () => {
    await fc.assert(
      fc.property(fc.boolean(), (syncs) => {
        const disk = quick()
        const fs = live(disk)
        go(fs.makeDirectory("/d/e", { recursive: true }))
        go(fs.writeFileString("/d/e/log", "bytes"))
        syncing(fs, "/", "/d", "/d/e", "/d/e/log")
        go(fs.remove("/d", { recursive: true }))
        if (syncs) syncing(fs, "/")
        disk.powerLoss("lost", randomOf(0))
        expect(textsOf(disk.durable())).toEqual(syncs ? {} : { "/d/e/log": "bytes" })
      }),
    )
  })

  it("renames atomically: exactly one of the two names survives, with the whole contents", async () => {
    const folder = (path: string) => path.slice(0, path.lastIndexOf("/")) || "/"
    await fc.assert(
      fc.property(
        mode,
        seed,
        fc.constantFrom("/a", "/from/a"),
        fc.constantFrom("/b", "/to/b", "/new/b", "/new/deep/b"),
        fc.boolean(),
        fc.subarray(["/new", "/new/deep"]),
        fc.subarray(["/", "/from", "/to", "/new", "/new/deep"]),
        (mode, seed, from, to, replaces, earlier, later) => {
          const disk = quick()
          const fs = live(disk)
          go(fs.makeDirectory("/from"))
          go(fs.makeDirectory("/to"))
          const old = replaces && !to.startsWith("/new")
          go(fs.writeFileString(from, "new".repeat(300)))
          if (old) go(fs.writeFileString(to, "old".repeat(400)))
          syncing(fs, "/", "/from", "/to", from, ...(old ? [to] : []))
          go(fs.makeDirectory("/new/deep", { recursive: true }))
          syncing(fs, ...earlier)
          go(fs.rename(from, to))
          syncing(fs, ...later)
          disk.powerLoss(mode, randomOf(seed))
          const left = textsOf(disk.durable())
          const before = { [from]: "new".repeat(300), ...(old ? { [to]: "old".repeat(400) } : {}) }
          const after = { [to]: "new".repeat(300) }
          const isAfter = to in left && !(from in left)
          expect(left).toEqual(isAfter ? after : before)
          if (mode === "kept") expect(isAfter).toBe(true)
          if (later.includes(folder(from)) || later.includes(folder(to))) expect(isAfter).toBe(true)
          else if (mode === "lost") expect(isAfter).toBe(false)
        },
      ),
      { numRuns: 400 },
    )
  })

  it("never creates a directory cycle", async () => {
    const synced = fc.constantFrom([], [], ["/"], ["/b"], ["/b/c"], ["/b/c/a"])
    await fc.assert(
      fc.property(mode, seed, synced, (mode, seed, synced) => {
        const disk = quick()
        let fs = live(disk)
        go(fs.makeDirectory("/a/b/c", { recursive: true }))
        go(fs.writeFileString("/a/1", "1"))
        go(fs.writeFileString("/a/b/c/2", "2"))
        syncing(fs, "/", "/a", "/a/b", "/a/b/c", "/a/1", "/a/b/c/2")
        go(fs.rename("/a/b/c", "/c"))
        disk.powerLoss("lost", randomOf(seed))
        fs = live(disk)
        go(fs.rename("/a/b", "/b"))
        go(fs.rename("/a", "/b/c/a"))
        syncing(fs, ...synced)
        disk.powerLoss(mode, randomOf(seed))
        expect([
          { "/a/1": "1", "/a/b/c/2": "2" },
          { "/a/1": "1", "/b/c/2": "2" },
          { "/b/c/2": "2", "/b/c/a/1": "1" },
        ]).toContainEqual(textsOf(disk.durable()))
      }),
      { numRuns: 200 },
    )
  })

  it("keeps a file that was moved out of a durably removed directory", () => {
    const disk = quick()
    const fs = live(disk)
    go(fs.makeDirectory("/a"))
    go(fs.makeDirectory("/b"))
    go(fs.writeFileString("/a/1", "1"))
    syncing(fs, "/", "/a", "/b", "/a/1")
    go(fs.rename("/a/1", "/b/1"))
    go(fs.remove("/a", { recursive: true }))
    syncing(fs, "/")
    disk.powerLoss("lost", randomOf(0))
    expect(textsOf(disk.durable())).toEqual({ "/b/1": "1" })
  })

  it("never loses or duplicates a durable file, however directories are moved, removed and synced", async () => {
    const does = fc.constantFrom("make", "move", "move", "move", "remove", "sync", "sync")
    const step = fc.record({ does, from: fc.nat(99), to: fc.nat(99), name: fc.constantFrom("x", "y", "z") })
    const pick = <A>(from: readonly A[], n: number): A => from[n % from.length] as A
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 16 }), mode, seed, (steps, mode, seed) => {
        const disk = quick()
        const fs = live(disk)
        const files = ["/x/x/x", "/x/y", "/y/x"]
        const folders = ["/", "/x", "/y", "/x/x"]
        for (const folder of folders) go(fs.makeDirectory(folder, { recursive: true }))
        for (const path of files) go(fs.writeFileString(path, path))
        syncing(fs, ...files, ...folders)
        for (const { does, from, to, name } of steps) {
          const all = go(fs.readDirectory("/", { recursive: true })).map((path) => `/${path}`)
          const folders = ["/", ...all.filter((path) => go(fs.stat(path)).type === "Directory")]
          const target = `${pick(folders, to)}/${name}`
          if (does === "sync") syncing(fs, pick(folders, to))
          else if (does === "remove" && all.length > 0) go(fs.remove(pick(all, from), { recursive: true }))
          else if (go(fs.exists(target))) continue
          else if (does === "make") go(fs.makeDirectory(target))
          else if (does === "move" && all.length > 0) tagOf(fs.rename(pick(all, from), target))
        }
        const contents = (files: ReadonlyMap<string, Uint8Array>) => [...files.values()].map(text)
        const present = contents(disk.cached())
        disk.powerLoss(mode, randomOf(seed))
        const left = contents(disk.durable())
        expect(new Set(left).size).toBe(left.length)
        for (const file of present) expect(left).toContain(file)
        if (mode === "kept") expect(left.sort()).toEqual(present.sort())
        expect(textsOf(disk.cached())).toEqual(textsOf(disk.durable()))
      }),
      { numRuns: 250 },
    )
  })

  it("gives a renamed file the contents it had at its own last sync", () => {
    const disk = quick()
    const fs = live(disk)
    go(fs.writeFileString("/never", "lost"))
    go(fs.writeFileString("/once", "synced"))
    syncing(fs, "/once")
    go(fs.writeFileString("/once", " and not", { flag: "a" }))
    go(fs.rename("/never", "/a"))
    go(fs.rename("/once", "/b"))
    syncing(fs, "/")
    disk.powerLoss("lost", randomOf(0))
    expect(textsOf(disk.durable())).toEqual({ "/a": "", "/b": "synced" })
  })

  it("loses data after a lying sync, unless a later normal sync covers it", async () => {
    await fc.assert(
      fc.property(fc.boolean(), fc.boolean(), (honestFile, honestNames) => {
        const disk = quick()
        const notes: Note[] = []
        const fs = live(disk, 0, notes)
        disk.lying = true
        go(fs.writeFileString("/log", "bytes"))
        syncing(fs, "/log", "/")
        expect(textsOf(disk.durable())).toEqual({})
        expect(notes.filter(([what]) => what === "sync").map(([, value]) => value.how)).toEqual(["lie", "lie"])
        disk.lying = false
        expect(textsOf(disk.durable())).toEqual({})
        if (honestFile) syncing(fs, "/log")
        if (honestNames) syncing(fs, "/")
        disk.powerLoss("lost", randomOf(0))
        expect(textsOf(disk.durable())).toEqual(honestNames ? { "/log": honestFile ? "bytes" : "" } : {})
      }),
    )
  })

  it("flips exactly one durable bit, and its cached copy unless that was overwritten", async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 40 }), fc.uint8Array({ maxLength: 40 }), seed, (a, b, seed) => {
        const disk = quick()
        const fs = live(disk)
        go(fs.writeFile("/a", a))
        go(fs.writeFile("/b", b))
        syncing(fs, "/a", "/b", "/")
        writing(fs, "/b", 0, bytesOf("over"))
        const [durable, cached] = [disk.durable(), disk.cached()]
        const spot = disk.rot(randomOf(seed))
        expect(spot === undefined).toBe(a.length + b.length === 0)
        const flipped = (before: ReadonlyMap<string, Uint8Array>, after: ReadonlyMap<string, Uint8Array>) =>
          [...before].flatMap(([path, bytes]) =>
            [...bytes].flatMap((byte, offset) => {
              const bits = (byte ^ (after.get(path)?.[offset] ?? 0)).toString(2).replaceAll("0", "").length
              return bits === 0 ? [] : [{ path, offset, bits }]
            }),
          )
        const once = spot === undefined ? [] : [{ ...spot, bits: 1 }]
        expect(flipped(durable, disk.durable())).toEqual(once)
        expect(flipped(cached, disk.cached())).toEqual(spot?.path === "/b" && spot.offset < 4 ? [] : once)
      }),
    )
  })

  it("misdirects one write to a lower offset, and leaves the intended range unwritten", async () => {
    await fc.assert(
      fc.property(fc.nat(60), fc.integer({ min: 1, max: 60 }), fc.nat(60), seed, (length, size, at, seed) => {
        const disk = quick()
        const notes: Note[] = []
        const fs = live(disk, seed, notes)
        const old = "o".repeat(length)
        const bytes = bytesOf("n".repeat(size))
        go(fs.writeFileString("/log", old))
        disk.misdirecting = true
        writing(fs, "/log", at, bytes)
        const isMisdirected = Math.min(at, length) > 0
        expect(disk.misdirecting).toBe(!isMisdirected)
        const intended = changeText(old, at, "n".repeat(size))
        const left = go(fs.readFileString("/log", "latin1"))
        if (!isMisdirected) {
          expect(left).toBe(intended)
          return
        }
        const note = notes.find(([what]) => what === "damage")?.[1]
        const [wrong, landed] = [note?.offset ?? -1, note?.bytes ?? -1]
        expect(wrong).toBeLessThan(at)
        expect(landed).toBeGreaterThan(0)
        const untouched = cutText(old, Math.max(length, at + size))
        expect(left).toBe(changeText(untouched, wrong, "n".repeat(landed)))
        expect(left.slice(at)).toBe(untouched.slice(at))
        writing(fs, "/log", at, bytes)
        expect(go(fs.readFileString("/log", "latin1")).slice(at, at + size)).toBe("n".repeat(size))
      }),
    )
  })

  it("rejects operations that need space when it is full, and loses nothing", () => {
    const disk = quick()
    const notes: Note[] = []
    const fs = live(disk, 0, notes)
    go(fs.makeDirectory("/d"))
    go(fs.writeFileString("/log", "0123456789"))
    syncing(fs, "/log", "/")
    disk.full = true
    const refused: Fallible<unknown>[] = [
      fs.writeFileString("/new", ""),
      fs.open("/new", { flag: "a" }),
      fs.writeFileString("/log", "01234567890"),
      fs.writeFileString("/log", "x", { flag: "a" }),
      fs.truncate("/log", 11),
      fs.makeDirectory("/d/e"),
      fs.makeDirectory("/d/e/f", { recursive: true }),
      fs.copyFile("/log", "/copy"),
      Effect.flatMap(fs.open("/log", { flag: "r+" }), (file) =>
        Effect.andThen(file.seek(5n, "start"), file.write(bytesOf("abcdef"))),
      ),
    ]
    for (const effect of refused) expect(tagOf(effect)).toBe("Unknown")
    expect(notes.filter(([what]) => what === "refuse")).toHaveLength(refused.length)
    expect(textsOf(disk.cached())).toEqual({ "/log": "0123456789" })
    expect(go(fs.readDirectory("/", { recursive: true }))).toEqual(["d", "log"])
    writing(fs, "/log", 5, bytesOf("abcde"))
    go(fs.writeFileString("/log", "short"))
    go(fs.rename("/log", "/d/log"))
    syncing(fs, "/d/log", "/d", "/")
    expect(textsOf(disk.durable())).toEqual({ "/d/log": "short" })
    disk.full = false
    go(fs.writeFileString("/d/log", "longer than before"))
  })

  describe("with latency", () => {
    /** A file system with I/O latency, and a function that advances its time. */
    const timed = (disk: Disk) => {
      let now = 0
      let n = 0
      const events: { at: number; task: () => void }[] = []
      const fs = disk.fileSystem({
        after: (micros, task) => void events.push({ at: now + micros, task }),
        random: () => randomBits(7, 0, n++),
        now: () => now,
        note: () => {},
      })
      const until = (micros: number) => {
        for (;;) {
          const next = events.filter(({ at }) => at <= micros).sort((a, b) => a.at - b.at)[0]
          if (next === undefined) break
          events.splice(events.indexOf(next), 1)
          now = next.at
          next.task()
        }
        now = micros
      }
      return { fs, until, now: () => now }
    }

    /** Starts an effect. The returned object gets the time and the value of its success. */
    const start = <A>(effect: Fallible<A>, now: () => number) => {
      const answer: { at?: number; value?: A } = {}
      Effect.runFork(
        Effect.scoped(
          Effect.map(effect, (value) => {
            answer.at = now()
            answer.value = value
          }),
        ),
      )
      return answer
    }

    const begin = (disk: Disk) => {
      go(live(disk).writeFileString("/log", "old"))
      const incarnation = timed(disk)
      const sync = () =>
        start(
          Effect.flatMap(incarnation.fs.open("/log"), (file) => file.sync),
          incarnation.now,
        )
      return { ...incarnation, sync }
    }

    it("a sync takes a time within its range, multiplied by the slowdown", async () => {
      await fc.assert(
        fc.property(fc.nat(5000), fc.nat(5000), fc.integer({ min: 1, max: 50 }), (min, more, slow) => {
          const times = [1, slow].map((factor) => {
            const disk = new Disk({ sync: [min, min + more] })
            disk.slowdown.add(factor, () => {})
            const { sync, until } = begin(disk)
            const answer = sync()
            until(1_000_000)
            return answer.at ?? -1
          })
          const [normal = -1, slower] = times
          expect(normal).toBeGreaterThanOrEqual(min)
          expect(normal).toBeLessThanOrEqual(min + more)
          expect(slower).toBe(normal * slow)
        }),
      )
    })

    it("a sync covers what was written before it was called, and nothing later", () => {
      const disk = new Disk({ sync: [1000, 1000] })
      const { fs, sync, until, now } = begin(disk)
      const names = start(
        Effect.flatMap(fs.open("/"), (file) => file.sync),
        now,
      )
      const contents = sync()
      go(fs.writeFileString("/log", " and new", { flag: "a" }))
      go(fs.writeFileString("/later", ""))
      until(999)
      expect(textsOf(disk.durable())).toEqual({})
      until(1000)
      expect([names.at, contents.at]).toEqual([1000, 1000])
      expect(textsOf(disk.durable())).toEqual({ "/log": "old" })
    })

    it("a stall blocks only syncs and reads, including those in progress", () => {
      const disk = new Disk({ sync: [1000, 1000] })
      const { fs, sync, until, now } = begin(disk)
      const early = sync()
      until(500)
      disk.stall()
      const late = sync()
      const read = start(fs.readFile("/log"), now)
      const alloc = start(
        Effect.flatMap(fs.open("/log"), (file) => file.readAlloc(9)),
        now,
      )
      go(fs.writeFileString("/log", "new"))
      expect(go(fs.exists("/log"))).toBe(true)
      until(5000)
      expect([early.at, late.at, read.at, alloc.at]).toEqual([undefined, undefined, undefined, undefined])
      disk.unstall()
      until(5000)
      expect([early.at, late.at, read.at, alloc.at]).toEqual([5000, undefined, 5000, 5000])
      expect(text(read.value ?? new Uint8Array())).toBe("new")
      until(7000)
      expect(late.at).toBe(6000)
    })

    it("a sync that a power loss interrupts makes nothing durable", async () => {
      await fc.assert(
        fc.property(fc.boolean(), (wipes) => {
          const disk = new Disk({ sync: [1000, 1000] })
          syncing(live(disk), "/")
          const { sync, until } = begin(disk)
          const answer = sync()
          until(500)
          if (wipes) disk.wipe()
          else disk.powerLoss("lost", randomOf(0))
          until(2000)
          expect(answer.at).toBeUndefined()
          expect(textsOf(disk.durable())).toEqual({})
        }),
      )
    })
  })

  it("never shares a buffer with its callers", () => {
    const disk = quick()
    const fs = live(disk)
    const handed = [new Uint8Array(8).fill(1), Buffer.alloc(8, 2), new Uint8Array(8).fill(3), Buffer.alloc(8, 4)]
    const [whole, part, first, second] = handed as [Uint8Array, Uint8Array, Uint8Array, Uint8Array]
    const expected = [1, 2, 3, 4].flatMap((byte) => Array<number>(8).fill(byte))
    const out: Uint8Array[] = go(
      Effect.gen(function* () {
        yield* fs.writeFile("/log", whole)
        const file = yield* fs.open("/log", { flag: "a+" })
        yield* file.writeAll(part)
        yield* file.write(first)
        yield* fs.writeFile("/log", second, { flag: "a" })
        for (const bytes of handed) bytes.fill(9)
        yield* file.sync
        const buffer = new Uint8Array(32)
        yield* file.read(buffer, { position: 0n })
        const alloc = yield* file.readAlloc(32)
        return [buffer, Option.getOrThrow(alloc), yield* fs.readFile("/log")]
      }),
    )
    syncing(fs, "/")
    out.push(...disk.durable().values(), ...disk.cached().values())
    expect(out).toHaveLength(5)
    for (const bytes of out) {
      expect([...bytes]).toEqual(expected)
      bytes.fill(9)
    }
    expect([...go(fs.readFile("/log"))]).toEqual(expected)
    disk.powerLoss("lost", randomOf(0))
    go(live(disk).truncate("/log", 0))
    expect([...(disk.durable().get("/log") ?? [])]).toEqual(expected)
  })

  it("closes a file when its scope closes, its incarnation ends or the disk is wiped", () => {
    const endings: readonly (readonly [left: string | undefined, end: (disk: Disk) => void])[] = [
      ["x", (disk) => disk.powerLoss("kept", randomOf(0))],
      ["x", (disk) => live(disk)],
      [undefined, (disk) => disk.wipe()],
    ]
    for (const [left, end] of endings) {
      const disk = quick()
      const fs = live(disk)
      go(
        Effect.gen(function* () {
          const leaked = yield* Effect.scoped(fs.open("/log", { flag: "w+" }))
          const file = yield* fs.open("/log", { flag: "w+" })
          expect(tagOf(leaked.write(bytesOf("x")))).toBe("BadResource")
          expect(tagOf(leaked.sync)).toBe("BadResource")
          yield* file.write(bytesOf("x"))
          end(disk)
          const uses: Fallible<unknown>[] = [
            file.write(bytesOf("y")),
            file.sync,
            file.stat,
            file.readAlloc(1),
            file.seek(0n, "start"),
          ]
          for (const use of uses) expect(tagOf(use)).toBe("BadResource")
        }),
      )
      expect(textsOf(disk.cached())["/log"]).toBe(left)
    }
  })

  it("implements each open flag", () => {
    const opened = (flag: FileSystem.OpenFlag, there: boolean) => {
      const disk = quick()
      const fs = live(disk)
      if (there) go(fs.writeFileString("/f", "old"))
      const tag = tagOf(fs.open("/f", { flag }))
      if (tag !== "ok") return tag
      return go(
        Effect.gen(function* () {
          const file = yield* fs.open("/f", { flag: flag.replace("x", "") as FileSystem.OpenFlag })
          const wrote = tagOf(file.write(bytesOf("n")))
          const read = tagOf(file.readAlloc(1))
          return `${wrote} ${read} ${textsOf(disk.cached())["/f"]}`
        }),
      )
    }
    const denied = "PermissionDenied"
    const flags: Record<FileSystem.OpenFlag, readonly [there: string, absent: string]> = {
      r: [`${denied} ok old`, "NotFound"],
      "r+": ["ok ok nld", "NotFound"],
      w: [`ok ${denied} n`, `ok ${denied} n`],
      "w+": ["ok ok n", "ok ok n"],
      wx: ["AlreadyExists", `ok ${denied} n`],
      "wx+": ["AlreadyExists", "ok ok n"],
      a: [`ok ${denied} oldn`, `ok ${denied} n`],
      "a+": ["ok ok oldn", "ok ok n"],
      ax: ["AlreadyExists", `ok ${denied} n`],
      "ax+": ["AlreadyExists", "ok ok n"],
    }
    for (const [flag, [there, absent]] of Object.entries(flags) as [FileSystem.OpenFlag, readonly [string, string]][])
      expect([flag, opened(flag, true), opened(flag, false)]).toEqual([flag, there, absent])
  })

  it("is deterministic for a seed", async () => {
    await fc.assert(
      fc.property(fc.array(command, { maxLength: 30 }), mode, seed, (commands: readonly Command[], mode, seed) => {
        const once = () => {
          const disk = quick()
          const notes: Note[] = []
          const fs = live(disk, seed, notes)
          disk.misdirecting = true
          commands.forEach(({ does, name = "/a", to = "/b", at = 0, size = 9 }, i) => {
            if (does === "write") go(fs.writeFile(name, new Uint8Array(size).fill(i), { flag: "a" }))
            else if (does === "truncate") tagOf(fs.truncate(name, at))
            else if (does === "rename") tagOf(fs.rename(name, to))
            else if (does === "sync") tagOf(Effect.flatMap(fs.open(name), (file) => file.sync))
          })
          const temporary = go(fs.makeTempDirectory())
          const losses = disk.powerLoss(mode, randomOf(seed))
          return { notes, losses, temporary, rot: disk.rot(randomOf(seed)), left: textsOf(disk.durable()) }
        }
        expect(once()).toEqual(once())
      }),
    )
  })

  /** A write-ahead log that uses only `FileSystem`. Each record has a length, a checksum and a text. */
  const openLog = Effect.fnUntraced(function* (syncs: { readonly file: boolean; readonly names: boolean }) {
    const fs = yield* FileSystem.FileSystem
    yield* fs.makeDirectory("/wal", { recursive: true })
    const log = yield* fs.open("/wal/log", { flag: "a+" })
    if (syncs.names) {
      for (const path of ["/", "/wal"])
        yield* Effect.scoped(Effect.flatMap(fs.open(path), (directory) => directory.sync))
    }
    const bytes = yield* fs.readFile("/wal/log")
    const records: string[] = []
    let end = 0
    for (;;) {
      const size = bytes[end] ?? 0
      const check = Buffer.from(bytes.subarray(end + 1, end + 5))
      const body = text(bytes.subarray(end + 5, end + 5 + size))
      if (size === 0 || body.length < size || check.readInt32LE() !== hashText(body)) break
      records.push(body)
      end += 5 + size
    }
    yield* log.truncate(end)
    if (syncs.file) yield* log.sync
    const append = Effect.fnUntraced(function* (record: string) {
      const head = Buffer.alloc(5, record.length)
      head.writeInt32LE(hashText(record), 1)
      yield* log.writeAll(Buffer.concat([head, bytesOf(record)]))
      if (syncs.file) yield* log.sync
    })
    return { records, append, log }
  })

  /** Crashes the log repeatedly, and counts the recoveries in which an acknowledged record is missing. */
  const countLosses = (
    mode: PowerLoss,
    crashes: number,
    syncs: { readonly file: boolean; readonly names: boolean },
  ): number => {
    let missing = 0
    let acked: string[] = []
    let disk = quick()
    for (let incarnation = 0; incarnation < crashes; incarnation++) {
      const die = (n: number) => randomBits(hashText(mode), incarnation, n)
      if (incarnation % 20 === 0) {
        acked = []
        disk = quick()
      }
      const fs = live(disk)
      go(
        Effect.gen(function* () {
          const { records, append, log } = yield* openLog(syncs)
          if (acked.some((record, i) => records[i] !== record)) missing++
          acked = records
          for (let n = uniformBelow(die(0), 6); n > 0; n--) {
            const record = `${incarnation}.${n}`.repeat(1 + uniformBelow(die(n), 30))
            yield* append(record)
            acked.push(record)
          }
          // The last writes are unsynced when the power fails.
          for (let n = uniformBelow(die(9), 3); n > 0; n--)
            yield* log.writeAll(new Uint8Array(uniformBelow(die(9 + n), 900)).fill(n))
        }).pipe(Effect.provideService(FileSystem.FileSystem, fs)),
      )
      disk.powerLoss(mode, (n) => die(100 + n))
    }
    return missing
  }

  it.each(modes)("a write-ahead log that syncs survives 500 crashes: %s", (mode) => {
    expect(countLosses(mode, 500, { file: true, names: true })).toBe(0)
  })

  it.each(["lost", "torn", "scattered"] as const)("a write-ahead log that omits a sync loses records: %s", (mode) => {
    expect(countLosses(mode, 100, { file: false, names: true })).toBeGreaterThan(10)
    expect(countLosses(mode, 100, { file: true, names: false })).toBeGreaterThan(0)
  })
})
