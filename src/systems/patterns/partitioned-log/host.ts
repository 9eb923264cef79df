/** What a replica needs from the broker that it runs on. nodes.ts provides it, and so do the golden scripts. */
import * as Effect from "effect/Effect"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import type { Client, recorder } from "#simulator/kit"
import type { BrokerApi, LogWrite } from "./messages.ts"

export interface Host {
  readonly id: string
  /** The monotonic clock, in milliseconds. */
  readonly now: () => number
  /** Returns once the write is synced to disk. */
  readonly write: (write: LogWrite) => Effect.Effect<void>
  /** A client for another broker. */
  readonly broker: (id: string) => Pick<Client<RpcGroup.Rpcs<typeof BrokerApi>>, "endOfEpoch" | "fetch">
  /** Records a fact in the trace, for invariants and views. */
  readonly record: Effect.Success<typeof recorder>
}

/** A condition variable for the requests that wait on a replica. */
export class Condition {
  readonly #waiting = new Set<() => void>()

  /** Returns once `isReady` is true, or after `millis` ms if that is given. */
  until(isReady: () => boolean, millis?: number): Effect.Effect<unknown> {
    if (millis === 0 || isReady()) return Effect.void
    const ready = Effect.callback<void>((resume) => {
      const check = () => {
        if (isReady() && this.#waiting.delete(check)) resume(Effect.void)
      }
      this.#waiting.add(check)
      check()
      return Effect.sync(() => this.#waiting.delete(check))
    })
    return millis === undefined ? ready : Effect.timeoutOption(ready, millis)
  }

  /** Checks all conditions again. A resumed fiber runs at once, so call it after a change is complete. */
  wake(): void {
    for (const check of [...this.#waiting]) check()
  }
}
