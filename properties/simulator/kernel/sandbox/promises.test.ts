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
import { canRetryWithPromises, outsidePromises, Simulation } from "#simulator/kernel"
import { drawValues } from "#simulator/run"
import { eventBudget, testNode } from "../test-node.ts"

type Emit = (what: unknown) => void
type Program = (emit: Emit) => unknown

/** Starts each program on its own node, and collects what they emit, with the time in milliseconds and the node. */
const start = (...programs: readonly Program[]) => {
  const emitted: (readonly [millis: number, node: number, what: unknown])[] = []
  const emit = (what: unknown) => void emitted.push([simulation.now / 1000, simulation.runningNode(), what])
  const simulation = new Simulation({ seed: 1, uncaught: (error) => emit(`${error}`) })
  const nodes = programs.map((program, node) => {
    const { process, run } = testNode(simulation, `n${node}`, "fifo", node)
    run(Effect.sync(() => program(emit)))
    return process
  })
  const advance = (millis: number) => simulation.advance(millis * 1000, eventBudget)
  return { emitted, nodes, advance, simulation }
}

const outside = <A>(work: () => A): Promise<A> => {
  expect(start(async () => await null).simulation.sandbox.firstEscape).toMatchObject({ global: "a promise" })
  expect(canRetryWithPromises()).toBe(false)
  return outsidePromises(work)
}

const waiting: Program = async (emit) => {
  await null
  emit("at once")
  await later(10)
  emit("later")
  await Promise.all([later(5), later(10)])
  emit("both")
}

