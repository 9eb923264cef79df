/** Linearizability, judged while a run goes on: it is broken by the answer that no order explains any more. */
import type * as Rpc from "effect/rpc/Rpc"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import { LinearizabilityMonitor, type Model, type Outcome, unknown } from "#consistency"
import { type At, calls, type Ended, returns } from "./events.ts"
import { always, type Unnamed, type Watch } from "./invariant.ts"

/** An operation in the words of a model. */
export interface Modelled<Input, Output> {
  readonly input: Input
  readonly outcome: Outcome<Output>
}

/**
 * Operations seem to happen one after the other, each between its call and its return (Herlihy and Wing, 1990). Where the
 * requests are not the model's own, `read` puts an operation in its words, or leaves it out; it is asked when the operation is
 * called (its outcome is unknown then) and when it returns.
 */
export const linearizable = <R extends Rpc.Any, State, Input, Output>(
  model: Model<State, Input, Output>,
  group: RpcGroup.RpcGroup<R>,
  read: (operation: Ended<R>, parameters: Watch["parameters"]) => Modelled<Input, Output> | undefined = ({
    call,
    outcome,
  }) => ({
    input: call as Input,
    outcome: outcome as Outcome<Output>,
  }),
): Unnamed =>
  always(
    `The ${model.name} is linearizable: each operation appears to take effect atomically between its call and its return.`,
    ({ on, check, parameters }) => {
      const monitor = new LinearizabilityMonitor(model)
      const ended = new Map<string, At>()
      on(calls(group), ({ id, call }, { node, time }) => {
        const operation = read({ id, call, outcome: unknown("it has not returned") } as unknown as Ended<R>, parameters)
        if (operation !== undefined) monitor.called(id, node, time, operation.input)
      })
      on(returns(group), (returned, at) => {
        const operation = read(returned, parameters)
        if (operation === undefined) return
        const { id } = returned as { readonly id: string }
        ended.set(id, at)
        const broken = monitor.returned(id, at.time, operation.outcome)
        if (operation.outcome._tag === "ok")
          check(broken === undefined, () => ({
            because: `${broken?.anomaly}: no order of the calls explains "${model.format(operation.input, operation.outcome)}" of ${at.node}`,
            reason: `${broken?.anomaly}`,
            steps: (broken?.evidence ?? []).map(({ id, process, input, outcome }) => [
              ended.get(id),
              `${process}: ${model.format(input, outcome)} (${id})`,
            ]),
          }))
      })
    },
  )
