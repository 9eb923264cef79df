import type { RunResult } from "#run"
import type { Film } from "#ui/stage"

export interface Shared {
  readonly result: RunResult
  /** The violated invariant and its report, if there is a violation. */
  readonly broken?: { readonly invariant: string; readonly report: readonly string[] }
  /** The files that the command line needs as `--load` to replay the run. */
  readonly load: readonly string[]
  /** The link to the index page, if the page is part of a site. */
  readonly home?: string
}

export interface Told extends Shared {
  readonly film: Film
}
