/** Sequential models for `Invariant.linearizable` and `checkLinearizable`, and the outcomes of operations. */
export {
  casRegister,
  empty,
  illegal,
  keyValue,
  listAppend,
  type Model,
  type Outcome,
  ok,
  queue,
  refused,
  register,
  unknown,
} from "#simulator/consistency"
