/** The slow counterpart of wal.test.ts. */
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { writeRecord } from "../../../../src/simulator/kit/storage/record-format.ts"
import { sectorBytes } from "../../../../src/simulator/world/disk/page-cache.ts"
import { entry, findViolation, Machine, script, scriptWithMisdirects } from "./wal.fixtures.ts"

const range = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, nth) => from + nth)

/** The records of entries with values of these lengths, as one write that starts at the LSN `first`. */
const batchOf = (first: number, lengths: readonly number[]): Uint8Array =>
  Uint8Array.from(lengths.flatMap((length, nth) => [...writeRecord(entry(first + nth, "x".repeat(length)), first - 1)]))

/** Recovers a log whose only segment has these bytes. */
const recover = (machine: Machine, bytes: Uint8Array) => {
  machine.get(Effect.flatMap(FileSystem.FileSystem, (fs) => fs.writeFile("/wal/00000001.seg", bytes)))
  return machine.get(machine.open()).recovered
}

describe("the log", () => {
  it("recovers a prefix with all synced entries after any sequence of power losses", async () => {
    await fc.assert(
      fc.property(script, (steps) => {
        expect(findViolation(steps)).toBe(undefined)
      }),
      { numRuns: 400 },
    )
  })

  it("recovers all synced entries or reports damage, after any sequence of misdirected writes and power losses", async () => {
    await fc.assert(
      fc.property(scriptWithMisdirects, (steps) => {
        expect(findViolation(steps)).toBe(undefined)
      }),
      { numRuns: 400 },
    )
  })

  // A random tear rarely hits the few bytes that matter, so this test tries them all. The first record ends `overhang`
  // bytes after a sector boundary, and the misdirected write lands around its start or its end.
  it.for(range(-14, 4))(
    "recovers all synced entries or reports damage, wherever a misdirected write is torn (overhang %i)",
    async (overhang) => {
      const machine = new Machine()
      machine.grow([])
      const boundary = sectorBytes + overhang
      const landings = [0, 1, ...range(boundary - 14, boundary + 15)]
      const lengths = (minLength: number) => fc.array(fc.nat(700), { minLength, maxLength: 2 })
      await fc.assert(
        fc.property(lengths(0), lengths(1), fc.nat(), (later, misdirected, lateTear) => {
          const synced = [boundary - batchOf(1, [0]).length, ...later]
          const [intact, stray] = [batchOf(1, synced), batchOf(synced.length + 1, misdirected)]
          for (const at of landings) {
            // A power loss keeps the first bytes of the write, or only its later sectors.
            const tears = [...range(1, 18), lateTear % stray.length, stray.length].map((to) => [0, to] as const)
            for (const [from, to] of [...tears, [sectorBytes - (at % sectorBytes), stray.length] as const]) {
              const bytes = intact.slice()
              const kept = stray.subarray(from, Math.min(to, Math.max(0, intact.length - at)))
              if (kept.length > 0) bytes.set(kept, at + from)
              const { entries, tail } = recover(machine, bytes)
              if (tail !== "damaged") expect(entries, `bytes ${from} to ${to} at ${at}`).toHaveLength(synced.length)
            }
          }
        }),
        { numRuns: 3, examples: [[[], [600], 0]] },
      )
    },
  )
})
