/** The event streams that invariants, metrics and views observe: client operations, stored values, messages, faults and restarts. */
export {
  type ClientOperation,
  type CompletedOperation,
  calls,
  deliveries,
  type EventOrigin,
  type Events,
  exits,
  faults,
  memoryChanges,
  merge,
  responses,
  returns,
  type StoredValue,
  sentRequests,
  starts,
  stored,
  successes,
  traceEntries,
} from "#kit"
export { collect } from "#run"
export { type Entry, Kind } from "#world"
