/** Tests of the controller: what each key does, and that no sequence of keys can crash a session or a frame. */

import * as Result from "effect/Result"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { decodeToken, encodeToken, nameOfFault, Run, run, type Scenario } from "#run"
import { scenarios } from "#scenarios"
import { Kind } from "#sim"
import { type FaultKind, faultKinds, targetsOneMessage } from "#world"
import { Controller } from "../../../../src/ui/controls/controller.ts"
import { bindings, helpLines } from "../../../../src/ui/controls/keys.ts"
import { faultKeys } from "../../../../src/ui/controls/menus.ts"
import { handleMouse } from "../../../../src/ui/controls/mouse.ts"
import type { Overlay, Scene } from "../../../../src/ui/scene.ts"
import { paintScreen } from "../../../../src/ui/screen.ts"
import { Session } from "../../../../src/ui/session/session.ts"
import { Canvas } from "../../../../src/ui/terminal/canvas.ts"
import { runs } from "../../../support/thorough/scale.ts"
import { lasts } from "../scenes.ts"

const scenario = (name: string): Scenario => scenarios.find((each) => each.name === name) as Scenario

const controllerOf = (
  name = "replication/lost-write",
  more: Partial<ConstructorParameters<typeof Controller>[0]> = {},
): Controller => {
  const controller = new Controller({
    session: new Session(scenario(name), { lasts }),
    scenarios,
    isConstantSpeed: true,
    ...more,
  })
  if (more.at === undefined) controller.press("space")
  return controller
}

const press = (controller: Controller, ...keys: readonly string[]): Controller => {
  for (const key of keys) {
    controller.press(key)
    while (controller.session.mode === "working") controller.frame(30)
  }
  return controller
}

/** Advances by `millis` of wall time, in frames of 30 ms. */
const wait = (controller: Controller, millis: number) => {
  for (let left = millis; left > 0; left -= 30) controller.frame(30)
}

const faultsOf = (controller: Controller): readonly string[] =>
  controller.session.view.activeFaults.map(({ fault }) => `${fault.kind}:${fault.target}`)

const menu = (scene: Scene): Extract<Overlay, { _tag: "menu" }> => {
  const { overlay } = scene
  if (overlay?._tag !== "menu") throw new Error("no menu is open")
  return overlay
}

const page = (scene: Scene): Extract<Overlay, { _tag: "page" }> => {
  const { overlay } = scene
  if (overlay?._tag !== "page") throw new Error("no page is open")
  return overlay
}

const frameOf = (controller: Controller, columns = 120, rows = 40): string => {
  const canvas = new Canvas(columns, rows)
  paintScreen(canvas, controller.scene())
  return canvas.toString()
}

