/**
 * `node:fs` and `node:fs/promises`: the synchronous, callback, promise and stream forms of the functions in file-calls.ts.
 * The sandbox refuses the functions that are missing here, such as `watch` and `symlink`.
 */

import { EventEmitter } from "node:events"
import fs from "node:fs"
import { posix } from "node:path"
import { createInterface } from "node:readline"
import { Readable } from "node:stream"
import { promisify } from "node:util"
import { notSimulatedCode, ownHandle, random, refuse } from "#simulator/world"
import { invalid, optionsOf, pathOf, throwIfAborted } from "./file-arguments.ts"
import { type FileCall, fileCalls } from "./file-calls.ts"
import { callbackIn, type OperatingSystem } from "./os.ts"
import { type FileOperation, SystemCalls } from "./system-calls.ts"

type Callback = (error: unknown, result?: unknown) => void
type Promised = (...args: unknown[]) => Promise<unknown>

/** The functions that return a number of bytes and a buffer, with the names that their promises give to these. */
const transfers: Readonly<Record<string, readonly [count: string, buffer: string]>> = {
  read: ["bytesRead", "buffer"],
  readv: ["bytesRead", "buffers"],
  write: ["bytesWritten", "buffer"],
  writev: ["bytesWritten", "buffers"],
}

/** The methods of a `FileHandle`, with the function behind each. */
const handleMethods = [
  ...[...Object.keys(transfers), "readFile", "writeFile"].map((name) => [name, name] as const),
  ...["sync", "datasync", "stat", "truncate", "chmod", "chown", "utimes"].map((name) => [name, `f${name}`] as const),
  ["appendFile", "writeFile"] as const,
]

/** The functions that take a descriptor. `node:fs/promises` has them only as methods of a `FileHandle`. */
const takesDescriptor = (name: string): boolean => name in transfers || name === "close" || name.startsWith("f")

/** The time that Node's thread pool takes for a system call, in microseconds: usually about 50, and sometimes up to 3000. */
const poolMicros = (): number => Math.round(20 + 60 * random() + 3000 * random() ** 12)

/** `realpath` of `node:fs` removes `..` from a path before it looks at the disk, unlike its `native` variant. */
const normalizing = (native: (...args: unknown[]) => unknown) =>
  Object.assign((path: unknown, ...rest: unknown[]) => native(posix.resolve(pathOf(path)), ...rest), { native })

/** Runs all steps now. No simulated time can pass during a synchronous call, so a sync is instant. */
const runNow = ({ disk }: SystemCalls, steps: FileOperation<unknown>): unknown => {
  for (;;) {
    const { done, value } = steps.next()
    if (done) return value
    if (value !== undefined) disk.beginSync(value.node, value.path)()
  }
}

/** Runs the steps one by one. Each takes some time, and waits while the disk is stalled. Throws if an argument is invalid. */
const runLater = (
  os: OperatingSystem,
  { disk }: SystemCalls,
  steps: FileOperation<unknown>,
  callback: Callback,
): void => {
  const step = (isFirst: boolean): void => {
    try {
      const { done, value } = steps.next()
      if (done) process.nextTick(callback, null, value)
      else {
        const release = os.hold()
        os.call(value ? disk.sync(value.node, value.path) : os.afterDiskDelay(poolMicros()), () => {
          release()
          step(false)
        })
      }
    } catch (error) {
      const { name, code } = error as NodeJS.ErrnoException
      if (isFirst && name !== "AbortError" && code !== notSimulatedCode) throw error
      process.nextTick(callback, error)
    }
  }
  step(true)
}

/** One of Node's file stream classes, on the functions of `module`. Packages such as graceful-fs call it without `new`. */
const streamOn = (module: object, { prototype }: { readonly prototype: object }) =>
  Object.assign(
    function fileStream(this: unknown, path: unknown, given?: unknown): fs.ReadStream {
      const stream = ownHandle(this instanceof prototype.constructor ? this : Object.create(prototype))
      const options: { readonly fs: object; readonly fd?: unknown } = { fs: module, ...optionsOf(given) }
      const handle = options.fd instanceof FileHandle ? options.fd : undefined
      const close = (_: number, done: Callback) => handle?.close().then(() => done(null), done)
      prototype.constructor.call(
        stream,
        path,
        handle ? { ...options, fd: handle.fd, fs: { ...module, close } } : options,
      )
      handle?.once("close", () => stream.close())
      return stream
    },
    { prototype },
  )

type Streams = Readonly<Record<"createReadStream" | "createWriteStream", (path: unknown, options: object) => Readable>>

class FileHandle extends EventEmitter {
  fd: number
  readonly #promised: Readonly<Record<string, Promised>>
  readonly #streams: Streams
  readonly #running = new Set<Promise<unknown>>()
  #closed: Promise<void> | undefined

  static {
    for (const [method, name] of handleMethods)
      Reflect.set(FileHandle.prototype, method, function (this: FileHandle, ...args: unknown[]) {
        return this.#run(name, args)
      })
  }

  constructor(fd: number, promised: Readonly<Record<string, Promised>>, streams: Streams) {
    super()
    this.fd = fd
    this.#promised = promised
    this.#streams = streams
  }

