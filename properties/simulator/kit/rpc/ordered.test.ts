/** Tests that ordered connections deliver in FIFO order under network faults, and that plain messages do not. */
import { describe, expect, it } from "vitest"
import { entryFormatter } from "#simulator/run"
import { Kind } from "#simulator/world"
import { runScript, type Script } from "../helpers.ts"
import { type Received, type TimedOut, talk } from "./ordered.fixtures.ts"

/** The deliveries and timeouts, each with its time in milliseconds. */
const deliveryLog = (script: Script): readonly string[] =>
  [...runScript(talk, script).trace].flatMap(({ kind, at, value }) => {
    if (kind !== Kind.fact) return []
    const { _tag, n } = value as typeof Received.Type | typeof TimedOut.Type
    return [`${Math.floor(at / 1000)} ${_tag} ${n}`]
  })

const counts = (to: number) => ({ _tag: "count", to })

describe("an ordered connection", () => {
  it("retransmits a lost message and delays later ones", () => {
    const received = deliveryLog({ calls: [[100, counts(3)]], faults: "cut:mouth->ear@50+100" })
    expect(received).toEqual([
      "300 TimedOut 1",
      "300 TimedOut 2",
      "300 TimedOut 3",
      "302 Received 1",
      "302 Received 2",
      "302 Received 3",
    ])
  })

  it("does not promise in the trace to retransmit a message, because the connection may end first", () => {
    const result = runScript(talk, { calls: [[100, counts(1)]], faults: "cut:mouth->ear@50+100,crash:mouth@120+20" })
    const held = [...result.trace].filter(({ kind }) => kind === Kind.hold).map(entryFormatter(result))
    expect(held).toEqual([expect.stringMatching(/, queued for retransmission$/)])
  })

  it("breaks on a crash, and reconnects after all pending requests have timed out", () => {
    const calls = [
      [100, counts(2)],
      [150, counts(2), "c2"],
      [400, counts(2)],
    ] as const
    const received = deliveryLog({ calls, faults: "crash:ear@101+20" })
    expect(received).toEqual([
      "300 TimedOut 1",
      "300 TimedOut 2",
      // The node has restarted by now, but these messages fail too. Delivering them would hide the loss of the earlier
      // ones.
      "351 TimedOut 1",
      "351 TimedOut 2",
      "402 Received 1",
      "402 Received 2",
    ])
  })
})
