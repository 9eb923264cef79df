/** The slow counterpart of ordered.test.ts. */
import { describe, it } from "vitest"
import { matrix } from "#search/testing"
import { talk } from "./ordered.fixtures.ts"

describe("an ordered connection", () => {
  it("keeps order under random faults, unlike plain messages", () => matrix(talk))
})
