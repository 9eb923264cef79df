/** No part of a result, a fact or a final read is lost silently when it is copied as JSON. */
import { createServer } from "node:http"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { defineNodeSystem } from "#platform/node"
import { callOnce, simulate } from "../network/simulate.ts"

const idle = { server: () => {} }

const withCycle = (): object => {
  const response = { status: 200, request: {} }
  return Object.assign(response, { request: { response } })
}

class Account {
  readonly #balance = -1
  get balance(): number {
    return this.#balance
  }
}

class Wallet {
  readonly #balance = -1
  balance(): number {
    return this.#balance
  }
}

describe("a result", () => {
  it.for([
    { what: "a cycle", result: withCycle, problem: "has a cycle, so JSON cannot copy it" },
    {
      what: "a toJSON that throws",
      result: () => ({ toJSON: () => JSON.parse("") }),
      problem: "cannot be copied as JSON",
    },
  ])("with $what is a defect with advice, and not a failed call", async ({ result, problem }) => {
    const { verdict, invariants } = await simulate(idle, result)
    expect(verdict).toBe("violated")
    expect(invariants[0]?.violation?.because).toMatch(new RegExp(`result of "call" ${problem}.*; use plain data`))
  })

  it("keeps the status and the own fields of a response of fetch", async () => {
    const server = () => void createServer((_, response) => response.writeHead(500).end("7")).listen(3000)
    const { response, warnings } = await simulate({ server }, async () => {
      const response = await fetch("http://server:3000")
      return Object.assign(response, { data: await response.json() })
    })
    expect([response, warnings]).toEqual([{ ok: false, status: 500, data: 7 }, []])
  })

  it("keeps the name, the message and the fields of an error", async () => {
    const { response } = await simulate(idle, () => [Object.assign(new RangeError("too low"), { code: 7 })])
    expect(response).toEqual([{ name: "RangeError", message: "too low", code: 7 }])
  })

  it.for([
    { result: () => ({ body: Promise.resolve(1) }), place: 'its field "body"' },
    { result: () => [Promise.resolve(1)], place: "a list" },
  ])("with a promise in $place is a defect", async ({ result, place }) => {
    const { invariants } = await simulate(idle, result)
    expect(invariants[0]?.violation?.because).toContain(`the result of "call" has a promise in ${place}; add await`)
  })

  it("with headers is no defect", async () => {
    expect((await simulate(idle, () => ({ headers: new Headers({ a: "1" }) }))).verdict).toBe("holds")
  })

  it.for([
    { result: () => new Account(), warning: "is an object of the type Account" },
    { result: () => new (class Savings extends Account {})(), warning: "is an object of the type Savings" },
    {
      result: () => ({ ids: new Set([1]).values() }),
      warning: 'has an object of the type Set Iterator in its field "ids"',
    },
    { result: () => ({ user7: new Account() }), warning: "has an object of the type Account in a field" },
    { result: () => new Wallet(), warning: "is an object of the type Wallet" },
    { result: () => Object.create({ balance: -1 }), warning: "is an object of the type Object" },
    { result: () => new DataView(new ArrayBuffer(1)), warning: "is an object of the type DataView" },
    { result: () => new ArrayBuffer(1), warning: "is an object of the type ArrayBuffer" },
    { result: () => new URLSearchParams("a=1"), warning: "is an object of the type URLSearchParams" },
  ])("gets a warning if it $warning", async ({ result, warning }) => {
    const { warnings } = await simulate(idle, result)
    expect(warnings).toEqual([expect.stringContaining(`The result of "call" ${warning}, which invariants see as {}.`)])
  })

  it("may be a proxy that throws for a symbol", async () => {
    const get = (target: object, key: PropertyKey) =>
      typeof key === "symbol" ? JSON.parse("") : Reflect.get(target, key)
    expect((await simulate(idle, () => [new Proxy({ a: 1 }, { get })])).response).toEqual([{ a: 1 }])
  })

  it("gets no warning if it is empty for good reason", async () => {
    const empty = () => [{}, [], Object.create(null), new (class Done {})(), new Map(), new Uint8Array(), new Date(0)]
    expect((await simulate(idle, empty)).warnings).toEqual([])
  })
})

describe("a fact", () => {
  it("with a cycle is a defect, even if the program catches errors", async () => {
    const { invariants } = await simulate(
      {
        server: ({ record }) => {
          process.on("uncaughtException", () => {})
          setTimeout(() => {
            try {
              record("paid", withCycle())
            } catch {}
          }, 50)
        },
      },
      () => {},
    )
    expect(invariants[0]?.violation?.because).toContain('the fact "paid" has a cycle')
  })

  it("with a promise is a defect", async () => {
    const { invariants } = await simulate({ server: ({ record }) => record("paid", Promise.resolve(1)) }, () => {})
    expect(invariants[0]?.violation?.because).toContain('the fact "paid" is a promise; add await')
  })
})

describe("the final read of noLostWrites", () => {
  const runWith = (read: () => unknown) => {
    const system = defineNodeSystem({
      name: "test",
      description: "A test.",
      nodes: idle,
      calls: { write: fc.constant(null) },
      client: () => ({ write: () => 1 }),
      invariants: ({ noLostWrites, successes }) => ({
        kept: noLostWrites(
          "The write is kept.",
          successes("write").map(({ response }) => response),
          async () => read(),
        ),
      }),
    })
    return callOnce(system, "write", null)
  }

  it("with a cycle decides nothing, and does not accuse the system", async () => {
    const { invariants } = await runWith(withCycle)
    expect(invariants).toMatchObject([{ verdict: "unknown", undecided: expect.stringContaining("has a cycle") }])
  })

  it("with promises decides nothing", async () => {
    const { invariants } = await runWith(() => [Promise.resolve(1)])
    expect(invariants[0]?.undecided).toContain("final read of noLostWrites has a promise in a list")
  })
})
