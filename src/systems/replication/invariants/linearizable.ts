/** Each key against the model of a register. It reads only calls and responses, and ignores their log positions. */
import { LinearizabilityMonitor, type Outcome, ok, register } from "#consistency"
import { always, calls, returns, type Step } from "#kit"
import { keyName, Log } from "../protocol.ts"

export const linearizable = always(
  "Each key is linearizable: every read and write appears to take effect atomically between its call and its response.",
  ({ on, check }) => {
    const monitor = new LinearizabilityMonitor(register())
    const steps = new Map<string, Step>()
    // A `read-own-write` call is both a write and a read. Clients do not report when one ends and the other begins, so they overlap.
    on(calls(Log), ({ id, call }, at) => {
      const key = keyName(call.key)
      if (call._tag !== "write") monitor.called(`read ${id}`, at.node, at.time, { _tag: "read", key })
      if (call._tag === "read") return
      monitor.called(id, at.node, at.time, { _tag: "write", key, value: id })
      steps.set(id, [at, `${at.node} begins to write ${key} = ${id}`])
    })
    on(returns(Log), ({ id, call, outcome }, at) => {
      const key = keyName(call.key)
      const explain = (part: string, what: string, ended: Outcome): void => {
        if (ended._tag !== "unknown") steps.set(part, [at, what])
        const broken = monitor.returned(part, at.time, ended)
        if (part === id && broken === undefined) return
        check(broken === undefined, () => ({
          because: `${what}, which no order of the calls explains (${broken?.anomaly})`,
          reason: broken?.anomaly ?? "",
          steps: broken?.evidence.map(({ id }): Step => steps.get(id) ?? [undefined, ""]) ?? [],
        }))
      }
      const how = outcome._tag === "ok" ? "acknowledged" : "rejected"
      if (call._tag !== "read") explain(id, `${at.node}'s write of ${key} = ${id} is ${how}`, outcome)
      const saw = outcome._tag === "ok" ? outcome.value.saw : undefined
      if (call._tag === "write" || saw === undefined) return
      explain(`read ${id}`, `${at.node} reads ${key} = ${saw.value ?? "nothing"}`, ok(saw.value))
    })
  },
)
