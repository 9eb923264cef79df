// A greedy topological sort of the known graph. It prefers the transaction that returned first, among those whose reads
// match the current versions and that overwrite no version with outstanding readers.
import { EdgeKind } from "../dependencies.ts"
import type { Graph } from "../../graph.ts"
import { type Facts, initialWriter } from "./reads-from.ts"

/** How many ready transactions are examined in each step. */
const maxCandidates = 64

/**
 * Returns the position of each node. The nodes are the transactions (or their begins 2n and commits 2n + 1), then the
 * relays.
 */
export const schedule = (facts: Facts, graph: Graph, isSnapshot: boolean): Int32Array => {
  const { history, registers, readsFrom } = facts
  const { nodes, starts, targets, kinds } = graph
  const transactions = isSnapshot ? 2 * history.length : history.length
  const numbers = new Map(registers.map(({ name }, register) => [name, register]))
  const writes: number[][] = history.map(() => [])
  /** For each key: the current writer, the outstanding readers of each version, and the number of running writers. */
  const holds = new Int32Array(registers.length).fill(initialWriter)
  const unread = registers.map(({ firstReaders, versions }, register) => {
    for (const by of versions.keys()) writes[by]?.push(register)
    return new Map([
      [initialWriter, firstReaders.length],
      ...Array.from(versions.values(), ({ by, readers }) => [by, readers.length] as const),
    ])
  })
  const underWay = new Int32Array(registers.length)

  const waits = new Int32Array(nodes)
  for (let edge = 0; edge < targets.length; edge++) {
    if (kinds[edge] !== EdgeKind.update) waits[targets[edge] as number] = (waits[targets[edge] as number] as number) + 1
  }
  /** Sorted by descending return time. */
  const ready: number[] = []
  const relays: number[] = []
  const by = (node: number): number => (isSnapshot ? node >> 1 : node)
  const returnedAt = (node: number): number => history[by(node)]?.returnedAt ?? 0
  const isBefore = (one: number, other: number): boolean =>
    returnedAt(one) < returnedAt(other) || (returnedAt(one) === returnedAt(other) && one < other)
  const add = (node: number): void => {
    if (node >= transactions) {
      relays.push(node)
      return
    }
    let [low, high] = [0, ready.length]
    while (low < high) {
      const middle = (low + high) >>> 1
      if (isBefore(node, ready[middle] as number)) low = middle + 1
      else high = middle
    }
    ready.splice(low, 0, node)
  }

  const isBegin = (node: number): boolean => !isSnapshot || node % 2 === 0
  const isCommit = (node: number): boolean => !isSnapshot || node % 2 === 1
  const fits = (node: number): boolean => {
    const place = by(node)
    if (isBegin(node)) {
      for (const [key, writer] of readsFrom.get(place) ?? [])
        if (holds[numbers.get(key) as number] !== writer) return false
      if (isSnapshot && writes[place]?.some((register) => (underWay[register] as number) > 0)) return false
    }
    return (
      !isCommit(node) ||
      (writes[place] as readonly number[]).every((register) => {
        const left = unread[register]?.get(holds[register] as number) ?? 0
        const isReader = !isSnapshot && readsFrom.get(place)?.has(registers[register]?.name ?? "") === true
        return left === (isReader ? 1 : 0)
      })
    )
  }
  const take = (node: number): void => {
    const place = by(node)
    if (isBegin(node)) {
      for (const [key, writer] of readsFrom.get(place) ?? []) {
        const versions = unread[numbers.get(key) as number]
        versions?.set(writer, (versions.get(writer) ?? 0) - 1)
      }
    }
    for (const register of writes[place] as readonly number[]) {
      if (isSnapshot) underWay[register] = (underWay[register] as number) + (isBegin(node) ? 1 : -1)
      if (isCommit(node)) holds[register] = place
    }
  }

  const places = new Int32Array(nodes)
  for (let node = 0; node < nodes; node++) if (waits[node] === 0) add(node)
  for (let next = 0; next < nodes; next++) {
    let node = relays.pop()
    if (node === undefined) {
      let at = ready.length - 1
      for (let tried = 0; tried < maxCandidates && at - tried >= 0; tried++) {
        if (!fits(ready[at - tried] as number)) continue
        at -= tried
        break
      }
      node = ready.splice(at, 1)[0] as number
      take(node)
    }
    places[node] = next
    for (let edge = starts[node] as number; edge < (starts[node + 1] as number); edge++) {
      if (kinds[edge] === EdgeKind.update) continue
      const target = targets[edge] as number
      waits[target] = (waits[target] as number) - 1
      if (waits[target] === 0) add(target)
    }
  }
  return places
}
