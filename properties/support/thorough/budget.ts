/** A setup file of `npm run thorough`: it skips the tests for which the budget has no time left. */
import { beforeEach } from "vitest"
import { isPriority, millisLeft, millisPerFile } from "./scale.ts"

const start = performance.now()

beforeEach(({ skip, task }) => {
  if (isPriority(task.file.filepath)) return
  const isFileOverBudget = performance.now() - start > millisPerFile && !task.tags?.includes("thorough")
  skip(millisLeft() < 0 || isFileOverBudget, "out of time")
})