  async #run(name: string, args: readonly unknown[]): Promise<unknown> {
    if (this.fd === -1) throw Object.assign(new Error("file closed"), { code: "EBADF", syscall: name })
    const result = (this.#promised[name] as Promised)(name.endsWith("File") ? this : this.fd, ...args)
    this.#running.add(result)
    return result.finally(() => this.#running.delete(result))
  }

  /** Waits for the running operations. Closing a handle twice is allowed. */
  readonly close = (): Promise<void> => {
    if (this.#closed !== undefined) return this.#closed
    const close = async () => {
      while (this.#running.size > 0) await Promise.allSettled(this.#running)
      const { fd } = this
      this.fd = -1
      await this.#promised.close?.(fd)
    }
    this.#closed = close()
    this.emit("close")
    return this.#closed
  };

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  createReadStream(options?: object) {
    return this.#streams.createReadStream(undefined, { ...options, fd: this })
  }

  createWriteStream(options?: object) {
    return this.#streams.createWriteStream(undefined, { ...options, fd: this })
  }

  readLines(options?: object) {
    return createInterface({ input: this.createReadStream(options), crlfDelay: Number.POSITIVE_INFINITY })
  }

  readableWebStream({ autoClose = false } = {}) {
    return Readable.toWeb(this.createReadStream({ autoClose }))
  }
}

/** Lets `writeFile` or `appendFile` of `node:fs/promises` take a stream or another iterable, as in Node. */
const withIterables =
  (write: Promised, open: Promised, flag: string): Promised =>
  async (target, data, given) => {
    const isIterable =
      typeof data === "object" && (Symbol.iterator in Object(data) || Symbol.asyncIterator in Object(data))
    if (!isIterable || ArrayBuffer.isView(data)) return write(target, data, given)
    const options = optionsOf(given)
    throwIfAborted(options.signal)
    const handle =
      target instanceof FileHandle ? target : ((await open(target, options.flag ?? flag, options.mode)) as FileHandle)
    try {
      for await (const chunk of data as AsyncIterable<unknown>) await write(handle, chunk, { ...options, flush: false })
      return await write(handle, "", options)
    } finally {
      if (handle !== target) await handle.close()
    }
  }

const failingIterator = (name: string) =>
  async function* () {
    yield refuse(`${name} of node:fs/promises`)
  }

export const simulatedFs = (os: OperatingSystem) => {
  const system = new SystemCalls(os)
  const calls = fileCalls(system, false)
  const syncCalls: Readonly<Record<string, FileCall>> = fileCalls(system, true)
  const module: Record<string, unknown> = {}
  const promised: Record<string, Promised> = {}

  for (const [name, call] of Object.entries<FileCall>(calls)) {
    const fields = transfers[name]
    const valuesOf = (result: unknown) => {
      if (fields) return result as unknown[]
      return result === undefined ? [] : [result]
    }
    const now = (...args: unknown[]) => valuesOf(runNow(system, (syncCalls[name] as FileCall)(...args)))[0]
    const later = (...args: unknown[]) => {
      const callback = callbackIn(args)
      if (callback === undefined && name !== "close") invalid("ERR_INVALID_ARG_TYPE", "callback", args.at(-1))
      runLater(os, system, call(...(callback ? args.slice(0, -1) : args)), (error, result) => {
        if (error && callback === undefined) throw error
        callback?.(error, ...(error ? [] : valuesOf(result)))
      })
    }
    promised[name] = (...args) =>
      new Promise((resolve, reject) =>
        runLater(os, system, call(...args), (error, result) => {
          if (error) reject(error)
          else resolve(fields ? Object.fromEntries(fields.map((field, nth) => [field, valuesOf(result)[nth]])) : result)
        }),
      )
    module[`${name}Sync`] = name === "realpath" ? normalizing(now) : now
    module[name] = Object.assign(
      name === "realpath" ? normalizing(later) : later,
      fields && { [promisify.custom]: promised[name] },
    )
  }

  const { open, access, writeFile, appendFile } = promised as Record<keyof typeof calls, Promised>
  const [ReadStream, WriteStream] = [streamOn(module, fs.ReadStream), streamOn(module, fs.WriteStream)]
  const streams = { createReadStream: ReadStream, createWriteStream: WriteStream }
  promised.open = async (...args) => new FileHandle((await open(...args)) as number, promised, streams)
  promised.writeFile = withIterables(writeFile, promised.open, "w")
  promised.appendFile = withIterables(appendFile, promised.open, "a")

  const exists = (path: unknown) =>
    access(path).then(
      () => true,
      () => false,
    )
  Object.assign(module, streams, {
    ReadStream,
    WriteStream,
    FileReadStream: ReadStream,
    FileWriteStream: WriteStream,
    exists: Object.assign((path: unknown, callback: (exists: boolean) => void) => void exists(path).then(callback), {
      [promisify.custom]: exists,
    }),
    existsSync: (path: unknown) => {
      try {
        runNow(system, calls.access(path, 0))
        return true
      } catch {
        return false
      }
    },
  })
  const promises = Object.fromEntries(Object.entries(promised).filter(([name]) => !takesDescriptor(name)))
  return { module, promises: { ...promises, watch: failingIterator("watch"), glob: failingIterator("glob") } }
}
