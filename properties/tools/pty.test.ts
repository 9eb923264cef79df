/** Tests the pseudo-terminal in which the other tests watch the UI. */
import { describe, expect, it } from "vitest"
import { openPty, paletteColour } from "./pty.ts"

describe("xterm's 256 colours", () => {
  it.each([
    [9, 0xff0000],
    [16, 0x000000],
    [21, 0x0000ff],
    [46, 0x00ff00],
    [110, 0x87afd7],
    [196, 0xff0000],
    [231, 0xffffff],
    [232, 0x080808],
    [255, 0xeeeeee],
  ])("%i is %i", (index, rgb) => {
    expect(paletteColour(index)).toBe(rgb)
  })
})

it("a wait for a text fails with the screen as soon as the process has exited", async () => {
  using pty = openPty(["echo", "goodbye"])
  await expect(pty.until("hello")).rejects.toThrow("The screen does not show hello, but:\ngoodbye")
})

describe("a synchronized update", () => {
  const begun = String.raw`stty -echo; printf 'old old\033[?2026h\rnew'`

  it("appears only when it is complete", async () => {
    using pty = openPty(["sh", "-c", String.raw`${begun}; read _; printf ' new\033[?2026l'; read _`])
    await pty.until(() => pty.output().endsWith("new"))
    await pty.until("old")
    expect(pty.text()).toBe("old old")
    pty.press("\r")
    await pty.until("new")
    expect(pty.text()).toBe("new new")
  })

  it("appears as it is if the process exits first", async () => {
    using pty = openPty(["sh", "-c", begun])
    await pty.ended
    expect(pty.text()).toBe("new old")
  })
})