describe("a promise in the sandbox", () => {
  it("continues at the right simulated time, on its node", async () => {
    const { emitted, outcome } = await outside(() => {
      const run = start(waiting, () => {}, waiting)
      return { ...run, outcome: run.advance(1000) }
    })
    expect(outcome).toBe("quiescent")
    const each = [0, 10, 20].flatMap((millis) => [0, 2].map((node) => [millis, node]))
    expect(emitted.map(([millis, node]) => [millis, node])).toEqual(each)
  })

  it("never continues on a node that has crashed", async () => {
    const emitted = await outside(() => {
      const run = start(waiting, waiting)
      run.advance(15)
      run.nodes[0]?.drop()
      run.advance(1000)
      return run.emitted
    })
    expect(emitted.filter(([, , what]) => what === "both")).toEqual([[20, 1, "both"]])
  })

  it("settles when an in-memory file is read, also as part of a form", async () => {
    const form = new FormData()
    form.append("file", new File(["hello"], "a.txt"))
    const read: Program = async (emit) => {
      emit(await new Response(new Blob(["hello"]).stream()).text())
      emit((await new Response(form).text()).includes("\r\n\r\nhello\r\n"))
    }
    const emitted = await outside(() => {
      const run = start(read)
      run.advance(1000)
      return run.emitted
    })
    expect(emitted).toEqual([
      [0, 0, "hello"],
      [0, 0, true],
    ])
  })

  it("is a defect of its node if its rejection is unhandled, and does not reach the host", async () => {
    const others: unknown[] = []
    const onRejection = (error: unknown) => void others.push(error)
    process.on("unhandledRejection", onRejection)
    const fails: Program = async () => {
      await later(5)
      throw new Error("no")
    }
    const emitted = await outside(() => {
      const run = start(waiting, fails)
      run.advance(8)
      return run.emitted
    })
    expect(process.listeners("unhandledRejection")).toContain(onRejection)
    process.off("unhandledRejection", onRejection)
    expect(emitted).toContainEqual([5, 1, "Error: no"])
    expect(others).toEqual([])
  })

  it("is a defect of its node if an async function throws before its first await", async () => {
    const fails: Program = async () => {
      throw new Error("no")
    }
    expect(start(fails).advance(1)).toBe("escape")
    expect((await outside(() => start(fails))).emitted).toEqual([[0, 0, "Error: no"]])
  })

  it("never settles if it comes from a refused call, so a retry loop ends", async () => {
    const retries: Program = async (emit) => {
      for (let attempt = 1; attempt < 5; attempt++) {
        try {
          await fetch("http://localhost")
        } catch {
          emit(attempt)
        }
      }
    }
    const { emitted, simulation } = await outside(() => start(retries))
    expect([emitted, simulation.sandbox.firstEscape?.global]).toEqual([[], "fetch"])
  })

  it("comes from timers that behave as Node's do: clearing by number, refresh, abort and promisify", async () => {
    const program: Program = (emit) => {
      clearTimeout(Number(setTimeout(emit, 5, "cleared by number")))
      setTimeout(emit, 5, "closed").close()
      setTimeout(emit, Number.NaN, "NaN")
      const refreshed = setTimeout(emit, 10, "refreshed")
      setTimeout(() => refreshed.refresh(), 4)
      later(50, "not aborted", { signal: AbortSignal.timeout(20) }).then(emit, ({ name }) => emit(name))
      promisify(setTimeout)(30, "promisified").then(emit, emit)
    }
    const emitted = await outside(() => {
      const run = start(program)
      run.advance(1000)
      return run.emitted.map(([millis, , what]) => `${what} at ${millis}`)
    })
    expect(emitted).toEqual(["NaN at 0", "refreshed at 14", "AbortError at 20", "promisified at 30"])
  })

  it("has random draws that do not depend on other waiting programs", async () => {
    const draws: Program = async (emit) => {
      await later(3)
      emit(Math.random())
    }
    const drawn = await outside(() =>
      [[draws], [draws, draws], [draws, waiting]].map((programs) => {
        const run = start(...programs)
        run.advance(1000)
        return run.emitted.find(([, node]) => node === 0)?.[2] === undefined
          ? []
          : run.emitted.filter(([, node]) => node === 0)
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
    const walk = async (name: number, own: readonly Step[], emit: Emit): Promise<void> => {
      for (const [nth, step] of own.entries()) {
        if (step === "await") await null
        if (step === "then") await Promise.resolve().then(() => emit([name, "then"]))
        if (step === "all") await Promise.all([null, Promise.resolve()])
        if (step === "call") await (async () => emit([name, "called"]))()
        if (step === "soon") await soon()
        emit([name, nth])
      }
    }
    const inputs = drawValues(fc.array(steps, { minLength: 1, maxLength: 4 }), { seed: 4, numRuns: 50 })
    for (const all of inputs) {
      const real: unknown[] = []
      await Promise.all(all.map((own, name) => walk(name, own, (what) => real.push(what))))
      const emitted = await outside(() => {
        const run = start((emit) => void Promise.all(all.map((own, name) => walk(name, own, emit))))
        run.advance(1000)
        return run.emitted.map(([, , what]) => what)
      })
      expect(emitted).toEqual(real)
    }
  })
})

describe("a stray continuation", () => {
  const folder = mkdtempSync(join(tmpdir(), "snowglobe-stray-"))
  afterAll(() => rmSync(folder, { recursive: true }))

  /** Waits for `gate`, and then tries to reach the host in several ways. It records whether it sees the simulated time. */
  const escaping =
    (gate: () => unknown): Program =>
    async (emit) => {
      await gate()
      emit(Date.now() === Date.UTC(2026, 0))
      setTimeout(() => emit("timer"))
      await (async () => {})()
      writeFileSync(join(folder, "leaked"), "")
    }

  const expectConfined = async ({ emitted }: ReturnType<typeof start>) => {
    await later(5)
    expect(emitted.map(([, , what]) => what)).toEqual([true])
    expect(readdirSync(folder)).toEqual([])
    expect(Date.now()).not.toBe(Date.UTC(2026, 0))
  }

  it("of a refused run stays in the sandbox", async () => {
    const run = start(escaping(() => null))
    expect(run.advance(1000)).toBe("escape")
    await expectConfined(run)
  })

  it("stays in the sandbox if a promise of the host settles after the run, and ends the run if it was only paused", async () => {
    const { promise, resolve } = Promise.withResolvers<void>()
    const run = await outside(() => {
      const run = start(escaping(() => promise))
      expect(run.advance(1000)).toBe("quiescent")
      return run
    })
    resolve()
    await expectConfined(run)
    expect(run.simulation.sandbox.firstEscape?.global).toBe("a promise that settled outside the simulation")
  })

  it("stays in the sandbox of its own run if a later run resumes it", async () => {
    const { promise, resolve } = Promise.withResolvers<void>()
    const first = await outside(() => start(escaping(() => promise)))
    const outcome = await outside(() => start(async () => resolve(await undefined)).advance(1000))
    expect(outcome).toBe("quiescent")
    await expectConfined(first)
  })

  it("stays in the sandbox if it is the `then` method of a value", async () => {
    // biome-ignore lint/suspicious/noThenProperty: the test is about a thenable
    const thenable = (emit: Emit) => ({ then: () => void escaping(() => null)(emit) })
    await expectConfined(start((emit) => void new Promise((resolve) => resolve(thenable(emit)))))
  })
})
