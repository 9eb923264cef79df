/** Tests the format of mutants.txt. A typing mistake must be an error, because it could silently weaken a mutant. */
import { expect, it } from "vitest"
import { parseMutants } from "./mutants.ts"

const first = "subtle: a check is missing\n@ a.ts\n- check()\n"

it.each(["\n", "\r\n"])("reads every field of a mutant, with the line ending %j", (ending) => {
  const second =
    "blatant: a read: it fails\n@ b.ts scenario:b/c violates:safe script:d read=any\n- if (a) {\n-   b()\n-\n+ c()\n+\n@ e.ts\n- e\n+ f\n"
  expect(parseMutants(`${first}\n\n${second}\n`.replaceAll("\n", ending), "m.txt")).toEqual([
    {
      kind: "subtle",
      description: "a check is missing",
      design: {},
      edits: [{ file: "a.ts", original: "check()", mutated: "" }],
    },
    {
      kind: "blatant",
      description: "a read: it fails",
      scenario: "b/c",
      violates: "safe",
      script: "d",
      design: { read: "any" },
      edits: [
        { file: "b.ts", original: "if (a) {\n  b()\n", mutated: "c()\n" },
        { file: "e.ts", original: "e", mutated: "f" },
      ],
    },
  ])
})

it.each([
  ["an unknown kind", "obvious: a bug\n@ a.ts\n- a", 5],
  ["no file", "subtle: a bug\n- a", 6],
  ["an unknown option", "subtle: a bug\n@ a.ts violate:safe\n- a", 6],
  ["no original text", "subtle: a bug\n@ a.ts\n+ a", 7],
  ["no original text in its second edit", "subtle: a bug\n@ a.ts\n- a\n@ b.ts\n+ b", 9],
  ["an option on its second edit", "subtle: a bug\n@ a.ts\n- a\n@ b.ts violates:safe\n- b", 8],
  ["no space after a mark", "subtle: a bug\n@ a.ts\n- a\n+b", 8],
  ["no empty line before the next mutant", `${first}${first}`, 8],
])("names the line of a mutant with %s", (_, text, line) => {
  expect(() => parseMutants(`${first}\n${text}`, "m.txt")).toThrow(`m.txt:${line}: expected`)
})
