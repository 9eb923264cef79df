/** What is told of a run, in whatever form it leaves the terminal. */
import type { RunResult } from "#run"
import type { Film } from "#ui/stage"

export interface Shared {
  readonly result: RunResult
  /** The invariant that it is about, where one broke, and the report of that. */
  readonly broken?: { readonly invariant: string; readonly report: readonly string[] }
  /** The files that a command line must load for it. */
  readonly load: readonly string[]
  /** The page with all pages, where it is one of a site. */
  readonly home?: string
}

export interface Told extends Shared {
  readonly film: Film
}
