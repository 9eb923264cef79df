/** Tests of `variant` and `withVariants`. */
import { describe, expect, it } from "vitest"
import { variant, withVariants } from "#simulator/kit"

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

  it("builds each combination once", () => {
    const classOf = withVariants(Server, designs)
    expect(classOf({ log: "on", retry: "off" })).toBe(classOf({ retry: "off", log: "on" }))
  })
})
