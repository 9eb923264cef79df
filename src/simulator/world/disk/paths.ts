/** Path resolution and file metadata for the simulated disk. There are no links, so each file has one normalized path. */
import * as ByteSize from "effect/ByteSize"
import type * as FileSystem from "effect/FileSystem"
import * as Option from "effect/Option"
import { Directory, type DirectoryEntry, type DiskNode } from "./directory-tree.ts"
import { isDirectory, isRoot, notDirectory, notFound } from "./errors.ts"
import { Inode, sectorBytes } from "./page-cache.ts"

/** A resolved path. `node` is undefined if nothing exists there, and `parent` is undefined for the root. */
export interface PathTarget {
  readonly path: string
  readonly parent: Directory | undefined
  readonly name: string
  readonly node: DiskNode | undefined
}

/** The components of a path, with `.` and `..` resolved. A relative path starts at the root. */
export const namesOf = (path: string): readonly string[] => {
  const names: string[] = []
  for (const name of path.split("/")) {
    if (name === "..") names.pop()
    else if (name !== "" && name !== ".") names.push(name)
  }
  return names
}

export const existingNode = ({ node }: PathTarget): DiskNode => {
  if (node === undefined) throw notFound
  return node
}

export const fileAt = (target: PathTarget): Inode => {
  const node = existingNode(target)
  if (node instanceof Directory) throw isDirectory
  return node
}

export const directoryAt = (target: PathTarget): Directory => {
  const node = existingNode(target)
  if (node instanceof Inode) throw notDirectory
  return node
}

export const directoryEntry = (
  { path, parent, name, node }: PathTarget,
  after: DiskNode | undefined,
): DirectoryEntry => {
  if (parent === undefined) throw isRoot
  return { directory: parent, name, path, before: node, after }
}

export const targetWithin = (
  { path, name, node }: { path: string; name: string; node: DiskNode | undefined },
  parent: Directory,
): PathTarget => ({
  path: path === "/" ? `/${name}` : `${path}/${name}`,
  parent,
  name,
  node,
})

const dateOf = (micros: number): Option.Option<Date> => Option.some(new Date(Math.floor(micros / 1000)))

export const microsOf = (time: Date | number): number =>
  typeof time === "number" ? time * 1_000_000 : time.getTime() * 1000

export const typeOf = (node: DiskNode): FileSystem.File.Type => (node instanceof Directory ? "Directory" : "File")

export const infoOf = (node: DiskNode): FileSystem.File.Info => {
  const size = node instanceof Inode ? node.length : 0
  return {
    type: typeOf(node),
    mtime: dateOf(node.modified),
    atime: dateOf(node.accessed),
    birthtime: dateOf(node.born),
    dev: 1n,
    ino: Option.some(BigInt(node.number)),
    mode: node.mode,
    nlink: Option.some(1n),
    uid: Option.none(),
    gid: Option.none(),
    rdev: Option.none(),
    size: ByteSize.bytes(size),
    blksize: Option.some(ByteSize.bytes(sectorBytes)),
    blocks: Option.some(BigInt(Math.ceil(size / sectorBytes))),
  }
}
