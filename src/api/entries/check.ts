/** Checks histories for linearizability. */
export {
  checkLinearizable,
  type History,
  type HistoryEntry,
  type LinearizabilityResult,
} from "#simulator/consistency"
