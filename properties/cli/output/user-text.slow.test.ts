/** A user's names and values stay text: a real shell gets them back from every printed command, and a CI server finds no command in a log. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import * as fc from "fast-check"
import { afterAll, assert, describe, expect, it } from "vitest"
import { lessons, submissionCommand } from "#lessons"
import { asciiOnly, withLoadFlags } from "#simulator/run"
import { commandLine, escapeControls, wrapOutput } from "#simulator/text"
import { runs } from "../../support/thorough/scale.ts"
import { runCliInline } from "../run-cli.ts"

const folder = mkdtempSync(join(tmpdir(), "snowglobe-user-text-"))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const special = [
  ..."'\"\\ \n\t*?~#!;&|<>(){}[]%=-東\u001b\u202e",
  "$(echo x)",
  "`echo x`",
  "$HOME",
  "; ",
  "   ",
  "##[error]",
  "::error::",
]
const texts = fc
  .array(fc.oneof({ weight: 3, arbitrary: fc.constantFrom(...special) }, fc.string({ unit: "grapheme", maxLength: 3 })))
  .map((parts) => parts.join(""))

/** For each line of its input, it runs `script` in a new shell of that name. A start from this large process would cost 10× as much. */
const launcher = spawn("sh", ["-c", 'while read shell; do "$shell" script >arguments </dev/null; echo $?; done'], {
  cwd: folder,
  stdio: ["pipe", "pipe", "inherit"],
})
// Windows has no shell, and skips these tests.
launcher.on("error", () => {})
afterAll(() => void launcher.stdin.end())

/** The arguments that Snowglobe would get from a shell. A function stands in for the package manager. */
const argumentsOf = async (command: string, shell = "bash"): Promise<readonly string[]> => {
  writeFileSync(join(folder, "script"), `npx() { shift; printf '%s\\0' "$@"; }; pnpm() { npx "$@"; }; ${command}`)
  launcher.stdin.write(`${shell}\n`)
  expect(String(await once(launcher.stdout, "data")), command).toBe("0\n")
  return readFileSync(join(folder, "arguments"), "utf8").split("\0").slice(0, -1)
}

const commandsIn = (output: string): readonly string[] => output.match(/(?:npx|pnpm) snowglobe .*/g) ?? []

describe.runIf(process.platform !== "win32")("a shell gets the same arguments", () => {
  it.each([
    ["bash", texts],
    // Only `$'…'` can spell a final line feed, and an old `sh` lacks it.
    ["sh", texts.filter((text) => !text.endsWith("\n"))],
  ])("from any command in %s, also on a narrow terminal and with --ascii", (shell, words) =>
    fc.assert(
      fc.asyncProperty(fc.array(words, { maxLength: 4 }), async (args) => {
        const [line = ""] = asciiOnly([escapeControls(`replay  ${commandLine(["run", ...args])}`)])
        const [command = ""] = commandsIn(wrapOutput(line, 60))
        expect(await argumentsOf(command, shell)).toEqual(["run", ...args])
      }),
      { numRuns: runs(300) },
    ),
  )

  it("from the command that a student hands in", () => {
    const [lesson] = lessons
    assert(lesson !== undefined)
    return fc.assert(
      fc.asyncProperty(texts, texts, texts, async (name, target, file) => {
        const solution = `crash:${target}@1s`
        const command = withLoadFlags(submissionCommand({ ...lesson, name }, { solution }), [`./${file}`])
        expect(await argumentsOf(command)).toEqual(["lesson", name, "--faults", solution, "--load", `./${file}`])
      }),
    )
  })
})

const namesFixture = pathToFileURL(join(import.meta.dirname, "../../support/fixtures/any-names.ts"))

/** Writes a module with a system and a lesson that have `text` in every name. */
const moduleWith = (text: string) => {
  const own = mkdtempSync(join(folder, "it's $HOME; "))
  const file = join(own, "names.mjs")
  const source = `import { namedWith } from "${namesFixture}"\nexport const { system, scenario, lesson } = namedWith(${JSON.stringify(text)})`
  writeFileSync(file, source)
  const [value, invariant, lesson] = ["value", "invariant", "lesson"].map((kind) => `${kind}${text}.`)
  return { own, file, scenario: `names/run${text}.`, design: `tone=${value}`, invariant, lesson } as const
}

it.runIf(process.platform !== "win32")(
  "every printed command has the user's names, and no line commands a CI server",
  () =>
    fc.assert(
      fc.asyncProperty(texts, async (text) => {
        const { own, file, scenario, design, invariant, lesson = "" } = moduleWith(text)
        const printedBy = async (...args: readonly string[]) => {
          const { out, err } = await runCliInline(...args, "--load", file)
          const output = [...err, out].join("\n")
          expect(output).not.toMatch(/^\s*::error::|##\[/m)
          const commands: (readonly string[])[] = []
          for (const command of commandsIn(output)) commands.push(await argumentsOf(command))
          for (const command of commands) expect(command.slice(-2), output).toEqual(["--load", file])
          return commands.map((command) => command.slice(0, -2))
        }
        const flawed = [scenario, "--seed", "1", "--design", design]
        const saved = join(own, "a run.json")
        expect(await printedBy("run", ...flawed, "--save", saved, "--ascii")).toEqual([
          ["replay", saved],
          ["shake", ...flawed, "--invariant", invariant],
          ["run", ...flawed],
        ])
        expect(await printedBy("run", ...flawed, "--until", "2s")).toEqual([
          ["shake", scenario, "--corpus", "DIR", "--design", design, "--invariant", invariant],
          ["replay", expect.stringMatching(/^sg1\./)],
        ])
        expect(await printedBy("shake", ...flawed, "--jobs", "1", "--corpus", join(own, "corpus"))).toEqual([
          ["run", ...flawed],
          ["replay", expect.stringMatching(/^sg1\./)],
        ])
        expect(await printedBy("explain", "names")).toEqual([["explain", "names", "CHOICE=VALUE"]])
        expect(await printedBy("explain", "names", design)).toEqual([["shake", "names/storm", "--design", design]])
        const search = (tone: string) => [
          "shake",
          scenario,
          "--design",
          tone,
          "--invariant",
          invariant,
          "--runs",
          "40",
          "--seed",
          "1",
        ]
        expect(await printedBy("lesson", lesson)).toEqual([
          ["run", ...flawed],
          ["lesson", lesson, "--faults", expect.stringMatching(/^crash:server@/)],
          search(design),
          search("tone=polite"),
        ])
      }),
      { numRuns: runs(4), examples: [[special.join("")], ["\n::error::x"]] },
    ),
)
