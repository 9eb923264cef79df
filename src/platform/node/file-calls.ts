/**
 * The functions of `node:fs`, each written once for its synchronous, callback and promise forms.
 *
 * A function validates its arguments before its first system call, so that the callback form can throw at once, as in Node.
 */
import fs from "node:fs"
import { posix } from "node:path"
import { Directory, type DiskNode, epochMillis, existingNode, Inode, refuse } from "#simulator/world"
import {
  bufferOf,
  bytesOf,
  descriptorOf,
  flagsOf,
  integerOf,
  microsOf,
  modeOf,
  type Options,
  optionsOf,
  pathOf,
  positionOf,
  rangeOf,
  throwIfAborted,
} from "./file-arguments.ts"
import { type FileOperation, fail, type SystemCalls } from "./system-calls.ts"

export type FileCall = (...args: unknown[]) => FileOperation<unknown>

const { constants } = fs
const absent = ["ENOENT", "ENOTDIR"]
const blockBytes = 4096
const typeTests = ["File", "Directory", "SymbolicLink", "BlockDevice", "CharacterDevice", "FIFO", "Socket"] as const

const statsOf = (node: DiskNode, { bigint }: Options): fs.Stats => {
  const isDirectory = node instanceof Directory
  const size = isDirectory ? blockBytes : node.length
  const micros = Object.entries({
    atime: node.accessed,
    mtime: node.modified,
    ctime: node.modified,
    birthtime: node.born,
  })
  const fields = {
    dev: 1,
    mode: node.mode | (isDirectory ? constants.S_IFDIR : constants.S_IFREG),
    nlink: isDirectory ? 2 + [...node.cached.values()].filter((inner) => inner instanceof Directory).length : 1,
    uid: 0,
    gid: 0,
    rdev: 0,
    blksize: blockBytes,
    ino: node.number,
    size,
    blocks: Math.ceil(size / blockBytes) * 8,
    ...Object.fromEntries(micros.map(([name, at]) => [`${name}Ms`, epochMillis + at / 1000])),
  }
  const stats: fs.Stats = Object.setPrototypeOf(fields, fs.Stats.prototype)
  if (!bigint) return stats
  // Node does not export the class for bigints, so the result inherits the tests of the numbers.
  const tests = Object.fromEntries(typeTests.map((type) => [`is${type}`, () => stats[`is${type}`]()]))
  const bigints = Object.fromEntries([
    ...Object.entries(fields).map(([name, value]) => [name, BigInt(Math.floor(value))]),
    ...micros.map(([name, at]) => [`${name}Ns`, BigInt(epochMillis * 1000 + Math.round(at)) * 1000n]),
  ])
  return Object.setPrototypeOf(bigints, Object.setPrototypeOf(tests, fs.Stats.prototype))
}

/** The standard streams are pipes. */
const statsOfPipe = (): fs.Stats => Object.assign(statsOf(new Inode(0, 0, 0), {}), { mode: constants.S_IFIFO | 0o600 })

/** Reports show the timestamp as a time of the run. */
const formatStats = (stats: fs.Stats): string =>
  `${stats.isFile() ? `${stats.size} bytes` : "directory"}, mtime ${Math.floor(Number(stats.mtimeMs))}`

/** The constructor of `Dirent` takes libuv's number for the type: 1 for a file, and 2 for a directory. */
const direntOf = (name: string | Buffer, node: DiskNode, parent: string): fs.Dirent =>
  Reflect.construct(fs.Dirent, [name, node instanceof Directory ? 2 : 1, parent])

const encodeName = (name: string, { encoding }: Options): string | Buffer =>
  encoding === "buffer" ? Buffer.from(name) : Buffer.from(name).toString(encoding ?? "utf8")

/** An error that Node's own code raises, rather than a system call. */
const usageError = (code: string, message: string, syscall: string, path: string): Error =>
  Object.assign(new Error(`${message}: ${syscall} ${path}`), { code, syscall, path })

/** Returns undefined instead of throwing an error with one of these codes. */
function* ignoring<A>(codes: readonly string[], steps: FileOperation<A>): FileOperation<A | undefined> {
  try {
    return yield* steps
  } catch (error) {
    if (codes.includes((error as NodeJS.ErrnoException).code ?? "")) return undefined
    throw error
  }
}

