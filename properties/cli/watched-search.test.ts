import { expect, it, vi } from "vitest"
import { searchDefaults } from "../../src/cli/pool/pool.ts"
import { watchedJobs } from "../../src/cli/watched-search.ts"

it.each([
  [1, 1],
  [2, 1],
  [4, 3],
  [64, 3],
])("with %i cores, a watched search starts %i workers", (cores, workers) => {
  using _ = vi.spyOn(searchDefaults, "jobs", "get").mockReturnValue(cores)
  expect(watchedJobs()).toBe(workers)
})