describe("time", () => {
  it("starts paused at the scenario's opening, with the primary selected", () => {
    const controller = new Controller({
      session: new Session(scenario("replication/lost-write"), { lasts }),
      scenarios,
    })
    const scene = controller.scene()
    expect([scene.mode, scene.head, scene.selected]).toEqual(["paused", 1_900_000, 0])
    press(controller, "x")
    expect(controller.scene().mode).toBe("live")
    expect(scene.headline).toMatch(/^Acknowledged writes: \d+\.$/)
    expect(scene.question).toBe("Press x. Can a crash lose saved writes?")
  })

  it("runs at the selected speed, from 1/8× to 64×", () => {
    const controller = controllerOf()
    const passed = () => {
      const before = controller.session.head
      controller.frame(80)
      return controller.session.head - before
    }
    expect(passed()).toBe(80_000)
    press(controller, "+", "+")
    expect([passed(), controller.scene().speed]).toEqual([320_000, 4])
    press(controller, ..."++++++++++")
    expect([passed(), controller.scene().speed]).toEqual([5_120_000, 64])
    press(controller, ..."--------------")
    expect([passed(), controller.scene().speed]).toEqual([10_000, 1 / 8])
  })

  it("slows down for new kinds of events and speeds up otherwise, until w makes the speed constant", {
    tags: "slow",
  }, () => {
    const controller = controllerOf("replication/lost-write", { isConstantSpeed: false })
    const speedAfter = () => {
      controller.frame(30)
      return controller.scene().speed
    }
    const slowest = () => Math.min(...Array.from({ length: 30 }, speedAfter))
    expect(slowest()).toBeLessThan(1 / 50)
    wait(controller, 60_000)
    expect(slowest()).toBeGreaterThan(1 / 2)
    press(controller, "l")
    expect(slowest()).toBeLessThan(1 / 50)
    press(controller, "w")
    expect(slowest()).toBe(1)
  })

  it("fast-forwards only while more scripted events are coming", { tags: ["slow", "thorough"] }, () => {
    const speedAfter = (name: string, millis: number) => {
      const controller = controllerOf(name, { isConstantSpeed: false })
      wait(controller, millis)
      return controller.scene().speed
    }
    // This scenario waits for a key.
    expect(speedAfter("replication/lost-write", 40_000)).toBe(1)
    // This one stops on its card when its script ends, and then continues without scripted events.
    const finished = controllerOf("replication/failover", { isConstantSpeed: false })
    wait(finished, 60_000)
    expect(finished.scene().mode).toBe("paused")
    press(finished, "tab", "space")
    wait(finished, 10_000)
    expect([finished.scene().mode, finished.scene().speed]).toEqual(["live", 1])
    expect(speedAfter("geodns/region-lost", 30_000)).toBeGreaterThan(1)
  })

  it("starts paused at a requested time, even after a violation", () => {
    const input = scenario("replication/split-brain").script(1)
    const open = (at: number) =>
      new Controller({ session: new Session(scenario("replication/split-brain"), { input }), scenarios, at })
    const early = open(700_000).scene()
    expect([early.mode, early.head, early.violations]).toEqual(["paused", 700_000, []])
    const late = open(3_000_000).scene()
    expect([late.mode, late.head]).toEqual(["paused", 3_000_000])
    expect(late.violations.map(({ name }) => name)).toContain("one-primary-per-epoch")
    expect(late.violation).toBeUndefined()
    expect(open(60_000_000).scene().mode).toBe("over")
  })

  it("restarts with the next seed and the same design when an open-ended session ends", () => {
    const session = new Session(scenario("replication/failover"), { lasts: 5_000_000, design: { ack: "local" } })
    const controller = new Controller({ session, scenarios })
    press(controller, "x")
    while (controller.session === session) controller.frame(100)
    expect(session.run.ended).toBe(true)
    const toasts = new Set<string | undefined>()
    for (let frames = 0; frames < 45; frames++) {
      toasts.add(controller.scene().toast?.text)
      controller.frame(100)
    }
    const { input } = controller.session.run
    const { faults } = session.scenario.script(2, 5_000_000)
    expect([input.seed, input.design, input.faults]).toEqual([2, { ack: "local" }, faults])
    expect([...toasts]).toEqual(["the scenario has ended and restarts with seed 2", undefined])
  })

  it("advances by at most 100 ms after a long gap between frames", () => {
    const controller = controllerOf()
    controller.frame(60_000)
    expect(controller.session.head).toBe(2_000_000)
  })

  it("pauses and resumes with space, and needs no frames while paused", () => {
    const controller = controllerOf()
    press(controller, "space")
    expect([controller.scene().mode, controller.moving, controller.frame(100)]).toEqual(["paused", false, false])
    press(controller, "space")
    expect([controller.scene().mode, controller.moving, controller.frame(100)]).toEqual(["live", true, true])
  })

  it("steps back and forward by entries, and past the latest entry", () => {
    const controller = controllerOf()
    press(controller, "space")
    const { index } = controller.session
    press(controller, ",")
    expect([controller.session.index, controller.scene().mode]).toEqual([index - 1, "past"])
    press(controller, "<", ",", "<")
    expect(controller.session.index).toBe(index - 22)
    press(controller, ">", ">", ".", ".")
    expect([controller.session.index, controller.scene().mode]).toEqual([index, "paused"])
    press(controller, ".")
    expect(controller.session.index).toBeGreaterThan(index)
    expect(controller.session.view.index).toBe(controller.session.index)
  })

  it("jumps by 1 s, to the start, and to the latest time", () => {
    const controller = controllerOf()
    press(controller, "[")
    expect(controller.scene().view.at).toBe(900_000)
    press(controller, "]")
    expect([controller.session.at, controller.scene().mode]).toEqual([1_900_000, "paused"])
    press(controller, "]")
    expect(controller.session.head).toBe(2_900_000)
    press(controller, "home")
    expect(controller.session.at).toBe(0)
    press(controller, "(")
    expect(controller.session.at).toBe(0)
    press(controller, ")", ")")
    expect(controller.session.at).toBe(290_000)
    press(controller, "end")
    expect(controller.session.at).toBe(2_900_000)
  })

  it("replays from the past to the latest time, then continues live", () => {
    const controller = controllerOf()
    press(controller, "[", "space")
    expect(controller.scene().mode).toBe("replay")
    wait(controller, 930)
    expect(controller.scene().mode).toBe("replay")
    wait(controller, 120)
    expect(controller.scene().mode).toBe("live")
  })

  it("plays backwards at the selected speed, until space or the start of the run", () => {
    const controller = controllerOf()
    press(controller, "b")
    controller.frame(100)
    expect([controller.session.at, controller.scene().mode]).toEqual([1_800_000, "reverse"])
    press(controller, "space")
    expect([controller.scene().mode, controller.moving]).toEqual(["past", false])
    press(controller, ..."+++++b")
    controller.frame(100)
    expect([controller.session.at, controller.scene().mode]).toEqual([0, "past"])
    press(controller, "b")
    expect(controller.scene().toast?.text).toBe("this is the start of the run")
  })

  it("jumps between faults, and warns when there are no more", () => {
    const controller = controllerOf("replication/failover")
    while (controller.session.head < 3_900_000) controller.frame(100)
    press(controller, "{")
    expect(controller.session.at).toBe(3_000_000)
    press(controller, "{")
    expect(controller.session.at).toBe(1_500_000)
    press(controller, "{")
    expect(controller.scene().toast?.text).toBe("there is no earlier fault or violation")
    press(controller, "}")
    expect(controller.session.at).toBe(3_000_000)
  })

  it("jumps from a new violation to the fault before it", () => {
    const controller = controllerOf("replication/lost-write")
    press(controller, "x")
    const injectedAt = controller.session.at
    while (controller.session.violations.length === 0) controller.frame(100)
    press(controller, "{")
    expect(controller.session.at - injectedAt).toBeLessThan(100_000)
    expect(controller.session.head - controller.session.at).toBeGreaterThan(500_000)
  })
})

