/** Wide characters are shown whole in slides, boards and cards, and move nothing beside them. */
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import { Rpc, RpcGroup } from "effect/rpc"
import * as Schema from "effect/Schema"
import stringWidth from "string-width"
import { expect, it } from "vitest"
import { LessonRunner } from "#lessons"
import { scenarios } from "#systems"
import { parseTalk } from "../../src/cli/talk/talk-file.ts"
import { always, client, defineScenario, defineSystem, Events, serve } from "../../src/index.ts"
import { Presenter } from "../../src/ui/lesson/talk-controller.ts"
import { talkFrameOf } from "../tools/headless.ts"
import { User } from "./user.ts"

const sentence = "故障转移之后，新的主节点没有收到已经确认的写入，所以客户的订单丢失了。这句话很长，因此必须换行显示🎉"

const Words = RpcGroup.make(Rpc.make("say", { success: Schema.String }))

/** The screens of a run that has stopped at its violation, and of its card. */
const screensWith = (node: string, invariant: string, because: string): readonly string[] => {
  const system = defineSystem({
    name: "wide",
    description: "A server responds.",
    nodes: { [node]: serve(Words, { say: () => Effect.succeed(node) }) },
    calls: Words,
    client: client(Words, node),
    invariants: {
      [invariant]: always("A rule.", ({ on, check }) => on(Events.successes(Words), () => check(false, () => because))),
    },
  })
  const scenario = defineScenario({ system, name: "wide/flaw", expects: "violated" })
  const user = new User({ _tag: "run", scenario, session: {} }, { scenarios: [...scenarios, scenario] })
  return [user.does("space wait").screen, user.does("enter wait").screen]
}

it("a board and a card have the layout of narrow text that is as wide", () => {
  const narrowed = (screen: string) => screen.replaceAll("服务器", "server").replaceAll("礼貌🎉", "polite")
  const wide = screensWith("服务器", "礼貌🎉", "A rule.")
  for (const screen of wide) expect(screen).toMatch(/礼貌🎉.*服务器/s)
  const layoutOf = (screen: string) =>
    screen
      .replace(/\d/g, "0")
      .replace(/[^\s│╭╮╰╯]/g, "x")
      .split("\n")
      .slice(0, 4)
  expect(wide.map(narrowed).map(layoutOf)).toEqual(screensWith("server", "polite", "A rule.").map(layoutOf))
  const box = (wide[0] ?? "").split("\n").filter((line) => /[╮│╯]$/.test(line))
  expect(box.length).toBeGreaterThan(2)
  expect(new Set(box.map((line) => stringWidth(line))).size).toBe(1)
})

it("a card wraps a sentence without spaces", () => {
  const [, card = ""] = screensWith("server", "polite", sentence)
  expect(card.replace(/\s/g, "")).toContain(sentence)
})

it("a slide centres and wraps them", () => {
  const screenOf = (talk: string) => {
    const slides = Result.getOrThrow(parseTalk(talk, [], []))
    const presenter = new Presenter({ slides, scenarios: [], runner: new LessonRunner([]), begins: () => {} })
    presenter.resize(80, 24)
    return talkFrameOf(presenter, 80, 24).toString()
  }
  expect(screenOf("title 故障转移🎉").split("\n")).toContain(`${" ".repeat(35)}故障转移🎉`)
  expect(screenOf(`title A | ${sentence}`).replace(/\s/g, "")).toContain(sentence)
})
