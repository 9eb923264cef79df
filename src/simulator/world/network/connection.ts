/**
 * A TCP-like connection between two node incarnations, which delivers messages once and in order.
 *
 * A lost message is retransmitted, and later messages wait for it. The connection ends when either incarnation does, and messages
 * in flight to that incarnation are lost.
 */
import type { Process } from "#simulator/kernel"

/** The incarnation of a node at one end. */
export interface ConnectionEnd {
  readonly alive: boolean
  readonly process: Process
}

/** One direction of a connection. */
export class Channel<Message> {
  readonly from: ConnectionEnd | undefined
  readonly to: ConnectionEnd | undefined
  #sent = 0
  #arrived = 0
  /** Messages that arrived out of order, by sequence number. */
  readonly #outOfOrder = new Map<number, Message>()

  constructor(from: ConnectionEnd | undefined, to: ConnectionEnd | undefined) {
    this.from = from
    this.to = to
  }

  /** Whether all that was sent has arrived. */
  get isEmpty(): boolean {
    return this.#arrived === this.#sent
  }

  /** Allocates the next sequence number. */
  next(): number {
    return this.#sent++
  }

  /** Accepts an arriving message, and returns the messages that can now be delivered, in order. */
  take(sequence: number, message: Message): readonly Message[] {
    this.#outOfOrder.set(sequence, message)
    const ready: Message[] = []
    for (
      let next = this.#outOfOrder.get(this.#arrived);
      next !== undefined;
      next = this.#outOfOrder.get(this.#arrived)
    ) {
      ready.push(next)
      this.#outOfOrder.delete(this.#arrived++)
    }
    return ready
  }
}

export class Connection<Message> {
  readonly requests: Channel<Message>
  readonly responses: Channel<Message>
  /** The number of requests that have neither a response nor a timeout yet. */
  open = 0

  /** `to` is undefined if the peer is down. */
  constructor(from: ConnectionEnd, to: ConnectionEnd | undefined) {
    this.requests = new Channel(from, to)
    this.responses = new Channel(to, from)
  }

  /** Whether the peer's incarnation is still alive. */
  get isPeerAlive(): boolean {
    return this.requests.to?.alive === true
  }
}

/** The first and the maximum retransmission delay, in microseconds. */
const firstDelay = 200_000
const maxDelay = 1_000_000

/** The delay in microseconds before a lost message is retransmitted. It grows linearly with the number of earlier retries. */
export const retransmitDelay = (retries: number): number => Math.min(firstDelay * (retries + 1), maxDelay)
