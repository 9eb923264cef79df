/** Tests that no board or caption of a built-in system shows debugging output. */
import { expect, it } from "vitest"
import type { Completion, Invocation } from "#simulator/consistency"
import { Kind } from "#simulator/kernel"
import { drawValues, entryFormatter, operationNamesOf, type Run } from "#simulator/run"
import { scenarios } from "#systems"
import { layOut, RunBoard } from "#ui/board"
import { seed } from "../../support/thorough/scale.ts"
import { withoutStacks } from "../../systems/play.ts"
import { fold, runUpTo } from "./frames.ts"

withoutStacks()

/** Braces, or 2 fields with their values, as in `items 6, cents 3000`. A comma before a conjunction belongs to a sentence. */
const rawRecord = /[{}]|\b(id|key|items|value) \S+, (?!and|but|although|so|which|in)[a-zA-Z]+ \d/

/** A result such as the items in a cart, which is readable without a label. */
const isListOfNames = (value: unknown): boolean =>
  Array.isArray(value) && value.every((each) => typeof each === "string")

/** The texts of a board halfway through a run and at its end, with a caption that names an operation, and the reason of each violation. */
const textsOf = (run: Run): readonly string[] => {
  const [board, { length }] = [RunBoard.of(run), run.trace]
  const violation = { name: "", at: 0, because: `${run.input.operations[0]?.id} fails` }
  const texts = [length >> 1, length].flatMap((to, nth) =>
    layOut(fold(board, run, nth * (length >> 1), to), 160, 45, nth === 0 ? { violation } : {}).marks.flatMap((mark) =>
      mark.kind === "text" ? mark.text : [],
    ),
  )
  return [...texts, ...board.withNames(run.invariants.flatMap((each) => each.violation?.because ?? []))]
}

it.for(scenarios)("$name shows no raw record and no generated id", (scenario) => {
  const { format, summarize } = scenario.system
  const generated = scenario.name.endsWith("/storm") ? drawValues(scenario.inputs, { seed, numRuns: 1 }) : []
  for (const input of [scenario.script(1), ...generated]) {
    const run = runUpTo(scenario, input, 2000)
    const [texts, names] = [textsOf(run), operationNamesOf(input)]
    expect(texts.filter((text) => rawRecord.test(text))).toEqual([])
    expect(texts.flatMap((text) => text.split(/\W+/)).filter((word) => Object.hasOwn(names, word))).toEqual([])

    // The line of a request by hand shows its call and its result in full, so both need a label if they are records.
    const { parameters } = run.setup
    const hop = entryFormatter({ scenario, input, world: { nodes: run.nodeInfos }, trace: run.trace }, "summarize")
    const raw = new Set<string>()
    for (const entry of run.trace) {
      if (entry.kind === Kind.deliver && /[{}]/.test(hop(entry))) raw.add(hop(entry))
      if (entry.kind !== Kind.return) continue
      const { id, call, outcome } = entry.value as Completion & Invocation
      if (!input.operations.some((each) => each.id === id)) continue
      const needsLabel = outcome._tag === "ok" && !isListOfNames(outcome.value)
      for (const [value, of] of needsLabel ? [[call], [outcome, call]] : [[call]])
        if (format(value, of, parameters) !== summarize(value, of, parameters)) raw.add(format(value, of, parameters))
    }
    expect([...raw].slice(0, 4)).toEqual([])
  }
})
