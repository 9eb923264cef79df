/**
 * The simulated disk of a node, with its faults and its behaviour on power loss.
 *
 * Each incarnation of the node uses it through Effect's `FileSystem`. As on a real disk, a write is only buffered, and `File.sync`
 * makes a file's contents durable. In POSIX, a file's name is durable only after its directory is opened ("r") and synced. ext4.ts
 * has the further guarantees of ext4. The fault injector turns faults on and off.
 */
import type * as FileSystem from "effect/FileSystem"
import { uniformBelow, uniformBetween } from "#simulator/kernel"
import { DormantFaults } from "../dormant-faults.ts"
import { type FaultKind, Slowdown } from "../fault-kinds.ts"
import type { Range } from "../network/topology.ts"
import { DiskImage } from "./directory-tree.ts"
import { Ext4Image } from "./ext4.ts"
import { fileSystemOf } from "./file-system.ts"
import type { DiskHost } from "./operations.ts"
import type { PowerLoss } from "./page-cache.ts"

export type { PowerLoss } from "./page-cache.ts"

export const diskModels = ["posix", "ext4"] as const
/** The rules for what is durable without a sync: nothing (`posix`), or what ext4 guarantees with its default options (`ext4`). */
export type DiskModel = (typeof diskModels)[number]

/** The numbers of unsynced changes that a power loss lost, tore and kept, and the paths of the lost and torn ones. */
export interface UnsyncedLosses {
  readonly lost: number
  readonly torn: number
  readonly kept: number
  readonly paths: readonly string[]
}

export class Disk {
  readonly #sync: Range
  readonly #model: DiskModel
  #image: DiskImage
  #now = () => 0
  #lying = false
  #incarnation = 0
  #stalled = false
  #waiting: (() => void)[] = []

  readonly dormant = new DormantFaults()
  /** While true, creating or growing a file fails. */
  full = false
  /** The slowdown of syncs. */
  readonly slowdown = new Slowdown()
  /** If true, the next write at a nonzero offset of a non-empty file lands at a lower offset. That write resets the flag. */
  misdirecting = false

  /** `sync` is the range of a sync's duration, in microseconds. */
  constructor(options: { readonly sync: Range; readonly model?: DiskModel | undefined }) {
    this.#sync = options.sync
    this.#model = options.model ?? "posix"
    this.#image = this.#emptyImage()
  }

  #emptyImage(): DiskImage {
    if (this.#model === "posix") return new DiskImage()
    return new Ext4Image(
      () => this.#now(),
      () => this.#admitWriteBack(),
    )
  }

  #admitWriteBack(): boolean {
    if (this.#stalled) this.fire("stall")
    if (this.#lying) this.fire("lie")
    return !this.#stalled && !this.#lying
  }

  /** Reports that the active faults of this kind have changed an operation. */
  fire(kind: FaultKind): void {
    this.dormant.fire((fault) => fault.kind === kind)
  }

  /** While true, syncs succeed but make nothing durable. The next normal sync covers the skipped changes. */
  get lying(): boolean {
    return this.#lying
  }

  set lying(lying: boolean) {
    this.#image.catchUp()
    this.#lying = lying
  }

  /** Creates the file system for a new incarnation. Earlier file systems and their open files stop working. */
  fileSystem(host: DiskHost): FileSystem.FileSystem {
    this.#endIncarnation()
    this.#now = host.now
    const incarnation = this.#incarnation
    return fileSystemOf(
      {
        faults: this,
        image: this.#image,
        alive: () => incarnation === this.#incarnation,
        stalled: () => this.#stalled,
        whenFree: (task) => this.#whenFree(task),
        syncMicros: (random) => Math.round(uniformBetween(random, ...this.#sync) * this.slowdown.use()),
      },
      host,
    )
  }

  /** Ends the current incarnation, and decides which unsynced changes survive. `random(n)` gives the bits for the n-th decision. */
  powerLoss(mode: PowerLoss, random: (n: number) => number): UnsyncedLosses {
    this.#endIncarnation()
    let draws = 0
    const { lost, torn, kept, paths } = this.#image.powerLoss(mode, () => random(draws++))
    return { lost, torn, kept, paths: [...paths] }
  }

  get isEmpty(): boolean {
    return this.#image.root.cached.size === 0
  }

  /** Erases the disk. Active faults remain. */
  wipe(): void {
    this.#endIncarnation()
    this.#image = this.#emptyImage()
  }

  /** Blocks reads and syncs, including those in progress, until `unstall`. */
  stall(): void {
    this.#image.catchUp()
    this.#stalled = true
  }

  unstall(): void {
    this.#image.catchUp()
    this.#stalled = false
    const waiting = this.#waiting
    this.#waiting = []
    for (const task of waiting) this.#whenFree(task)
  }

  /** Flips one bit of a durable byte, and of its cached copy. Only files that the node has written are affected. */
  rot(random: (n: number) => number): { readonly path: string; readonly offset: number } | undefined {
    this.#image.catchUp()
    const files = [...this.#image.files("durable")].filter(([, inode]) => inode.changes > 0)
    let bytes = 0
    for (const [, inode] of files) bytes += inode.durableLength
    let offset = uniformBelow(random(0), bytes)
    for (const [path, inode] of files) {
      if (offset < inode.durableLength) {
        inode.flip(offset, 1 << uniformBelow(random(1), 8))
        return { path, offset }
      }
      offset -= inode.durableLength
    }
    return undefined
  }

  /** The durable contents of each file, by path. */
  durable(): ReadonlyMap<string, Uint8Array> {
    this.#image.catchUp()
    return new Map([...this.#image.files("durable")].map(([path, inode]) => [path, inode.durable()]))
  }

  /** The contents of each file that a program would read now, by path. */
  cached(): ReadonlyMap<string, Uint8Array> {
    return new Map([...this.#image.files("cached")].map(([path, inode]) => [path, inode.cached()]))
  }

  #whenFree(task: () => void): void {
    if (!this.#stalled) {
      task()
      return
    }
    this.fire("stall")
    this.#waiting.push(task)
  }

  #endIncarnation(): void {
    this.#incarnation++
    this.#waiting = []
  }
}
