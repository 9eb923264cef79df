/**
 * Replacements for the functions of `node:crypto` and `node:zlib` that use Node's thread pool, and would therefore finish after the run.
 * Each does the same work synchronously, and delivers its result in a later task at the same simulated time.
 */
import type { Transform } from "node:stream"
import { type AnyFunction, type BuiltinReplacement, notSimulatedCode } from "./node-builtins.ts"

export const threadPoolModules = ["crypto", "zlib"] as const

/** Implements a function with a callback through its `Sync` variant. */
export const viaSynchronous =
  (synchronous: AnyFunction): BuiltinReplacement =>
  (real, args) => {
    const callback = args.at(-1)
    // The real function throws the error for a missing callback.
    if (typeof callback !== "function") return real(...(args as never[]))
    try {
      const result = synchronous(...(args.slice(0, -1) as never[]))
      setImmediate(() => callback(null, result))
    } catch (error) {
      // Node throws for invalid arguments, and passes the errors of zlib, which have an `errno`, to the callback.
      if (!("errno" in Object(error)) && Object(error).code !== notSimulatedCode) throw error
      setImmediate(() => callback(error))
    }
  }

/** The classes of `node:zlib` that are streams, and their factories. */
export const compressionStreams = /^(create)?(Gzip|Gunzip|Unzip|(De|In)flate(Raw)?|(Brotli|Zstd)(C|Dec)ompress)$/

/** The undocumented parts of a zlib stream. npm's own `tar` depends on the same ones. */
interface ZlibStream extends Transform {
  bytesWritten: number
  _handle: { write: unknown; close: () => void; readonly cb: () => void } | null
  _processChunk: (chunk: Buffer, flush: number) => Buffer
}

/** Makes a zlib stream process its chunks on the calling thread. */
const synchronously = (stream: ZlibStream): ZlibStream => {
  const handle = stream._handle as NonNullable<ZlibStream["_handle"]>
  const { close } = handle
  handle.write = (flush: number, chunk: Buffer) => {
    const { bytesWritten } = stream
    const listeners = stream.listeners("error")
    // `_processChunk` is written for a single call: it closes the handle, adds a listener, resets the count and reuses its buffer.
    handle.close = () => {}
    try {
      const output = Buffer.from(stream._processChunk(chunk, flush))
      stream._handle = handle
      stream.bytesWritten += bytesWritten
      setImmediate(() => {
        if (output.length > 0 && !stream.destroyed) stream.push(output)
        handle.cb()
      })
    } catch (error) {
      stream.destroy(error as Error)
    } finally {
      handle.close = close
      const added = stream.listeners("error").filter((listener) => !listeners.includes(listener))
      for (const listener of added) stream.off("error", listener as () => void)
    }
  }
  return stream
}

export const compressionStream =
  (name: string): BuiltinReplacement =>
  (real, args) =>
    synchronously(
      (name.startsWith("create") ? real(...(args as never[])) : Reflect.construct(real, args)) as ZlibStream,
    )

export const asBytes = (data: unknown): Uint8Array =>
  ArrayBuffer.isView(data)
    ? new Uint8Array(data.buffer, data.byteOffset, data.byteLength)
    : new Uint8Array(data as ArrayBuffer)

/** Loaded on first use, because browsers have no such module. */
export const nodeCrypto = () => process.getBuiltinModule("node:crypto")
