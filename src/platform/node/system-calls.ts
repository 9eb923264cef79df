/**
 * Linux's system calls for files, for one process on the simulated disk. They fail as Node reports it, and describe themselves in
 * the trace. The process runs as root.
 *
 * Each is a generator that yields before it takes effect. A crash or another operation can then happen between the calls of one
 * operation, as it can when Node's thread pool does the work.
 */
import { isUtf8 } from "node:buffer"
import {
  callSiteHere,
  Directory,
  type DiskNode,
  directoryAt,
  epochMillis,
  existingNode,
  FileOperations,
  fileAt,
  IoError,
  notSimulated,
  type PathTarget,
} from "#simulator/world"
import { flagsOf, type OpenFlags } from "./file-arguments.ts"
import type { OperatingSystem } from "./os.ts"
import { type Deployment, mount, reach } from "./project-files.ts"

export interface OpenFile extends PathTarget {
  readonly node: DiskNode
  readonly flags: OpenFlags
  position: number
}

/** The system calls of an operation. It yields a file to wait until that file is synced. */
export type FileOperation<A> = Generator<OpenFile | undefined, A, undefined>

/** What a system call acts on: a path, a source and a destination, or a descriptor. */
type Subject = string | readonly [string, string] | number

/** The numbers and texts of errors on Linux. The host's may differ. */
const errors = {
  ENOENT: [2, "no such file or directory"],
  EBADF: [9, "bad file descriptor"],
  EACCES: [13, "permission denied"],
  EBUSY: [16, "resource busy or locked"],
  EEXIST: [17, "file already exists"],
  ENOTDIR: [20, "not a directory"],
  EISDIR: [21, "illegal operation on a directory"],
  EINVAL: [22, "invalid argument"],
  EFBIG: [27, "file too large"],
  ENOSPC: [28, "no space left on device"],
  ENAMETOOLONG: [36, "name too long"],
  ENOTEMPTY: [39, "directory not empty"],
} as const
type Code = keyof typeof errors

export const fail = (code: Code): never => {
  throw new IoError("Unknown", errors[code][1], code)
}

const errorOf = (code: Code, syscall: string, subject: Subject): Error => {
  const [errno, text] = errors[code]
  const paths = typeof subject === "number" ? [] : [subject].flat()
  const message = `${code}: ${text}, ${syscall} ${paths.map((path) => `'${path}'`).join(" -> ")}`.trimEnd()
  const fields = Object.fromEntries(paths.map((path, nth) => [nth === 0 ? "path" : "dest", path]))
  return Object.assign(new Error(message), { errno: -errno, code, syscall, ...fields })
}

const maxQuotedBytes = 60

/** Shows the start of a text, or the length of binary data. */
const quote = (bytes: Uint8Array): string => {
  if (bytes.length === 0 || bytes.includes(0) || !isUtf8(bytes)) return `${bytes.length} bytes`
  const text = `${Buffer.from(bytes.subarray(0, maxQuotedBytes))}`.replaceAll("\n", "\\n")
  return bytes.length > maxQuotedBytes ? `${text}… (${bytes.length} bytes)` : text
}

/** Matches the files that Linux has, and the simulated disk does not. */
const systemFile = /^\/(?:(?:dev|proc|sys)(?:\/|$)|etc\/(?:hosts|hostname|resolv\.conf|passwd|os-release|localtime)$)/