describe("fault keys", () => {
  it("crash and restart the selected node", () => {
    const controller = controllerOf()
    press(controller, "x")
    expect(faultsOf(controller)).toEqual(["crash:n1"])
    expect(controller.session.view.nodes[0]?.health).toBe("down")
    press(controller, "x")
    expect(faultsOf(controller)).toEqual([])
    expect(controller.session.view.nodes[0]?.health).toBe("up")
    expect(controller.session.run.input.faults).toEqual([
      { id: "f1", kind: "crash", target: "n1", at: 1_900_001, for: 1 },
    ])
  })

  it("refuse to crash a client, and explain why", () => {
    const controller = controllerOf()
    press(controller, "left", "x")
    expect(faultsOf(controller)).toEqual([])
    expect(controller.scene().toast).toMatchObject({ tone: "warn", text: expect.stringMatching(/^c2 is a client/) })
  })

  it.each([
    ["i", "isolate:n2"],
    ["l", "latency:n2->*"],
    ["o", "loss:n2->*"],
    ["c", "skew:n2"],
    ["g", "power:west"],
  ])("%s toggles its fault", (key, fault) => {
    const controller = controllerOf()
    press(controller, "right", "up", key)
    expect(faultsOf(controller)).toEqual([fault])
    press(controller, key)
    expect(faultsOf(controller)).toEqual([])
  })

  it("heal all faults at once", () => {
    const controller = controllerOf()
    press(controller, "i", "right", "x", "l", "H")
    expect(faultsOf(controller)).toEqual([])
    press(controller, "H")
    expect(controller.scene().toast?.text).toBe("no fault is active")
  })

  it("open a menu with every applicable fault, each with a description and a unique key", () => {
    const controller = controllerOf()
    press(controller, "f")
    const ofNode = menu(controller.scene())
    press(controller, "escape", "shift+right", "f")
    const ofLink = menu(controller.scene())
    const labels = [ofNode, ofLink].map(({ items }) => items.map(({ label }) => label))
    // Single-message faults need an intercepted message, slow-cpu needs a node that does CPU work, and reset needs TCP.
    const all = (Object.keys(faultKinds) as FaultKind[]).filter(
      (kind) => !targetsOneMessage(kind) && kind !== "slow-cpu" && kind !== "reset",
    )
    expect(new Set(labels.flat())).toEqual(new Set(all.map(nameOfFault)))
    expect(ofLink.title).toBe("faults for n1→n3")
    for (const { items } of [ofNode, ofLink]) {
      for (const { label, key, description } of items) {
        const kind = all.find((each) => nameOfFault(each) === label) as FaultKind
        expect([key, description]).toEqual([faultKeys[kind], faultKinds[kind].description])
      }
      const keys = items.flatMap(({ key }) => key ?? [])
      expect(new Set(keys).size).toBe(keys.length)
      expect(keys).toHaveLength(items.length)
    }
  })

  it("inject a fault of a chosen strength on a link", () => {
    const controller = controllerOf()
    press(controller, "shift+right", "f")
    const { items, title } = menu(controller.scene())
    expect(title).toBe("faults for n1→n3")
    const nth = items.findIndex(({ label }) => label === "loss")
    press(controller, ...Array.from({ length: nth }, () => "down"))
    expect(menu(controller.scene()).items[nth]?.note).toBe("n1→n3 30 %")
    press(controller, "right", "right")
    expect(menu(controller.scene()).items[nth]?.note).toBe("n1→n3 90 %")
    press(controller, "left")
    expect(menu(controller.scene()).items[nth]?.note).toBe("n1→n3 10 %")
    press(controller, "enter")
    expect(controller.session.run.input.faults).toMatchObject([{ kind: "loss", target: "n1->n3", value: 100 }])
    expect(controller.scene().overlay).toBeUndefined()
  })

  it("intercept a link, and record each decision as a single-message fault in the input", () => {
    const controller = controllerOf()
    press(controller, "m")
    expect(controller.scene().toast?.text).toBe("select a link first: press shift and an arrow key")
    frameOf(controller)
    press(controller, "shift+right", "m")
    const text: string[] = []
    for (const key of ["a", "d", "o", "l"]) {
      wait(controller, 300)
      const { title, items, aside } = menu(controller.scene())
      expect([controller.scene().mode, aside, items.map(({ key }) => key)]).toEqual([
        "paused",
        true,
        ["a", "l", "d", "o", "e"],
      ])
      text.push(title)
      press(controller, key)
    }
    expect(text.every((title) => /^(heartbeat|sends entr)/.test(title))).toBe(true)
    wait(controller, 300)
    press(controller, "escape", "m", "e")
    wait(controller, 300)
    expect([controller.scene().mode, faultsOf(controller)]).toEqual(["live", []])
    const { faults } = controller.session.run.input
    expect(faults.map(({ kind, value }) => [kind, value])).toEqual([
      ["clog", undefined],
      ["late", 0],
      ["twice", undefined],
      ["drop", undefined],
      ["late", 200_000],
    ])
    const { session } = controller
    const became = [...session.run.trace].filter(({ kind, cause }) => {
      const sent = cause < 0 ? undefined : session.run.trace.entry(cause)
      return (
        sent?.kind === Kind.send &&
        sent.node === 0 &&
        sent.peer === 1 &&
        (kind === Kind.duplicate || kind === Kind.drop)
      )
    })
    expect(became.map(({ kind }) => kind)).toEqual([Kind.duplicate, Kind.drop])
    const again = new Run(session.scenario, session.inputAt((Math.floor(session.head / 1000) + 1) * 1000))
    again.advance(session.head)
    expect(again.trace.digest).toBe(session.run.trace.digest)
  })

  it("are disabled after faults have stopped", () => {
    const input = scenario("replication/failover").script(1)
    const session = new Session(scenario("replication/failover"), { input })
    const controller = press(new Controller({ session, scenarios }), "space")
    while (!session.run.ended) controller.frame(100)
    expect(controller.scene().mode).toBe("over")
    press(controller, "x")
    expect(controller.scene().toast?.text).toMatch(/^faults have stopped/)
    press(controller, "space")
    expect(controller.scene().toast?.text).toMatch(/^the run has ended/)
    // Faults can still be injected in the past.
    press(controller, "home", "x")
    expect(controller.session.run.input.faults.length).toBe(2)
  })
})

