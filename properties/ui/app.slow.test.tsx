/** Tests of the UI's lifecycle with a fake terminal and process: keys, resizing, suspension, exits and the frame clock. */
import * as fc from "fast-check"
import { Box } from "ink"
import { afterEach, describe, expect, it, vi } from "vitest"
import { runApp } from "../../src/ui/app.tsx"
import { Span } from "../../src/ui/components/text.tsx"
import type { SceneProps } from "../../src/ui/scene.ts"
import { type ScreenModel, Store } from "../../src/ui/store.ts"
import { FrameClock } from "../../src/ui/terminal/frame-clock.ts"
import { mouseMode, withoutReports } from "../../src/ui/terminal/input.ts"
import { eventually } from "../support/eventually.ts"
import { fakeTerminal, settled } from "./terminal/fake.ts"

/** Opens a screen that displays its size and the keys pressed. `q` quits. */
const openFake = async (
  given: Partial<ScreenModel<string>> & { paint?: () => void } = {},
  terminal = fakeTerminal(),
) => {
  const keys: string[] = []
  const paint = vi.fn(({ scene, width, height }: SceneProps<string>) => {
    given.paint?.()
    return (
      <Box height={height}>
        <Span tone="ok">{`${width}x${height} ${scene}`}</Span>
      </Box>
    )
  })
  const store = new Store<string>({
    scene: () => keys.join(" "),
    press: (name) => keys.push(name),
    frame: () => false,
    ...given,
    get hasQuit() {
      return keys.includes("q")
    },
  })
  const ended = runApp(terminal.io, store, (props) => paint(props))
  await settled()
  return { ...terminal, keys, paint, ended, store, quit: () => terminal.stdin.write("q") }
}

type Fake = Awaited<ReturnType<typeof openFake>>

describe("an open screen", () => {
  it("switches the terminal's modes, paints once, and then writes nothing while idle", async () => {
    const frame = vi.fn(() => false)
    const { all, written, stdin } = await openFake({ frame })
    for (const mode of ["?1049h", "?2004h", "?1006h", "?7l"]) expect(all()).toContain(mode)
    expect(stdin.setRawMode).toHaveBeenLastCalledWith(true)
    const before = written.length
    await eventually(() => expect(frame).toHaveBeenCalled())
    await settled()
    expect([written.length, all().match(/80x24/g)?.length]).toEqual([before, 1])
  })

  it.each([
    [{}, "20;112;47"],
    [{ SNOWGLOBE_THEME: "dark" }, "74;222;128"],
  ])("on a white terminal with %j has the green %s", async (env, green) => {
    const { all, written, stdin, keys } = await openFake({}, fakeTerminal(80, 24, env))
    expect(all()).toContain("\u001b]11;?")
    stdin.write("\u001b]11;rgb:ffff/ffff/ffff\u001b\\")
    await settled()
    expect(written.findLast((text) => text.includes("80x24"))).toContain(green)
    expect(keys).toEqual([])
  })

  it("takes the release of a mouse button for no second press", () => {
    const onMouse = vi.fn()
    const stdin = { read: () => "\u001b[<0;6;17M\u001b[<0;6;17m" } as NodeJS.ReadStream
    withoutReports(stdin, { onMouse, onBackground: () => {} }).read()
    expect(onMouse.mock.calls).toEqual([[{ what: "press", x: 5, y: 16 }]])
  })

  it("takes no report of the terminal for keys, even if it arrives in pieces", async () => {
    const reports = fc.constantFrom<readonly [string, unknown]>(
      ["\u001b]11;rgb:fdfd/f6f6/e3e3\u001b\\", 0xfdf6e3],
      ["\u001b]11;rgba:f/0/8/f\u0007", 0xff0088],
      ["\u001b[<32;6;17M", { what: "drag", x: 5, y: 16 }],
      ["\u001b[M q%", { what: "press", x: 80, y: 4 }],
    )
    await fc.assert(
      fc.property(reports, fc.integer({ min: 3, max: 25 }), ([report, meaning], cut) => {
        const [chunks, listener] = [[`j${report.slice(0, cut)}`, `${report.slice(cut)}k`], vi.fn()]
        const stdin = { read: () => chunks.shift() } as NodeJS.ReadStream
        const { read } = withoutReports(stdin, { onMouse: listener, onBackground: listener })
        expect([read() + read(), listener.mock.calls]).toEqual(["jk", [[meaning]]])
      }),
    )
  })
})

