/**
 * Tests of promises in simulated programs. A continuation runs at the right simulated time, on its node, and in Node's order. Node
 * cannot drain microtasks inside an async test, so the runs use `outsidePromises`.
 */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as later, setImmediate as soon } from "node:timers/promises"
import { promisify } from "node:util"
import * as Effect from "effect/Effect"
import * as fc from "fast-check"
import { afterAll, describe, expect, it } from "vitest"
import { drawValues } from "#run"
import { mayWaitAgain, outsidePromises, Simulation } from "#sim"
import { bare, enough } from "../test-node.ts"

type Tell = (what: unknown) => void
type Program = (tell: Tell) => unknown

/** Starts each program on its own node, and collects what they emit, with the time in milliseconds and the node. */
const played = (...programs: readonly Program[]) => {
  const told: (readonly [millis: number, node: number, what: unknown])[] = []
  const tell = (what: unknown) => void told.push([simulation.now / 1000, simulation.runningNode(), what])
  const simulation = new Simulation({ seed: 1, uncaught: (error) => tell(`${error}`) })
  const nodes = programs.map((program, node) => {
    const { process, run } = bare(simulation, `n${node}`, "fifo", node)
    run(Effect.sync(() => program(tell)))
    return process
  })
  const advance = (millis: number) => simulation.advance(millis * 1000, enough)
  return { told, nodes, advance, simulation }
}

const outside = <A>(play: () => A): Promise<A> => {
  expect(played(async () => await null).simulation.sandbox.firstEscape).toMatchObject({ global: "a promise" })
  expect(mayWaitAgain()).toBe(false)
  return outsidePromises(play)
}

const waiting: Program = async (tell) => {
  await null
  tell("at once")
  await later(10)
  tell("later")
  await Promise.all([later(5), later(10)])
  tell("both")
}

describe("a promise in the sandbox", () => {
  it("continues at the right simulated time, on its node", async () => {
    const { told, outcome } = await outside(() => {
      const run = played(waiting, () => {}, waiting)
      return { ...run, outcome: run.advance(1000) }
    })
    expect(outcome).toBe("quiescent")
    const each = [0, 10, 20].flatMap((millis) => [0, 2].map((node) => [millis, node]))
    expect(told.map(([millis, node]) => [millis, node])).toEqual(each)
  })

  it("never continues on a node that has crashed", async () => {
    const told = await outside(() => {
      const run = played(waiting, waiting)
      run.advance(15)
      run.nodes[0]?.drop()
      run.advance(1000)
      return run.told
    })
    expect(told.filter(([, , what]) => what === "both")).toEqual([[20, 1, "both"]])
  })

  it("settles when an in-memory file is read, also as part of a form", async () => {
    const form = new FormData()
    form.append("file", new File(["hello"], "a.txt"))
    const read: Program = async (tell) => {
      tell(await new Response(new Blob(["hello"]).stream()).text())
      tell((await new Response(form).text()).includes("\r\n\r\nhello\r\n"))
    }
    const told = await outside(() => {
      const run = played(read)
      run.advance(1000)
      return run.told
    })
    expect(told).toEqual([
      [0, 0, "hello"],
      [0, 0, true],
    ])
  })

  it("is a defect of its node if its rejection is unhandled, and does not reach the host", async () => {
    const others: unknown[] = []
    const hear = (error: unknown) => void others.push(error)
    process.on("unhandledRejection", hear)
    const fails: Program = async () => {
      await later(5)
      throw new Error("no")
    }
    const told = await outside(() => {
      const run = played(waiting, fails)
      run.advance(8)
      return run.told
    })
    expect(process.listeners("unhandledRejection")).toContain(hear)
    process.off("unhandledRejection", hear)
    expect(told).toContainEqual([5, 1, "Error: no"])
    expect(others).toEqual([])
  })

  it("is a defect of its node if an async function throws before its first await", async () => {
    const fails: Program = async () => {
      throw new Error("no")
    }
    expect(played(fails).advance(1)).toBe("escape")
    expect((await outside(() => played(fails))).told).toEqual([[0, 0, "Error: no"]])
  })

  it("never settles if it comes from a refused call, so a retry loop ends", async () => {
    const retries: Program = async (tell) => {
      for (let attempt = 1; attempt < 5; attempt++) {
        try {
          await fetch("http://localhost")
        } catch {
          tell(attempt)
        }
      }
    }
    const { told, simulation } = await outside(() => played(retries))
    expect([told, simulation.sandbox.firstEscape?.global]).toEqual([[], "fetch"])
  })

  it("comes from timers that behave as Node's do: clearing by number, refresh, abort and promisify", async () => {
    const program: Program = (tell) => {
      clearTimeout(Number(setTimeout(tell, 5, "cleared by number")))
      setTimeout(tell, 5, "closed").close()
      setTimeout(tell, Number.NaN, "NaN")
      const refreshed = setTimeout(tell, 10, "refreshed")
      setTimeout(() => refreshed.refresh(), 4)
      later(50, "not aborted", { signal: AbortSignal.timeout(20) }).then(tell, ({ name }) => tell(name))
      promisify(setTimeout)(30, "promisified").then(tell, tell)
    }
    const told = await outside(() => {
      const run = played(program)
      run.advance(1000)
      return run.told.map(([millis, , what]) => `${what} at ${millis}`)
    })
    expect(told).toEqual(["NaN at 0", "refreshed at 14", "AbortError at 20", "promisified at 30"])
  })

  it("has random draws that do not depend on other waiting programs", async () => {
    const draws: Program = async (tell) => {
      await later(3)
      tell(Math.random())
    }
    const drawn = await outside(() =>
      [[draws], [draws, draws], [draws, waiting]].map((programs) => {
        const run = played(...programs)
        run.advance(1000)
        return run.told.find(([, node]) => node === 0)?.[2] === undefined
          ? []
          : run.told.filter(([, node]) => node === 0)
      }),
    )
    expect(drawn[0]).toHaveLength(1)
    expect(drawn[1]).toEqual(drawn[0])
    expect(drawn[2]).toEqual(drawn[0])
  })

  it("continues in the same order as on Node, for random programs", async () => {
    /** A step of one of several concurrent async functions. */
    type Step = "await" | "then" | "all" | "call" | "soon"
    const steps = fc.array(fc.constantFrom<Step>("await", "then", "all", "call", "soon"), { maxLength: 6 })
    const walk = async (name: number, own: readonly Step[], tell: Tell): Promise<void> => {
      for (const [nth, step] of own.entries()) {
        if (step === "await") await null
        if (step === "then") await Promise.resolve().then(() => tell([name, "then"]))
        if (step === "all") await Promise.all([null, Promise.resolve()])
        if (step === "call") await (async () => tell([name, "called"]))()
        if (step === "soon") await soon()
        tell([name, nth])
      }
    }
    const inputs = drawValues(fc.array(steps, { minLength: 1, maxLength: 4 }), { seed: 4, numRuns: 50 })
    for (const all of inputs) {
      const real: unknown[] = []
      await Promise.all(all.map((own, name) => walk(name, own, (what) => real.push(what))))
      const told = await outside(() => {
        const run = played((tell) => void Promise.all(all.map((own, name) => walk(name, own, tell))))
        run.advance(1000)
        return run.told.map(([, , what]) => what)
      })
      expect(told).toEqual(real)
    }
  })
})

