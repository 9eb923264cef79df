/**
 * The directory tree of a disk. Like file contents, each directory has a cached and a durable version.
 *
 * All directories share one list of pending changes, because a rename changes two directories atomically. Syncing a directory makes
 * its own changes durable, plus only those changes of other directories that they depend on.
 */
import { uniformBelow } from "#simulator/kernel"
import { Attributes, Inode, LossReport, type NextRandom, type PowerLoss } from "./page-cache.ts"

/** A directory, which maps names to files and directories. */
export class Directory extends Attributes {
  /** The parent in the cached tree. */
  parent: Directory | undefined
  cached = new Map<string, DiskNode>()
  readonly durable = new Map<string, DiskNode>()

  /** Adds an entry that the machine came with. It is durable, and counts as no change. */
  install(name: string, node: DiskNode): void {
    this.cached.set(name, node)
    this.durable.set(name, node)
    if (node instanceof Directory) node.parent = this
  }
}

export type DiskNode = Inode | Directory

/** A name in a directory, and what it refers to before and after a change. */
export interface DirectoryEntry {
  readonly directory: Directory
  readonly name: string
  readonly path: string
  readonly before: DiskNode | undefined
  readonly after: DiskNode | undefined
}

/** The first `mark` changes of a file. */
interface FileChanges {
  readonly inode: Inode
  readonly mark: number
}

/** An atomic change to directories: one entry is created or removed, or two entries change in a rename. */
interface DirectoryChange {
  readonly number: number
  /** What a journal makes durable together with the entries, of which there may be none. */
  readonly data: FileChanges | undefined
  readonly entries: readonly DirectoryEntry[]
  /** The destination of a move between directories. It must be durably reachable, or the moved file would be lost. */
  readonly into: Directory | undefined
  /** `into` and its ancestors. */
  readonly needs: readonly Directory[]
  /** The directory that the change removes or replaces, if any. */
  readonly removed: Directory | undefined
}

const key = (entry: DirectoryEntry): string => `${entry.directory.number}/${entry.name}`

const put = (names: Map<string, DiskNode>, { name, after }: DirectoryEntry): void => {
  if (after === undefined) names.delete(name)
  else names.set(name, after)
}

const keep = (step: DirectoryChange): void => {
  step.data?.inode.flush(step.data.mark)
  for (const entry of step.entries) put(entry.directory.durable, entry)
}

/** The entries of a directory, sorted by name, so that the order does not depend on its history. */
export const sorted = (names: ReadonlyMap<string, DiskNode>): readonly (readonly [string, DiskNode])[] =>
  [...names].sort(([a], [b]) => (a < b ? -1 : 1))

/** All files and directories of a disk, with the guarantees of POSIX: only a sync makes anything durable. */
export class DiskImage {
  #numbers = 1
  readonly root = new Directory(1, 0o755, 0)
  protected pending: DirectoryChange[] = []
  /** Whether a power loss keeps directory changes and appends in order. */
  protected readonly isOrdered: boolean = false
  #steps = 0

  /** The total number of directory changes so far. A sync records it when it starts. */
  protected get steps(): number {
    return this.#steps
  }

