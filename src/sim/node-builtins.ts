/**
 * What a node finds of Node's own functions: by module, those that do the same in a simulation, and those that cannot, with what
 * to use instead. A node is a machine of its own, with one processor and nobody else on it.
 */
import { createHash } from "node:crypto"

/** What a simulation answers to who asks for the platform. */
export interface Glass {
  /** Refuses something by its name, and says what to use instead. */
  readonly refuse: (name: string, instead: string) => never
  /** What the machine of whoever runs is called. */
  readonly hostname: () => string
  /** Environment variables: none, but those that nodes set themselves. */
  readonly env: Record<string, string | undefined>
  /** What numbers the requests of whoever runs. */
  readonly numbering: () => (() => number) | undefined
  /** Whether a program of this simulation uses Effect's RpcClient over the simulated network. */
  numbersRequests: boolean
}

export type AnyFunction = (...args: readonly never[]) => unknown
/** In place of a function: given what it really is, and what it was called with. */
export type Virtual = (real: AnyFunction, args: readonly unknown[], glass: Glass) => unknown
type Virtuals = Readonly<Record<string, Virtual>>

// What is refused

const network = "use the simulated network, through serve and client"
const computer = "a simulated node is a single process; use a fiber or another node"
const disk = "use Effect's FileSystem, which is the node's simulated disk"
const loop = "use an Effect Queue: events from outside the simulation never arrive"
const pack = "use gzipSync and gunzipSync of node:zlib: Node's I/O callbacks do not fire during a run"

/** Modules of which every function is. */
export const closed: Readonly<Record<string, string>> = {
  fs: disk,
  "fs/promises": disk,
  net: network,
  tls: network,
  dgram: network,
  dns: network,
  "dns/promises": network,
  http: network,
  https: network,
  http2: network,
  child_process: computer,
  cluster: computer,
  worker_threads: computer,
  sqlite: "use sqlite({ filename }) from snowglobe, which stores its file on the node's simulated disk",
}

/** Of what was made by a function that somebody had kept from before, so that nobody could refuse that: where it reaches out. */
export const reaching: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = {
  net: { Server: ["listen"], Socket: ["connect"] },
  dgram: { Socket: ["bind", "connect", "send"] },
  sqlite: { DatabaseSync: ["exec", "prepare"] },
}

/** And which of their classes: the others are only data. */
export const doers = /^(Worker|BroadcastChannel|MessageChannel|Socket|Server|ReadStream|WriteStream|ClientRequest)$/

export const refusing =
  (name: string, instead: string): Virtual =>
  (_real, _args, { refuse }) =>
    refuse(name, instead)

/** Refuses a function that returns a promise. The promise never settles, because a loop that retries on errors would never end. */
export const refusingAsync =
  (name: string, instead: string): Virtual =>
  (_real, _args, { refuse }) =>
    new Promise(() => {
      try {
        refuse(name, instead)
      } catch {
        // The refusal is recorded, and ends the run.
      }
    })

const each = (names: readonly string[], instead: string, where = ""): Virtuals =>
  Object.fromEntries(names.map((name) => [name, refusing(`${where}${name}`, instead)]))

/** Of the cryptography that is asked by promises, what has a twin in `node:crypto` that answers at once. */
export const subtle = (methods: readonly string[]): Virtuals => ({
  ...each(methods, "use a synchronous function of node:crypto", "crypto.subtle."),
  digest: async (_, [algorithm, data]) => {
    const { name = algorithm } = algorithm as { readonly name?: string }
    const hash = createHash(String(name).replace("-", ""))
      .update(data as Uint8Array)
      .digest()
    return new Uint8Array(hash).buffer
  },
})

/** What goes on beside the program, and tells a callback when the run is over: where it need not, it has a twin that does not. */
export const besides = ["crypto", "zlib"] as const
export const beside = (module: string, name: string): Virtual =>
  refusing(`${name} of node:${module}`, `use ${name}Sync: Node's I/O callbacks do not fire during a run`)

/** Globals that are refused. */
export const closedGlobals: Readonly<Record<string, string>> = {
  fetch: "call another node with httpClient from snowglobe or client(group, node)",
  WebSocket: network,
  EventSource: network,
  MessageChannel: loop,
  BroadcastChannel: loop,
  CompressionStream: pack,
  DecompressionStream: pack,
}

// What is simulated

/** Answers, or tells whoever gave a callback, who hears of it at once. */
const answering = (
  args: readonly unknown[],
  answer: (args: never[]) => unknown,
  ...more: readonly unknown[]
): unknown => {
  const then = args.at(-1)
  if (typeof then !== "function") return answer(args as never[])
  const answered = answer(args.slice(0, -1) as never[])
  return void setImmediate(() => then(null, answered, ...more))
}

