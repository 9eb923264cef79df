/** The words of replication's calls in reports and on the board. */
import { expect, it } from "vitest"
import { allLabels } from "../../../src/systems/replication/view/labels.ts"

it.each([
  [[], "make all nodes members"],
  [[0, 2], "make all nodes members but n1 and n3"],
  [[0, 0], "make all nodes members but n1"],
])("a change of members with the learners %j names each of them once", (learners, label) => {
  expect(allLabels.flatMap((labelOf) => labelOf({ _tag: "change-members", learners }) ?? [])).toEqual([label])
})
