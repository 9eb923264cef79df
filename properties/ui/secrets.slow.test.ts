/** No frame of the terminal UI has a part of a secret, however a label or the layout cuts it. */
import * as Effect from "effect/Effect"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { client, defineSystem, Events, Invariant, record, scenarioOf, serve, View } from "snowglobe"
import { expect, it, vi } from "vitest"
import { entryFormatter } from "#simulator/run"
import { Controller } from "../../src/ui/controls/controller.ts"
import { eventPage } from "../../src/ui/pages/event.ts"
import { Session } from "../../src/ui/session/session.ts"
import { press, settle, textOf } from "./scenes.ts"

const secret = "qz-".repeat(30)
vi.stubEnv("API_TOKEN", secret)

const Used = Schema.TaggedStruct("Used", { token: Schema.String })
const Api = RpcGroup.make(Rpc.make("get", { success: Schema.String }))
const system = defineSystem({
  name: "leaky",
  description: "A server responds with its token.",
  nodes: { server: serve(Api, { get: () => Effect.as(record(Used, { token: secret }), secret) }) },
  calls: Api,
  client: client(Api, "server"),
  labels: View.labelFor(Used, ({ token }) => `uses ${token.slice(0, 12)}`),
  invariants: {
    quiet: Invariant.never("It is quiet.", Events.successes(Api, "get"), ({ response }) => `it says ${response}`),
  },
})

it("shows the variable's name on every page, at any width, and in the data of each event", () => {
  const scenario = scenarioOf(system)
  const session = new Session(scenario, { input: scenario.script(1) })
  const controller = press(new Controller({ session, scenarios: [scenario], now: () => 0 }), "space")
  const frames = ["tab", "tab", "tab", "tab", "space", "space", "space", "space"].flatMap((key) => {
    settle(controller)
    const shown = [80, 120].map((columns) => textOf(controller, columns))
    press(controller, key)
    return shown
  })
  const { describable: run } = session
  const events = [...run.trace].flatMap(({ index }) => eventPage(session, entryFormatter(run), index).lines)
  expect(frames.join("\n")).toContain("says $API_TOKEN")
  expect(events).toContain('  "token": "$API_TOKEN"')
  expect(frames.join("\n") + JSON.stringify(events)).not.toContain("qz")
})
