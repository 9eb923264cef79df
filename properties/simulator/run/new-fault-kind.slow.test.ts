/** A kind of fault that is added to the table leaves the random runs that do not have it unchanged. */
import { afterEach, describe, expect, it } from "vitest"
import { drawValues, faultsOverBudget, type Input, resolveSetup, type Scenario, storm } from "#simulator/run"
import { allKinds, type FaultKind, faultKinds } from "#simulator/world"
import { scenarios } from "#systems"

const scenario = scenarios.find(({ name }) => name === "replication/storm") as Scenario
const draw = (excluded: readonly FaultKind[] = []) =>
  drawValues(storm({ ...scenario, faultLimits: { excluded, isExplicit: false } }), { seed: 3, numRuns: 100 })

const original = [...allKinds]

/** Adds a copy of a row under a new name, at the start of the table. */
const addCopyOf = (kind: FaultKind): FaultKind => {
  const name = `new-${kind}` as FaultKind
  Object.assign(faultKinds, { [name]: faultKinds[kind] })
  allKinds.unshift(name)
  return name
}

afterEach(() => {
  for (const name of allKinds.splice(0, allKinds.length - original.length)) Reflect.deleteProperty(faultKinds, name)
})

const countOf = (kind: FaultKind, inputs: readonly Input[]) =>
  inputs.flatMap(({ faults }) => faults).filter((fault) => fault.kind === kind).length

describe("a new kind of fault", () => {
  it("is drawn about as often as a kind of weight 1, and changes only the runs that have it", () => {
    let before = draw()
    let [ofAdded, ofOriginal] = [0, 0]
    for (const kind of ["cut", "stop"] as const) {
      const added = addCopyOf(kind)
      const after = draw()
      for (const [nth, input] of after.entries()) if (countOf(added, [input]) === 0) expect(input).toEqual(before[nth])
      ofAdded += countOf(added, after)
      ofOriginal += countOf(kind, after)
      before = after
    }
    expect(ofAdded).toBeGreaterThan(ofOriginal / 2)
    expect(ofAdded).toBeLessThan(ofOriginal * 2)
  })

  it("is drawn if all older kinds are excluded", () => {
    const added = [addCopyOf("cut"), addCopyOf("stop")]
    expect(new Set(draw(original).flatMap(({ faults }) => faults.map(({ kind }) => kind)))).toEqual(new Set(added))
  })

  it("counts against the fault budget by its row, and not by its name", () => {
    const inputs = draw()
    const copies = new Map(original.map((kind) => [kind, addCopyOf(kind)]))
    const excess = inputs.map((input) => {
      const renamed = input.faults.map((fault) => ({ ...fault, kind: copies.get(fault.kind) as FaultKind }))
      const setup = resolveSetup(scenario, input)
      const [old, copied] = [input.faults, renamed].map((faults) =>
        faultsOverBudget(setup, faults, input.calmAt)
          .get("absence")
          ?.map(({ id }) => id),
      )
      expect(copied).toEqual(old)
      return old
    })
    expect(excess.filter(Boolean).length).toBeGreaterThan(10)
  })
})
