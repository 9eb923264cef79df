/** The checkers that simulated runs use: histories, the invariant interface and linearizability. */
export {
  type Completion,
  type History,
  type HistoryEntry,
  type Invocation,
  isManual,
  type Outcome,
  ok,
  operationName,
  refused,
  unknown,
} from "./history.ts"
export type {
  AwaitedKind,
  Checker,
  CheckerContext,
  FaultAssumption,
  Invariant,
  InvariantKind,
  SafetyMargin,
  Topic,
  Verdict,
  Violation,
  ViolationDetails,
} from "./invariant.ts"
export { checkLinearizable, type LinearizabilityResult } from "./linearizable/check.ts"
export { FieldChecker } from "./linearizable/fields.ts"
export { IgnoredKeyDetector } from "./linearizable/ignored-key.ts"
export { illegal, type Model, type ModelValue } from "./linearizable/model.ts"
export { keyValue } from "./linearizable/models/key-value.ts"
export { listAppend } from "./linearizable/models/list-append.ts"
export { empty, queue } from "./linearizable/models/queue.ts"
export { type CasRegisterInput, casRegister, type RegisterInput, register } from "./linearizable/models/register.ts"
export { LinearizabilityMonitor } from "./linearizable/monitor.ts"

export {
  formatEntry,
  isBefore,
  type LogPosition,
} from "./log-position.ts"
