/** A result is refused where anything that its runs have read is different. Shards and the queue share that check. */
import { rmSync } from "node:fs"
import { join } from "node:path"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { writeFiles } from "../support/folders.ts"
import { runCliInline } from "./run-cli.ts"
import { skipReason } from "./work-queue/postgres.ts"
import { createProject, enterCopy, factorFiles, runIn, search } from "./work-queue/service.fixtures.ts"

/** The project in which a process of the built command writes the shards. */
const there = createProject()
afterAll(() => rmSync(there, { recursive: true }))

const shard = ["--runs", "3", "--jobs", "1", "--shard", "1/1", "--out"]

const refusal = (reason: string) => ({ code: 3, out: "", err: [expect.stringContaining(reason)] })

describe("the shard of a service", () => {
  const merge = () => runCliInline("merge", join(there, "shard.json"), "--load", "system.ts")
  beforeAll(() => expect(runIn(there, [...search, ...shard, "shard.json"])).toMatchObject({ code: 0 }))

  it("merges in a copy of the project", async () => {
    enterCopy()
    expect(await merge()).toMatchObject({ code: 0, err: [] })
  })

  it.each([
    ["static.ts", "different code ("],
    ["dynamic.ts", "another version of 'dynamic.ts'"],
    ["required.cjs", "another version of 'required.cjs'"],
    ["config.json", "another version of 'config.json'"],
    ["node_modules/factor/package.json", "another version of 'node_modules/factor/package.json'"],
  ] as const)("is refused after a change to %s", async (file, reason) => {
    enterCopy({ [file]: factorFiles(2)[file] })
    expect(await merge()).toEqual(refusal(`comes from ${reason}`))
  })

  it("is refused if a file is missing", async () => {
    enterCopy()
    rmSync("config.json")
    expect(await merge()).toEqual(refusal("another version of 'config.json'"))
  })

  it("is refused if the environment changes the scripted run", async () => {
    enterCopy({}, { FACTOR: "2" })
    expect(await merge()).toEqual(refusal("the scripted run has another"))
  })
})

it("a shard is refused if the environment changes only what follows a crash", async () => {
  const system = `
    import { Effect } from "effect"
    import { always, defineSystem, Events } from "snowglobe"
    export const restarts = defineSystem({
      name: "restarts",
      description: "A node may fail when it restarts.",
      nodes: { server: ({ bootstrap }) => (bootstrap || word === "a" ? Effect.never : Effect.die("a bug")) },
      invariants: { any: always("It starts.", ({ on, check }) => on(Events.starts, () => check(true))) },
    })
    const word = process.env.WORD`
  writeFiles(there, { "restarts.ts": system })
  const load = ["--load", "restarts.ts"]
  const args = ["shake", "restarts", "--runs", "20", "--jobs", "1", "--shard", "1/1", "--out", "r.json", ...load]
  expect(runIn(there, args, { WORD: "a" }).code).toBe(0)
  const mergeWith = (WORD: string) => {
    enterCopy({ "restarts.ts": system }, { WORD })
    return runCliInline("merge", join(there, "r.json"), ...load)
  }
  expect(await mergeWith("a")).toMatchObject({ code: 0, err: [] })
  expect(await mergeWith("b")).toMatchObject({ code: 3, err: [expect.stringMatching(/run \d+ has another trace/)] })
})

it.skipIf(skipReason !== undefined).each([
  ["function", '(url) => void execFileSync("psql", [url, "-c", readFileSync("schema.sql", "utf8")])'],
  ["script", 'readFileSync("schema.sql", "utf8")'],
])("a shard is refused if a setup %s has filled its database differently", (kind, setup) => {
  const system = `
    import { readFileSync } from "node:fs"
    import { execFileSync } from "node:child_process"
    import { always } from "snowglobe"
    import { defineNodeSystem } from "snowglobe/node"
    import { postgres } from "snowglobe/postgres"
    const setup = ${setup}
    export const stored = defineNodeSystem({
      name: "stored",
      description: "A database has a table.",
      nodes: { db: postgres({ setup, watch: { rows: "SELECT * FROM t" } }) },
      invariants: ({ facts }) => ({ any: always("It has rows.", ({ on, check }) => on(facts("rows"), () => check(true))) }),
    })`
  const files = { "stored.ts": system, "schema.sql": "CREATE TABLE t (id int UNIQUE)" }
  writeFiles(there, files)
  const load = ["--load", "stored.ts"]
  expect(runIn(there, ["shake", "stored", ...load, ...shard, `${kind}.json`])).toMatchObject({ code: 0 })
  const mergeWith = (edits = {}) => {
    enterCopy({ ...files, ...edits })
    return runIn(".", ["merge", join(there, `${kind}.json`), ...load])
  }
  expect(mergeWith().err).toBe("")
  expect(mergeWith({ "schema.sql": "CREATE TABLE t (id int)" })).toMatchObject({
    code: 3,
    err: expect.stringContaining("its setup has filled"),
  })
})
