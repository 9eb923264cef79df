/** A result is refused where anything that its runs have read is different. Shards and the queue share that check. */
import { rmSync } from "node:fs"
import { join } from "node:path"
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest"
import { writeFiles } from "../support/folders.ts"
import { skipReason } from "./work-queue/postgres.ts"
import { createProject, factorFiles, runIn, search } from "./work-queue/service.fixtures.ts"

const [there, here] = [createProject(), createProject()]
afterAll(() => {
  for (const folder of [there, here]) rmSync(folder, { recursive: true })
})

const shard = ["--runs", "3", "--jobs", "1", "--shard", "1/1", "--out"]

describe("the shard of a service", () => {
  const merge = (env = {}) => runIn(here, ["merge", join(there, "shard.json"), "--load", "system.ts"], env)
  beforeAll(() => expect(runIn(there, [...search, ...shard, "shard.json"])).toMatchObject({ code: 0 }))
  afterEach(() => writeFiles(here, factorFiles(1)))

  it("merges in a copy of the project", () => {
    expect(merge()).toMatchObject({ code: 0, err: "" })
  })

  it.each([
    ["static.ts", "different code ("],
    ["dynamic.ts", "another version of 'dynamic.ts'"],
    ["required.cjs", "another version of 'required.cjs'"],
    ["config.json", "another version of 'config.json'"],
    ["node_modules/factor/package.json", "another version of 'node_modules/factor/package.json'"],
  ] as const)("is refused after a change to %s", (file, reason) => {
    writeFiles(here, { [file]: factorFiles(2)[file] })
    expect(merge()).toEqual({ code: 3, out: "", err: expect.stringContaining(`comes from ${reason}`) })
  })

  it("is refused if a file is missing", () => {
    rmSync(join(here, "config.json"))
    expect(merge()).toMatchObject({ code: 3, err: expect.stringContaining("another version of 'config.json'") })
  })

  it("is refused if the environment changes the scripted run", () => {
    expect(merge({ FACTOR: "2" })).toMatchObject({
      code: 3,
      err: expect.stringContaining("the scripted run has another"),
    })
  })
})

it("a shard is refused if the environment changes only what follows a crash", () => {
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
  writeFiles(here, { "restarts.ts": system })
  const run = (args: readonly string[], WORD: string) => runIn(here, [...args, "--load", "restarts.ts"], { WORD })
  expect(run(["shake", "restarts", "--runs", "20", "--jobs", "1", "--shard", "1/1", "--out", "r.json"], "a").code).toBe(
    0,
  )
  expect(run(["merge", "r.json"], "a")).toMatchObject({ code: 0, err: "" })
  expect(run(["merge", "r.json"], "b")).toMatchObject({
    code: 3,
    err: expect.stringMatching(/run \d+ has another trace/),
  })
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
  writeFiles(here, { "stored.ts": system, "schema.sql": "CREATE TABLE t (id int UNIQUE)" })
  const load = ["--load", "stored.ts"]
  expect(runIn(here, ["shake", "stored", ...load, ...shard, `${kind}.json`])).toMatchObject({ code: 0 })
  expect(runIn(here, ["merge", `${kind}.json`, ...load]).err).toBe("")
  writeFiles(here, { "schema.sql": "CREATE TABLE t (id int)" })
  expect(runIn(here, ["merge", `${kind}.json`, ...load])).toMatchObject({
    code: 3,
    err: expect.stringContaining("its setup has filled"),
  })
})
