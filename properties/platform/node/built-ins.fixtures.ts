/** Fixtures for built-ins.test.ts and built-ins.slow.test.ts. */
import { join } from "node:path"
import { expect } from "vitest"
import { projects, responseOf, systemIn } from "./programs.ts"

const project = projects()

/** Serves the value of `expression`, after running `setup` while the module loads, and `handler` for each request. */
const server = (port: number, expression: string, setup = "", handler = "") => `${setup}
  require("http").createServer((_, response) => {
    ${handler}
    setTimeout(() => response.end(String(${expression})), 20)
  }).listen(${port})`

/** Returns what the changed process, its sibling, another node and the client observe, in two runs. */
export const observe = async (expression: string, setup: string, handler = "") => {
  const folder = project({
    "changed.js": server(1001, expression, setup, handler),
    "other.js": server(1002, expression),
    "client.js": `const get = (url) => new Promise((resolve) => require("http").get(url, (it) => it.on("data", (data) => resolve(String(data)))))
      module.exports = () => ({ call: async () => [
        ...(await Promise.all(["http://a:1001", "http://a:1002", "http://b:1002"].map(get))), String(${expression}),
      ] })`,
  })
  const system = systemIn(folder, "client.js", { a: ["changed.js", "other.js"], b: ["other.js"] })
  const first = await responseOf(system)
  expect(await responseOf(system)).toEqual(first)
  return { first, file: join(folder, "changed.js") }
}

export const onlyTheFirst = ["true", "false", "false", "false"]
