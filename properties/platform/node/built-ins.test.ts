/** A process's changes to built-in objects reach no other process, no later run and not the host. */
import { describe, expect, it } from "vitest"
import { observe, onlyTheFirst } from "./built-ins.fixtures.ts"

describe("a change to a built-in object", () => {
  const channel = 'require("diagnostics_channel").channel("http.server.request.start")'
  it.each([
    ["the clock", "Date.now() === 5", "Date.now = () => 5"],
    ["random numbers", "Math.random() === 0", "Math.random = () => 0"],
    ["a global class", "new Date().isFake === true", "globalThis.Date = class extends Date { isFake = true }"],
    ["a deleted method", "!Array.prototype.findLast", "delete Array.prototype.findLast"],
    [
      "connect, as in nock",
      'require("net").Socket.prototype.connect.name === "stub"',
      'const { prototype } = require("net").Socket; prototype.connect = function stub() {}',
    ],
    [
      "a permanent symbol, as in reflect-metadata",
      'Symbol.for("registry") in Reflect',
      'Object.defineProperty(Reflect, Symbol.for("registry"), { configurable: false, value: 1 })',
    ],
    [
      "a channel, as in Sentry",
      `${channel}.hasSubscribers && globalThis.seen === 1`,
      `${channel}.subscribe(() => { globalThis.seen = (globalThis.seen ?? 0) + 1 })`,
    ],
    [
      "require, as in OpenTelemetry",
      'require("os") === 1',
      'const { prototype } = require("module"), real = prototype.require; prototype.require = function (id) { return id === "os" ? 1 : real.call(this, id) }',
    ],
    [
      "an async hook",
      "globalThis.hooked === true",
      'require("async_hooks").createHook({ init() { globalThis.hooked = true } }).enable()',
    ],
    [
      "a setting",
      'require("stream").getDefaultHighWaterMark(true) === 3',
      'require("stream").setDefaultHighWaterMark(true, 3)',
    ],
  ])("belongs to its process: %s", async (_, expression, setup) => {
    expect((await observe(expression, setup)).first).toEqual(onlyTheFirst)
  })

  it("belongs to its process if it is an undeclared variable in a request", async () => {
    expect((await observe('typeof undeclared === "number"', "", "undeclared = 1")).first).toEqual(onlyTheFirst)
  })

  it("is refused with its node and file if several processes can have made it", async () => {
    const { first, file } = await observe(
      "1",
      "",
      `require("http").get("http://b:1002", () => Object.assign(Set.prototype, { late() {} }))`,
    )
    expect(first).toContain(`a used an assignment to Set.prototype.late at ${file}: `)
    expect("late" in Set.prototype).toBe(false)
  })

  it("is refused with its line if it cannot be undone", async () => {
    const { first, file } = await observe("1", "Object.freeze(Object.prototype)")
    expect(first).toContain(`a used Object.freeze on Object.prototype at ${file}:1:8: `)
  })
})
