/**
 * Mutation testing (DeMillo, Lipton and Sayward, 1978): a small edit makes a correct design wrong, and a search must notice.
 * A mutant that survives shows a gap in the invariants, in the workload or in the search.
 */
import { execFile } from "node:child_process"
import { readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { promisify } from "node:util"
import type { Design } from "#simulator/kit"
import { nodeFlags } from "../../support/node-flags.ts"

interface Edit {
  /** The edited file, relative to `src`. */
  readonly file: string
  /** Text that occurs exactly once in the file. */
  readonly original: string
  readonly mutated: string
}

export interface Mutant {
  /** The bug, as a clause: "a follower acknowledges an entry before it syncs the entry". */
  readonly description: string
  /**
   * A blatant mutant returns a wrong value, has no effect, or does not respond, even without faults. A subtle one needs a fault or a
   * particular order of events.
   */
  readonly kind: "blatant" | "subtle"
  /** The scenario to search, if `SYSTEM/storm` does not run the edited code. */
  readonly scenario?: string
  /** The correct design that runs the edited code, if the default design does not. Otherwise it is empty. */
  readonly design: Design
  /** The invariant that must catch the mutant. By default, any invariant counts. */
  readonly violates?: string
  /** Faults that expose a mutant which random runs rarely find, in the syntax of `--faults`. They replace those of the script. */
  readonly faults?: string
  /** For a mutant that also needs particular calls: the scenario that exposes it, as an export of the system's `mutant-scripts.ts`. */
  readonly script?: string
  readonly edits: readonly Edit[]
}

/**
 * The source of each file that a mutant edits, with the edits applied in order, by the file's URL.
 *
 * @throws If a file does not contain an original text exactly once.
 */
export const mutatedSources = ({ description, edits }: Mutant): ReadonlyMap<string, string> => {
  const sources = new Map<string, string>()
  for (const { file, original, mutated } of edits) {
    const url = new URL(`../../../src/${file}`, import.meta.url)
    const pieces = (sources.get(url.href) ?? readFileSync(url, "utf8")).split(original)
    if (pieces.length !== 2)
      throw new Error(
        `src/${file} contains the original text of "${description}" ${pieces.length - 1} times; it must contain it once`,
      )
    sources.set(url.href, pieces.join(mutated))
  }
  return sources
}

/** A search for a violation, with the runs of `snowglobe shake`. */
export interface Search {
  readonly scenario: string
  /** The file that exports the scenario, from the repository's root, unless the scenario is built in. */
  readonly file?: string
  readonly design: Design
  /** Checks only this invariant. */
  readonly invariant?: string
  /** Checks all invariants, but continues until a run violates one of these. */
  readonly wanted?: readonly string[]
  readonly mutant?: Mutant
  readonly seed: number
  readonly runs: number
  /** The run to start at, counted from 0. The earlier ones come last, so an outdated number only costs time. */
  readonly knownRun?: number
  /** Whether to make all the runs and count their violations. The script is then left out, because it is no part of the search. */
  readonly counts?: boolean
  /** Whether to shrink the violation. */
  readonly shrinks?: boolean
}

export interface SearchResult {
  /** The first violation. Runs are numbered from 1, as in reports. */
  readonly found?: { readonly run: number; readonly invariant: string }
  /** The number of violations, for each kind of run that had one. */
  readonly hits: Readonly<Record<string, number>>
  /** The size and the token of the minimal counterexample. */
  readonly shrunk?: { readonly faults: number; readonly calls: number; readonly token: string | undefined }
  /** Why a run ended without a verdict, if one did. That does not count as finding the mutant. */
  readonly error?: string
  /** The CPU time of the runs, without the start of the process and without shrinking. */
  readonly cpuSeconds: number
}

/** The real time after which a child process counts as hanging, in milliseconds. */
const timeout = 1_800_000

/** Whether a mutant edits only systems. An edit of a lower layer affects everything that its process loads. */
export const isInSystem = ({ edits }: Mutant): boolean => edits.every(({ file }) => file.startsWith("systems/"))

const searchInChild = async (searches: readonly Search[]): Promise<readonly SearchResult[]> => {
  const script = fileURLToPath(new URL("find.ts", import.meta.url))
  const running = promisify(execFile)(process.execPath, [...nodeFlags, script], { timeout })
  running.child.stdin?.end(JSON.stringify(searches))
  return JSON.parse((await running).stdout) as readonly SearchResult[]
}

/**
 * Runs searches in child processes, which load the mutated source in place of the file. Nothing is written to the sources.
 *
 * @returns The results, in the order of the searches.
 */
export const search = async (searches: readonly Search[]): Promise<readonly SearchResult[]> => {
  const results = new Map<Search, SearchResult | undefined>()
  const groups = Map.groupBy(searches, ({ mutant }, nth) =>
    mutant === undefined || isInSystem(mutant) ? "shared" : nth,
  )
  for (const group of groups.values()) {
    const found = await searchInChild(group)
    for (const [nth, each] of group.entries()) results.set(each, found[nth])
  }
  return searches.map((each) => results.get(each) as SearchResult)
}

/** The search for a mutant of a system. */
export const searchFor = (system: string, mutant: Mutant, seed: number, runs: number): Search => ({
  scenario: mutant.scenario ?? `${system}/storm`,
  design: mutant.design,
  ...(mutant.violates !== undefined && { invariant: mutant.violates }),
  mutant,
  seed,
  runs,
})

/** Every blatant mutant must be found within this number of runs. */
export const blatantRuns = 100