/**
 * Creates the functions of one process, by their names in `node:fs`. Those that transfer bytes return their number and the buffer.
 * `isSync` selects the behaviour of the synchronous forms, where that differs.
 */
export const fileCalls = (system: SystemCalls, isSync: boolean) => {
  const checkSignal = isSync ? () => {} : throwIfAborted

  /** Runs steps on a descriptor or a `FileHandle`, or opens and closes a path for them. */
  function* withFile<A>(
    target: unknown,
    { flag, mode, signal }: Options,
    use: (fd: number) => FileOperation<A>,
  ): FileOperation<A> {
    const fd: unknown = Object(target).fd ?? target
    const opening = typeof fd === "number" ? undefined : open(target, flag, mode)
    checkSignal(signal)
    if (opening === undefined) return yield* use(descriptorOf(fd))
    const opened = yield* opening
    try {
      checkSignal(signal)
      return yield* use(opened)
    } finally {
      yield* system.close(opened)
    }
  }

  const open = (path: unknown, flags: unknown, mode: unknown) =>
    system.open(pathOf(path), flagsOf(flags ?? "r"), modeOf(mode ?? 0o666))

  function* readInto(fd: unknown, buffers: readonly Buffer[], position: number | undefined): FileOperation<number> {
    const length = buffers.reduce((sum, buffer) => sum + buffer.length, 0)
    const bytes = bufferOf(yield* system.read(descriptorOf(fd), length, position))
    return buffers.reduce((count, buffer) => count + bytes.copy(buffer, 0, count), 0)
  }

  const writeFile = (flag: string) => (target: unknown, data: unknown, given: unknown) => {
    const options = optionsOf(given)
    const bytes = bytesOf(data, options.encoding)
    return withFile(target, { ...options, flag: options.flag ?? flag }, function* (fd) {
      if (bytes.length > 0) yield* system.write(fd, bytes)
      if (options.flush) yield* system.sync("fsync", fd)
    })
  }

  const stat = (syscall: string, subject: string | number, options: Options = {}) =>
    system.call(syscall, subject, () => statsOf(system.lookUp(subject).node, options), formatStats)

  const statPath = (syscall: string, missing: readonly string[]) => (path: unknown, given: unknown) => {
    const options = optionsOf(given)
    return ignoring(options.throwIfNoEntry === false ? missing : [], stat(syscall, pathOf(path), options))
  }

  /** The disk has no owners, so `chown` only checks its path. */
  const check = (syscall: string, subject: string | number) =>
    system.call(syscall, subject, () => void system.lookUp(subject))

  const touch = (syscall: string, subject: string | number, accessed: unknown, modified: unknown) =>
    system.setAttributes(syscall, subject, { accessed: microsOf(accessed), modified: microsOf(modified) })

  const lengthOf = (length: unknown = 0) => Math.max(0, integerOf(length, "len", Number.MIN_SAFE_INTEGER))

  function* readdir(syscall: string, root: string, options: Options): FileOperation<unknown[]> {
    const results: unknown[] = []
    const directories = [""]
    for (const directory of directories) {
      const path = directory === "" ? root : posix.join(root, directory)
      for (const entry of yield* system.list(syscall, path)) {
        const [node, relative] = [existingNode(entry), posix.join(directory, entry.name)]
        if (options.recursive && node instanceof Directory) directories.push(relative)
        const name = encodeName(options.withFileTypes ? entry.name : relative, options)
        results.push(options.withFileTypes ? direntOf(name, node, path) : name)
      }
    }
    return results
  }

  function* removeAll(path: string, isDirectory: boolean): FileOperation<void> {
    for (const { name, node } of isDirectory ? yield* system.list("scandir", path) : [])
      yield* ignoring(["ENOENT"], removeAll(`${path}/${name}`, node instanceof Directory))
    yield* isDirectory ? system.rmdir(path) : system.unlink(path)
  }

  function* copy(from: string, to: string, options: Options): FileOperation<void> {
    const reject = (code: string, message: string): never => {
      throw usageError(`ERR_FS_${code}`, message, "cp", to)
    }
    const source = yield* stat("lstat", from)
    const target = yield* ignoring(["ENOENT"], stat("lstat", to))
    if (source.ino === target?.ino) reject("CP_EINVAL", "The source and the destination are the same")
    if (source.isDirectory() && target?.isFile()) reject("CP_DIR_TO_NON_DIR", "A directory cannot replace a file")
    if (source.isFile() && target?.isDirectory()) reject("CP_NON_DIR_TO_DIR", "A file cannot replace a directory")
    if (source.isDirectory() && posix.resolve(to).startsWith(`${posix.resolve(from)}/`))
      reject("CP_EINVAL", "A directory cannot be copied into itself")
    if (target === undefined) yield* system.mkdirAll(posix.dirname(to), 0o777)
    if (source.isDirectory()) {
      if (!options.recursive) reject("EISDIR", "Copying a directory needs the option recursive")
      if (target === undefined) yield* system.mkdir(to, source.mode & 0o7777)
      for (const { name } of yield* system.list("opendir", from))
        yield* copy(`${from}/${name}`, `${to}/${name}`, options)
    } else if (target === undefined || options.force !== false) {
      if (target !== undefined) yield* system.unlink(to)
      yield* system.copyFile(from, to, false)
    } else if (options.errorOnExist) reject("CP_EEXIST", "The destination exists")
  }

  return {
    open,
    close: (fd) => system.close(descriptorOf(fd)),
    *read(fd, ...rest) {
      // The buffer can also be one of the options, or be omitted.
      const [view, ...range] = ArrayBuffer.isView(rest[0])
        ? rest
        : [Object(rest[0]).buffer ?? Buffer.alloc(16_384), rest[0]]
      const [buffer, position] = rangeOf(view, range, true)
      return [buffer.length === 0 ? 0 : yield* readInto(fd, [buffer], position), view]
    },
    *readv(fd, views, position) {
      return [yield* readInto(fd, (views as unknown[]).map(bufferOf), positionOf(position)), views]
    },
    *write(fd, data, ...range) {
      const [bytes, at] =
        typeof data === "string" ? [bytesOf(data, range[1]), positionOf(range[0])] : rangeOf(data, range)
      return [yield* system.write(descriptorOf(fd), bytes, at), data]
    },
    *writev(fd, views, position) {
      const bytes = Buffer.concat((views as unknown[]).map(bufferOf))
      return [yield* system.write(descriptorOf(fd), bytes, positionOf(position)), views]
    },
    readFile: (target, given) => {
      const options = optionsOf(given)
      return withFile(target, options, function* (fd) {
        const bytes = bufferOf(yield* system.read(fd, Number.POSITIVE_INFINITY))
        checkSignal(options.signal)
        return options.encoding ? bytes.toString(options.encoding as BufferEncoding) : bytes
      })
    },
    writeFile: writeFile("w"),
    appendFile: writeFile("a"),
    fsync: (fd) => system.sync("fsync", descriptorOf(fd)),
    fdatasync: (fd) => system.sync("fdatasync", descriptorOf(fd)),
    ftruncate: (fd, length) => system.truncate(descriptorOf(fd), lengthOf(length)),
    truncate: (path, length) => {
      const bytes = lengthOf(length)
      return withFile(pathOf(path), { flag: "r+" }, (fd) => system.truncate(fd, bytes))
    },
    stat: statPath("stat", absent),
    lstat: statPath("lstat", ["ENOENT"]),
    fstat: (given, options) => {
      const fd = descriptorOf(given)
      return fd > 2 ? stat("fstat", fd, optionsOf(options)) : system.call("fstat", fd, statsOfPipe)
    },
    access: (given, mode) => {
      const [path, executes] = [pathOf(given), integerOf(mode ?? 0, "mode", 0, 7) & constants.X_OK]
      const access = () => {
        const { node } = system.lookUp(path)
        if (executes && !(node instanceof Directory) && (node.mode & 0o111) === 0) fail("EACCES")
      }
      return system.call("access", path, access, () => "ok")
    },
    chmod: (path, mode) => system.setAttributes("chmod", pathOf(path), { mode: modeOf(mode) }),
    fchmod: (fd, mode) => system.setAttributes("fchmod", descriptorOf(fd), { mode: modeOf(mode) }),
    chown: (path) => check("chown", pathOf(path)),
    lchown: (path) => check("lchown", pathOf(path)),
    fchown: (fd) => check("fchown", descriptorOf(fd)),
    utimes: (path, accessed, modified) => touch("utime", pathOf(path), accessed, modified),
    lutimes: (path, accessed, modified) => touch("lutime", pathOf(path), accessed, modified),
    futimes: (fd, accessed, modified) => touch("futime", descriptorOf(fd), accessed, modified),
    realpath: (given, options) => {
      const [path, encoding] = [pathOf(given), optionsOf(options)]
      return system.call("realpath", path, () => encodeName(system.lookUp(path).path, encoding))
    },
    // No path is a symbolic link.
    readlink: (given) => {
      const path = pathOf(given)
      return system.call("readlink", path, () => system.lookUp(path) && fail("EINVAL"))
    },
    rename: (from, to) => system.rename(pathOf(from), pathOf(to)),
    copyFile: (from, to, mode) =>
      system.copyFile(pathOf(from), pathOf(to), (Number(mode) & constants.COPYFILE_EXCL) !== 0),
    *cp(from, to, given) {
      const options = optionsOf(given)
      return options.filter ? refuse("the option filter of cp") : yield* copy(pathOf(from), pathOf(to), options)
    },
    unlink: (path) => system.unlink(pathOf(path)),
    *rmdir(given, options) {
      const path = pathOf(given)
      return optionsOf(options).recursive
        ? refuse("the option recursive of rmdir", "use rm")
        : yield* system.rmdir(path)
    },
    *rm(given, options) {
      const [path, { force, recursive }] = [pathOf(given), optionsOf(options)]
      const ignoredByForce = isSync && recursive ? absent : ["ENOENT"]
      const stats = yield* ignoring(force ? ignoredByForce : [], stat("lstat", path))
      if (stats?.isDirectory() && !recursive) throw usageError("ERR_FS_EISDIR", "Path is a directory", "rm", path)
      if (stats !== undefined) yield* ignoring(["ENOENT"], removeAll(path, stats.isDirectory()))
    },
    mkdir: (path, options) => {
      const { mode = 0o777, recursive } = (typeof options === "object" ? (options ?? {}) : { mode: options }) as Options
      return recursive ? system.mkdirAll(pathOf(path), modeOf(mode)) : system.mkdir(pathOf(path), modeOf(mode))
    },
    *mkdtemp(prefix, given) {
      const options = optionsOf(given)
      return encodeName(yield* system.mkdtemp(pathOf(prefix)), options)
    },
    readdir: (path, options) => readdir("scandir", pathOf(path), optionsOf(options)),
    *opendir(given, options) {
      const path = pathOf(given)
      return new Dir(path, yield* readdir("opendir", path, { ...optionsOf(options), withFileTypes: true }))
    },
  } satisfies Record<string, FileCall>
}