describe("changing the past", () => {
  const lost = () => {
    const controller = controllerOf()
    press(controller, "x")
    wait(controller, 2000)
    return press(controller, "home", "]", ")", ")")
  }

  it("keeps the previous run, which diverges at the injected fault", () => {
    const controller = lost()
    const { at } = controller.session
    press(controller, "right", "x", "space")
    expect(controller.scene().previous).toMatchObject({
      divergedAt: at + 1,
      violatedAt: new Map([["acknowledged-writes-survive", expect.any(Number)]]),
    })
    wait(controller, 1500)
    const frame = frameOf(controller)
    expect(frame).toMatch(/ ≠n1 ─/)
    expect(frame).toMatch(/ ≠✗ n3 ─/)
    press(controller, "tab", "e")
    const about = page(controller.scene()).lines.join("\n")
    expect(about).toMatch(/faults in this run: crash n3 at .*\n {2}faults in the previous run: crash n1 at /)
    press(controller, "escape", "tab", "3")
    // The previous run had violated the invariant by this time.
    wait(controller, 200)
    expect(frameOf(controller)).toMatch(/✔≠acknowledged-writes-survive/)
    press(controller, "G")
    expect(frameOf(controller)).not.toContain("≠")
  })

  it("shows no difference if the same fault is injected again", () => {
    const controller = controllerOf()
    press(controller, "x")
    wait(controller, 300)
    press(controller, "{", "{", "left", "x")
    wait(controller, 300)
    expect(controller.session.run.input.faults).toHaveLength(1)
    expect(controller.scene().previous?.divergedAt).toBeUndefined()
    expect(frameOf(controller)).not.toContain("≠")
  })
})

