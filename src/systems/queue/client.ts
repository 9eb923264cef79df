/** The producer. It uploads an image, and then publishes a message that a worker processes later. */
import * as Effect from "effect/Effect"
import { client, type NodeServices } from "#kit"
import { type Accepted, BrokerApi, type Message } from "./messages.ts"

/** The timeout of one request, and the deadline for all its retries, in milliseconds. */
export const retryPolicy = { timeout: 400, deadline: 2500 }

export interface ProducerConfig {
  readonly brokers: readonly string[]
  /** The time to upload an image, in milliseconds. */
  readonly uploadDuration: number
  /** The service that processes the messages. Only a synchronous call needs it. */
  readonly service: { readonly group: string; readonly workDuration: number; readonly database: string | undefined }
}

type Publishing = Effect.Effect<Accepted, unknown, NodeServices>

export class Producer {
  readonly config: ProducerConfig
  readonly broker

  constructor(config: ProducerConfig) {
    this.config = config
    this.broker = client(BrokerApi, config.brokers, retryPolicy)
  }

  publish(message: Message, delay: number): Publishing {
    return Effect.andThen(Effect.sleep(this.config.uploadDuration), this.handOff(message, delay))
  }

  /** Waits only for the brokers, so the producer does not depend on the workers or their database. */
  handOff(message: Message, delay: number): Publishing {
    return this.enqueue(message, delay)
  }

  /** The RPC client retries after a timeout. Every retry has the same id, so the broker stores the message once. */
  enqueue(message: Message, delay: number): Publishing {
    return this.broker.enqueue({ message, delay, request: message.id })
  }
}
