/**
 * `snowglobe check`: verdicts and exit codes, text and JSON output, and one-line errors for invalid files. Tests of standard input, pipes and
 * memory start the built binary.
 */
import { execFileSync, spawn } from "node:child_process"
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, truncateSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { dirname, join } from "node:path"
import { fileURLToPath } from "node:url"
import { gzipSync } from "node:zlib"
import { afterAll, describe, expect, it } from "vitest"
import { runCli } from "../run-cli.ts"

const folder = mkdtempSync(join(tmpdir(), "snowglobe-check-"))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

let files = 0
/** Writes a temporary file and returns its path. */
const fileOf = (content: string | Uint8Array): string => {
  const path = join(folder, `history-${++files}`)
  writeFileSync(path, content)
  return path
}

const checkJson = async (...args: readonly string[]) => {
  const answer = await runCli(...args, "--json")
  expect(answer.err).toEqual([])
  expect(answer.out.split("\n")).toHaveLength(1)
  return { ...answer, json: JSON.parse(answer.out) }
}

const lines = (...events: readonly object[]): string => events.map((event) => `${JSON.stringify(event)}\n`).join("")
const called = (process: string, f: string, more: object = {}) => ({ process, type: "invoke", f, ...more })
const returned = (process: string, more: object = {}) => ({ process, type: "ok", ...more })

/** c2 reads a value that was overwritten before its read began. c1 still reads its own write. */
const stale = lines(
  called("c1", "write", { value: 1 }),
  returned("c1"),
  called("c1", "write", { value: 2 }),
  returned("c1"),
  called("c2", "read"),
  returned("c2", { value: 1 }),
  called("c1", "read"),
  returned("c1", { value: 2 }),
)
const fresh = stale.replace(
  '"value":1}\n{"process":"c1","type":"invoke","f":"read"',
  '"value":2}\n{"process":"c1","type":"invoke","f":"read"',
)
const skewed = lines(
  called("c1", "txn", {
    value: [
      ["append", "x", 1],
      ["r", "y", null],
    ],
  }),
  called("c2", "txn", {
    value: [
      ["append", "y", 1],
      ["r", "x", null],
    ],
  }),
  returned("c1", {
    value: [
      ["append", "x", 1],
      ["r", "y", []],
    ],
  }),
  returned("c2", {
    value: [
      ["append", "y", 1],
      ["r", "x", []],
    ],
  }),
  called("c1", "txn", { value: [["append", "z", 1]] }),
  returned("c1", { value: [["append", "z", 1]] }),
)
const undecidable = lines(
  called("c1", "txn", { value: [["append", "x", 1]] }),
  returned("c1", { value: [["append", "x", 1]] }),
)

describe("invalid input gives a one-line error and exit code 3", () => {
  const big = join(folder, "big")
  writeFileSync(big, "")
  truncateSync(big, 200 * 1024 * 1024)
  const emptyFolder = join(folder, "empty")
  mkdirSync(emptyFolder)

  it.each<readonly [args: readonly string[], message: string]>([
    [["check"], "missing argument <file>"],
    [["check", join(folder, "missing")], "there is no such file"],
    [["check", emptyFolder], "the directory contains no history"],
    [["check", join(fileOf(stale), "below")], "part of its path is not a directory"],
    [["check", big], "line 1: this line has more than 67108864 characters, and no more are read"],
    [["check", fileOf("")], "there is nothing in it"],
    [["check", fileOf(new Uint8Array([0xff, 0xfe, 0x5b, 0x00]))], "it is not text in UTF-8"],
    [["check", fileOf(new Uint8Array([0x22, 0xed, 0xa0, 0x80, 0x22]))], "it is not text in UTF-8"],
    [["check", fileOf("\u0000\u0000")], "line 1: this is no history"],
    [["check", fileOf("[{:process \u001b[31m}]")], "line 1: '\\u{1b}' is no EDN"],
    [["check", fileOf("[".repeat(100_000))], "line 1: more than 500 forms are nested here"],
    [["check", fileOf(stale.slice(0, -10))], 'line 8: \'{"process":"c1","type":"ok","\''],
    [
      ["check", fileOf(lines(called("c1", "read"), called("c1", "read")))],
      "line 2: process 'c1' invokes again, but what it invoked on line 1 has not ended",
    ],
    [["check", fileOf(lines(called("c1", "pop")))], "line 1: no model has the operation 'pop'"],
    [["check", fileOf(stale), "--model", "mutex"], "line 1: mutex has no operation 'write'; it has acquire, release"],
    [["check", fileOf(stale), "--model", "stack"], "unknown model 'stack'; there are register, cas-register"],
    [["check", fileOf(stale), "--model", "queue:1"], "queue takes no initial value"],
    [["check", fileOf(stale), "--model", ""], "unknown model ''; there are register"],
    [
      ["check", fileOf(stale), "--level", "serializable"],
      "--level applies only to transactions, but this is a register history",
    ],
    [["check", fileOf(skewed), "--level", "serialisable"], "unknown level 'serialisable'; did you mean serializable?"],
    [["chek", fileOf(stale)], "unknown command 'chek'; did you mean check?"],
  ])("%j", { tags: "slow" }, async (args, message) => {
    const { code, out, err } = await runCli(...args)
    expect(err).toHaveLength(1)
    expect(err[0]).toContain(message)
    expect(err[0]).toMatch(/^snowglobe: \P{Cc}*$/u)
    expect({ code, out }).toEqual({ code: 3, out: "" })
  })
})

