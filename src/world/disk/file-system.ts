/**
 * Effect's `FileSystem` on a simulated disk, for one incarnation of a node.
 *
 * Links, owners and watchers are not supported. Permissions and times are recorded but not enforced. A file handle fails once it is
 * closed or its incarnation has ended.
 */
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import * as Option from "effect/Option"
import * as Scope from "effect/Scope"
import * as Stream from "effect/Stream"
import {
  beforeStart,
  closed,
  exists,
  type IoError,
  isDirectory,
  notALength,
  notReadable,
  notWritable,
  unsupported,
} from "./errors.ts"
import { Directory, type Node, sorted } from "./image.ts"
import { type Access, type Answer, accessOf, type Device, type DiskHost, FileOperations } from "./operations.ts"
import type { Inode } from "./page-cache.ts"
import { directoryAt, fileAt, found, infoOf, microsOf, type PathTarget, typeOf } from "./paths.ts"

/** An open file or directory. */
class Handle implements FileSystem.File {
  readonly [FileSystem.FileTypeId]: typeof FileSystem.FileTypeId = FileSystem.FileTypeId
  readonly #incarnation: FileOperations
  readonly #node: Node
  readonly #path: string
  readonly #access: Access
  #position = 0
  #open = true

  constructor(incarnation: FileOperations, node: Node, path: string, access: Access) {
    this.#incarnation = incarnation
    this.#node = node
    this.#path = path
    this.#access = access
  }

  close(): void {
    this.#open = false
  }

  #attempt<A>(method: string, body: () => A): Answer<A> {
    return this.#incarnation.attempt(method, this.#path, () => {
      if (!this.#open) throw closed
      return body()
    })
  }

  #file(allowed: boolean, error: IoError): Inode {
    if (this.#node instanceof Directory) throw isDirectory
    if (!allowed) throw error
    return this.#node
  }

  get stat(): Answer<FileSystem.File.Info> {
    return this.#attempt("stat", () => infoOf(this.#node))
  }

  get sync(): Answer<void> {
    return this.#incarnation.begin("sync", this.#path, () => {
      if (!this.#open) throw closed
      return this.#incarnation.sync(this.#node, this.#path)
    })
  }

  seek(offset: bigint, from: FileSystem.SeekMode): Answer<bigint> {
    return this.#attempt("seek", () => {
      const position = Number(offset) + (from === "start" ? 0 : this.#position)
      if (position < 0) throw beforeStart
      this.#position = position
      return BigInt(position)
    })
  }

  /** Reads up to `size()` bytes from the current position, or from `options.position`. */
  #read(method: string, size: () => number, options?: FileSystem.File.ReadOptions): Answer<Uint8Array> {
    return this.#incarnation.read(method, this.#path, () => {
      if (!this.#open) throw closed
      const inode = this.#file(this.#access.reads, notReadable)
      const from = options?.position === undefined ? this.#position : Number(options.position)
      if (from < 0) throw beforeStart
      const wanted = size()
      if (!Number.isSafeInteger(wanted) || wanted < 0) throw notALength
      const bytes = inode.cached(from, from + wanted)
      if (options?.position === undefined) this.#position += bytes.length
      return bytes
    })
  }

  read(buffer: Uint8Array, options?: FileSystem.File.ReadOptions): Answer<number> {
    return Effect.map(
      this.#read("read", () => buffer.length, options),
      (bytes) => {
        buffer.set(bytes)
        return bytes.length
      },
    )
  }

  readAlloc(size: number, options?: FileSystem.File.ReadOptions): Answer<Option.Option<Uint8Array>> {
    return Effect.map(
      this.#read("readAlloc", () => size, options),
      (bytes) => (bytes.length === 0 ? Option.none() : Option.some(bytes)),
    )
  }

  truncate(length = 0): Answer<void> {
    return this.#attempt("truncate", () => {
      this.#incarnation.resize(this.#file(this.#access.writes, notWritable), this.#path, length)
      if (!this.#access.appends) this.#position = Math.min(this.#position, length)
    })
  }

  #write(bytes: Uint8Array): void {
    const inode = this.#file(this.#access.writes, notWritable)
    this.#incarnation.write(inode, this.#path, this.#access.appends ? inode.length : this.#position, bytes)
    if (!this.#access.appends) this.#position += bytes.length
  }

  write(bytes: Uint8Array): Answer<number> {
    return this.#attempt("write", () => {
      this.#write(bytes)
      return bytes.length
    })
  }

  writeAll(bytes: Uint8Array): Answer<void> {
    return this.#attempt("writeAll", () => this.#write(bytes))
  }
}

