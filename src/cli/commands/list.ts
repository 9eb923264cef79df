/** `snowglobe list [SYSTEM]`: the scenarios by topic, or one system in full. */
import * as Console from "effect/Console"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { asciiOnly } from "#run"
import { systems } from "#systems"
import { listJson } from "../output/json.ts"
import { knownScenarios } from "../load/catalogue.ts"
import * as flags from "../flags.ts"
import { formatOverview, formatSystem, scenariosOf } from "../list-text.ts"
import { root } from "./root.ts"
import { accept, find } from "../usage.ts"

/** The limits of the text's width, in columns. Output that is not a terminal gets the widest. */
const [narrowest, widest] = [40, 120]

export const list = Command.make(
  "list",
  {
    system: Argument.String("system").pipe(
      Argument.withDescription("Show this system's scenarios, designs, invariants and parameters"),
      Argument.optional,
    ),
    json: flags.json,
  },
  Effect.fnUntraced(function* ({ system: name, json }) {
    const { ascii, load } = yield* root
    const scenarios = (yield* knownScenarios(load)).filter(({ isListed = true }) => isListed)
    const theirs = scenarios.flatMap(({ parts }) => Object.values(parts).map(({ system }) => system))
    const all = listJson(scenarios, [...new Set([...systems, ...theirs])])
    const width = Math.max(narrowest, Math.min(widest, process.stdout.columns || widest))
    const print = (data: typeof all, lines: readonly string[]) =>
      Console.log(json ? JSON.stringify(data) : (ascii ? asciiOnly(lines) : lines).join("\n"))
    if (Option.isNone(name)) return yield* print(all, formatOverview(all, width))
    const system = yield* accept(find("system", name.value, all.systems))
    const own = [...scenariosOf(all.scenarios, system.name)]
    yield* print({ scenarios: own, systems: [system] }, formatSystem(system, own, width))
  }),
).pipe(
  Command.withDescription("List the scenarios by topic, or describe one system"),
  Command.withExamples([
    { description: "List all scenarios", command: "npx snowglobe list" },
    { description: "Describe the replicated log", command: "npx snowglobe list replication" },
  ]),
)