describe("a verdict", () => {
  it("sets the exit code: 0 for holds, 1 for violated, 2 for unknown", async () => {
    expect((await runCli("check", fileOf(fresh))).code).toBe(0)
    expect((await runCli("check", fileOf(stale))).code).toBe(1)
    expect((await runCli("check", fileOf(undecidable))).code).toBe(2)
  })

  it("on linearizability has a short proof, and lists the weaker models that still hold", async () => {
    const { code, json } = await checkJson("check", fileOf(stale))
    expect(code).toBe(1)
    expect(json).toMatchObject({
      notation: "JSON Lines",
      model: "register",
      engine: "linearizable",
      operations: 4,
      verdict: "violated",
      anomaly: expect.any(String),
    })
    expect(json.evidence.map(({ id }: { readonly id: string }) => id)).toEqual(
      expect.arrayContaining(["line 3", "line 5"]),
    )
    expect(json.evidence.length).toBeLessThanOrEqual(4)
    expect(json.ladder).toContainEqual({ name: "linearizable", verdict: "violated" })
    expect(json.ladder).toContainEqual({ name: "sequential", verdict: "holds" })
    expect((await checkJson("check", fileOf(fresh))).json).toMatchObject({
      verdict: "holds",
      anomaly: null,
      evidence: [],
    })
  })

  it("on transactions depends on the isolation level", async () => {
    const strict = await checkJson("check", fileOf(skewed))
    expect(strict).toMatchObject({ code: 1, json: { model: "list-append", engine: "transactions", anomaly: "G2" } })
    expect(strict.json).toMatchObject({ level: "strict-serializable", operations: 3 })
    expect(strict.json.evidence.map(({ id }: { readonly id: string }) => id)).toEqual(["line 1", "line 2"])
    expect(strict.json.ladder).toContainEqual({ name: "snapshot-isolation", verdict: "holds" })
    expect(await checkJson("check", fileOf(skewed), "--level", "serializable")).toMatchObject({ code: 1 })
    expect(await checkJson("check", fileOf(skewed), "--level", "snapshot-isolation")).toMatchObject({
      code: 0,
      json: { anomaly: null },
    })
  })

  it("has evidence in JSON that refers to the lines of the file", async () => {
    const open = lines(called("c1", "write", { value: 1 }), called("c2", "read"), returned("c2", { value: 2 }))
    const { json } = await checkJson("check", fileOf(open))
    expect(Object.keys(json)).toEqual([
      "notation",
      "model",
      "initial",
      "operations",
      "engine",
      "verdict",
      "anomaly",
      "evidence",
      "ladder",
      "explanation",
      "otherwise",
    ])
    expect(json.evidence).toEqual([
      {
        id: "line 2",
        process: "c2",
        calledAt: 2,
        returnedAt: 3,
        input: { _tag: "read" },
        outcome: { _tag: "ok", value: 2 },
      },
    ])
  })

  it("on a very large history skips the checks of weaker models", { tags: "slow" }, async () => {
    const reads = (many: number, value: number | null) =>
      Array.from({ length: many }, () => [called("c1", "read"), returned("c1", { value })]).flat()
    const { json } = await checkJson("check", fileOf(lines(...reads(50_000, null), ...reads(1, 7))))
    expect(json).toMatchObject({ verdict: "violated", ladder: [{ name: "linearizable", verdict: "violated" }] })
    const right = await checkJson("check", fileOf(lines(...reads(2, null))))
    expect(right.json.ladder).toContainEqual({ name: "monotonic reads", verdict: "holds" })
  })

  it("depends on the register's initial value", async () => {
    const first = fileOf(lines(called("c1", "read"), returned("c1", { value: 7 })))
    expect((await runCli("check", first)).code).toBe(1)
    expect((await runCli("check", first, "--model", "register:7")).code).toBe(0)
    expect((await runCli("check", first, "--model", "cas-register:7")).code).toBe(0)
    expect((await runCli("check", first, "--model", "register:8")).code).toBe(1)
    const { json } = await checkJson("check", first, "--model", "register:7")
    expect(json.ladder).toContainEqual({ name: "sequential", verdict: "holds" })
  })

  it("holds for an empty history, and is unknown if no operation completed", async () => {
    expect(await checkJson("check", fileOf("[]"))).toMatchObject({ code: 0, json: { operations: 0, verdict: "holds" } })
    const unanswered = lines(called("c1", "write", { value: 1 }), { process: "c1", type: "info" })
    expect(await checkJson("check", fileOf(unanswered))).toMatchObject({ code: 2, json: { verdict: "unknown" } })
  })
})

