/** A run does not end before a Node program that has restarted has done the work of its start. */
import { existsSync, writeFileSync } from "node:fs"
import { readFile } from "node:fs/promises"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { outsidePromises } from "#simulator/kernel"
import { always } from "#simulator/kit"
import { addFaults, run } from "#simulator/run"
import { sleep } from "../network/simulate.ts"
import { db, echo, open, query, type Spec, scenarioWith } from "./lifecycle.fixtures.ts"

const invariants: Spec["invariants"] = ({ facts }) => ({
  once: always("The mail is sent once.", ({ on, check }) => {
    let count = 0
    on(facts("sent"), () => check(++count === 1, "the mail is sent twice"))
  }),
})

/** The last fault ends at `endMillis`, and the recovery phase begins no earlier than 2 s. */
const runWithRestart = (mailer: Spec["nodes"][string], kind: "crash" | "kill" | "stop", endMillis: number) => {
  const scenario = scenarioWith({ db, mailer }, { invariants })
  const fault = { id: "f1", kind, target: "mailer", at: 1000 * endMillis - 100_000, for: 100_000 }
  const input = addFaults({ ...scenario.script(1), operations: [] }, [fault])
  return outsidePromises(() => run(scenario, input))
}

/** Sends its mail at every start, after some other work, and then stays up. */
const mailerAfter =
  (work: () => Promise<unknown>) =>
  async ({ record }: { readonly record: (name: string, value: string) => void }) => {
    setInterval(() => {}, 1000)
    await work()
    record("sent", "mail")
  }

const queryFor = async (millis: number) => {
  const socket = open("db").on("error", () => {})
  for (const end = Date.now() + millis; Date.now() < end; ) await query(socket)
  socket.destroy()
}

const works: Readonly<Record<string, (millis: number) => Promise<unknown>>> = {
  "a worker reads a file": () => readFile("/tmp/sent").catch(() => {}),
  "a worker sleeps": (millis) => sleep(millis),
  "a worker queries a database for over 1 s": (millis) => sleep(10).then(() => queryFor(1000 + millis / 10)),
  "a server listens and then sleeps": (millis) => {
    echo()
    return sleep(millis)
  },
}

it.each(Object.entries(works))("sees what follows when %s", (_, work) => {
  const kinds = fc.constantFrom("crash", "kill", "stop")
  const ends = fc.oneof(fc.constant(2000), fc.integer({ min: 1500, max: 3000 }))
  const property = fc.asyncProperty(kinds, ends, fc.nat(950), async (kind, end, millis) => {
    const mailer = mailerAfter(() => work(millis))
    expect((await runWithRestart(mailer, kind, end)).verdict).toBe("violated")
  })
  return fc.assert(property, { seed: 1, numRuns: 8 })
})

it("waits for the option `ready` of a program that has never been ready", async () => {
  const program = mailerAfter(() => sleep(3000))
  const result = await runWithRestart({ program, ready: "4 seconds" }, "crash", 2000)
  expect(result).toMatchObject({ verdict: "holds", virtualMicros: 6_000_000 })
})

it("does not wait for the routine restarts of a job that finishes", async () => {
  const job = () => sleep(250).then(() => process.exit(0))
  const { outcome, virtualMicros } = await runWithRestart(job, "crash", 2700)
  expect([outcome, virtualMicros < 5_000_000]).toEqual(["done", true])
})

it("waits for a worker that has exited with code 0 because a fault closed its connection", async () => {
  const mailer = mailerAfter(async () => {
    await sleep(50)
    open("db")
      .on("error", () => {})
      .on("close", () => process.exit(0))
    await sleep(200)
  })
  const scenario = scenarioWith({ db, mailer }, { invariants })
  const fault = { id: "f1", kind: "kill", target: "db", at: 1_500_000, for: 100_000 } as const
  const input = addFaults({ ...scenario.script(1), operations: [] }, [fault])
  expect((await outsidePromises(() => run(scenario, input))).verdict).toBe("violated")
})

const reportToMissingAgent = () => open("localhost", 8125).on("error", () => {})

it("does not wait for the routine restarts of a job that has a connection refused at every start", () => {
  const kinds = fc.constantFrom("crash", "kill", "stop")
  const ends = fc.integer({ min: 1500, max: 4000 })
  const property = fc.asyncProperty(kinds, ends, fc.integer({ min: 200, max: 950 }), async (kind, end, millis) => {
    const job = () => {
      reportToMissingAgent()
      return sleep(millis).then(() => process.exit(0))
    }
    const { outcome, virtualMicros } = await runWithRestart(job, kind, end)
    expect([outcome, virtualMicros < 15_000_000]).toEqual(["done", true])
  })
  return fc.assert(property, { seed: 1, numRuns: 8 })
})

/** Whether the node has started before. */
const isRestart = (): boolean => {
  const hasStarted = existsSync("/started")
  writeFileSync("/started", "")
  return hasStarted
}

it.each([0, 1])("waits for a worker that exits with code %i until a slow database listens again", async (code) => {
  const slowDb = () => sleep(isRestart() ? 8000 : 0).then(db)
  const mailer = mailerAfter(async () => {
    await sleep(20)
    const socket = open("db").on("error", () => {})
    await query(socket.on("close", () => process.exit(code)))
    await sleep(400)
  })
  const scenario = scenarioWith({ db: slowDb, mailer }, { invariants })
  const fault = { id: "f1", kind: "kill", target: "db", at: 1_900_000, for: 100_000 } as const
  const input = addFaults({ ...scenario.script(1), operations: [] }, [fault])
  const { invariants: verdicts } = await outsidePromises(() => run(scenario, input))
  expect(verdicts).toContainEqual(expect.objectContaining({ name: "once", verdict: "violated" }))
})

it("waits for a crash loop after a fault, although its error has also occurred before", async () => {
  const mailer = mailerAfter(async () => {
    const lockedUntil = existsSync("/lock") ? Number(await readFile("/lock", "utf8")) : undefined
    // The first start fails too.
    const fails = !isRestart() || Date.now() < (lockedUntil ?? 0)
    await sleep(200)
    if (fails) process.exit(1)
    writeFileSync("/lock", `${Date.now() + 15_000}`)
  })
  expect((await runWithRestart(mailer, "kill", 2000)).verdict).toBe("violated")
})
