/** Simulates thousands of requests per second: queues with workers, a load generator with retry policies, and invariants for overload. */
export {
  type Cohort,
  type CohortResult,
  Cohorts,
  loadMetrics,
  occupyWorker,
  type RetryPolicy,
  recoversUnderLoad,
  type Station,
  type StationOptions,
  serveCohort,
  stations,
  type UsersOptions,
  users,
} from "#simulator/kit"