describe("the text output", () => {
  it.each([
    [
      "a violation",
      stale,
      `4 operations of register, initial value nil

NOT LINEARIZABLE   stale read                       3 of 4 operations are enough

                line 1  line 2  line 3  line 4  line 5  line 6
  c1  write 1   │───────│
  c1  write 2                   │───────│
  c2  read → 1                                  │───────│ ✗
  it must be    │···········│·1·│···········│·······2·······

  why  1  c1's write 1 returned at line 2. After that, it is 1.
       2  c1's write 2 returned at line 4. After that, it is 2.
       3  c2's read → 1 took effect between line 5 and line 6. By these, it is 2
          all that time: contradiction.

sequential ✔ · causally convergent ✔ · causal ✔ · weakly causal ✔ · PRAM ✔
writes follow reads ? · monotonic writes ✔ · monotonic reads ?
read your writes ✔ · bounded staleness ✔ (1 line)`,
    ],
    [
      "a history that holds",
      fresh,
      `4 operations of register, initial value nil

LINEARIZABLE

  4 operations: an order that explains every answer was found and replayed.

Whatever is weaker follows: sequential, causal, and what a session expects.`,
    ],
    [
      "transactions",
      skewed,
      `3 operations of list-append

 NOT STRICT-SERIALIZABLE   G2: write skew
   2 of 3 transactions are enough

   T1 = line 1 of c1: append 1 to x, read y = nothing
   T2 = line 2 of c2: append 1 to y, read x = nothing

   why  1  T1 read y without T2's append of 1. So T1 < T2.
        2  T2 read x without T1's append of 1. So T2 < T1.
           T1 would come before itself: a contradiction.

   ruled out   repeatable-read, and all stronger
   holds       strong-snapshot-isolation, and all weaker`,
    ],
  ])("for %s matches the expected text", async (_, content, expected) => {
    const file = fileOf(content)
    expect((await runCli("check", file)).out).toBe(`'${file}', JSON Lines\n${expected}`)
  })

  it("has no control characters from the history's values", async () => {
    const hostile = "\\u001b[2J\\ud800\\u202e\\u0000"
    const evil = stale.replaceAll('"value":1', `"value":"${hostile}"`).replaceAll('"c1"', `"c1${hostile}"`)
    for (const keyed of [evil, evil.replaceAll('"f"', `"key":"${hostile}","f"`)]) {
      const { code, out } = await runCli("check", fileOf(keyed))
      expect(code).toBe(1)
      expect(out).toContain("[2J")
      expect(out.replaceAll("\n", "")).toMatch(/^\P{C}+$/u)
    }
  })

  it("is only ASCII with --ascii", async () => {
    for (const text of [stale, fresh, skewed, undecidable]) {
      // biome-ignore lint/suspicious/noControlCharactersInRegex: ASCII is a range
      expect((await runCli("--ascii", "check", fileOf(text))).out).toMatch(/^[\x00-\x7f]+$/)
    }
  })

  it("fits in 80 columns and 40 lines", async () => {
    for (const text of [stale, fresh, skewed, undecidable]) {
      const { out } = await runCli("check", fileOf(text))
      for (const line of out.split("\n").slice(1)) expect(line.length).toBeLessThanOrEqual(80)
      expect(out.split("\n").length).toBeLessThanOrEqual(40)
    }
  })
})

