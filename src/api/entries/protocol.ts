/**
 * Tools for protocols such as Raft: one-way messages, steps that sync before they send, designs as changes to a class, and the services
 * that every simulated node has.
 */
export {
  makeSteps,
  type NodeServices,
  type Notifier,
  notify,
  type StepLog,
  type StepSender,
  type Steps,
  type StepValue,
  type Variant,
  variant,
  withVariants,
} from "#simulator/kit"
export { Network, type Topology } from "#simulator/world"
