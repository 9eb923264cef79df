/** The slides that show code: `code` has the lines of a file, and `explain` those that a design of a built-in system changes. */

import { resolve } from "node:path"
import * as Effect from "effect/Effect"
import type * as Result from "effect/Result"
import { type ExplainedSystem, fileListing, formatCode, loadSource } from "#lessons/explain"
import { decodeText, readBytes } from "#simulator/files"
import type { Scenario } from "#simulator/run"
import { plural } from "#simulator/text"
import { systems } from "#systems"
import type { SlideContent } from "#ui"
import { find, parseDesignValue } from "../parsers.ts"
import { reading, textOf } from "../read-file.ts"
import { accept, refuse } from "../usage.ts"
import { toResult } from "./command-slides.ts"

/** An audience reads far fewer lines, and a whole bundle would take seconds to highlight. */
const maxLines = 1000

/** Parses `FILE`, `FILE:LINE` or `FILE:FROM-TO`, and a title after `|`. */
export const parseCode = (text: string, folder: string): Result.Result<SlideContent, string> =>
  Effect.gen(function* () {
    const [place = "", ...title] = text.split("|").map((part) => part.trim())
    const [, , file = "", first, last = first] = /^(["']?)(.*?)\1(?::(\d+)(?:[-–](\d+))?)?$/.exec(place) ?? []
    if (file === "")
      return yield* refuse("code needs a file; write, for example, `code chain.ts:10-24 | The tail reads`")
    const path = resolve(folder, file)
    const all = (yield* reading(path, () => decodeText(readBytes(path)))).trimEnd().split(/\r\n?|\n/)
    const [from, to] = [Number(first ?? 1), Number(last ?? all.length)]
    if (from < 1 || from > to || to > all.length)
      return yield* refuse(`${file} has ${plural(all.length, "line")}, and no lines from ${from} to ${to}`)
    if (to - from >= maxLines)
      return yield* refuse(`a slide shows at most ${maxLines} lines; choose some, as in ${file}:10-24`)
    const excerpt = { file, line: from, lines: all.slice(from - 1, to) }
    // A stray byte matters only in the lines that the audience sees.
    if (excerpt.lines.some((line) => line.includes("\uFFFD") || line.includes("\0"))) yield* textOf(path)
    return {
      _tag: "code",
      title: title.join(" | ") || file,
      listing: (width: number) => fileListing(excerpt, width),
    } as const
  }).pipe(toResult)

/** Parses `SYSTEM CHOICE=VALUE`. The source is loaded in the background, so that the talk starts at once. */
export const parseExplain = (text: string, scenarios: readonly Scenario[]): Result.Result<SlideContent, string> =>
  Effect.gen(function* () {
    const [name = "", setting, ...others] = text.split(/\s+/)
    if (setting === undefined || others.length > 0)
      return yield* refuse("explain needs a system and one design, such as `explain replication ack=local`")
    const system = yield* accept(
      find("system", name, [...new Set([...systems, ...scenarios.map((each) => each.system)])]),
    )
    if (!systems.includes(system))
      return yield* refuse(`${name} is not built in; show its lines with \`code FILE:FROM-TO\``)
    const [choice, value] = yield* accept(parseDesignValue(system, setting))
    let source: ExplainedSystem["source"]
    const loaded = loadSource(system.name).then((found) => {
      source = found
    })
    const title = `${setting}: ${system.designs[choice]?.values[value]?.description}`
    return {
      _tag: "code",
      title,
      loaded,
      listing: (width: number) => formatCode({ system, source }, choice, value, width),
    } as const
  }).pipe(toResult)
