/** Tests of `extension` and `combine`. */
import { describe, expect, it } from "vitest"
import { combine, extension, variant, withVariants } from "#simulator/kit"

class Server {
  steps(): string[] {
    return ["serve"]
  }
}

const Cache = extension(
  Server,
  (Base) =>
    class Cache extends Base {
      size() {
        return 8
      }
      override steps() {
        return [...super.steps(), `cache ${this.size()}`]
      }
    },
)

const Log = extension(
  Server,
  (Base) =>
    class Log extends Base {
      override steps() {
        return [...super.steps(), "log"]
      }
    },
)

const LargeCache = extension(
  Cache,
  (Base) =>
    class LargeCache extends Base {
      override size() {
        return 2 * super.size()
      }
    },
)

describe("combine", () => {
  it("applies unrelated extensions alone or in any order", () => {
    expect(new (combine(Server, Log))().steps()).toEqual(["serve", "log"])
    expect(new (combine(Server, Log, Cache))().steps()).toEqual(["serve", "log", "cache 8"])
    expect(new (combine(Server, Cache, Log, LargeCache))().steps()).toEqual(["serve", "cache 16", "log"])
  })

  it("rejects an extension whose base is missing or comes later", () => {
    const message = "The extension LargeCache must come after"
    expect(() => combine(Server, Log, LargeCache)).toThrow(message)
    expect(() => combine(Server, LargeCache, Cache)).toThrow(message)
    expect(() => combine(class {}, Log)).toThrow("The extension Log must come after")
  })

  it("rejects two unrelated extensions that add the same method", () => {
    const Pool = extension(
      Server,
      (Base) =>
        class Pool extends Base {
          size() {
            return 4
          }
        },
    )
    expect(() => combine(Server, Cache, Pool)).toThrow("The extension Pool replaces the method size")
  })
})

it("a variant of an extension applies only to the classes that have that extension", () => {
  const empty = variant(
    Cache,
    (Base) =>
      class extends Base {
        override size() {
          return 0
        }
      },
  )
  const designs = { cache: { values: { empty: { description: "No entries.", variant: empty } } } }
  const [Cached, Plain] = [combine(Server, Cache, Log), combine(Server, Log)]
  expect(new (withVariants(Cached, designs)({ cache: "empty" }))().steps()).toEqual(["serve", "cache 0", "log"])
  expect(withVariants(Plain, designs)({ cache: "empty" })).toBe(Plain)
})
