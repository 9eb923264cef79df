/**
 * The types of transactional anomalies and their evidence. The names are from Adya (1999) and Elle (2020), and
 * fractured reads from Bailis et al. (2014). Transactions are identified by their operation ids.
 */
import type { ListElement } from "./transaction.ts"

/** One edge of a cycle: the reason why transaction `from` precedes transaction `to`. */
export type Dependency =
  | {
      /** `from` appended `earlier` to the key before `to` appended `later`. */
      readonly kind: "ww"
      readonly from: string
      readonly to: string
      readonly key: string
      readonly earlier: ListElement
      readonly later: ListElement
      /** A transaction that read `earlier` before `later`, or without it. */
      readonly seenBy: string
    }
  | {
      /**
       * wr: a read of `to` ends with the element that `from` appended. rw: a read of `from` lacks the element that `to`
       * appended.
       */
      readonly kind: "wr" | "rw"
      readonly from: string
      readonly to: string
      readonly key: string
      readonly element: ListElement
    }
  | {
      /** `from` returned before `to` was called, in the same session (process) or in any session (realtime). */
      readonly kind: "process" | "realtime"
      readonly from: string
      readonly to: string
    }

type Variants<Name extends string> = Name | `${Name}-process` | `${Name}-realtime`

export type CycleName = Variants<"G0" | "G1c" | "G-single" | "G-nonadjacent" | "G2">

export interface Cycle {
  readonly name: CycleName
  /** Each step ends where the next one starts, and the last ends where the first starts. */
  readonly steps: readonly Dependency[]
  /** The ids of the transactions in the cycle, in order, followed by those of the readers that show its edges. */
  readonly operations: readonly string[]
}

/** An anomaly that a few reads show without a cycle. `operations` has the ids of the transactions that prove it. */
export type DirectAnomaly = { readonly operations: readonly string[]; readonly key: string } & (
  | {
      /**
       * A read contradicts the transaction's own earlier reads and appends: it does not equal (`whole`) or end with
       * `expected`.
       */
      readonly name: "internal"
      readonly expected: readonly ListElement[]
      readonly whole: boolean
    }
  | {
      /** A transaction read an element before appending it. */
      readonly name: "future-read"
      readonly element: ListElement
    }
  | {
      /** An element was read but never appended, or occurs twice in a read although it was appended once. */
      readonly name: "garbage-read" | "duplicate-elements"
      readonly element: ListElement
    }
  | {
      /**
       * `operations` has the reader and the writer. The writer aborted (G1a), or appended more to the key afterwards
       * (G1b).
       */
      readonly name: "G1a" | "G1b"
      readonly element: ListElement
    }
  | {
      /** `operations` has a reader, an aborted writer, and a committed writer that appended after the aborted one. */
      readonly name: "dirty-update"
      readonly aborted: ListElement
      readonly committed: ListElement
    }
  | {
      /**
       * `operations` has two readers whose lists diverge, or a reader and a writer whose appends it read out of order.
       */
      readonly name: "incompatible-order"
    }
  | {
      /**
       * `operations` has a transaction that read the key and appended `element`, one that appended `lost` in between,
       * and a reader that shows the order. If there is no reader, both writers read the same version.
       */
      readonly name: "lost-update"
      readonly element: ListElement
      readonly lost: ListElement
    }
  | {
      /**
       * `operations` has a reader and a writer. The reader saw the append of `seen` to `seenKey`, but not that of
       * `element` to `key`.
       */
      readonly name: "fractured-read"
      readonly seenKey: string
      readonly seen: ListElement
      readonly element: ListElement
    }
)

export type Anomaly = DirectAnomaly | Cycle

export type AnomalyName = Anomaly["name"]

const kinds = ["G0", "G1c", "G-single", "G-nonadjacent", "G2"] as const

/** All anomaly names, the most severe first. */
export const anomalyNames: readonly AnomalyName[] = [
  "garbage-read",
  "duplicate-elements",
  "incompatible-order",
  "G0",
  "G1a",
  "dirty-update",
  "G1b",
  "future-read",
  "G1c",
  "internal",
  "fractured-read",
  "lost-update",
  "G-single",
  "G-nonadjacent",
  "G2",
  ...kinds.map((kind) => `${kind}-process` as const),
  ...kinds.map((kind) => `${kind}-realtime` as const),
]
