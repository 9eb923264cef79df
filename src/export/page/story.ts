/** What a page holds of a run: its input, and not what came of it. */
import type { Input, Scenario } from "#run"

export interface Sent {
  /** Without the operations that its seed tells anyway. */
  readonly input: Omit<Input, "operations"> & Partial<Pick<Input, "operations">>
  /** The instant at which its film begins, in microseconds. */
  readonly from: number
  /** The invariants that it is about. */
  readonly about: readonly string[]
  /** The files that a command line must load for it. */
  readonly load: readonly string[]
  /** The lesson that asks about it, where there is one. */
  readonly lesson?: Taught
}

export interface Taught {
  readonly title: string
  readonly number: number
  /** The page of the next one. */
  readonly next?: string | undefined
}

/** An input without its operations, where these are as its seed tells them. They are compared as they are written down. */
export const shortened = (scenario: Scenario, input: Input): Sent["input"] => {
  const { operations, ...rest } = input
  const told = scenario.story(input.seed).operations
  return JSON.stringify(told) === JSON.stringify(operations) ? rest : input
}

export const inputOf = (scenario: Scenario, { input }: Sent): Input => ({
  ...input,
  operations: input.operations ?? scenario.story(input.seed).operations,
})

/** JSON as it may stand in a script of a page. */
export const inScript = (value: unknown): string => JSON.stringify(value).replaceAll("<", "\\u003c")
