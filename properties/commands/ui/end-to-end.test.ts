// @module-tag slow
/**
 * An end-to-end test of the full shop in a real terminal. It traces an order through every system, cuts a link on its path to violate
 * an invariant, switches to a design that holds, and replays the violation from the printed token.
 */

import { execFile } from "node:child_process"
import { fileURLToPath } from "node:url"
import { promisify } from "node:util"
import { expect, it } from "vitest"
import { openPty } from "../../tools/pty.ts"

const bin = fileURLToPath(new URL("../../../src/bin/snowglobe", import.meta.url))
const shown = "confirmed-orders-are-shown"
const keys = {
  up: "\u001b[A",
  down: "\u001b[B",
  enter: "\r",
}

it("a user traces an order, cuts a link on its path, and switches to a design that holds", {
  tags: "thorough",
  timeout: 240_000,
}, async () => {
  const command = [process.execPath, bin, "run", "shop/end-to-end", "--tui", "--design", "page=other-session"]
  using screen = openPty(command, { columns: 120, rows: 40 })
  /** Presses a key until the screen matches, up to a limit. */
  const pressUntil = async (key: string, expected: RegExp, maxPresses = 100) => {
    for (let times = 0; times < maxPresses && !expected.test(screen.text()); times++) {
      const before = screen.text()
      screen.press(key)
      await screen.until(() => screen.text() !== before, 1000).catch(() => {})
    }
    expect(screen.text()).toMatch(expected)
  }

  /** Turns a known number of pages. On a busy machine, `pressUntil` could press tab again before the UI has reacted. */
  const turnPages = (count: number, expected: string) => {
    screen.press("\t".repeat(count))
    return screen.until(expected, 60_000)
  }

  await screen.until("Where does the time go?", 60_000)
  // Until the view is computed, the board stands in for it, and there is one page fewer.
  await screen.until("▸● web1", 60_000)
  // Filter first: on a busy machine, the entry could scroll out of view between two frames.
  await turnPages(2, "╭ trace")
  screen.press("/placed in ap")
  await screen.until("filter: placed in ap")
  screen.press(`${keys.enter}++ `)
  await screen.until(() => /#\d+: placed in ap/.test(screen.text()), 60_000)
  screen.press(" ")
  await screen.until("‖")
  await pressUntil(keys.up, /▸.*: placed in/)
  screen.press(keys.enter)
  await screen.until("events caused by #")
  for (const stage of ["names", "store", "orders", "events"]) {
    await pressUntil(keys.down, new RegExp(`(c|web)\\d→${stage}\\.proxy\\d`))
  }
  screen.press("q")
  await screen.until(() => !screen.text().includes("events caused by #"))

  // Cut the link from the event store to the projection.
  await turnPages(2, "x crash")
  await pressUntil(keys.down, /▸● events\.store/)
  screen.press(`fi/events.p1${keys.enter}`)
  await screen.until("faults for events.store→events.p1")
  screen.press("u")
  await screen.until("cut events.store→events.p1")
  screen.press(" ")
  await screen.until("confirmation page without", 60_000)

  screen.press("d")
  await screen.until("page=same-session")
  screen.press(`/same-session${keys.enter}`)
  await screen.until("(before: page=other-session ✗)", 60_000)

  screen.press("q")
  expect((await screen.ended).code).toBe(0)
  const token = /npx snowglobe replay (sg1\.\S+?)(?:\s|$)/.exec(screen.text().replaceAll("\n", ""))?.[1] ?? ""
  const replay = promisify(execFile)(process.execPath, [bin, "replay", token, "--json"])
  const failed = (await replay.catch((error: unknown) => error)) as { readonly code: number; readonly stdout: string }
  expect(failed.code).toBe(1)
  const { invariants } = JSON.parse(failed.stdout)
  expect(invariants.find(({ name }: { readonly name: string }) => name === shown).verdict).toBe("violated")
})