describe("check", () => {
  const edn = (...events: readonly string[]) => events.map((event) => `{${event}}\n`).join("")
  const write = edn(":process 0 :type :invoke :f :write :value 1", ":process 0 :type :ok :f :write :value 1")
  const valid = `${write}${edn(":process 1 :type :invoke :f :read", ":process 1 :type :ok :f :read :value 1")}`
  const invalid = valid.replace("read :value 1", "read :value 2")
  /** Creates a temporary directory with these files. */
  const folderOf = (files: Readonly<Record<string, string | Uint8Array>>): string => {
    const path = join(folder, `folder-${++folders}`)
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(join(path, name)), { recursive: true })
      writeFileSync(join(path, name), content)
    }
    return path
  }
  let folders = 0

  it("accepts a run's directory, or a parent directory, where it picks the latest run", async () => {
    const store = folderOf({
      "register/20260101T000000/history.edn": invalid,
      "register/20260102T000000/history.edn": valid,
      "register/20260102T000000/jepsen.log": "nothing",
      "register/20260102T000000/results.edn": "{}",
    })
    symlinkSync(join(store, "register/20260102T000000"), join(store, "latest"))
    expect((await runCli("check", join(store, "register/20260101T000000"))).code).toBe(1)
    for (const path of [join(store, "latest"), store, join(store, "register")]) {
      const { code, out } = await runCli("check", path)
      expect([code, out]).toEqual([0, expect.stringContaining("history.edn', Jepsen EDN")])
    }
  })

  it("infers the model of a Maelstrom run from its workload", async () => {
    const stale = edn(
      ":process 0 :type :invoke :f :add :value 3",
      ":process 0 :type :ok :f :add :value 3",
      ":process 1 :type :invoke :f :read :value nil",
      ":process 1 :type :ok :f :read :value 0",
      ":process 1 :type :invoke :f :read :value nil :final? true",
      ":process 1 :type :ok :f :read :value 3 :final? true",
    )
    const unread = edn(":process 0 :type :invoke :f :read", ":process 0 :type :ok :f :read :value []")
    const store = folderOf({ "g-counter/1/history.edn": stale, "broadcast/1/history.edn": unread })
    expect(await checkJson("check", join(store, "g-counter"))).toMatchObject({ code: 0, json: { model: "counter" } })
    expect(await checkJson("check", join(store, "broadcast"))).toMatchObject({ code: 2, json: { model: "set" } })
  })

  it("combines all clients of an etcd robustness test, even if only one file is named", async () => {
    const request = (client: number, input: object, output: object, call: number) =>
      `${JSON.stringify({ ClientId: client, Input: input, Call: call, Output: output, Return: call + 1 })}\n`
    const put = {
      Type: "txn",
      Txn: { OperationsOnSuccess: [{ Type: "put-operation", Put: { Key: "a", Value: { Value: "3" } } }] },
    }
    const range = { Type: "range", Range: { Start: "a" } }
    const store = folderOf({
      "client-1/operations.json": request(1, put, {}, 1),
      "client-2/operations.json": request(2, range, { Range: { KVs: [{ Value: { Value: "3" } }] } }, 3),
    })
    for (const path of [store, join(store, "client-2/operations.json")]) {
      expect(await checkJson("check", path)).toMatchObject({ code: 0, json: { model: "register", operations: 2 } })
    }
  })

  it("reads gzip, and rejects truncated gzip in one line", async () => {
    const packed = gzipSync(invalid)
    expect((await runCli("check", fileOf(packed))).code).toBe(1)
    const { code, err } = await runCli("check", fileOf(packed.subarray(0, packed.length - 12)))
    expect([code, err]).toEqual([3, [expect.stringMatching(/the gzip data is truncated$/)]])
  })

  it("checks several files, continues after an unreadable one, and exits with the worst code", async () => {
    const [good, bad, none] = [fileOf(valid), fileOf(invalid), fileOf("hello")]
    expect((await runCli("check", good, good)).code).toBe(0)
    expect((await runCli("check", good, none)).code).toBe(3)
    const { code, out, err } = await runCli("check", none, bad, good)
    expect([code, err]).toEqual([1, [expect.stringContaining("line 1: this is no history")]])
    expect(out.match(/^(?:NOT )?LINEARIZABLE/gm)).toEqual(["NOT LINEARIZABLE", "LINEARIZABLE"])
    const json = (await runCli("check", bad, good, "--json")).out.split("\n").map((line) => JSON.parse(line))
    expect(json).toMatchObject([
      { file: bad, verdict: "violated" },
      { file: good, verdict: "holds" },
    ])
    const folder = folderOf({ "a.edn": valid, "b.jsonl": stale, "c.md": "hello" })
    expect((await runCli("check", folder)).out.match(/^(?:NOT )?LINEARIZABLE/gm)).toHaveLength(2)
  })

  it("saves an SVG diagram in which the history's text is escaped", async () => {
    const picture = join(folder, "picture.svg")
    const hostile = stale.replaceAll('"c2"', '"<script>&\\u0000"')
    expect((await runCli("check", fileOf(hostile), "--svg", picture)).code).toBe(1)
    const svg = readFileSync(picture, "utf8")
    expect(svg).toMatch(/^<svg xmlns="http:\/\/www\.w3\.org\/2000\/svg"/)
    expect(svg.match(/<g class="lit">/g)).toHaveLength(3)
    expect(svg).toContain("&lt;script&gt;&amp;")
    expect(svg).not.toMatch(/<script|\p{Cs}/u)
    const { code, err } = await runCli("check", fileOf(stale), "--svg", join(folder, "no/where.svg"))
    expect([code, err]).toEqual([3, [expect.stringContaining("cannot write")]])
  })

  it("checks the weaker guarantees with --ladder", async () => {
    expect((await runCli("check", fileOf(fresh))).out).not.toContain("monotonic writes")
    expect((await runCli("check", fileOf(fresh), "--ladder")).out).toContain("monotonic writes")
  })
})

