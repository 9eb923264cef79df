/**
 * State that a system keeps at the top of its file, outside of its nodes: no crash empties it, and the next run finds it as the last one
 * left it. Where its keys are new each time no two runs differ by it, so it is looked for in the source: what a system can reach from
 * where it is defined, and changes.
 */
import { readFileSync } from "node:fs"
import { basename, relative } from "node:path"
import { type Input, run, type Scenario } from "#run"

export interface ModuleState {
  readonly name: string
  readonly file: string
  readonly line: number
}

/** Comments, texts and patterns, in which a name is no name and a bracket no bracket. */
const nonCode =
  /\/\/.*|\/\*[\s\S]*?\*\/|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|`(?:\\[\s\S]|[^`\\])*`|(?<=[(,=:[!&|?{;]\s*)\/(?:\\.|\[(?:\\.|[^\]\\\n])*\]|[^/\\[\n])+\//g

/** What stands at the top of a file, from one line that begins at its left edge to the next. */
interface Statement {
  readonly text: string
  /** The texts in it. */
  readonly quoted: ReadonlySet<string>
  readonly line: number
  readonly declares: string | undefined
}

const statementsOf = (source: string): readonly Statement[] => {
  const code = source.replace(nonCode, (text) => text.replace(/[^\n]/g, " "))
  const pieces: Statement[] = []
  let line = 1
  let from = 0
  for (const text of code.split(/^(?=[\w$])/m)) {
    const [, declares] =
      /^(?:export\s+)?(?:default\s+)?(?:async\s+)?(?:const|let|var|function\*?|class)\s+([\w$]+)/.exec(text) ?? []
    const quoted = new Set(
      source
        .slice(from, from + text.length)
        .match(nonCode)
        ?.map((each) => each.slice(1, -1)),
    )
    pieces.push({ text, quoted, line, declares })
    line += text.split("\n").length - 1
    from += text.length
  }
  return pieces
}

/** A name in a pattern, where it is not the end of another one or a field. */
const named = (name: string): string => `(?<![\\w$.])${name.replaceAll("$", "\\$")}`

const mentions = (text: string, name: string): boolean => new RegExp(`${named(name)}(?![\\w$])`).test(text)

/** What a system may use: all that is named where it is defined, and so on. */
const reachedFrom = (roots: readonly Statement[], all: readonly Statement[]): ReadonlySet<Statement> => {
  const reached = new Set(roots)
  for (const { text } of reached) {
    for (const each of all) if (each.declares !== undefined && mentions(text, each.declares)) reached.add(each)
  }
  return reached
}

const assigned = String.raw`\s*(?:(?:[-+*/%&|^]|\*\*|&&|\|\||\?\?|<<|>>)?=(?![=>])|\+\+|--)`
const cells = String.raw`(?:\w*Ref|Queue|PubSub|Semaphore|Latch|Deferred)`

/** The start of a constant, up to its value. */
const constant = String.raw`^(?:export\s+)?const\s+[\w$]+\s*(?::(?:=>|[^=;])*)?=\s*`
const generics = String.raw`\s*(?:<(?:[^()]|\([^()]*\))*>)?`

/** What can be changed, by how it is declared, and how that looks: `_` is its name. */
const mutablePatterns = (
  [
    [String.raw`^(?:export\s+)?(?:let|var)\s`, String.raw`_${assigned}|(?:\+\+|--)_(?![\w$])`],
    [
      String.raw`${constant}new\s+(?:Weak)?(?:Map|Set)${generics}\(\s*\)`,
      String.raw`_\s*\.(?:set|add|delete|clear)\(|[(,]\s*_\s*[,)]`,
    ],
    [
      String.raw`${constant}(?:\[\s*\]|\{\s*\}|new\s+Array\b)`,
      String.raw`_\s*\.(?:push|pop|shift|unshift|splice)\(|_(?:\.[\w$]+|\[[^\]]*\])+${assigned}`,
    ],
    [
      String.raw`${constant}(?:Effect\.runSync\(\s*${cells}\.|${cells}\.makeUnsafe${generics}\(|Mutable\w+\.)`,
      String.raw`_(?![\w$])`,
    ],
  ] as const
).map(([declared, changed]) => [new RegExp(declared), changed] as const)

/** What only writes something down, as a test does that counts runs: whoever does not read it is not led by it. */
const writeOnly = String.raw`(?:^|[;{}]|\bvoid)\s*(?:_(?:\+\+|--|\s*[-+]=)|(?:\+\+|--)_|_\.(?:push|add|set|delete|clear)\()`

/** The state at the top of a source that a system changes and reads which is defined there under one of these names. */
export const moduleStateIn = (source: string, names: readonly string[]): readonly Omit<ModuleState, "file">[] => {
  const pieces = statementsOf(source)
  const roots = pieces.filter(
    ({ declares, quoted }) => declares !== undefined && names.some((name) => quoted.has(name)),
  )
  const reached = reachedFrom(roots, pieces)
  return [...reached].flatMap((piece) => {
    const { declares: name, text, line } = piece
    const [, changed] = mutablePatterns.find(([declared]) => declared.test(text)) ?? []
    if (name === undefined || changed === undefined) return []
    const about = (pattern: string, flags?: string) => new RegExp(pattern.replaceAll("_", named(name)), flags)
    const used = [...reached].filter((each) => each !== piece).map((each) => each.text)
    const isChanged = used.some((each) => about(changed).test(each))
    const isRead = used.some((each) => about("_(?![\\w$])").test(each.replace(about(writeOnly, "gm"), "")))
    return isChanged && isRead ? [{ name, line }] : []
  })
}

/** The same of a scenario and its systems, if they say which files they are from. */
export const moduleStateOf = ({ name: scenario, file, parts }: Scenario): readonly ModuleState[] => {
  const systems = Object.values(parts).map(({ system }) => system)
  const names = [scenario, ...systems.map(({ name }) => name)]
  const files = new Set([file, ...systems.map((system) => system.file)])
  return [...files].flatMap((each) => {
    if (each === undefined) return []
    try {
      return moduleStateIn(readFileSync(each, "utf8"), names).map((state) => ({ ...state, file: each }))
    } catch {
      // What is not there as a file, such as a bundle's source, cannot be looked at.
      return []
    }
  })
}

/** A file that only its test runner can load. */
const testFile = /\.(?:test|spec)\.\w+$/

/** What `--load` needs to know a scenario that somebody brought along, as typed where this process runs. */
export const filesToLoad = ({ file }: Scenario): readonly string[] =>
  file === undefined || testFile.test(file) ? [] : [relative("", file)]

/** Plays an input, and says whenever it is asked whether it still goes as it did: after other runs, in the same process. */
export const repeating = (scenario: Scenario, input: Input): (() => boolean) => {
  const play = () => {
    const { digest, invariants } = run(scenario, input, { keep: "nothing" })
    // State that an invariant keeps between runs changes its verdict, but not the trace.
    return [digest, ...invariants.map(({ verdict }) => verdict)].join()
  }
  const first = play()
  return () => play() === first
}

/** What outlives a run where one goes otherwise after others than before them, and where it belongs. */
export const outliving = (scenario: Scenario): string =>
  formatOutside(scenario) ??
  "Some state outlives a run, such as a module-level variable; create it when the node starts"

export const unrepeatable = (scenario: Scenario): string =>
  `the same input gives a different result after other runs. ${outliving(scenario)}`

/** One line of what is kept outside, and where it belongs; nothing where all is inside. */
export const formatOutside = (scenario: Scenario): string | undefined => {
  const outside = moduleStateOf(scenario)
  if (outside.length === 0) return undefined
  const names = outside.map(({ name, file, line }) => `\`${name}\` (${basename(file)}:${line})`).join(", ")
  const [is, survives, leaks, it] =
    outside.length === 1 ? ["is", "survives", "leaks", "it"] : ["are", "survive", "leak", "them"]
  return (
    `${names} ${is} defined outside the nodes: ${outside.length === 1 ? "it" : "they"} ${survives} crashes and ${leaks} into the next run. ` +
    `Create ${it} when the node starts, or inside the invariant that uses ${it}`
  )
}