describe("keys pressed during a rerun", () => {
  it("are queued until it finishes, and esc cancels it", () => {
    const controller = controllerOf()
    press(controller, "[")
    controller.press("x")
    expect(controller.scene().mode).toBe("working")
    controller.press("space")
    expect(controller.scene().mode).toBe("working")
    while (controller.session.mode === "working") controller.frame(30)
    expect([controller.scene().mode, faultsOf(controller)]).toEqual(["live", ["crash:n1"]])
    const { head } = controller.session
    press(controller, "[")
    controller.press("i")
    controller.press("escape")
    expect([controller.scene().mode, controller.session.head, faultsOf(controller)]).toEqual(["past", head, []])
  })
})

describe("a violation", () => {
  /** Returns the frame in which the violation appears, before its card. */
  const broken = (options = {}) => {
    const controller = press(controllerOf("replication/lost-write", options), "x")
    while (controller.scene().violation === undefined) controller.frame(30)
    return controller
  }

  it("pauses the run, highlights the causal chain, and explains the lost write", () => {
    const controller = broken()
    const scene = controller.scene()
    expect(scene.mode).toBe("broken")
    expect(scene.violation).toMatchObject({ name: "acknowledged-writes-survive", at: controller.session.head })
    expect(scene.violation?.because).toMatch(/^c1 got an acknowledgement for w\d+ as entry \d+; only n1 had it/)
    const rows = scene.rows(50)
    expect(rows.every(({ isHighlighted }) => isHighlighted)).toBe(true)
    expect(rows.map(({ text }) => text).join("\n")).toMatch(/crash n1 begins\n/)
    expect(frameOf(controller)).toContain("✗ acknowledged-writes-survive")
    wait(controller, 60)
    expect(controller.session.head).toBe(scene.head)
  })

  it("is dismissed by any key", () => {
    const controller = broken()
    press(controller, "ß")
    expect([controller.scene().violation, controller.scene().mode]).toEqual([undefined, "live"])
    wait(controller, 500)
    // The same invariant does not pause the run again.
    expect(controller.scene().mode).toBe("live")
  })

  it("does not occur with ack=quorum, and the header shows both verdicts", () => {
    const controller = broken()
    const { at } = controller.scene().violation ?? { at: 0 }
    press(controller, "d")
    expect(menu(controller.scene()).items[1]?.label).toBe("ack=quorum promote=fenced")
    press(controller, "enter")
    expect(controller.scene().designRuns).toMatchObject([
      { label: "ack=local promote=latest", verdict: "violated", violatedAt: at, current: false },
      { label: "ack=quorum promote=fenced", verdict: "holds", violatedAt: undefined, current: true },
    ])
    // The violation is replayed next to the design that holds.
    const { previousStage, view } = controller.scene()
    expect([previousStage?.shows(controller.session.run), view.at < at]).toEqual([false, true])
    wait(controller, 6000)
    expect(frameOf(controller)).toMatch(/✗ ack=local promote=latest +│ +✔ ack=quorum promote=fenced/)
    expect(frameOf(controller)).toMatch(/(\d+) acknowledged, (?!\1 )\d+ kept .* (\d+) acknowledged, \2 kept /)
    press(controller, "space")
    expect([controller.scene().mode, controller.scene().previousStage]).toEqual(["live", undefined])
    wait(controller, 3000)
    expect(controller.scene().violations).toEqual([])
    press(controller, "d", "enter")
    expect(controller.scene().toast?.text).toBe("that is already the current design")
  })
})

