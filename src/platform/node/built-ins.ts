/**
 * Gives each process its own changes to built-in objects, such as a polyfill on `Array.prototype`, a patched `Socket.prototype.connect`
 * or a subscription to a diagnostics channel. All nodes share those objects with the host, so the changes of a process are applied when it
 * starts to run, and undone when another one does.
 *
 * An assignment cannot be intercepted, and comparing all objects at every switch would be too slow. A change is noticed in 4 ways:
 *
 * - `Object.defineProperty` and its relatives are wrapped.
 * - The properties that a loaded file assigns to by name, as in `Date.now = …`, are compared at every switch. So are new globals.
 * - All objects are compared after a process has started or has evaluated a module, which is when packages patch them.
 * - They are compared again before the host continues. If several processes can have made a change, the run is refused.
 */
import diagnostics from "node:diagnostics_channel"
import { EventEmitter } from "node:events"
import { createRequire } from "node:module"
import { getDefaultHighWaterMark, setDefaultHighWaterMark } from "node:stream"
import { inspect } from "node:util"
import { type NodeRuntime, outsideSandbox, type Process, refuse } from "#simulator/world"
import type { FileCode } from "./project.ts"
import { assignmentsIn, isInPackage } from "./source-files.ts"

// A program may replace any of these.
const { defineProperty, deleteProperty, getOwnPropertyDescriptor, getPrototypeOf, ownKeys } = Reflect
const { is, keys: enumerableKeys } = Object

type Key = string | symbol
type Owner = Record<Key, unknown>

const isSame = (a: PropertyDescriptor | undefined, b: PropertyDescriptor | undefined): boolean =>
  a === undefined || b === undefined ? a === b : is(a.value, b.value) && a.get === b.get && a.set === b.set

const put = (object: object, key: Key, descriptor: PropertyDescriptor | undefined): void =>
  void (descriptor === undefined ? deleteProperty(object, key) : defineProperty(object, key, descriptor))

/** Whether a property has a value that can be replaced. Some of the others are slow to read, such as the `caller` of a function. */
const isAssignable = (descriptor: PropertyDescriptor): boolean =>
  "value" in descriptor && (descriptor.writable === true || descriptor.configurable === true)

/** The properties of a shared object, as the host has them. */
class Snapshot {
  readonly object: Owner
  readonly name: string
  readonly #tracks: (key: Key) => boolean
  #descriptors = new Map<Key, PropertyDescriptor>()
  #count = 0
  #keys: Key[] = []
  #values: unknown[] = []

  constructor(object: object, name: string, tracks: (key: Key) => boolean = () => true) {
    this.object = object as Owner
    this.name = name
    this.#tracks = tracks
    this.update()
  }

  update(): void {
    const keys = ownKeys(this.object)
    this.#count = keys.length
    this.#descriptors = new Map(keys.map((key) => [key, getOwnPropertyDescriptor(this.object, key) ?? {}]))
    this.#keys = keys.filter((key) => this.#tracks(key) && isAssignable(this.#descriptors.get(key) ?? {}))
    this.#values = this.#keys.map((key) => this.object[key])
  }

  descriptorOf(key: Key): PropertyDescriptor | undefined {
    return this.#descriptors.get(key)
  }

