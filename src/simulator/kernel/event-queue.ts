/**
 * The event queue: a binary heap of timers, ordered by time in whole microseconds and then by insertion order. Priority timers come
 * before the others of their time, in order of rank.
 *
 * Timer objects are pooled. A caller therefore keeps a timer together with its sequence number, which changes on reuse.
 */

/** Called when a timer fires. */
export interface TimerCallback {
  run(payload: unknown): void
}

/** The owner of a timer. Timers of a dead owner never fire, and those of a paused owner fire when it resumes. */
export interface TimerOwner {
  readonly alive: boolean
}

export class Timer {
  /** The due time in microseconds. The initial value is a fraction, so that V8 stores the field as a double from the start. */
  at = 0.5
  seq = 0
  /** The due time on its owner's monotonic clock, in microseconds. It is NaN if the timer runs on simulated time. */
  deadline = Number.NaN
  owner: TimerOwner | undefined = undefined
  target: TimerCallback | undefined = undefined
  payload: unknown = undefined
}

/** Ranks map to negative sequence numbers, below those of ordinary timers and the -1 of released ones. */
const firstRank = -0x4000_0000

export class Timeline {
  readonly #heap: Timer[] = []
  readonly #pool: Timer[] = []
  #seq = 0

  /** The number of timers in the heap, including cancelled ones that have not been removed yet. */
  get size(): number {
    return this.#heap.length
  }

  /** Sets a timer. Timers with the same time fire in the order in which they were set. */
  set(at: number, owner: TimerOwner | undefined, target: TimerCallback, payload: unknown): Timer {
    return this.#set(at, this.#seq++, owner, target, payload)
  }

  /** Sets a timer that fires before the ordinary ones of its time, in order of `rank`, an integer from 0 to 2^30 - 2. */
  setWithPriority(at: number, rank: number, target: TimerCallback, payload: unknown): Timer {
    return this.#set(at, firstRank + rank, undefined, target, payload)
  }

  #set(at: number, seq: number, owner: TimerOwner | undefined, target: TimerCallback, payload: unknown): Timer {
    const timer = this.#pool.pop() ?? new Timer()
    timer.at = at
    timer.seq = seq
    timer.deadline = Number.NaN
    timer.owner = owner
    timer.target = target
    timer.payload = payload
    this.#up(timer)
    return timer
  }

  /** Cancels the timer if it still has the sequence number `seq`. Does nothing if it has fired or was cancelled. */
  cancel(timer: Timer, seq: number): void {
    if (timer.seq !== seq) return
    timer.target = undefined
    timer.payload = undefined
    timer.owner = undefined
  }

  /** Moves each timer of `owner` that has a deadline to the time that `timeOf` returns for that deadline. */
  reschedule(owner: TimerOwner, timeOf: (deadline: number) => number): void {
    for (const timer of this.#heap.splice(0)) {
      if (timer.owner === owner && !Number.isNaN(timer.deadline)) timer.at = timeOf(timer.deadline)
      this.#up(timer)
    }
  }

  /** The times and owners of all pending timers that have a live owner, in no particular order. */
  due(): readonly { readonly at: number; readonly owner: TimerOwner }[] {
    return this.#heap.flatMap(({ at, target, owner }) =>
      target !== undefined && owner?.alive === true ? [{ at, owner }] : [],
    )
  }

  /** The pending timers that call `target`, in no particular order. */
  timersOf(target: TimerCallback): readonly Timer[] {
    return this.#heap.filter((timer) => timer.target === target)
  }

  /** The next timer to fire, if any. Discards cancelled timers and those of dead owners. */
  peek(): Timer | undefined {
    const heap = this.#heap
    while (heap.length > 0) {
      const top = heap[0] as Timer
      if (top.target !== undefined && (top.owner === undefined || top.owner.alive)) return top
      this.release(this.pop())
    }
    return undefined
  }

  /** Removes the earliest timer. Call it only after `peek` has returned one. */
  pop(): Timer {
    const heap = this.#heap
    const top = heap[0] as Timer
    const last = heap.pop() as Timer
    if (heap.length > 0) this.#down(last)
    return top
  }

  /** Returns a timer to the pool, and invalidates its sequence number. */
  release(timer: Timer): void {
    timer.seq = -1
    timer.owner = undefined
    timer.target = undefined
    timer.payload = undefined
    this.#pool.push(timer)
  }

  #up(timer: Timer): void {
    const heap = this.#heap
    let hole = heap.length
    heap.push(timer)
    while (hole > 0) {
      const above = (hole - 1) >> 1
      const parent = heap[above] as Timer
      if (parent.at < timer.at || (parent.at === timer.at && parent.seq < timer.seq)) break
      heap[hole] = parent
      hole = above
    }
    heap[hole] = timer
  }

  #down(timer: Timer): void {
    const heap = this.#heap
    const length = heap.length
    let hole = 0
    for (;;) {
      let below = 2 * hole + 1
      if (below >= length) break
      let child = heap[below] as Timer
      if (below + 1 < length) {
        const right = heap[below + 1] as Timer
        if (right.at < child.at || (right.at === child.at && right.seq < child.seq)) {
          below++
          child = right
        }
      }
      if (timer.at < child.at || (timer.at === child.at && timer.seq < child.seq)) break
      heap[hole] = child
      hole = below
    }
    heap[hole] = timer
  }
}
