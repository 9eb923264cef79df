/** The terminal UI gets the call that changes the members, or a tagged refusal with the reason. */
import { expect, it } from "vitest"
import { Refused } from "#simulator/kit"
import { replication } from "#systems/replication"
import { membership } from "../../../src/systems/ring/membership.ts"

const size = { shards: 3, spare: 1 }

it("returns a call for a possible change", () => {
  expect(membership.changeTo(["s1", "s3"], size, {})).toEqual({ _tag: "resize", shards: 2, without: ["s2"] })
})

it.each([
  ["The last shard cannot leave", membership.changeTo([], size, {})],
  ["Only the last shard can change", membership.changeTo(["s1", "s3"], size, { placement: "jump" })],
  ["The cluster needs 3 members", replication.manual?.membership?.changeTo(["n1"], { nodes: 3 } as never, {})],
])("refuses an impossible change: %s", (reason, result) => {
  expect(result).toBeInstanceOf(Refused)
  expect(result).toMatchObject({ reason: expect.stringContaining(reason) })
})