describe("a key", () => {
  it.each<readonly [string, readonly string[]]>([
    ["a", ["a"]],
    ["A", ["A"]],
    ["jj", ["j", "j"]],
    ["é/?", ["é", "/", "?"]],
    [" ", ["space"]],
    ["\r", ["enter"]],
    ["\n", ["enter"]],
    ["\t", ["tab"]],
    ["\u001b[Z", ["shift+tab"]],
    ["\u001b", ["escape"]],
    ["\u001b\u001b", ["escape", "escape"]],
    ["\u007f", ["backspace"]],
    ["\b", ["backspace"]],
    ["\u001b[3~", ["delete"]],
    ["\u001b[A\u001b[B", ["up", "down"]],
    ["\u001bOC\u001b[D", ["right", "left"]],
    ["\u001b[1;2C\u001b[1;2D", ["shift+right", "shift+left"]],
    ["\u001b[1;5C\u001b[1;3D", ["ctrl+right", "alt+left"]],
    ["\u001b[5~\u001b[6~", ["pageup", "pagedown"]],
    ["\u001b[H\u001b[F\u001b[1~\u001b[4~", ["home", "end", "home", "end"]],
    ["\u0003", ["ctrl+c"]],
    ["j\u0003 \r\u007f", ["j", "ctrl+c", "space", "enter", "backspace"]],
    ["\u001bx", ["alt+x"]],
    ["\u001bOP\u001b[24~", []],
    ["\u001b[I\u001b[0n", []],
  ])("%j is %j", async (bytes, names) => {
    const { stdin, keys } = await openFake()
    stdin.write(bytes)
    await settled()
    expect(keys).toEqual(names)
  })

  it("is not pressed by a paste, whose printable characters arrive together", async () => {
    const paste = vi.fn()
    const { stdin, keys } = await openFake({ paste })
    stdin.write("\u001b[200~ab c\r\n\u001b[31md\u0003\u001b[201~")
    await settled()
    expect(paste).toHaveBeenCalledExactlyOnceWith(["a", "b", "space", "c", "[", "3", "1", "m", "d"])
    expect(keys).toEqual([])
  })

  it("is painted without waiting for the clock or for background work, together with the others of its chunk", async () => {
    const work = vi.fn(() => true)
    const { stdin, written } = await openFake({ work })
    await eventually(() => expect(work).toHaveBeenCalled())
    const before = written.length
    stdin.write("jk\u001b[A")
    await settled()
    expect(written.slice(before).filter((text) => text.includes("j"))).toEqual([expect.stringContaining("j k up")])
  })

  it("wakes the frame clock, which paints the frame that stops it", async () => {
    let moves = 0
    const frame = vi.fn(() => moves-- > 0)
    const { stdin, text } = await openFake({ frame, scene: () => `frame ${frame.mock.calls.length}` })
    await eventually(() => expect(frame).toHaveBeenCalledOnce())
    moves = 3
    stdin.write("j")
    await eventually(() => expect(frame).toHaveBeenCalledTimes(1 + 4))
    await new Promise((resolve) => setTimeout(resolve, 150))
    expect(await text()).toContain("frame 5")
  })

  it("ctrl+l redraws the whole screen, and is not forwarded", async () => {
    const { stdin, stdout, text, keys } = await openFake()
    stdout.write("\u001b[5;5Hdamage")
    stdin.write("\f")
    expect([(await text()).trimEnd(), keys]).toEqual(["80x24", []])
  })
})

describe("a resize", () => {
  it("reaches the model and the screen", async () => {
    const resize = vi.fn()
    const fake = await openFake({ resize })
    fake.resize(100, 30)
    expect((await fake.text()).trimEnd()).toBe("100x30")
    expect(resize.mock.calls.join(" ")).toBe("80,24 100,30")
  })

  it.each([
    [79, 24, "terminal too small: 79x24, need 80x24"],
    [80, 10, "terminal too small: 80x10, need 80x24"],
    [10, 1, "terminal …"],
  ])("to %i×%i states the minimum size", async (columns, rows, message) => {
    const { resize, text } = await openFake()
    resize(columns, rows)
    expect((await text()).trim()).toBe(message)
  })
})