describe("navigation", () => {
  it("filters the trace by text, and by negated text", () => {
    const controller = controllerOf()
    press(controller, "space", "/", ..."APPEND", "enter")
    const { rows, matches, filter } = controller.scene()
    expect(filter).toBe("APPEND")
    expect(rows(1000).length).toBe(matches)
    expect(matches).toBeGreaterThan(10)
    for (const { text } of rows(1000)) expect(text).toContain("append")
    press(controller, "escape", "/", ..."!append", "backspace", "enter")
    for (const { text } of controller.scene().rows(1000)) expect(text).not.toContain("appen")
    expect((controller.scene().matches ?? 0) + (matches ?? 0)).toBe(controller.session.run.trace.length)
  })

  it("jumps between matches", () => {
    const controller = controllerOf()
    press(controller, "space", "/", ..."w3: saved", "enter", "n")
    expect(controller.scene().rows(1)[0]?.text).toMatch(/^w3: saved/)
    expect(controller.session.run.trace.entry(controller.session.index - 1).at).toBe(controller.session.at)
    press(controller, "n")
    expect(controller.scene().toast?.text).toBe("there are no more matches in that direction")
  })

  it("lists every binding in the help, and only enabled ones in the footer", () => {
    const help = helpLines().join("\n")
    for (const { shown, description } of bindings) expect(help).toContain(`${shown.padEnd(14)}${description}`)
    expect(new Set(bindings.flatMap(({ keys }) => keys)).size).toBe(bindings.flatMap(({ keys }) => keys).length)
    const controller = controllerOf()
    const keys = () => controller.scene().hints.map(({ keys }) => keys)
    expect(keys()).not.toContain("H")
    press(controller, "i")
    expect(keys()).toContain("H")
    press(controller, "?")
    expect(page(controller.scene()).lines).toEqual(helpLines())
    press(controller, "w")
    expect(controller.scene().overlay).toBeUndefined()
  })

  it("finds scenarios and earlier sessions by their descriptions", () => {
    const input = scenario("replication/failover").script(7)
    const token = encodeToken(input, "0123456789abcdef", scenario("replication/failover")) ?? ""
    const controller = controllerOf("replication/lost-write", {
      recent: [
        { token: "sg1.nonsense", words: "from another age" },
        { token, words: "a primary that came back" },
      ],
    })
    press(controller, "p", "/", ..."qqq")
    expect(menu(controller.scene()).items).toEqual([])
    press(controller, "backspace", "backspace", "backspace", ..."share one queue")
    expect(menu(controller.scene()).items.map(({ label }) => label)).toEqual(["queue/competing-consumers"])
    press(controller, "escape", "/", ..."came back")
    expect(menu(controller.scene()).items.map(({ label }) => label)).toEqual(["replication/failover"])
    press(controller, "enter", "enter")
    expect([controller.session.scenario.name, controller.session.run.input]).toEqual(["replication/failover", input])
  })

  it("searches scenarios, designs, faults and keys together, and ranks name matches first", {
    tags: "slow",
  }, () => {
    const controller = controllerOf()
    const labels = () => menu(controller.scene()).items.map(({ label }) => label)
    press(controller, ":", ..."ack=q")
    expect(labels()[0]).toBe("ack=quorum")
    press(controller, "escape", ":", ..."skj")
    expect(menu(controller.scene()).badge).toContain("skj")
    press(controller, "backspace", "backspace")
    expect(
      labels()
        .slice(0, 2)
        .every((label) => label.startsWith("s")),
    ).toBe(true)
    press(controller, "escape", ":", ..."isolate", "enter")
    expect(faultsOf(controller)).toEqual(["isolate:n1"])
    press(controller, ":", ..."heal all", "enter")
    expect(faultsOf(controller)).toEqual([])
    press(controller, ":", ..."torn-tail", "enter")
    expect(controller.session.scenario.name).toBe("replication/torn-tail")
  })

  it("opens another scenario", () => {
    const controller = controllerOf()
    press(controller, "p", "down", "enter")
    expect(controller.session.scenario.name).toBe(scenarios[1]?.name)
  })

  it("copies a command that replays the session", () => {
    const copied: string[] = []
    const controller = controllerOf("replication/lost-write", { copy: (text) => copied.push(text) })
    press(controller, "x", "y")
    const token = /^npx snowglobe replay (sg1\.\S+)$/.exec(copied[0] ?? "")?.[1] ?? ""
    const { input, digest } = Result.getOrThrow(decodeToken(token, scenarios))
    expect(run(controller.session.scenario, input).digest.slice(0, 8)).toBe(digest)
    expect(input.faults).toEqual(controller.session.run.input.faults)
  })
})

