/**
 * Mistakes in an outline are errors where it is defined, or where a call is drawn that cannot be kept: before anything runs. Those in
 * functions that it is given show only when they are called, and are defects of the node that calls them.
 */

import * as Effect from "effect/Effect"
import { refuseCycle } from "#world"

/** What somebody got wrong who wrote a system: one line that says where, and what would be right. */
export class Mistake extends Error {}

export type Expect = (holds: boolean, mistake: string) => void

export const expectIn =
  (system: string): Expect =>
  (holds, mistake) => {
    if (!holds) throw new Mistake(`${system}: ${mistake}`)
  }

/** Expects a name to be one of those that there are. */
export const expectKnown = (expect: Expect, where: string, name: string, all: readonly string[]): void =>
  expect(
    all.includes(name),
    `${where} refers to the unknown name "${name}"; ${all.length === 0 ? "none is defined" : `valid names: ${all.join(", ")}`}`,
  )

// What functions do that requests are given to

/** What answers a request, of all that is there to. */
export const handlerOf = <Handler>(handlers: Readonly<Record<string, Handler>>, tag: string): Handler => {
  const handler = handlers[tag]
  if (typeof handler === "function") return handler
  const others = Object.keys(handlers).filter((name) => typeof handlers[name] === "function")
  const there = others.length === 0 ? "none" : others.join(", ")
  throw new Error(`no handler for "${tag}" (handlers: ${there}); add a function "${tag}"`)
}

const describeReturned = (returned: unknown): string => {
  if (returned instanceof Promise) return "a promise: write it with Effect.fn(function* () { … }), without async"
  if (typeof returned === "function") return "a function: call it"
  return returned === undefined ? "nothing: return Effect.void" : "a plain value: wrap it in Effect.succeed"
}

/** What a function has returned that handles a request, if it is an Effect. */
export const expectEffect = <Returned>(returned: Returned, tag: string): Returned => {
  if (Effect.isEffect(returned)) return returned
  throw new Error(`the handler for "${tag}" must return an Effect, but it returned ${describeReturned(returned)}`)
}

/** An error that a request does not know is a mistake, at the line where that error was made. */
export const undeclaredError = (tag: string, error: unknown): Error => {
  const { _tag: name, stack = "" } = Object(error) as { readonly _tag?: string; readonly stack?: string }
  if (name === undefined) refuseCycle(`the error of "${tag}"`, error)
  const what = name ?? JSON.stringify(error) ?? "nothing"
  const remedy = name === undefined ? "give it an `error`" : `add \`error: ${name}\``
  const mistake = new Error(`"${tag}" fails with ${what}, which its Rpc does not declare: ${remedy}`)
  const [, ...frames] = stack.split("\n    at ")
  if (frames.length > 0) mistake.stack = [mistake, ...frames].join("\n    at ")
  return mistake
}
