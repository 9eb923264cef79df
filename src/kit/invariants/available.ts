/** Availability without faults: the invariant that fails when a system never responds, or rejects every call. */
import * as Duration from "effect/Duration"
import type * as Rpc from "effect/rpc/Rpc"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import type { Returned } from "#consistency"
import { type Fault, faultShape, Kind } from "#world"
import { type At, type CompletedOperation, calls, returns, traceEntries } from "./events.ts"
import { always, type InvariantSpec, type Watch } from "./invariant.ts"

/** The options of `Invariant.available`. A plain number is a duration in milliseconds. */
export interface AvailableOptions<R extends Rpc.Any> {
  /** How long the system may take to recover from a fault and its aftermath. Without it, only the calls before the first fault are checked. */
  readonly recovery?: Duration.Input
  /** How long the nodes may take to start. Calls that begin earlier are not checked. The default is 0. */
  readonly startup?: Duration.Input
  /** Whether a call may fail although nothing is wrong, for example because it withdraws more than an account has. */
  readonly mayFail?: (operation: CompletedOperation<R>, context: Pick<Watch, "design" | "parameters">) => boolean
}

/**
 * Every call succeeds unless a fault interferes. A safety invariant alone holds for a system that does nothing, so most
 * systems need this one too. It checks calls when they return; use `leadsTo` as well if clients have no deadline.
 *
 * @example
 * const available = Invariant.available("Without faults, every call succeeds.", Register, { recovery: "2 seconds" })
 */
export const available = <R extends Rpc.Any>(
  description: string,
  group: RpcGroup.RpcGroup<R>,
  { recovery = Duration.infinity, startup = 0, mayFail = () => false }: AvailableOptions<R> = {},
): InvariantSpec =>
  always(description, ({ on, check, aftermath, design, parameters }) => {
    const recoveryMillis = Duration.toMillis(recovery)
    const inForce = new Set<number>()
    let recoveredAt = Duration.toMillis(startup)
    /** The calls in progress that began in a healthy system, and that no fault has overlapped since. */
    const undisturbed = new Map<string, At>()
    on(traceEntries(Kind.fault, Kind.heal), ({ kind, n, value }, { time }) => {
      if (kind === Kind.heal) inForce.delete(n)
      else if (!faultShape((value as Fault).kind).instant) inForce.add(n)
      recoveredAt = Math.max(recoveredAt, time + aftermath(value as Fault) + recoveryMillis)
      undisturbed.clear()
    })
    // When the faults stop, the nodes that are not in the input's `core` go down permanently. The trace has no fault entry
    // for that.
    let haveFaultsStopped = false
    on(traceEntries(Kind.calm, Kind.crash), ({ kind }) => {
      if (kind === Kind.calm) haveFaultsStopped = true
      else if (haveFaultsStopped) {
        recoveredAt = Number.POSITIVE_INFINITY
        undisturbed.clear()
      }
    })
    on(calls(group), ({ id }, at) => {
      if (inForce.size === 0 && at.time >= recoveredAt) undisturbed.set(id, at)
    })
    on(returns(group), (operation, at) => {
      const { id, call, outcome } = operation as Returned & { readonly call: { readonly _tag: string } }
      const began = undisturbed.get(id)
      undisturbed.delete(id)
      if (began === undefined || (outcome._tag !== "ok" && mayFail(operation, { design, parameters }))) return
      check(outcome._tag === "ok", () => {
        const why = outcome._tag === "ok" ? "" : outcome.reason
        return {
          because: `the ${call._tag} call of ${at.node} fails although no fault interferes: ${why}`,
          reason: `${call._tag} fails`,
          steps: [
            [began, `${at.node} calls ${call._tag}`],
            [at, `the call fails: ${why}`],
          ],
        }
      })
    })
  })
