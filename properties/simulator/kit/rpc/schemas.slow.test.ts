/** A value of any Schema survives calls, messages, facts and the disk. */
import * as fc from "fast-check"
import { it } from "vitest"
import { runs } from "../../../support/thorough/scale.ts"
import { expectGeneratedCallsToSucceed, expectToArrive, expectToBeDrawn, typedValues } from "./schemas.fixtures.ts"

it("a value of a generated Schema arrives equal, also after a crash", () =>
  fc.assert(fc.property(typedValues, expectToArrive), { numRuns: runs(1500) }))

it("the calls that are generated for a generated Schema succeed", () =>
  fc.assert(fc.property(typedValues, expectGeneratedCallsToSucceed), { numRuns: runs(300) }))

it("a report draws a value of a generated Schema", () =>
  fc.assert(fc.asyncProperty(typedValues, expectToBeDrawn), { numRuns: runs(100) }))
