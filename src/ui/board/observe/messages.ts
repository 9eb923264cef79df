/** The recent messages that a board draws, and what has become of them. */
import { dropReasons, type Entry, Kind } from "#simulator/kernel"
import type { MessageStyle } from "#simulator/kit"

/** A message, sent at a time in microseconds. */
export interface SentMessage extends MessageStyle {
  readonly id: number
  readonly from: string
  readonly to: string
  readonly at: number
  /** It has none while it is in flight. */
  fate?: "delivered" | "dropped"
  /** The microseconds after which it has met its fate. */
  latency?: number
}

/** A wire stays drawn for this many crossings after its last message. */
export const crossingsRemembered = 4

const maxMessages = 300

/** A board copies it, so it has no `#private` fields. */
export class RecentMessages {
  /** By number, oldest first. */
  private readonly sent = new Map<number, SentMessage>()

  get latestFirst(): readonly SentMessage[] {
    return [...this.sent.values()].reverse()
  }

  /** Adds a message, and forgets those that are more than `memory` microseconds older. */
  send(message: SentMessage, memory: number): void {
    this.sent.set(message.id, message)
    for (const { id, at } of this.sent.values()) {
      if (at >= message.at - memory && this.sent.size <= maxMessages) break
      this.sent.delete(id)
    }
  }

  /** Notes the delivery or the drop of a message, if it is one of these. */
  end({ kind, n, at, detail }: Entry): void {
    const message = this.sent.get(n)
    // The copy of a duplicated message says nothing about the latency of its link.
    if (message === undefined || message.fate !== undefined) return
    // A response that its receiver no longer waits for has still crossed the network.
    const isLost = kind === Kind.drop && dropReasons[detail] !== "answer too late"
    message.fate = isLost ? "dropped" : "delivered"
    message.latency = at - message.at
  }
}
