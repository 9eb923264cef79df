/** Starts programs on nodes, and ends them: by a crash, by asking them to stop, or because they failed. */
import { Cause as Account, hashText, join, Kind, Stream } from "#sim"
import type { Node } from "./directory.ts"
import { type Fault, faultShape } from "./fault.ts"
import { Incarnation, type Surroundings } from "./incarnation.ts"
import type { Transport } from "./transport.ts"

/** How long a node may take to stop before it is dropped, in microseconds. */
const graceMicros = 1_000_000
/** How long after its end a program that failed is started again, in microseconds. */
const restartMicros = 1_000_000

export class Machines {
  readonly #world: Surroundings
  readonly #transport: Transport

  constructor(world: Surroundings, transport: Transport) {
    this.#world = world
    this.#transport = transport
  }

  /** Starts the program of a node, unless it runs or is switched off for good. */
  boot(node: Node): void {
    if (node.incarnation !== undefined || node.gone) return
    const { simulation } = this.#world
    const entry = this.#note(Kind.boot, node, node.incarnations, -1)
    const incarnation = new Incarnation(this.#world, node)
    node.incarnation = incarnation
    node.bootedAt = simulation.now
    const bootstrap = node.incarnations === 0
    const cause = new Account(join(join(node.name, hashText("boot")), node.incarnations), entry)
    node.incarnations++
    if (node.pauses > 0) incarnation.process.pause()
    simulation.runAs(incarnation.process, () => {
      const fiber = incarnation.run(node.program(bootstrap, node.replaced), cause)
      node.main = fiber
      this.#world.watch(fiber, node, "program")
      fiber.addObserver((exit) => {
        if (exit._tag === "Failure" && incarnation.alive) this.#world.failed(node, exit.cause)
      })
    })
  }

  /** Cuts the power of a node; `mode` says what becomes of bytes that were not synced. */
  crash(node: Node, mode: string, fault: Fault | undefined, cause: number): void {
    const { incarnation } = node
    if (incarnation === undefined) return
    incarnation.drop()
    node.incarnation = undefined
    node.main = undefined
    const salt = join(join(this.#world.simulation.seed, Stream.disk), join(hashText(fault?.id ?? "calm"), node.name))
    const loss = node.disk.powerLoss(mode as "lost", (n) => join(salt, n))
    this.#note(Kind.crash, node, node.incarnations - 1, cause, loss)
    this.#transport.turnAway(incarnation)
  }

  /** Crashes a node and keeps it down, until `up` was called as often. */
  down(node: Node, fault: Fault, cause: number): void {
    node.downs++
    this.crash(node, fault.mode ?? faultShape(fault.kind).modes[0] ?? "lost", fault, cause)
  }

  up(node: Node): void {
    node.downs--
    if (node.downs === 0) this.boot(node)
  }

  /** Asks a node to stop: its program is interrupted, and what has not ended after the grace is dropped. */
  stop(node: Node, cause: number): void {
    node.downs++
    const { incarnation, main } = node
    if (incarnation === undefined || main === undefined) return
    const { simulation } = this.#world
    this.#note(Kind.stop, node, node.incarnations - 1, cause)
    const finish = () => {
      if (node.incarnation !== incarnation) return
      this.#exit(node, incarnation, cause)
      if (node.downs === 0) this.boot(node)
    }
    simulation.runAs(incarnation.process, () => {
      main.addObserver(finish)
      main.interruptUnsafe()
    })
    simulation.at(simulation.now + graceMicros, finish)
  }

  /** Ends an incarnation whose machine goes on: the operating system writes back what the page cache holds. */
  #exit(node: Node, incarnation: Incarnation, cause: number): void {
    incarnation.drop()
    node.incarnation = undefined
    node.main = undefined
    node.disk.powerLoss("kept", () => 0)
    this.#note(Kind.stopped, node, node.incarnations - 1, cause)
    this.#transport.turnAway(incarnation)
  }

  /** Freezes a node, until `resume` was called as often. */
  pause(node: Node, cause: number): void {
    if (node.pauses++ === 0 && node.incarnation !== undefined) {
      node.incarnation.process.pause()
      this.#note(Kind.pause, node, 0, cause)
    }
  }

  resume(node: Node): void {
    node.pauses--
    if (node.pauses === 0 && node.incarnation !== undefined) {
      this.#note(Kind.resume, node, 0, -1)
      node.incarnation.process.resume()
    }
  }

  #note(kind: Kind, node: Node, life: number, cause: number, value?: unknown): number {
    const { trace, now } = this.#world.simulation
    const detail = kind === Kind.boot ? Math.min(life, 0xffff) : 0
    return trace.append(now, kind, detail, node.index, -1, life, cause, value)
  }

  /** Ends a program by something that it could not handle, told by an entry of the trace, and starts it again. */
  restart(node: Node, entry: number): void {
    const { incarnation } = node
    if (incarnation === undefined) return
    const { simulation } = this.#world
    this.#exit(node, incarnation, entry)
    node.downs++
    simulation.at(simulation.now + restartMicros, () => this.up(node))
  }
}