  get isUnchanged(): boolean {
    const { object } = this
    const [keys, values] = [this.#keys, this.#values]
    for (let nth = 0; nth < keys.length; nth++) if (!is(object[keys[nth] as Key], values[nth])) return false
    return ownKeys(object).length === this.#count
  }

  /** The keys that an assignment or `delete` has changed. Accessors do not count, because Node replaces them when it loads their value. */
  changedKeys(): readonly Key[] {
    const added = ownKeys(this.object).filter((key) => this.#tracks(key) && !this.#descriptors.has(key))
    return [...this.#keys, ...added].filter((key) => {
      const now = getOwnPropertyDescriptor(this.object, key)
      return now?.get === undefined && !isSame(now, this.#descriptors.get(key))
    })
  }
}

/** The objects that all processes share. */
const shared = new Map<unknown, Snapshot>()
/** The same objects by the names that code uses for them, such as `Socket.prototype`. */
const sharedByName = new Map<string, Snapshot[]>()

const isObject = (value: unknown): value is Owner => Object(value) === value

const share = (object: unknown, name: string, tracks?: (key: Key) => boolean): void => {
  if (!isObject(object) || shared.has(object)) return
  const snapshot = new Snapshot(object, name, tracks)
  shared.set(object, snapshot)
  const lastName = /[\w$]+(?:\.prototype)?$/.exec(name)?.[0] ?? name
  sharedByName.set(lastName, [...(sharedByName.get(lastName) ?? []), snapshot])
  share(getOwnPropertyDescriptor(object, "prototype")?.value, `${name}.prototype`)
  const base = getPrototypeOf(object)
  share(base, typeof base === "function" ? base.name : `${base?.constructor?.name}.prototype`)
}

/** Adds the classes of a module. With `withTables`, it also adds its plain objects, such as `STATUS_CODES`. */
const shareMembers = (module: object, name: string, withTables: boolean): void => {
  for (const [key, { value }] of Object.entries(Object.getOwnPropertyDescriptors(module))) {
    const isClass = typeof value === "function" && /^[A-Z]/.test(key)
    const isTable = isObject(value) && [null, Object.prototype].includes(getPrototypeOf(value))
    if (isClass || (withTables && isTable && key !== "constants")) share(value, `${name}.${key}`)
  }
}

const hostRequire = createRequire(import.meta.url)

/** These modules are objects in which Node keeps state, or have a copy in each process. */
const unsharedModules = ["cluster", "console", "domain", "module", "process", "repl", "test"]
const loadedModules = new Set<string>()

const shareModule = (name: string): void => {
  loadedModules.add(name)
  const module = outsideSandbox(() => hostRequire(`node:${name}`))
  if (unsharedModules.includes(name)) return
  share(module, name)
  shareMembers(module, name, true)
}

const isName = (key: Key): boolean => typeof key === "string" && /^[\w$]+$/.test(key)

/** `own` has the globals of which each process has a copy. */
const shareGlobals = (own: readonly string[]): void => {
  for (const name of Object.getOwnPropertyNames(globalThis).filter((each) => /^[A-Z]/.test(each))) {
    const value = own.includes(name) ? undefined : outsideSandbox(() => Reflect.get(globalThis, name))
    share(value, name)
    if (isObject(value) && typeof value !== "function") shareMembers(value, name, false)
  }
  share(globalThis, "globalThis", isName)
  share(performance, "performance", isName)
  share(crypto, "crypto", isName)
  share(inspect.defaultOptions, "inspect.defaultOptions")
  // A program that is a function has imported its modules on the host.
  for (const name of ["buffer", "crypto", "events", "fs", "http", "net", "path", "stream", "util"]) shareModule(name)
}

/** Node's settings that are not data properties. */
const settings: readonly { readonly get: () => number; readonly set: (value: number) => void }[] = [
  {
    get: () => EventEmitter.defaultMaxListeners,
    set: (value) => void Reflect.set(EventEmitter, "defaultMaxListeners", value),
  },
  // A function, and code that `eval` compiles, can set the host's exit code.
  { get: () => process.exitCode as number, set: (value) => void Reflect.set(process, "exitCode", value) },
  ...[false, true].map((isObjectMode) => ({
    get: () => getDefaultHighWaterMark(isObjectMode),
    set: (value: number) => setDefaultHighWaterMark(isObjectMode, value),
  })),
]

/** A property in which a process may differ from the host. */
interface Slot {
  readonly snapshot: Snapshot
  readonly key: Key
  own?: { readonly descriptor: PropertyDescriptor | undefined } | undefined
}

/** A subscriber or a store of a diagnostics channel. */
interface Subscription {
  readonly channel: object
  readonly methods: (typeof channelMethods)[number]
  readonly args: readonly unknown[]
}

const channelMethods = [
  { add: "subscribe", remove: "unsubscribe" },
  { add: "bindStore", remove: "unbindStore" },
] as const

/** The changes of one process. Its loops use no method of an array, because the process may have replaced it. */
class Changes {
  readonly node: number
  readonly files: FileCode[] = []
  subscriptions: Subscription[] = []
  /** The number of coming turns after which all objects are compared. */
  closeTurns = 0
  readonly #slots: Slot[] = []
  readonly #keys = new Map<Snapshot, Set<Key>>()
  #settings: readonly number[] | undefined

  constructor(node: number) {
    this.node = node
  }

  /** Compares a property at every switch. `own` is its value in this process, if that is known and not applied. */
  watch(snapshot: Snapshot, key: Key, own?: Slot["own"]): void {
    const keys = this.#keys.get(snapshot) ?? new Set()
    if (keys.has(key)) return
    this.#keys.set(snapshot, keys.add(key))
    this.#slots.push({ snapshot, key, own })
  }

  apply(): void {
    for (const { channel, methods, args } of this.subscriptions) Reflect.get(channel, methods.add).apply(channel, args)
    for (const [nth, value] of this.#settings?.entries() ?? []) settings[nth]?.set(value)
    for (let nth = 0; nth < this.#slots.length; nth++) {
      const { snapshot, key, own } = this.#slots[nth] as Slot
      if (own !== undefined) put(snapshot.object, key, own.descriptor)
    }
  }

  undo(hostSettings: readonly number[]): void {
    for (let nth = 0; nth < this.#slots.length; nth++) {
      const slot = this.#slots[nth] as Slot
      const { snapshot, key } = slot
      const descriptor = getOwnPropertyDescriptor(snapshot.object, key)
      slot.own = isSame(descriptor, snapshot.descriptorOf(key)) ? undefined : { descriptor }
      if (slot.own !== undefined) put(snapshot.object, key, snapshot.descriptorOf(key))
    }
    const isChanged = settings.some(({ get }, nth) => get() !== hostSettings[nth])
    this.#settings = isChanged ? settings.map(({ get }) => get()) : undefined
    if (isChanged) for (const [nth, value] of hostSettings.entries()) settings[nth]?.set(value)
    for (const { channel, methods, args } of this.subscriptions)
      Reflect.get(channel, methods.remove).call(channel, args[0])
  }
}

/** The process whose changes are applied, in any simulation. */
let running: Changes | undefined

/** Replaces a method by one that first calls `before` while a process runs. `before` may change the arguments. */
const intercept = (owner: object, name: string, before: (changes: Changes, args: unknown[], self: object) => void) => {
  const { apply } = Reflect
  const real = Reflect.get(owner, name) as (...args: unknown[]) => unknown
  function intercepted(this: object, ...args: unknown[]) {
    if (running !== undefined) before(running, args, this)
    return apply(real, this, args)
  }
  for (const key of ["name", "length"]) put(intercepted, key, getOwnPropertyDescriptor(real, key))
  defineProperty(owner, name, { value: intercepted })
}

/** Watches a property that is being defined, and returns a descriptor that can be undone. */
const undoable = (changes: Changes, snapshot: Snapshot, given: unknown, descriptor: unknown): unknown => {
  const key = typeof given === "symbol" ? given : String(given)
  // The sandbox defines globals too, and the comparison finds those of programs.
  if (snapshot.object === globalThis || snapshot.descriptorOf(key)?.configurable === false) return descriptor
  changes.watch(snapshot, key)
  return { ...(descriptor as object), configurable: true }
}

const interceptChanges = (): void => {
  for (const owner of [Object, Reflect])
    intercept(owner, "defineProperty", (changes, args) => {
      const snapshot = shared.get(args[0])
      if (snapshot !== undefined) args[2] = undoable(changes, snapshot, args[1], args[2])
    })
  intercept(Object, "defineProperties", (changes, args) => {
    const [snapshot, all] = [shared.get(args[0]), args[1] as Owner]
    if (snapshot !== undefined)
      args[1] = Object.fromEntries(ownKeys({ ...all }).map((key) => [key, undoable(changes, snapshot, key, all[key])]))
  })
  for (const name of ["__defineGetter__", "__defineSetter__"])
    intercept(Object.prototype, name, (changes, [key], self) => {
      const snapshot = shared.get(self)
      if (snapshot !== undefined) undoable(changes, snapshot, key, {})
    })
  for (const [owner, prefix, names] of [
    [Object, "Object", ["freeze", "seal", "preventExtensions", "setPrototypeOf"]],
    [Reflect, "Reflect", ["preventExtensions", "setPrototypeOf"]],
  ] as const)
    for (const name of names)
      intercept(owner, name, (_, [object, base]) => {
        const snapshot = shared.get(object)
        if (snapshot === undefined) return
        const isIdle = name === "setPrototypeOf" ? getPrototypeOf(snapshot.object) === base : Object.isFrozen(object)
        if (!isIdle)
          refuse(`${prefix}.${name} on ${snapshot.name}`, "it would affect all nodes, so skip it in the test")
      })

  // A channel changes its class when it gets its first subscriber.
  const sample = diagnostics.channel(Symbol("sample"))
  const subscriber = () => {}
  sample.subscribe(subscriber)
  const activeChannel = getPrototypeOf(sample) as object
  sample.unsubscribe(subscriber)
  for (const methods of channelMethods) {
    intercept(activeChannel, methods.add, (changes, args, channel) =>
      changes.subscriptions.push({ channel, methods, args }),
    )
    intercept(activeChannel, methods.remove, (changes, [removed], channel) => {
      const nth = changes.subscriptions.findIndex((each) => each.channel === channel && each.args[0] === removed)
      if (nth >= 0) changes.subscriptions = changes.subscriptions.toSpliced(nth, 1)
    })
  }
}

/** A turn lasts until another process runs. Start-up code often continues in the next one, after an `await`. */
const closeTurns = 2

type Simulation = Process["simulation"]

/** Switches between the changes of the processes of one simulation. */
export class BuiltIns {
  readonly #simulation: Simulation
  readonly #processes = new Map<NodeRuntime | undefined, Changes>()
  /** The processes that have run since all objects were compared. */
  readonly #suspects = new Set<Changes>()
  #current: Changes | undefined
  /** The host's settings. They are undefined while the host runs, which may change any object. */
  #hostSettings: readonly number[] | undefined
  #globalCount = 0

  private constructor(simulation: Simulation) {
    this.#simulation = simulation
  }

  /** Adds a new process. `ownGlobals` names the globals of which it has a copy. */
  static add(runtime: NodeRuntime, { simulation, node }: Process, ownGlobals: readonly string[]): BuiltIns {
    if (shared.size === 0) {
      interceptChanges()
      shareGlobals(ownGlobals)
    }
    simulation.isolation ??= new BuiltIns(simulation)
    const builtIns = simulation.isolation as BuiltIns
    builtIns.#processes.set(runtime, new Changes(node))
    return builtIns
  }

  switchTo(runtime: NodeRuntime | undefined): void {
    this.#switchTo(this.#processes.get(runtime))
  }

  leave(): void {
    this.#switchTo(undefined)
    if (this.#suspects.size > 0) this.#compareAll()
    this.#hostSettings = undefined
  }

  /** Called before the running process evaluates a file, or calls the function that is its program. */
  onEvaluate(file: FileCode | { readonly function: unknown }): void {
    const changes = this.#current
    if (changes === undefined) return
    if (this.#suspects.size > 1) this.asHost(() => {})
    changes.closeTurns = closeTurns
    if ("code" in file) changes.files.push(file)
    for (const property of "code" in file ? file.assigned : assignmentsIn(String(file.function))) {
      const dot = property.lastIndexOf(".")
      const key = property.slice(dot + 1)
      for (const snapshot of sharedByName.get(property.slice(0, dot)) ?? [])
        if (snapshot.descriptorOf(key)?.get === undefined && snapshot.object !== globalThis)
          changes.watch(snapshot, key)
    }
  }

  /** Loads one of Node's modules, and tracks it together with the classes of its simulated version, which all processes share. */
  load(name: string, simulated: object = {}): object {
    if (!loadedModules.has(name)) this.asHost(() => shareModule(name))
    if (
      Object.values(simulated).some(
        (value) => typeof value === "function" && /^[A-Z]/.test(value.name) && !shared.has(value),
      )
    )
      shareMembers(simulated, name, false)
    return outsideSandbox(() => hostRequire(`node:${name}`))
  }

  /** Replaces one of the host's globals for the running process, so that code which uses its bare name sees the new value. */
  replaceGlobal(name: string, value: unknown): void {
    const snapshot = shared.get(globalThis) as Snapshot
    // Other keys have no bare name. The host keeps state under some of them, such as the running fiber of Effect.
    if (this.#current === undefined || !isName(name) || snapshot.descriptorOf(name)?.writable !== true) return
    this.#current.watch(snapshot, name)
    defineProperty(globalThis, name, { value })
  }

  /** Compares all objects, and then runs code whose changes are meant for everyone. */
  asHost(task: () => void): void {
    const changes = this.#current
    const turns = changes?.closeTurns ?? 0
    this.leave()
    task()
    // This is not a turn: whether it happens depends on what earlier runs have loaded.
    if (changes !== undefined) changes.closeTurns = turns
    this.#switchTo(changes)
  }

  #switchTo(next: Changes | undefined): void {
    const previous = this.#current
    if (next === previous) return
    running = undefined
    this.#current = next
    if (previous !== undefined) {
      previous.undo(this.#hostSettings ?? [])
      if (previous.closeTurns-- > 0) this.#compareAll()
      else if (enumerableKeys(globalThis).length !== this.#globalCount)
        this.#compare(shared.get(globalThis) as Snapshot, [previous])
      this.#globalCount = enumerableKeys(globalThis).length
    }
    if (next === undefined) return
    if (this.#hostSettings === undefined) {
      this.#hostSettings = settings.map(({ get }) => get())
      for (const snapshot of shared.values()) if (!snapshot.isUnchanged) snapshot.update()
      this.#globalCount = enumerableKeys(globalThis).length
    }
    if (next.closeTurns > 0 && this.#suspects.size > (this.#suspects.has(next) ? 1 : 0)) this.#compareAll()
    this.#suspects.add(next)
    next.apply()
    running = next
  }

  #compareAll(): void {
    for (const snapshot of shared.values()) if (!snapshot.isUnchanged) this.#compare(snapshot, [...this.#suspects])
    this.#suspects.clear()
  }

  /** Undoes the changes to an object that no process is known to have made, and gives them to the only suspect. */
  #compare(snapshot: Snapshot, suspects: readonly Changes[]): void {
    for (const key of snapshot.changedKeys()) {
      const descriptor = getOwnPropertyDescriptor(snapshot.object, key)
      put(snapshot.object, key, snapshot.descriptorOf(key))
      if (suspects.length === 1) suspects[0]?.watch(snapshot, key, { descriptor })
      else this.#refuse(`${snapshot.name}.${String(key)}`, descriptor?.value, suspects)
    }
    snapshot.update()
  }

  /** Ends the run, with the file that has the code of the new value, or else the name of the property. */
  #refuse(property: string, value: unknown, suspects: readonly Changes[]): void {
    const files = suspects
      .flatMap(({ node, files }) => files.map((file) => ({ ...file, node })))
      .sort((a, b) => Number(isInPackage(a.path)) - Number(isInPackage(b.path)))
    const clues = [
      typeof value === "function" ? String(value) : [],
      property.slice(property.lastIndexOf(".") + 1),
    ].flat()
    const [file] = clues.flatMap((clue) => files.filter(({ code }) => code.includes(clue)))
    this.#simulation.sandbox.escaped(
      `an assignment to ${property}`,
      "after a program has started, this would affect other nodes; assign it while the module loads",
      file?.path ?? "",
      file?.node ?? -1,
    )
  }
}
