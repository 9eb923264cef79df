/**
 * The file in which a worker keeps the input that it executes. A strategy changes that input with each fault and call, but the parent
 * needs it only if the run never ends. With a message for each change, the parent would decode them all.
 */
import { fstatSync, readSync, writeSync } from "node:fs"
import { deserialize, serialize } from "node:v8"
import * as Result from "effect/Result"
import type { Input } from "#simulator/run"

type Saved = readonly [run: number, input: Input]

/** Overwrites the start of the file, and returns whether that has succeeded. The format marks its own end, and unlike JSON it keeps -0. */
export const writeInput = (descriptor: number, ...saved: Saved): boolean => {
  const bytes = serialize(saved)
  return Result.getOrUndefined(Result.try(() => writeSync(descriptor, bytes, 0, bytes.length, 0))) === bytes.length
}

/** The latest input of a run, if the worker has written one. */
export const readInput = (descriptor: number, run: number): Input | undefined => {
  const bytes = Buffer.alloc(fstatSync(descriptor).size)
  readSync(descriptor, bytes, 0, bytes.length, 0)
  const [savedRun, input] = Result.getOrUndefined(Result.try((): Saved => deserialize(bytes))) ?? []
  return savedRun === run ? input : undefined
}
