/** Finds the files that a contributor has changed, with Git. */
import { spawnSync } from "node:child_process"
import { usageError } from "../arguments.ts"

/** The names of the main branch, in a fork, in a clone, and in a repository without a remote. */
const mainBranches = ["upstream/main", "main@{upstream}", "origin/main", "main"]

export interface Changes {
  /** The branch or commit that they are relative to. */
  readonly base: string
  /** A renamed file has both its paths. */
  readonly paths: readonly string[]
}

/** The changes in `folder`, committed or not, since its history has left that of `ref`. The default is the main branch. */
export const changesIn = (folder: string, ref?: string): Changes => {
  const git = (...args: readonly string[]): string | undefined => {
    const { status, stdout } = spawnSync("git", args, { cwd: folder, encoding: "utf8", maxBuffer: 2 ** 28 })
    return status === 0 ? stdout : undefined
  }
  const nameOf = (name: string) => git("rev-parse", "--verify", "--abbrev-ref", name)?.trim()
  const list = (...args: readonly string[]) =>
    (git(...args) ?? usageError(`--changed cannot list the changes, because git ${args.join(" ")} fails`)).split("\0")

  if (git("rev-parse", "--git-dir") === undefined) usageError("--changed needs the program git, and a Git repository")
  const base =
    ref ??
    mainBranches.map(nameOf).find(Boolean) ??
    usageError("--changed finds no branch main; name a commit, as in --changed HEAD~1")
  const fork =
    git("merge-base", "--end-of-options", base, "HEAD")?.trim() ??
    usageError(`--changed needs a commit that shares its history with HEAD, not "${base}"`)
  const paths = [
    ...list("diff", "--name-only", "--no-renames", "--relative", "-z", fork, "--"),
    ...list("ls-files", "--others", "--exclude-standard", "-z"),
  ]
  return { base, paths: paths.filter(Boolean) }
}