const maxNameBytes = 255
const endsInDots = (path: string): string | undefined => /(?:^|\/)(\.\.?)\/*$/.exec(path)?.[1]

export class SystemCalls {
  readonly disk: FileOperations
  readonly deployment: Deployment
  readonly #os: OperatingSystem
  readonly #files = new Map<number, OpenFile>()
  /** Describes a change that the running call makes to a path. `how` is the disk's word for it. */
  #describe = (path: string, _how?: string): string => path

  constructor(os: OperatingSystem) {
    const { disk, label, deployment } = os
    const { device, host } = disk
    this.#os = os
    this.disk = new FileOperations(device, {
      ...host,
      // Timestamps come from the node's clock, which can be wrong.
      now: () => (Date.now() - epochMillis) * 1000,
      note: (what, value) => {
        const { path, how } = value
        const isSync = what === "sync" && how === undefined
        let { text } = value
        if (what === "write") text = this.#describe(path, how)
        if (isSync) text = `fsync ${path}`
        host.note(what, text === undefined ? value : { ...value, text: label + text })
      },
    })
    this.deployment = deployment
    for (const name of ["app", "tmp"] as const) mount(device.image.root, name, deployment)
  }

  /** Makes a system call. The trace shows its changes and its failure, and its result if `formatResult` returns a text for it. */
  *call<A>(
    syscall: string,
    subject: Subject,
    body: () => A,
    formatResult?: (result: A) => string | undefined,
  ): FileOperation<A> {
    const hostFile = [subject].flat().find((path) => systemFile.test(String(path)))
    // After the `yield`, the caller of an asynchronous function is no longer on the stack.
    const site = hostFile === undefined ? "" : callSiteHere()
    yield
    if (!this.disk.device.alive()) throw new Error("The process has exited.")
    const paths = typeof subject === "number" ? [this.#files.get(subject)?.path ?? `fd ${subject}`] : [subject].flat()
    const label = `${syscall} ${paths.join(" → ")}`
    const note = (result: string) =>
      this.disk.host.note("read", { path: paths[0] as string, text: `${label} → ${result}` })
    this.#describe = (path, how) => (paths.length > 1 ? label : `${syscall === "open" ? how : syscall} ${path}`)
    try {
      const result = body()
      const text = formatResult?.(result)
      if (text !== undefined) note(text)
      return result
    } catch (error) {
      if (!(error instanceof IoError)) throw error
      note(error.code)
      const thrown = errorOf(error.code as Code, syscall, subject)
      if (error.code !== "ENOENT" || hostFile === undefined) throw thrown
      throw notSimulated(`the file ${hostFile}`, undefined, { site, error: thrown })
    }
  }

  /** Resolves a path whose last component need not exist. `.` and `..` must follow a directory. */
  locate(given: string): PathTarget {
    const path = given === "" || given.startsWith("/") ? given : `${this.deployment.cwd}/${given}`
    for (const { index } of path.matchAll(/\/\.\.?(?=\/|$)/g)) directoryAt(this.#reach(`/${path.slice(0, index)}`))
    const target = this.#reach(path)
    return Buffer.byteLength(target.name) > maxNameBytes ? fail("ENAMETOOLONG") : target
  }

  /** Resolves an absolute path, and copies what is on the way from the host. */
  #reach(path: string): PathTarget {
    reach(this.disk.device.image.root, path, this.deployment)
    return this.disk.locate(path)
  }

  /** Resolves a path or a descriptor to something that exists. */
  lookUp(subject: string | number): PathTarget & { readonly node: DiskNode } {
    if (typeof subject === "number") return this.#file(subject)
    const target = this.locate(subject)
    return { ...target, node: subject.endsWith("/") ? directoryAt(target) : existingNode(target) }
  }

  #file(fd: number, need?: "reads" | "writes"): OpenFile {
    const file = this.#files.get(fd)
    return file === undefined || (need && !file.flags[need]) ? fail("EBADF") : file
  }

  #open(path: string, flags: OpenFlags, mode: number): OpenFile {
    const target = flags.creates ? this.locate(path) : this.lookUp(path)
    if (flags.creates && path.endsWith("/") && !endsInDots(path)) fail("EISDIR")
    const onlyReads = !(flags.writes || flags.creates || flags.truncates)
    const node = onlyReads ? existingNode(target) : this.disk.openFile(target, flags, 0, mode & ~this.#os.umask)
    return { ...target, node, flags, position: 0 }
  }

  /** Returns the lowest free descriptor, so a program that closes one twice can close another file. */
  open(path: string, flags: OpenFlags, mode: number): FileOperation<number> {
    return this.call("open", path, () => {
      let fd = 3
      while (this.#files.has(fd)) fd++
      this.#files.set(fd, this.#open(path, flags, mode))
      return fd
    })
  }

  close(fd: number): FileOperation<void> {
    return this.call("close", fd, () => {
      if (fd > 2) this.disk.close(this.#file(fd).node)
      this.#files.delete(fd)
    })
  }

  /** Reads up to `length` bytes. Without a position, it reads at the descriptor's position and advances that. */
  read(fd: number, length: number, position?: number): FileOperation<Uint8Array> {
    // The standard input is empty.
    if (fd === 0) return this.call("read", fd, () => new Uint8Array())
    const read = () => {
      const file = this.#file(fd, "reads")
      const from = position ?? file.position
      const bytes = fileAt(file).cached(from, from + length)
      if (position === undefined) file.position += bytes.length
      return bytes
    }
    return this.call("read", fd, read, (bytes) => {
      const { length, changes } = fileAt(this.#file(fd))
      // The end of a file is worth an entry only if the file is empty.
      if (bytes.length === 0 && length > 0) return undefined
      // Reports are shared, and a file such as `.env` may contain secrets.
      return changes === 0 && length > 0 ? `${bytes.length} bytes from the project` : quote(bytes)
    })
  }

  *write(fd: number, bytes: Uint8Array, position?: number): FileOperation<number> {
    const file = yield* this.call("write", fd, () => {
      // Loggers write to the descriptors of stdout and stderr.
      if (fd === 1 || fd === 2) return void process[fd === 1 ? "stdout" : "stderr"].write(bytes)
      const file = this.#file(fd, "writes")
      const inode = fileAt(file)
      const from = file.flags.appends ? inode.length : (position ?? file.position)
      this.#describe = (path) => `write ${path}${position === undefined ? "" : ` at ${from}`}: ${quote(bytes)}`
      this.disk.write(inode, file.path, from, bytes)
      if (position === undefined && bytes.length > 0) file.position = from + bytes.length
      return file
    })
    if (file?.flags.syncs) yield file
    return bytes.length
  }

  *sync(syscall: "fsync" | "fdatasync", fd: number): FileOperation<void> {
    yield yield* this.call(syscall, fd, () => (fd > 2 ? this.#file(fd) : fail("EINVAL")))
  }

  truncate(fd: number, length: number): FileOperation<void> {
    return this.call("ftruncate", fd, () => {
      const file = this.#file(fd)
      this.#describe = (path) => `truncate ${path} to ${length} bytes`
      this.disk.resize(file.flags.writes ? fileAt(file) : fail("EINVAL"), file.path, length)
    })
  }

  /** Changes the permissions or the timestamps of a file or directory. */
  setAttributes(syscall: string, subject: string | number, attributes: Partial<DiskNode>): FileOperation<void> {
    return this.call(syscall, subject, () => {
      const { node, path } = this.lookUp(subject)
      Object.assign(node, attributes)
      this.disk.host.note("write", { path, how: syscall })
    })
  }

  mkdir(path: string, mode: number): FileOperation<void> {
    return this.call("mkdir", path, () => this.#mkdir(path, mode))
  }

  #mkdir(path: string, mode: number): void {
    const target = this.locate(path)
    if (target.node !== undefined) fail("EEXIST")
    this.disk.makeDirectory(target, mode & ~this.#os.umask)
  }

  /** Creates the missing directories of a path. Returns the first that it created. */
  mkdirAll(path: string, mode: number): FileOperation<string | undefined> {
    return this.call("mkdir", path, () => {
      let first: string | undefined
      for (const { index, 0: name } of path.matchAll(/[^/]+/g)) {
        const prefix = path.slice(0, index + name.length)
        if (this.locate(prefix).node !== undefined) continue
        this.#mkdir(prefix, mode)
        first ??= prefix
      }
      return this.lookUp(path).node instanceof Directory ? first : fail("EEXIST")
    })
  }

  mkdtemp(prefix: string): FileOperation<string> {
    return this.call("mkdtemp", `${prefix}XXXXXX`, () => {
      for (;;) {
        const path = prefix + (this.disk.host.random() >>> 1).toString(36).padStart(6, "0")
        if (this.locate(path).node !== undefined) continue
        this.#mkdir(path, 0o700)
        return path
      }
    })
  }

  /** The entries of a directory, sorted by name. */
  list(syscall: string, path: string): FileOperation<readonly PathTarget[]> {
    const list = () => this.disk.list(path, directoryAt(this.lookUp(path)))
    return this.call(syscall, path, list, (entries) => quote(Buffer.from(`[${entries.map(({ name }) => name)}]`)))
  }

  unlink(path: string): FileOperation<void> {
    return this.call("unlink", path, () => this.disk.remove(this.lookUp(path), false))
  }

  rmdir(path: string): FileOperation<void> {
    return this.call("rmdir", path, () => {
      const target = this.lookUp(path)
      if (endsInDots(path) === ".") fail("EINVAL")
      if (directoryAt(target).cached.size > 0) fail("ENOTEMPTY")
      this.disk.remove(target, true)
    })
  }

  rename(from: string, to: string): FileOperation<void> {
    return this.call("rename", [from, to], () => {
      const [source, target] = [this.locate(from), this.locate(to)]
      if (endsInDots(from) || endsInDots(to)) fail("EBUSY")
      if (source.node !== undefined && source.path.startsWith(`${target.path}/`)) fail("ENOTEMPTY")
      if (from.endsWith("/") || to.endsWith("/")) directoryAt(source)
      this.disk.rename(source, target)
    })
  }

  /** Copies a file with its permissions. Like libuv, it removes the destination if the copy fails. */
  *copyFile(from: string, to: string, isExclusive: boolean): FileOperation<void> {
    const [source, target] = yield* this.call("copyfile", [from, to], () => {
      const source = this.lookUp(from)
      const isSame = !isExclusive && source.node === this.locate(to).node && !(source.node instanceof Directory)
      return [source, this.#open(to, { ...flagsOf(isExclusive ? "wx" : "w"), truncates: !isSame }, 0)] as const
    })
    if (source.node === target.node) return
    yield* this.call("copyfile", [from, to], () => {
      try {
        target.node.mode = source.node.mode
        this.disk.write(fileAt(target), target.path, 0, fileAt(source).cached())
        this.disk.close(target.node)
      } catch (error) {
        this.disk.remove(this.locate(to), false)
        throw error
      }
    })
  }
}
