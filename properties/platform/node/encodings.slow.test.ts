/** The files of a program may be saved in any way that Node accepts. Otherwise the error names the file and the cause. */
import { expect, it } from "vitest"
import { resaved } from "../../support/resaved.ts"
import { projects, responseOf, systemIn } from "./programs.ts"

const project = projects()

const files = {
  "package.json": '{ "type": "module" }',
  "tsconfig.json": "{}",
  "client.ts":
    'import { word } from "./word.js"\nimport mark from "mark"\nexport default () => ({ call: () => word + mark })',
  "word.js": 'export const word = "é"',
  "node_modules/mark/package.json": '{ "main": "main.js" }',
  "node_modules/mark/main.js": 'module.exports = "!"',
}
const outcomeWith = async (changed: Readonly<Record<string, Uint8Array>>): Promise<string> => {
  try {
    return String(await responseOf(systemIn(project({ ...files, ...changed }), "client.ts")))
  } catch (error) {
    return String(error)
  }
}

it.each(Object.entries(files))("%s may have a byte order mark", async (name, text) => {
  expect(await outcomeWith({ [name]: resaved["a byte order mark"](text) })).toBe("é!")
})

it("a comment may be in Windows-1252", async () => {
  expect(await outcomeWith({ "word.js": Buffer.from('// Größe\nexport const word = "e"', "latin1") })).toBe("e!")
})

it.each(["package.json", "tsconfig.json", "client.ts", "word.js"] as const)("%s in UTF-16 is named", async (name) => {
  const outcome = await outcomeWith({ [name]: resaved["UTF-16 LE"](files[name]) })
  expect(outcome).toContain("save it as UTF-8")
  expect(outcome).toContain(name)
})