describe("the mouse", () => {
  const size = { width: 120, height: 40 }
  const at = (controller: Controller, text: string) => {
    const rows = frameOf(controller).split("\n")
    const y = rows.findIndex((row) => row.includes(text))
    return { x: rows[y]?.indexOf(text) ?? -1, y }
  }
  const click = (controller: Controller, { x, y }: { readonly x: number; readonly y: number }) =>
    handleMouse(controller, controller.scene(), size, { what: "press", x, y })

  it("selects the clicked node or link", () => {
    const controller = controllerOf()
    const [n1, n2] = [at(controller, "n1 ─"), at(controller, "n2 ─")]
    click(controller, { x: n2.x + 3, y: n2.y + 2 })
    expect(controller.faultActions.target).toMatchObject({ id: "n2" })
    const right = frameOf(controller).split("\n")[n1.y + 2]?.lastIndexOf("┃") ?? 0
    click(controller, { x: Math.round((right + n2.x) / 2), y: Math.round((n1.y + n2.y) / 2) + 4 })
    expect(controller.faultActions.target).toMatchObject({ _tag: "link" })
  })

  it("seeks on the timeline, and scrolls the trace with the wheel", () => {
    const controller = controllerOf()
    handleMouse(controller, controller.scene(), size, { what: "drag", x: at(controller, " 1 s  ").x + 2, y: 38 })
    expect(Math.abs(controller.session.at - 1_000_000)).toBeLessThan(50_000)
    press(controller, "end", "2")
    handleMouse(controller, controller.scene(), size, { what: "wheel up", x: 10, y: at(controller, "trace ─").y + 3 })
    expect([controller.scene().focus, controller.scene().scroll]).toEqual(["trace", 3])
  })
})

describe("random keys", () => {
  const key = fc.oneof(
    { weight: 8, arbitrary: fc.constantFrom(...bindings.flatMap(({ keys }) => keys)) },
    { weight: 1, arbitrary: fc.constantFrom("w", "!", "ß", "ctrl+a", "backspace", "delete", "alt+x", "€") },
  )
  const action = fc.oneof({ weight: 3, arbitrary: key }, { weight: 1, arbitrary: fc.integer({ min: 1, max: 200 }) })
  const script = fc.record({
    nth: fc.nat({ max: scenarios.length - 1 }),
    actions: fc.array(action, { maxLength: 60, size: "max" }),
    columns: fc.integer({ min: 80, max: 200 }),
    rows: fc.integer({ min: 24, max: 60 }),
  })

  it("leave a paintable frame, and a session that its input reproduces", { tags: "slow" }, async () => {
    await fc.assert(
      fc.property(script, ({ nth, actions, columns, rows }) => {
        const controller = new Controller({ session: new Session(scenarios[nth] as Scenario, { lasts }), scenarios })
        for (const each of actions) {
          if (typeof each === "string") controller.press(each)
          else controller.frame(each)
        }
        expect(frameOf(controller, columns, rows).split("\n")).toHaveLength(rows)
        while (controller.session.mode === "working") controller.frame(30)
        const { session } = controller
        const at = session.head
        session.live()
        while (session.head <= at && !session.run.ended) {
          session.playing = true
          session.pass(1)
        }
        const again = new Run(session.scenario, session.inputAt((Math.floor(session.head / 1000) + 1) * 1000))
        again.advance(session.head)
        expect(again.trace.digest).toBe(session.run.trace.digest)
      }),
      { numRuns: runs(4) },
    )
  })
})
