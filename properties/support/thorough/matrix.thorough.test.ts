/** Every row of every system's matrix, as `snowglobe matrix SYSTEM --seed 1` checks it. */
import { describe, it } from "vitest"
import { defaultMatrixRuns, matrixRowsOf } from "#search"
import { expectAsDeclared, systems } from "../../systems/design-checks.ts"

for (const { name, system, storm } of systems)
  describe(`the matrix of ${name}`, () => {
    it.for(matrixRowsOf(system))("is as declared with $design", (row) =>
      expectAsDeclared(storm, row, defaultMatrixRuns),
    )
  })
