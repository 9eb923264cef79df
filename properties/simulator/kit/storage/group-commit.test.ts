/** Group commit shares one sync between concurrent writers. */
import * as Effect from "effect/Effect"
import { describe, expect, it } from "vitest"
import { GroupCommit } from "#simulator/kit"

describe("group commit", () => {
  it("batches the records that arrive while the disk is busy, and applies them in order", async () => {
    const batches: string[][] = []
    const applied: string[] = []
    const append = (...records: readonly string[]) =>
      Effect.andThen(
        Effect.sleep(2),
        Effect.sync(() => {
          expect(applied).not.toContain(records[0])
          batches.push([...records])
        }),
      )
    const disk = new GroupCommit<string>({ append })
    const commit = (command: string) =>
      disk.commit(command, () => {
        applied.push(command)
        return `${command}!`
      })
    const results = await Effect.runPromise(Effect.forEach(["a", "b", "c", "d"], commit, { concurrency: "unbounded" }))
    expect(results).toEqual(["a!", "b!", "c!", "d!"])
    expect(applied).toEqual(["a", "b", "c", "d"])
    expect(batches).toEqual([["a"], ["b", "c", "d"]])
  })
})
