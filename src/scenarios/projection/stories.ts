/** What the stories of the event store are made of. */
import { defaultStormOptions, partOf, type StoryCall } from "#run"
import { projection } from "#systems"

export { defineStory, every } from "#run"

/** A store of events and those who follow it, different from the usual one where it is said. */
export const part = partOf(projection)

type Call = { readonly _tag: string } & Readonly<Record<string, unknown>>
type Asked = StoryCall<Call>

export const add = (
  at: number,
  client: number,
  payment: number,
  more: Readonly<Record<string, unknown>> = {},
): Asked => ({
  at,
  client,
  call: { _tag: "add", payment, product: 0, euros: 5, build: 2, currency: "EUR", ...more },
})

/** Any other call. */
export const ask = (at: number, client: number, call: Call): Asked => ({ at, client, call })

/** Of what such stories are shaken with: who takes part and how slow they are is what they are about. */
export const storms = { ...defaultStormOptions, millis: 3000, operations: 60, parameters: ["clients"] } as const
