/** The event streams that invariants, metrics and views observe: client operations, stored values, messages, faults and restarts. */
export {
  type At,
  type CompletedOperation,
  calls,
  deliveries,
  type Events,
  exits,
  faults,
  memoryChanges,
  merge,
  type Operation,
  responses,
  returns,
  type Stored,
  sentRequests,
  starts,
  stored,
  successes,
  traceEntries,
} from "#kit"
export { collect } from "#run"
export { type Entry, Kind } from "#world"
