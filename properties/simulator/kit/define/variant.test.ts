/** Tests of `variant` and `withVariants`. */
import * as Effect from "effect/Effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { always, defineSystem, variant, withVariants } from "#simulator/kit"

class Server {
  steps(): string[] {
    return ["serve"]
  }
}
class CachingServer extends Server {}
class Client {
  steps(): string[] {
    return ["call"]
  }
}

const adding = (of: typeof Server, step: string) =>
  variant(
    of,
    (Base) =>
      class extends Base {
        override steps() {
          return [...super.steps(), step]
        }
      },
  )

const designs = {
  log: { values: { off: "No log.", on: { description: "A log.", variant: adding(Server, "log") } } },
  retry: {
    values: {
      off: "No retries.",
      on: { description: "Retries.", variant: [adding(Server, "deduplicate"), adding(Client, "retry")] },
    },
  },
}

describe("withVariants", () => {
  it("returns the class itself for the default design", () => {
    expect(withVariants(Server, designs)({ log: "off", retry: "off" })).toBe(Server)
  })

  it("applies the variants of a class and of its ancestors, in the order of the table", () => {
    const design = { retry: "on", log: "on" }
    expect(new (withVariants(CachingServer, designs)(design))().steps()).toEqual(["serve", "log", "deduplicate"])
    expect(new (withVariants(Client, designs)(design))().steps()).toEqual(["call", "retry"])
  })

  it("gives an omitted choice its default, and refuses an unknown value", () => {
    const classOf = withVariants(Server, { ...designs, log: { ...designs.log, default: "on" } })
    expect(new (classOf({}))().steps()).toEqual(["serve", "log"])
    expect(() => classOf({ log: "onn" })).toThrow('design.log refers to the unknown name "onn"')
  })

  it("refuses a variant that would drop the overrides before it", () => {
    const on = { description: "Retries.", variant: variant(Server, () => class extends Server {}) }
    const classOf = withVariants(Server, { ...designs, retry: { values: { on } } })
    expect(() => classOf({ log: "on", retry: "on" })).toThrow(
      "the variant of retry=on must extend the class that it receives",
    )
  })

  it("builds each combination once", () => {
    const classOf = withVariants(Server, designs)
    expect(classOf({ log: "on", retry: "off" })).toBe(classOf({ retry: "off", log: "on" }))
  })
})

it("a system is rejected exactly if a variant matches none of the classes that were given to withVariants", () => {
  const classes = [Server, CachingServer, Client]
  return fc.assert(
    fc.property(fc.subarray(classes), fc.subarray(classes), (varied, used) => {
      const on = { description: "A flaw.", variant: varied.map((each) => adding(each, "flaw")) }
      const designs = { flaw: { values: { off: "No flaw.", on } } }
      for (const each of used) withVariants(each, designs)
      const define = () =>
        defineSystem({
          name: "flawed",
          description: "A node does nothing.",
          designs,
          nodes: { idle: Effect.never },
          invariants: { none: always("It checks nothing.", () => {}) },
        })
      const isMatched = (of: (typeof classes)[number]) => used.some((Used) => new Used() instanceof of)
      if (varied.every(isMatched)) expect(define).not.toThrow()
      else expect(define).toThrow("designs.flaw.on has a variant that matches no class; pass its class to withVariants")
    }),
  )
})
