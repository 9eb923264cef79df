/** `snowglobe list [SYSTEM]`: the scenarios by topic, or one system in full. */

import * as Console from "effect/Console"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { launcher } from "#simulator/text"
import { topics } from "#systems"
import * as flags from "../flags.ts"
import { knownListing } from "../load/catalogue.ts"
import { listJson } from "../output/json.ts"
import { formatOverview, formatSystem, type Groups, listingWidth, scenariosOf } from "../output/listing.ts"
import { find } from "../parsers.ts"
import { accept } from "../usage.ts"
import { root } from "./root.ts"

export const groups: Groups = topics.map(({ title, entries }) => [title, entries.map(({ system }) => system.name)])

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
    const { load } = yield* root
    const { scenarios, systems } = yield* knownListing(load)
    const all = listJson(scenarios, systems)
    const width = listingWidth()
    const print = (data: typeof all, lines: readonly string[]) =>
      Console.log(json ? JSON.stringify(data) : lines.join("\n"))
    if (Option.isNone(name)) return yield* print(all, formatOverview(all, groups, width))
    const system = yield* accept(find("system", name.value, all.systems))
    const own = [...scenariosOf(all.scenarios, system.name)]
    yield* print({ scenarios: own, systems: [system] }, formatSystem(system, own, width))
  }),
).pipe(
  Command.withDescription("List the scenarios by topic, or describe one system"),
  Command.withExamples([
    { description: "List all scenarios", command: `${launcher} list` },
    { description: "Describe the replicated log", command: `${launcher} list replication` },
  ]),
)
