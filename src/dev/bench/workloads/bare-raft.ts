/**
 * Raft (Ongaro and Ousterhout, 2014) as bare callbacks on the raw heap: elections, replication and commits, and nothing else. No fibers,
 * disks, faults, judges or record: what those cost is the ratio to it.
 */
import { claim, type Workload } from "../measure.ts"
import { Delays, Heap } from "./raw.ts"

/** In milliseconds. */
const [heartbeat, election] = [50, 250]

interface Entry {
  readonly term: number
  readonly request: number
}

class Cluster {
  readonly heap = new Heap()
  readonly delays = new Delays()
  readonly nodes: readonly Replica[]
  now = 0
  answered = 0

  constructor(size: number) {
    this.nodes = Array.from({ length: size }, (_, id) => new Replica(this, id))
  }

  after(millis: number, callback: () => void): void {
    this.heap.set(this.now + millis, callback)
  }

  send(callback: () => void): void {
    this.after(this.delays.next(), callback)
  }

  playUntil(millis: number): void {
    while (this.now < millis) {
      const timer = this.heap.take()
      const { callback } = timer
      this.now = timer.at
      this.heap.release(timer)
      callback?.()
    }
  }
}

class Replica {
  readonly #cluster: Cluster
  readonly #id: number
  readonly #log: Entry[] = []
  readonly #known: number[] = []
  #term = 0
  #votes = 0
  #votedIn = 0
  #committed = 0
  #heardAt = 0
  isLeader = false

  constructor(cluster: Cluster, id: number) {
    this.#cluster = cluster
    this.#id = id
    this.#watch()
  }

  #watch(): void {
    const { after, delays } = this.#cluster
    after.call(this.#cluster, election + 40 * delays.next(), () => {
      if (!this.isLeader && this.#cluster.now - this.#heardAt > election) this.#stand()
      this.#watch()
    })
  }

  #others(act: (node: Replica) => void): void {
    for (const node of this.#cluster.nodes) if (node !== this) act(node)
  }

  get #majority(): number {
    return (this.#cluster.nodes.length >> 1) + 1
  }

  #stand(): void {
    const term = ++this.#term
    this.#votedIn = term
    this.#votes = 1
    const last = this.#log.length
    this.#others((node) =>
      this.#cluster.send(() => {
        if (term <= node.#votedIn || last < node.#log.length) return
        node.#votedIn = term
        node.#term = term
        this.#cluster.send(() => {
          if (term !== this.#term || ++this.#votes !== this.#majority) return
          this.isLeader = true
          this.#known.length = 0
          this.#beat(term)
        })
      }),
    )
  }

  #beat(term: number): void {
    if (!this.isLeader || term !== this.#term) return
    this.#others((node) => this.#replicate(node))
    this.#cluster.after(heartbeat, () => this.#beat(term))
  }

  #replicate(node: Replica): void {
    const [term, from, committed] = [this.#term, this.#known[node.#id] ?? 0, this.#committed]
    const entries = this.#log.slice(from)
    this.#cluster.send(() => {
      if (term < node.#term) return
      node.#term = term
      node.isLeader = false
      node.#heardAt = this.#cluster.now
      node.#log.length = from
      node.#log.push(...entries)
      node.#committed = committed
      const has = node.#log.length
      this.#cluster.send(() => this.#hear(node.#id, has))
    })
  }

  #hear(id: number, has: number): void {
    this.#known[id] = Math.max(this.#known[id] ?? 0, has)
    const ranked = [...this.#known].map((known = 0) => known).sort((a, b) => b - a)
    const committed = ranked[this.#majority - 2] ?? 0
    for (; this.#committed < committed; this.#committed++) this.#cluster.send(() => this.#cluster.answered++)
  }

  write(request: number): void {
    this.#log.push({ term: this.#term, request })
    this.#others((node) => this.#replicate(node))
  }
}

/** Virtual seconds of a cluster that is elected, and then writes so often a second. */
export const bareRaft = (nodes: number, writes: number): Workload => ({
  name: "bare Raft",
  play: (seconds) => {
    const cluster = new Cluster(nodes)
    let asked = 0
    const ask = () => {
      cluster.nodes.find(({ isLeader }) => isLeader)?.write(asked++)
      cluster.after(1000 / writes, ask)
    }
    // The first election takes less than a second.
    cluster.after(1000, ask)
    cluster.playUntil((seconds + 1) * 1000)
    const lately = Math.ceil(writes / 20)
    claim("writes of the bare Raft that were answered, but for the last", Number(asked - cluster.answered <= lately), 1)
    return seconds
  },
})
