/** A setup file of `npm run thorough`: it skips the tests for which the budget has no time left. */
import { beforeEach } from "vitest"
import { isPriority, isSpecification, millisLeft, millisPerFile } from "./scale.ts"

const start = performance.now()

beforeEach(({ skip, task }) => {
  if (isPriority(task.file.filepath)) return
  const hasFileLimit = !task.tags?.includes("thorough") && !isSpecification(task.file.filepath)
  const isFileOverBudget = hasFileLimit && performance.now() - start > millisPerFile
  skip(millisLeft() < 0 || isFileOverBudget, "out of time")
})