  inode(mode: number, now: number): Inode {
    return new Inode(++this.#numbers, mode, now)
  }

  directory(mode: number, now: number): Directory {
    return new Directory(++this.#numbers, mode, now)
  }

  /** Does the background writes that are due. POSIX promises none. */
  catchUp(): void {}

  write(inode: Inode, at: number, bytes: Uint8Array): void {
    inode.write(at, bytes)
  }

  resize(inode: Inode, length: number): void {
    inode.resize(length)
  }

  /** Closes a file, which makes nothing durable in POSIX. */
  close(_inode: Inode): void {}

  /** Returns a function that makes durable the changes from before this call, and returns their number of bytes or of entries. */
  beginSync(node: DiskNode): () => number {
    const mark = node instanceof Inode ? node.changes : this.#steps
    return () => (node instanceof Inode ? node.flush(mark) : this.#flush(node, mark))
  }

  /** Makes the changes of all directories before `mark` durable. Returns their number. */
  protected commit(mark: number): number {
    const committed = this.pending.splice(0, this.pending.findLastIndex(({ number }) => number < mark) + 1)
    for (const step of committed) keep(step)
    return committed.length
  }

  /** Changes directory entries atomically. */
  step(entries: readonly DirectoryEntry[], data?: FileChanges): void {
    const added = entries.find((entry) => entry.after !== undefined)
    const removed = entries.find(({ before }) => before instanceof Directory && before !== added?.after)
    const into = entries.some((entry) => entry.directory !== added?.directory) ? added?.directory : undefined
    const needs: Directory[] = []
    for (let directory = into; directory !== undefined; directory = directory.parent) needs.push(directory)
    for (const entry of entries) put(entry.directory.cached, entry)
    if (added?.after instanceof Directory) added.after.parent = added.directory
    const number = this.#steps++
    this.pending.push({ number, data, entries, into, needs, removed: removed?.before as Directory | undefined })
  }

  /**
   * Makes a directory's changes before `mark` durable, with the earlier changes that they depend on: those of the same names, those
   * that emptied a removed directory, and those that created the destination of a move. Returns the number of changes.
   */
  #flush(directory: Directory, mark: number): number {
    const touched = new Set([directory])
    const needed = new Set<DiskNode>()
    const names = new Set<string>()
    const flushed: DirectoryChange[] = []
    const left: DirectoryChange[] = []
    for (const step of this.pending.toReversed()) {
      const taken =
        step.number < mark &&
        step.entries.some(
          (entry) =>
            touched.has(entry.directory) ||
            names.has(key(entry)) ||
            (entry.after !== undefined && needed.has(entry.after)),
        )
      ;(taken ? flushed : left).push(step)
      if (!taken) continue
      if (step.removed !== undefined) touched.add(step.removed)
      for (const directory of step.needs) needed.add(directory)
      for (const entry of step.entries) names.add(key(entry))
    }
    for (const step of flushed.toReversed()) keep(step)
    this.pending = left.reverse()
    return flushed.length
  }

  /** The files of the cached or the durable tree, by path, in sorted order. */
  files(side: "cached" | "durable"): Map<string, Inode> {
    const files = new Map<string, Inode>()
    const visit = (directory: Directory, path: string): void => {
      for (const [name, node] of sorted(directory[side])) {
        if (node instanceof Directory) visit(node, `${path}/${name}`)
        else files.set(`${path}/${name}`, node)
      }
    }
    visit(this.root, "")
    return files
  }

  /** Decides which unsynced changes survive. Afterwards the cached state equals the durable state. */
  powerLoss(mode: PowerLoss, random: NextRandom): LossReport {
    const report = new LossReport()
    const before = this.files("cached")
    this.#decideSteps(this.isOrdered && mode === "scattered" ? "torn" : mode, random, report)
    const after = this.files("durable")
    for (const [path, inode] of after) inode.powerLoss(mode, this.isOrdered, random, path, report)
    // A file that still has pending changes is unreachable in the durable tree, so they are lost.
    for (const [path, inode] of before) for (let n = inode.pending; n > 0; n--) report.count("lost", path)
    const restore = (directory: Directory): void => {
      directory.cached = new Map(directory.durable)
      for (const node of directory.durable.values()) {
        if (!(node instanceof Directory)) continue
        node.parent = directory
        restore(node)
      }
    }
    restore(this.root)
    return report
  }

  #decideSteps(mode: PowerLoss, random: NextRandom, report: LossReport): void {
    const steps = this.pending
    this.pending = []
    const tornAt = mode === "torn" && steps.length > 0 ? uniformBelow(random(), steps.length + 1) : 0
    const keptCount = mode === "kept" ? steps.length : tornAt
    steps.forEach((step, i) => {
      const kept = mode === "scattered" ? uniformBelow(random(), 2) === 1 && this.#possible(step) : i < keptCount
      if (kept) keep(step)
      if (step.entries.length > 0) report.count(kept ? "kept" : "lost", ...step.entries.map((entry) => entry.path))
    })
  }

  /** Whether a change still applies to the durable tree, given that earlier changes may have been lost. */
  #possible({ entries, into, removed }: DirectoryChange): boolean {
    return (
      entries.every((entry) => entry.directory.durable.get(entry.name) === entry.before) &&
      (removed === undefined || removed.durable.size === 0) &&
      (into === undefined || this.#finds(into, new Set(entries.map((entry) => entry.after))))
    )
  }

  /** Whether a directory is reachable in the durable tree without passing through one of the `moved` directories. */
  #finds(target: Directory, moved: ReadonlySet<DiskNode | undefined>, from = this.root): boolean {
    if (from === target) return true
    for (const node of from.durable.values())
      if (node instanceof Directory && !moved.has(node) && this.#finds(target, moved, node)) return true
    return false
  }
}