export const fileSystemOf = (device: Device, host: DiskHost): FileSystem.FileSystem => {
  const incarnation = new FileOperations(device, host)

  const refuse = (method: string, path: string): Answer<never> =>
    incarnation.attempt(method, path, (): never => {
      throw unsupported
    })

  const stat = (method: string) => (path: string) =>
    incarnation.attempt(method, path, () => infoOf(found(incarnation.locate(path))))

  const makeTempDirectory: FileSystem.FileSystem["makeTempDirectory"] = (options) =>
    incarnation.attempt("makeTempDirectory", options?.directory ?? "/tmp", () => incarnation.makeTemporary(options))

  const makeTempFile: FileSystem.FileSystem["makeTempFile"] = (options) =>
    incarnation.attempt("makeTempFile", options?.directory ?? "/tmp", () => {
      const path = `${incarnation.makeTemporary(options)}/file${options?.suffix ?? ""}`
      incarnation.openFile(incarnation.locate(path), accessOf("wx"))
      return path
    })

  const discard = (path: string) => Effect.ignore(remove(path, { recursive: true, force: true }))

  const remove: FileSystem.FileSystem["remove"] = (path, options) =>
    incarnation.attempt("remove", path, () => {
      const place = incarnation.locate(path)
      if (place.node !== undefined || options?.force !== true) incarnation.remove(place, options?.recursive ?? false)
    })

  return FileSystem.make({
    access: (path) => incarnation.attempt("access", path, () => void found(incarnation.locate(path))),
    chmod: (path, mode) =>
      incarnation.attempt("chmod", path, () => {
        found(incarnation.locate(path)).mode = mode
      }),
    chown: (path) => refuse("chown", path),
    copy: (from, to, options) =>
      incarnation.read("copy", from, () => incarnation.copy(incarnation.locate(from), to, options?.overwrite ?? false)),
    copyFile: (from, to) =>
      incarnation.read("copyFile", from, () => {
        const inode = fileAt(incarnation.locate(from))
        incarnation.writeFile(to, inode.cached(), accessOf("w"), inode.mode)
      }),
    link: (from) => refuse("link", from),
    lstat: stat("lstat"),
    makeDirectory: (path, options) =>
      incarnation.attempt("makeDirectory", path, () => {
        if (options?.recursive) return incarnation.makeDirectories(path, options.mode)
        const place = incarnation.locate(path)
        if (place.node !== undefined) throw exists
        incarnation.makeDirectory(place, options?.mode)
      }),
    makeTempDirectory,
    makeTempDirectoryScoped: (options) => Effect.acquireRelease(makeTempDirectory(options), discard),
    makeTempFile,
    makeTempFileScoped: (options) =>
      Effect.acquireRelease(makeTempFile(options), (path) => discard(path.slice(0, path.lastIndexOf("/")))),
    // Equivalent to `acquireRelease`, but it does not allocate a context for each file.
    open: (path, options) =>
      Effect.flatMap(Scope.Scope, (scope) =>
        incarnation.begin("open", path, () => {
          const flag = options?.flag ?? "r"
          const access = accessOf(flag)
          const place = incarnation.locate(path)
          const node = flag === "r" ? found(place) : incarnation.openFile(place, access, 0, options?.mode)
          const handle = new Handle(incarnation, node, place.path, access)
          const close = Effect.sync(() => handle.close())
          return Effect.as(Scope.addFinalizer(scope, close), handle)
        }),
      ),
    readDirectory: (path, options) =>
      incarnation.attempt("readDirectory", path, () => {
        const visit = (place: PathTarget, prefix: string): readonly string[] =>
          incarnation.list(place.path, directoryAt(place)).flatMap((inner) => {
            const name = prefix + inner.name
            return options?.recursive && inner.node instanceof Directory ? [name, ...visit(inner, `${name}/`)] : [name]
          })
        return [...visit(incarnation.locate(path), "")]
      }),
    readDirectoryEntries: (path) =>
      incarnation.attempt("readDirectoryEntries", path, () =>
        sorted(directoryAt(incarnation.locate(path)).cached).map(([name, node]) => ({ name, type: typeOf(node) })),
      ),
    readFile: (path) => incarnation.read("readFile", path, () => fileAt(incarnation.locate(path)).cached()),
    readLink: (path) => refuse("readLink", path),
    realPath: (path) =>
      incarnation.attempt("realPath", path, () => {
        const place = incarnation.locate(path)
        found(place)
        return place.path
      }),
    remove,
    rename: (from, to) =>
      incarnation.attempt("rename", from, () => incarnation.rename(incarnation.locate(from), incarnation.locate(to))),
    stat: stat("stat"),
    symlink: (from) => refuse("symlink", from),
    truncate: (path, length = 0) =>
      incarnation.attempt("truncate", path, () => incarnation.resize(fileAt(incarnation.locate(path)), path, length)),
    utimes: (path, accessed, modified) =>
      incarnation.attempt("utimes", path, () => {
        const node = found(incarnation.locate(path))
        node.accessed = microsOf(accessed)
        node.modified = microsOf(modified)
      }),
    watch: (path) => Stream.fail(unsupported.error("watch", path)),
    writeFile: (path, bytes, options) =>
      incarnation.attempt("writeFile", path, () =>
        incarnation.writeFile(path, bytes, accessOf(options?.flag ?? "w"), options?.mode),
      ),
  })
}