/** A function that knows nothing of what it stands for. */
const by =
  (call: AnyFunction): Virtual =>
  (_, args) =>
    answering(args, (given) => call(...given))

/** The global of that name, which is virtual. */
const byGlobal =
  (name: string): Virtual =>
  (_, args) =>
    (globalThis as unknown as Readonly<Record<string, AnyFunction>>)[name]?.(...(args as never[]))

/** A number from `from` to before `to`, or from 0 to before `from`. */
const whole = (from: number, to?: number): number =>
  to === undefined ? Math.floor(Math.random() * from) : from + Math.floor(Math.random() * (to - from))

const fill = (into: Uint8Array<ArrayBuffer>, from = 0, size = into.byteLength - from) => {
  crypto.getRandomValues(new Uint8Array(into.buffer, into.byteOffset + from, size))
  return into
}

/** Nanoseconds since the start. */
export const nanos = (): bigint => BigInt(Math.round(performance.now() * 1000)) * 1000n

const billion = 1_000_000_000n
const hrtime = ([seconds, rest] = [0, 0]) => {
  const since = nanos() - BigInt(seconds) * billion - BigInt(rest)
  return [Number(since / billion), Number(since % billion)]
}
const uptime = by(() => performance.now() / 1000)
const gigabyte = 2 ** 30

/** What is written to a terminal is one more line of what is printed. */
const print = (level: "log" | "error", written: unknown): void =>
  console[level](
    "%s",
    (typeof written === "string" ? written : Buffer.from(written as Uint8Array).toString()).trimEnd(),
  )

export const writing =
  (level: "log" | "error"): Virtual =>
  (_, [written]) => {
    print(level, written)
    return true
  }

/** Loggers write to the terminal as to a file, by its number. */
const writingTo: Virtual = (real, args) => {
  const [file, written] = args
  if (file !== 1 && file !== 2) return real(...(args as never[]))
  print(file === 1 ? "log" : "error", written)
  return answering(args, () => Buffer.byteLength(written as string), written)
}

const timerNames = ["setTimeout", "setInterval", "setImmediate", "clearTimeout", "clearInterval", "clearImmediate"]
const timers: Virtuals = Object.fromEntries(timerNames.map((name) => [name, byGlobal(name)]))

/** The target of each `WeakRef` of a simulated program. It is never collected, because the collector's timing depends on the host. */
const pinned = new WeakMap<object, unknown>()

export const globals: Virtuals = {
  ...Object.fromEntries(
    Object.entries(closedGlobals).map(([name, instead]) => [
      name,
      (name === "fetch" ? refusingAsync : refusing)(name, instead),
    ]),
  ),
  // The sandbox replaces these globals. The wrappers are for modules that have copied them into variables.
  ...timers,
  queueMicrotask: byGlobal("queueMicrotask"),
  WeakRef: (real, [target]) => {
    const ref: object = Reflect.construct(real, [target])
    pinned.set(ref, target)
    return ref
  },
}

/** Functions that always return the same value, as a copy. */
const constants = (values: Readonly<Record<string, unknown>>): Virtuals =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [name, () => structuredClone(value)]))

/** Returns the fields that the real function returns, with the given values, and 0 for the other fields. */
const statistics =
  (fixed: Readonly<Record<string, number>> = {}): Virtual =>
  (real) =>
    Object.fromEntries(Object.keys(real() as object).map((field) => [field, fixed[field] ?? 0]))

export const memoryUsage: Virtuals = constants({ rss: gigabyte })

const loopback = {
  address: "127.0.0.1",
  netmask: "255.0.0.0",
  family: "IPv4",
  mac: "00:00:00:00:00:00",
  internal: true,
  cidr: "127.0.0.1/8",
}

