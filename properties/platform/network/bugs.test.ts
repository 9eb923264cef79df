/** Bugs that only a harsh network shows: a request that arrives after its timeout, and reads that differ from the writes. */
import { describe, expect, it } from "vitest"
import { saga } from "../../support/fixtures/node/saga.ts"
import { reportOfScript } from "./bugs.fixtures.ts"

describe("a request that arrives after its client has timed out", () => {
  const place = { _tag: "place", input: null }

  it("is never sent if the connection was not established by then", async () => {
    expect(await reportOfScript(saga, { release: "delete" }, [place], "isolate:stock@50+1500")).toBeUndefined()
  })
})
