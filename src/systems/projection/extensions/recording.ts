/** The algorithm records no facts. These subclasses record its work in the trace, for the invariants and the board. */
import * as Effect from "effect/Effect"
import type { Host } from "../algorithm/config.ts"
import { EventStore } from "../algorithm/event-store.ts"
import type { Append, ViewRecord } from "../algorithm/messages.ts"
import type { Event } from "../algorithm/payments.ts"
import { Projector } from "../algorithm/projector.ts"
import type { Consumer, Subscription } from "../algorithm/subscription.ts"

export class RecordingStore extends EventStore {
  /** Whether the store is replaying its journal, whose events are not new. */
  isReplaying = false

  override recover(): void {
    this.isReplaying = true
    super.recover()
    this.isReplaying = false
    const restored = this.events.map((event) => ({ _tag: "EventAppended", event }) as const)
    this.host.record({ _tag: "Reloaded", part: "store", restored })
  }

  override tryAppend(append: Append) {
    if (this.isReplaying) return super.tryAppend(append)
    const { stream, request, expected, body } = append
    const { duplicateOf, version } = this.load(stream, request)
    const result = super.tryAppend(append)
    if (duplicateOf > 0) this.host.record({ _tag: "Deduplicated", request, body, position: duplicateOf })
    if (typeof result !== "number") this.host.record({ _tag: "Conflicted", request, expected, version })
    return result
  }

  override addToLog(event: Event): void {
    super.addToLog(event)
    if (!this.isReplaying) this.onAppended(event)
  }

  /** Runs atomically with each append, but not during recovery. */
  onAppended(event: Event): void {
    this.host.record({ _tag: "EventAppended", event })
  }
}

/** Records changed rows as soon as they are durable, whichever method has written them. */
export class RecordingProjector extends Projector {
  readonly name: string

  constructor(host: Host<ViewRecord>, subscribe: (consumer: Consumer) => Subscription) {
    const view = `p${host.index + 1}`
    const recordRows = ({ changes }: ViewRecord) => {
      if (changes) host.record({ _tag: "EventApplied", view, position: changes.position, changes: changes.rows })
    }
    const append = (record: ViewRecord) => Effect.map(host.journal.append(record), () => recordRows(record))
    super({ ...host, journal: { restored: host.journal.restored, append } }, subscribe)
    this.name = view
  }

  onDuplicate(event: Event): void {
    this.host.record({ _tag: "DuplicateDropped", event })
  }
}