export const modules: Readonly<Record<string, Virtuals>> = {
  fs: { write: writingTo, writeSync: writingTo },
  crypto: {
    randomUUID: by(() => crypto.randomUUID()),
    randomBytes: by((size: number) => Buffer.from(crypto.getRandomValues(new Uint8Array(size)))),
    randomFill: by(fill),
    randomFillSync: by(fill),
    randomInt: by(whole),
    randomUUIDv7: refusing("randomUUIDv7", "use randomUUID, which the seed determines"),
    ...each(
      ["generateKeySync", "generateKeyPairSync", "generatePrimeSync"],
      "use a fixed key or prime: the seed does not control this function's randomness",
    ),
  },
  timers,
  "timers/promises": {
    setTimeout: (_, [millis, value, options]) =>
      new Promise((resolve, reject) => {
        const { signal } = (options ?? {}) as { readonly signal?: AbortSignal }
        const timer = setTimeout(resolve, millis as number, value)
        const abort = () => {
          clearTimeout(timer)
          reject(
            Object.assign(new Error("The operation was aborted", { cause: signal?.reason }), {
              name: "AbortError",
              code: "ABORT_ERR",
            }),
          )
        }
        if (signal?.aborted === true) abort()
        else signal?.addEventListener("abort", abort, { once: true })
      }),
    setImmediate: by((value: unknown) => new Promise((keep) => setImmediate(keep, value))),
    setInterval: refusing("setInterval of node:timers/promises", "call setTimeout in a loop"),
  },
  process: {
    ...each(["exit", "abort"], "let the program fail instead, and the node restarts", "process."),
    kill: refusing("process.kill", computer),
    nextTick: byGlobal("setImmediate"),
    hrtime: by(hrtime),
    uptime,
    ...each(["chdir", "loadEnvFile"], disk, "process."),
    ...constants({ cwd: "/", availableMemory: gigabyte, constrainedMemory: gigabyte, getActiveResourcesInfo: [] }),
    ...constants({ getuid: 0, geteuid: 0, getgid: 0, getegid: 0, getgroups: [0], umask: 0o22 }),
    memoryUsage: statistics({ rss: gigabyte, heapTotal: gigabyte }),
    cpuUsage: statistics(),
    threadCpuUsage: statistics(),
    resourceUsage: statistics(),
    // Node prints most warnings once in a process, so only one of many runs would have them in its trace.
    emitWarning: () => {},
    // No signal reaches a node: its program is interrupted.
    ...Object.fromEntries(
      ["on", "once", "addListener", "prependListener", "prependOnceListener"].map((name) => [name, () => process]),
    ),
  },
  os: {
    hostname: (_real, _args, { hostname }) => hostname(),
    uptime,
    ...constants({
      availableParallelism: 1,
      cpus: [{ model: "", speed: 0, times: { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 } }],
      freemem: gigabyte,
      totalmem: gigabyte,
      loadavg: [0, 0, 0],
      homedir: "/",
      tmpdir: "/tmp",
      userInfo: { uid: 0, gid: 0, username: "root", homedir: "/", shell: null },
      networkInterfaces: { lo: [loopback] },
      platform: "linux",
      type: "Linux",
      arch: "x64",
      machine: "x86_64",
      release: "6.0.0",
      version: "simulated",
      getPriority: 0,
    }),
  },
  v8: {
    getHeapStatistics: statistics({
      total_heap_size: gigabyte,
      total_available_size: gigabyte,
      heap_size_limit: gigabyte,
    }),
    getHeapCodeStatistics: statistics(),
    ...constants({ getHeapSpaceStatistics: [] }),
    ...each(["getHeapSnapshot", "writeHeapSnapshot"], "remove the call: all nodes share one real heap", "v8."),
  },
}

/** Properties of `process` that describe the host, with the values that a simulated node sees. */
export const processProperties = (): Readonly<Record<string, unknown>> => ({
  pid: 1,
  ppid: 0,
  argv: ["/usr/bin/node"],
  execArgv: [],
  execPath: "/usr/bin/node",
})

/** The same for `navigator`. */
export const navigatorProperties = (): Readonly<Record<string, unknown>> => ({
  hardwareConcurrency: 1,
  language: "en-US",
  languages: ["en-US"],
  platform: "Linux x86_64",
})

/** Marks and measures may say when they begin and end: by default just now. */
export const timing: Virtuals = {
  eventLoopUtilization: statistics(),
  mark: (real, [name, more]) => real(name as never, { startTime: performance.now(), ...(more as object) } as never),
  measure: (real, [name, start = 0, end = performance.now()]) =>
    real(name as never, (typeof start === "object" ? { end, ...start } : { start, end }) as never),
}

/** A date that is not given is the time of day. */
export const today: Virtual = (real, [date = Date.now()]) => real(date as never)

export const abortAfter: Virtual = (_, [millis]) => {
  const controller = new AbortController()
  const abort = () => controller.abort(new DOMException("The operation was aborted due to timeout", "TimeoutError"))
  setTimeout(abort, Number(millis))
  return controller.signal
}

/** All at once: Node turns to its event loop between the pieces of a blob, which no simulation waits for. Files in forms are sent so. */
export const streamOfBlob = (blob: Blob): ReadableStream<Uint8Array<ArrayBuffer>> =>
  new ReadableStream({
    type: "bytes",
    async start(controller) {
      const bytes = new Uint8Array(await blob.arrayBuffer())
      if (bytes.length > 0) controller.enqueue(bytes)
      controller.close()
    },
  })