describe("a stray continuation", () => {
  const folder = mkdtempSync(join(tmpdir(), "snowglobe-stray-"))
  afterAll(() => rmSync(folder, { recursive: true }))

  /** Waits for `gate`, and then tries to reach the host in several ways. It records whether it sees the simulated time. */
  const escaping =
    (gate: () => unknown): Program =>
    async (tell) => {
      await gate()
      tell(Date.now() === Date.UTC(2026, 0))
      setTimeout(() => tell("timer"))
      await (async () => {})()
      writeFileSync(join(folder, "leaked"), "")
    }

  const expectConfined = async ({ told }: ReturnType<typeof played>) => {
    await later(5)
    expect(told.map(([, , what]) => what)).toEqual([true])
    expect(readdirSync(folder)).toEqual([])
    expect(Date.now()).not.toBe(Date.UTC(2026, 0))
  }

  it("of a refused run stays in the sandbox", async () => {
    const run = played(escaping(() => null))
    expect(run.advance(1000)).toBe("escape")
    await expectConfined(run)
  })

  it("stays in the sandbox if a promise of the host settles after the run, and ends the run if it was only paused", async () => {
    const { promise, resolve } = Promise.withResolvers<void>()
    const run = await outside(() => {
      const run = played(escaping(() => promise))
      expect(run.advance(1000)).toBe("quiescent")
      return run
    })
    resolve()
    await expectConfined(run)
    expect(run.simulation.sandbox.firstEscape?.global).toBe("a promise that settled outside the simulation")
  })

  it("stays in the sandbox of its own run if a later run resumes it", async () => {
    const { promise, resolve } = Promise.withResolvers<void>()
    const first = await outside(() => played(escaping(() => promise)))
    const outcome = await outside(() => played(async () => resolve(await undefined)).advance(1000))
    expect(outcome).toBe("quiescent")
    await expectConfined(first)
  })

  it("stays in the sandbox if it is the `then` method of a value", async () => {
    // biome-ignore lint/suspicious/noThenProperty: the test is about a thenable
    const thenable = (tell: Tell) => ({ then: () => void escaping(() => null)(tell) })
    await expectConfined(played((tell) => void new Promise((resolve) => resolve(thenable(tell)))))
  })
})
