/**
 * Tests in a real pseudo-terminal: every exit restores the terminal and leaves errors readable, an idle UI writes nothing, and the
 * colour environment variables are respected.
 */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { build } from "rolldown"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { openPty, type Pty, type PtyOptions } from "../../tools/pty.ts"

const folder = mkdtempSync(join(tmpdir(), "snowglobe-pty-"))
afterAll(() => rmSync(folder, { recursive: true }))

const fixture = join(folder, "fixture.mjs")

// Each test starts the fixture, and a bundle loads several times faster than the sources.
beforeAll(async () => {
  await build({
    input: fileURLToPath(new URL("fixture.ts", import.meta.url)),
    platform: "node",
    external: ["react-devtools-core"],
    logLevel: "silent",
    resolve: {
      conditionNames: ["snowglobe-source", "import", "node"],
      // The fixture has a screen of its own, so it needs no system and no lesson.
      alias: { "#ui$": join(import.meta.dirname, "../../../src/ui/app.tsx") },
    },
    output: { dir: folder, entryFileNames: "[name].mjs", chunkFileNames: "[name].mjs" },
  })
})

/** Starts the fixture in a new pseudo-terminal, and waits for its first frame. */
const openFixture = async (args: readonly string[] = [], options: PtyOptions = {}): Promise<Pty> => {
  const pty = openPty([process.execPath, fixture, ...args], { columns: 100, rows: 30, ...options })
  await pty.until("frame ")
  return pty
}

const pause = (millis: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, millis))

describe("the terminal is restored", () => {
  it.concurrent.each<readonly [string, number, string, (pty: Pty) => void]>([
    ["q, with captured console output", 0, "printed 3\nto the console\nended by quit", (pty) => pty.press("jjCq")],
    ["an error in a key", 4, "Error: broken in key", (pty) => pty.press("K")],
    ["an error while painting", 4, "Error: broken in paint", (pty) => pty.press("P")],
    ["an error in a frame", 4, "Error: broken in frame", (pty) => pty.press("F")],
    ["an error in a timer", 4, "Error: broken in a timer", (pty) => pty.press("T")],
    ["an unhandled rejection", 4, "Error: broken in an invariant", (pty) => pty.press("R")],
    ["SIGTERM", 143, "ended by signal SIGTERM", (pty) => pty.kill("SIGTERM")],
    ["SIGINT", 130, "ended by signal SIGINT", (pty) => pty.kill("SIGINT")],
    ["SIGHUP", 129, "ended by signal SIGHUP", (pty) => pty.kill("SIGHUP")],
  ])("after %s, with exit code %i and the output %j", async (_, code, output, act) => {
    using pty = await openFixture()
    expect(pty.modes()).toEqual({ mainScreen: false, cursor: false, bracketedPaste: true, mouse: true })
    act(pty)
    expect(await pty.ended).toEqual({
      code,
      mainScreen: true,
      cursor: true,
      bracketedPaste: false,
      mouse: false,
      sane: true,
    })
    expect(pty.text()).toContain(output)
    expect(pty.text()).not.toContain("fixture ─")
  })

  it.concurrent.each(["ctrl+z", "SIGTSTP"])("while %s suspends the job, and the UI reopens on fg", async (how) => {
    using pty = openPty(["bash", "--norc", "--noprofile", "-i"], { columns: 100, rows: 30, env: { PS1: "shell> " } })
    await pty.until("shell>")
    pty.press(`sh -c 'echo pid $$.; exec "${process.execPath}" "${fixture}"'\r`)
    await pty.until("frame ")
    if (how === "SIGTSTP") process.kill(Number(/pid (\d+)\./.exec(pty.output())?.[1]), how)
    else pty.press("\u001a")
    await pty.until("Stopped")
    expect(pty.modes()).toMatchObject({ mainScreen: true, cursor: true })
    expect(pty.text()).not.toContain("fixture ─")
    pty.press("echo lines are $((6 * 7)) again\r")
    await pty.until("lines are 42 again")
    pty.press("fg\r")
    await pty.until("fixture ─")
    expect(pty.modes()).toEqual({ mainScreen: false, cursor: false, bracketedPaste: true, mouse: true })
    pty.press("jq")
    await pty.until("ended by quit")
    expect(pty.modes()).toMatchObject({ mainScreen: true, cursor: true })
    pty.press("exit\r")
    expect(await pty.ended).toMatchObject({ code: 0, sane: true })
  })
})

describe("a terminal that hangs up", () => {
  it.concurrent("ends the process without an error", async () => {
    using pty = await openFixture()
    pty.hangUp()
    expect([0, 129]).toContain((await pty.ended).code)
  })
})

describe("an idle screen", () => {
  it.concurrent("writes nothing, and responds to a key", async () => {
    using pty = await openFixture(["still"])
    await pty.until("╯")
    const before = pty.bytes()
    await pause(700)
    expect(pty.bytes()).toBe(before)
    pty.press("j")
    await pty.until("keys j.")
    const after = pty.bytes()
    await pause(500)
    expect(pty.bytes()).toBe(after)
  })
})

describe("a screen that is resized rapidly", () => {
  it.concurrent("is unchanged when it returns to its original size", async () => {
    using pty = await openFixture(["still"], { columns: 120, rows: 40 })
    await pty.until("╯")
    const before = JSON.stringify(pty.cells())
    for (let turn = 0; turn < 12; turn++) {
      for (const [columns, rows] of [
        [200, 60],
        [40, 10],
        [2, 1],
        [1000, 2],
      ] as const) {
        pty.resize(columns, rows)
        if (turn % 3 === 0) await pause(5)
      }
    }
    pty.resize(120, 40)
    await pty.until(() => JSON.stringify(pty.cells()) === before)
    pty.press("q")
    expect(await pty.ended).toMatchObject({ code: 0 })
  })
})

describe("environment variables", () => {
  const bare = { COLORTERM: undefined }
  it.concurrent.each<readonly [string, PtyOptions["env"], readonly RegExp[], readonly RegExp[]]>([
    [
      "NO_COLOR leaves only bold and faint, and states differ in ASCII",
      { NO_COLOR: "1", ASCII: "1" },
      [/[[;]1m/, /[[;]2m/, /\+ holds x violated ~ unknown/],
      [/\[(\d+;)*[39]\d(;\d+)*m/, /\P{ASCII}/u],
    ],
    ["COLORTERM enables true colour, in CI too", { CI: "" }, [/38;2;\d+;\d+;\d+m/], [/38;5;/]],
    ["TERM enables 256 colours", bare, [/38;5;\d+m/], [/38;2;/]],
    ["another TERM enables 16 colours", { ...bare, TERM: "xterm" }, [/\[92m/], [/38;/]],
  ])("%s", async (_, env, has, lacks) => {
    using pty = await openFixture(["still"], { env: env ?? {} })
    expect(pty.modes().mainScreen).toBe(false)
    for (const pattern of has) expect(pty.output()).toMatch(pattern)
    for (const pattern of lacks) expect(pty.output()).not.toMatch(pattern)
  })
})