describe("ctrl+z", () => {
  /** Presses ctrl+z on an animated screen, and records the output before and after the process stops. */
  const suspension = async (platform: string, whileStopped = (_: Fake) => {}) => {
    const frame = vi.fn(() => true)
    const fake = await openFake({ frame })
    fake.process.platform = platform
    const frames = { atStop: 0 }
    const at = { key: fake.written.length, stop: Number.POSITIVE_INFINITY }
    let rawAtStop: unknown
    fake.process.kill.mockImplementationOnce(() => {
      at.stop = fake.written.length
      rawAtStop = fake.stdin.setRawMode.mock.lastCall?.[0]
      frames.atStop = frame.mock.calls.length
      whileStopped(fake)
    })
    fake.stdin.write("\u001a")
    const until = (): string => fake.written.slice(at.key, at.stop).join("")
    const since = (): string => fake.written.slice(at.stop).join("")
    return { ...fake, frame, frames, until, since, rawAtStop: () => rawAtStop }
  }

  it("restores the terminal, stops the process group, and reopens the screen on resume", async () => {
    const { process, stdin, keys, frame, frames, until, since, rawAtStop } = await suspension("linux")
    await eventually(() => expect(since()).toContain("80x24"))
    expect(process.kill.mock.calls).toEqual([
      [0, "SIGTSTP"],
      [7, "SIGWINCH"],
    ])
    for (const mode of ["?1049l", "?25h", "?2004l", "?1006l", "?7h"]) expect(until()).toContain(mode)
    expect(rawAtStop()).toBe(false)
    expect(since().indexOf("?1049h")).toBeLessThan(since().indexOf("80x24"))
    for (const mode of ["?2004h", "?25l", "?1006h"]) expect(since()).toContain(mode)
    expect(stdin.setRawMode).toHaveBeenLastCalledWith(true)
    await eventually(() => expect(frame.mock.calls.length).toBeGreaterThan(frames.atStop))
    expect(keys).toEqual([])
  })

  it("pressed twice stops once", async () => {
    const { process, stdin, keys, written } = await openFake()
    stdin.write("\u001a\u001a")
    await eventually(() => expect(written.filter((text) => text.includes("?1049h"))).toHaveLength(2))
    expect(process.kill.mock.calls.filter(([, signal]) => signal === "SIGTSTP")).toHaveLength(1)
    stdin.write("j")
    await eventually(() => expect(keys).toEqual(["j"]))
  })

  it("prevents painting while the process is stopped", async () => {
    const { since } = await suspension("linux", ({ stdout, store }) => {
      stdout.emit("resize")
      store.update()
    })
    await eventually(() => expect(since()).toContain("80x24"))
    // The UI switches the modes on again when the process resumes.
    expect(since().slice(0, mouseMode(true).length)).toBe(mouseMode(true))
  })

  it("does nothing on Windows", async () => {
    const { process, written } = await suspension("win32")
    await settled()
    expect(process.kill).not.toHaveBeenCalled()
    expect(written.join("")).not.toContain("?1049l")
  })
})

