/**
 * Responses against the model of a log: each position holds one write, and each write has one position. The session guarantees
 * compare positions, so this invariant is what makes them guarantees about values. It reads only calls and responses.
 */
import { formatEntry, type Version } from "#consistency"
import { type At, always, calls, returns, type Step } from "#kit"
import { timing } from "../design.ts"
import { keyName, Log } from "../protocol.ts"

/** A write, by its value: a client writes the id of its call. */
interface Write {
  readonly key: number
  readonly called: At
  rejected?: At
  /** The first response that named its position. */
  placed?: { readonly version: Version; readonly what: string; readonly at: At }
}

export const readsReturnWrittenValues = always(
  "A read returns a value that was written to its key and not rejected, with the log position of that write.",
  ({ on, check }) => {
    const writes = new Map<string, Write>()
    const byLsn = new Map<number, Write>()

    const place = (write: Write, version: Version, what: string, at: At): void => {
      write.placed ??= { version, what, at }
      if (!byLsn.has(version.lsn)) byLsn.set(version.lsn, write)
      const other = byLsn.get(version.lsn) as Write
      const earlier = other.placed ?? write.placed
      const { epoch, lsn } = earlier.version
      check(other === write && epoch === version.epoch && lsn === version.lsn, () => ({
        because: `${earlier.what}, but then ${what}`,
        reason: other === write ? "one write has two positions" : "two writes have one position",
        steps: [
          [earlier.at, earlier.what],
          [at, what],
        ],
      }))
    }

    on(calls(Log, "write", "read-own-write"), ({ id, call: { key } }, called) => void writes.set(id, { key, called }))
    on(returns(Log), ({ id, call, outcome }, at) => {
      const own = writes.get(id)
      const key = keyName(call.key)
      if (own !== undefined && outcome._tag === "refused") {
        own.rejected = at
        if (own.placed) check(false, () => `${own.placed?.what}, but then the write is rejected`, own.placed.at)
      }
      if (outcome._tag !== "ok") return
      const { wrote, saw } = outcome.value
      if (own !== undefined) {
        const what = `${at.node} writes ${key} = ${id}`
        if (wrote === undefined) check(false, () => `${what}, and the acknowledgement has no log position`)
        else place(own, wrote, `${what} as ${formatEntry(wrote)}`, at)
      }
      if (saw === undefined) {
        // A write stays acknowledged if the read that follows it times out.
        const hasTimedOut = own !== undefined && at.time - own.called.time >= timing.readDeadline - 1
        if (call._tag !== "write" && !hasTimedOut)
          check(false, () => `${at.node} reads ${key}, and the response has no value`)
        return
      }
      const what = `${at.node} reads ${key} = ${saw.value === "" ? '""' : saw.value} from ${formatEntry(saw)}`
      if (saw.value === null) return check(saw.lsn === 0, () => `${what}, but no client writes null`)
      const write = writes.get(saw.value)
      if (write === undefined) return check(false, () => `${what}, but no client wrote that value`)
      if (write.key === call.key && write.rejected === undefined) return place(write, saw, what, at)
      const steps: Step[] = [
        [write.called, `${write.called.node} writes ${keyName(write.key)} = ${saw.value}`],
        [write.rejected, "the write is rejected"],
        [at, what],
      ]
      const why = write.rejected ? "that write was rejected" : `that value was written to ${keyName(write.key)}`
      check(false, () => ({ because: `${what}, but ${why}`, steps }))
    })
  },
)
