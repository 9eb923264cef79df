/** Services of which each answer can be judged by itself or beside the others: unique ids, and echoes. */
import { type Recorded, sayAnswer, sayValue, type Value } from "#consistency"
import { answerOf, type Breach, isOk, nameOf, type Tally } from "./tally.ts"

export interface GenerateInput {
  readonly _tag: "generate"
}

export const uniqueIds: Tally<GenerateInput> = {
  promise: "no id is given twice",
  say: ({ outcome }) => sayAnswer("generate", outcome, outcome._tag === "ok" ? sayValue(outcome.value) : undefined),
  judge: (history) => {
    const answered = history.filter(isOk)
    const givenTo = new Map<unknown, Recorded>()
    const breaches: Breach[] = []
    for (const operation of answered) {
      const id = answerOf(operation)
      const before = givenTo.get(id)
      if (before === undefined) givenTo.set(id, operation)
      else {
        const because = [`${nameOf(before)} was given ${sayValue(id)}.`, `${nameOf(operation)} was given it too.`]
        breaches.push({ name: "duplicate id", operations: [before, operation], because })
      }
    }
    return { exercised: answered.length, breaches }
  },
}

export interface EchoInput {
  readonly _tag: "echo"
  readonly value: Value
}

export const echoes: Tally<EchoInput> = {
  promise: "everybody is answered what they said",
  say: ({ input, outcome }) =>
    sayAnswer(`echo ${sayValue(input.value)}`, outcome, outcome._tag === "ok" ? sayValue(outcome.value) : undefined),
  judge: (history) => {
    const answered = history.filter(isOk)
    const wrong = answered.filter((operation) => answerOf(operation) !== operation.input.value)
    return {
      exercised: answered.length,
      breaches: wrong.map((operation) => ({
        name: "wrong echo",
        operations: [operation],
        because: [
          `${nameOf(operation)} said ${sayValue(operation.input.value)}.`,
          `It was answered ${sayValue(answerOf(operation))}.`,
        ],
      })),
    }
  },
}