/** An open directory. It has the entries from the time when it was opened, which POSIX allows. */
class Dir {
  readonly path: string
  #entries: unknown[] | undefined

  constructor(path: string, entries: unknown[]) {
    this.path = path
    this.#entries = entries
  }

  #remaining(): unknown[] {
    if (this.#entries !== undefined) return this.#entries
    throw Object.assign(new Error("Directory handle was closed"), { code: "ERR_DIR_CLOSED" })
  }

  readSync(): unknown {
    return this.#remaining().shift() ?? null
  }

  closeSync(): void {
    this.#remaining()
    this.#entries = undefined
  }

  readonly read = withOptionalCallback(() => this.readSync())
  readonly close = withOptionalCallback(() => this.closeSync())

  async *[Symbol.asyncIterator](): AsyncGenerator<unknown> {
    try {
      for (let entry = this.readSync(); entry !== null; entry = this.readSync()) yield entry
    } finally {
      this.closeSync()
    }
  }

  [Symbol.dispose](): void {
    this.#entries = undefined
  }
}

const withOptionalCallback = (body: () => unknown) => (callback?: (error: unknown, result?: unknown) => void) => {
  const result = new Promise((resolve) => resolve(body()))
  return callback === undefined ? result : void result.then((value) => callback(null, value), callback)
}