describe("a screen ends", () => {
  const lost = new Error("lost")
  const fail = (): never => {
    throw lost
  }

  it.each<readonly [string, object, (fake: Fake) => unknown]>([
    ["on quit", { by: "quit" }, ({ quit }) => quit()],
    ["when its input ends", { by: "quit" }, ({ stdin }) => stdin.end()],
    ["when its input fails", { by: "quit" }, ({ stdin }) => stdin.emit("error", lost)],
    ["when its output fails", { by: "quit" }, ({ stdout }) => stdout.emit("error", lost)],
    ["on SIGINT", { by: "signal", signal: "SIGINT" }, ({ process }) => process.emit("SIGINT")],
    ["on SIGTERM", { by: "signal", signal: "SIGTERM" }, ({ process }) => process.emit("SIGTERM")],
    ["on SIGHUP", { by: "signal", signal: "SIGHUP" }, ({ process }) => process.emit("SIGHUP")],
    ["on an uncaught error", { by: "error", error: lost }, ({ process }) => process.emit("error", lost)],
    [
      "for the first of two reasons",
      { by: "quit" },
      ({ stdin, process }) => [stdin.emit("end"), process.emit("SIGTERM")],
    ],
  ])("%s", async (_, end, act) => {
    const fake = await openFake()
    act(fake)
    expect(await fake.ended).toEqual({ ...end, printed: [] })
    expect(fake.all()).toMatch(/\?1049l.*\?25h/s)
    expect(fake.all()).toContain("\u001b[?2004l")
    expect(fake.stdin.setRawMode).toHaveBeenLastCalledWith(false)
    expect(fake.process.eventNames()).toEqual([])
    expect(fake.stdout.eventNames()).toEqual(["error"])
    expect(fake.stdin.listenerCount("error")).toBe(0)
  })

  it.each(["press", "scene", "paint", "frame", "work", "resize"])("on an error in %s", async (name) => {
    let broken = false
    const fake = await openFake({ [name]: () => broken && fail() })
    broken = true
    fake.resize(90, 30)
    fake.stdin.write("j")
    expect(await fake.ended).toEqual({ by: "error", error: lost, printed: [] })
    expect(fake.all()).toMatch(/\?1049l.*\?25h/s)
  })

  it("with the last 200 lines of console output, and restores the console", async () => {
    const log = console.log
    const { quit, ended, all } = await openFake()
    expect(console.log).not.toBe(log)
    for (let line = 1; line <= 250; line++) console.error(`line ${line}`)
    console.log("%s has\n%d lines", "it", 2, { nested: [1] })
    quit()
    const { printed } = await ended
    expect(printed).toHaveLength(200)
    expect(printed[0]).toBe("line 53")
    expect(printed.slice(-3)).toEqual(["line 250", "it has", "2 lines { nested: [ 1 ] }"])
    expect(all()).not.toContain("line")
    expect(console.log).toBe(log)
  })

  it("and then stops its clock, and ignores updates, keys and resizes", async () => {
    const frame = vi.fn(() => true)
    const { store, ended, stdin, stdout, paint, keys, written, all } = await openFake({ frame, work: frame })
    stdin.write("qj")
    await ended
    const before = [frame.mock.calls.length, paint.mock.calls.length, written.length]
    store.update()
    stdin.write("j")
    stdout.emit("resize")
    await new Promise((resolve) => setTimeout(resolve, 150))
    expect([frame.mock.calls.length, paint.mock.calls.length, written.length]).toEqual(before)
    expect(keys).toEqual(["q"])
    expect(all()).not.toMatch(/\?1049l.*80x24/s)
  })
})

describe("the frame clock", () => {
  const advance = (millis: number): void => {
    vi.advanceTimersByTime(millis)
  }
  afterEach(() => {
    vi.useRealTimers()
  })

  it("calls frame at each interval with the elapsed time, until it returns false", () => {
    vi.useFakeTimers()
    const frame = vi.fn<(wallMillis: number) => boolean>((): boolean => frame.mock.calls.length < 4)
    const clock = new FrameClock(20, frame)
    clock.wake()
    advance(49)
    expect(frame).not.toHaveBeenCalled()
    advance(1000)
    expect(frame.mock.calls).toEqual([[50], [50], [50], [50]])
    expect(vi.getTimerCount()).toBe(0)
    clock.wake()
    clock.wake()
    advance(50)
    expect(frame.mock.calls).toHaveLength(5)
    expect(frame.mock.lastCall).toEqual([50])
    expect(vi.getTimerCount()).toBe(0)
  })

  it("stops immediately on request", () => {
    vi.useFakeTimers()
    const frame = vi.fn(() => true)
    const clock = new FrameClock(20, frame)
    clock.wake()
    clock.stop()
    expect(vi.getTimerCount()).toBe(0)
    clock.wake()
    advance(50)
    expect(frame).toHaveBeenCalledOnce()
    clock.stop()
    expect(vi.getTimerCount()).toBe(0)
  })

  it("keeps its schedule when frames take time, and restarts it after a late frame", () => {
    vi.useFakeTimers()
    const at: number[] = []
    const start = performance.now()
    const clock = new FrameClock(20, () => {
      at.push(performance.now() - start)
      advance(at.length === 3 ? 120 : 30)
      return at.length < 6
    })
    clock.wake()
    advance(2000)
    expect(at).toEqual([50, 100, 150, 320, 370, 420])
  })
})
