/** Fixtures for dynamo.test.ts and dynamo.slow.test.ts. */
import { type Input, resolveSetup } from "#simulator/run"
import { playing } from "../play.ts"

export const { named, play } = playing("dynamo")
export const storm = named("storm")

export const quorumsOf = (input: Input) => {
  const { nodes = 0, n = 0, r = 0, w = 0 } = resolveSetup(storm, input).parameters
  return { nodes, n, r, w }
}
