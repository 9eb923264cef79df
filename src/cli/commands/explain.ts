/** `snowglobe explain SYSTEM [CHOICE=VALUE…]`: the overview of a system, or what a design changes in its code. */

import { styleText } from "node:util"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import { formatDesign, formatOverview, type ListingLine, type ListingStyle, loadSource, textOf } from "#lessons/explain"
import { launcher, wantsColour } from "#simulator/text"
import { systems } from "#systems"
import { knownListing } from "../load/catalogue.ts"
import { printLines, Styled } from "../output/console.ts"
import { find, parseDesignValue } from "../parsers.ts"
import { accept } from "../usage.ts"
import { root } from "./root.ts"

/** The terminal's own 16 colours, which suit both dark and light themes. */
const colours: Readonly<Record<ListingStyle, Parameters<typeof styleText>[0]>> = {
  plain: [],
  heading: "bold",
  faint: "dim",
  comment: "cyan",
  keyword: "magenta",
  literal: "yellow",
  added: "green",
  removed: "red",
}

const paint = (line: ListingLine): Styled =>
  new Styled(line.map(([style, text]) => styleText(colours[style], text, { validateStream: false })).join(""))

/** The width in columns: at least the minimum, and the default if the output is not a terminal. */
const [minWidth, defaultWidth] = [40, 128]

export const explain = Command.make(
  "explain",
  {
    system: Argument.String("system").pipe(Argument.withDescription("A system from `list`, such as replication")),
    designs: Argument.String("design").pipe(
      Argument.withDescription("The designs to explain, as CHOICE=VALUE (default: print the system's overview)"),
      Argument.atLeast(0),
    ),
  },
  Effect.fnUntraced(function* ({ system: name, designs }) {
    const { load } = yield* root
    const { scenarios, systems: known } = yield* knownListing(load)
    const system = yield* accept(find("system", name, known))
    const values = yield* accept(Result.all(designs.map((text) => parseDesignValue(system, text))))
    const isBuiltIn = systems.includes(system)
    const source = isBuiltIn ? yield* Effect.promise(() => loadSource(system.name)) : undefined
    const subject = { system, scenarios, source, load: isBuiltIn ? [] : load }
    const width = Math.max(minWidth, process.stdout.columns || defaultWidth)
    const lines =
      values.length === 0
        ? formatOverview(subject, width)
        : values.flatMap(([choice, value], nth) => [
            ...(nth === 0 ? [] : [[], []]),
            ...formatDesign(subject, choice, value, width),
          ])
    yield* printLines(lines.map((line) => (wantsColour() ? paint(line) : textOf(line).trimEnd())))
  }),
).pipe(
  Command.withDescription("Print the overview of a system, or the code that a design changes"),
  Command.withExamples([
    { description: "Read how the replicated log works", command: `${launcher} explain replication` },
    {
      description: "Compare asynchronous replication with Raft",
      command: `${launcher} explain replication ack=local`,
    },
  ]),
)
