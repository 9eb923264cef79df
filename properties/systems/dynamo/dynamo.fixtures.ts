/** Fixtures for dynamo.test.ts and dynamo.slow.test.ts. */
import { type Input, resolveParts } from "#simulator/run"
import { playing } from "../play.ts"

export const { named, play } = playing("dynamo")
export const storm = named("storm")

export const quorumsOf = (input: Input) => {
  const { nodes = 0, n = 0, r = 0, w = 0 } = resolveParts(storm, input)[0]?.parameters ?? {}
  return { nodes, n, r, w }
}