describe("the built binary", () => {
  const bin = fileURLToPath(new URL("../../../src/bin/snowglobe", import.meta.url))
  const start = (file: string) => {
    const { FORCE_COLOR: _, NO_COLOR: __, ...env } = process.env
    const child = spawn(process.execPath, [bin, "check", file], { env })
    const output = { out: "", err: "" }
    child.stdout.on("data", (chunk) => (output.out += chunk))
    child.stderr.on("data", (chunk) => (output.err += chunk))
    // The child may have closed its standard input.
    child.stdin.on("error", () => {})
    const ended = new Promise<{ readonly code: number | null; readonly out: string; readonly err: string }>((resolve) =>
      child.on("close", (code) => resolve({ code, ...output })),
    )
    return { stdin: child.stdin, ended }
  }

  it("reads standard input", async () => {
    const { stdin, ended } = start("-")
    stdin.end(stale)
    const { code, out, err } = await ended
    expect({ code, err }).toEqual({ code: 1, err: "" })
    expect(out).toContain("standard input, JSON Lines\n4 operations of register, initial value nil\n")
  })

  it("waits for the writer of a named pipe", async () => {
    const pipe = join(folder, "pipe")
    execFileSync("mkfifo", [pipe])
    const { ended } = start(pipe)
    writeFileSync(pipe, fresh)
    expect(await ended).toMatchObject({ code: 0, err: "" })
  })

  it("rejects endless input with a one-line error", async () => {
    const { stdin, ended } = start("-")
    const brackets = Buffer.alloc(1024 * 1024, "[")
    const more = () => {
      while (stdin.writable && stdin.write(brackets));
    }
    stdin.on("drain", more)
    more()
    const { code, out, err } = await ended
    expect({ code, out }).toEqual({ code: 3, out: "" })
    expect(err).toBe("snowglobe: standard input: line 1: more than 500 forms are nested here\n")
  })
})
