/** What `npm run check` selects in a Git repository. */
import { execFileSync } from "node:child_process"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it, onTestFinished, vi } from "vitest"
import { writeFiles } from "../../support/folders.ts"
import { changesIn } from "./changes.ts"
import { planOf } from "./plan.ts"

const newFolder = () => {
  const folder = mkdtempSync(join(tmpdir(), "check-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return folder
}

const newRepository = (files: Readonly<Record<string, string>>) => {
  const folder = newFolder()
  const settings = ["user.name=A", "user.email=a@example.com", "commit.gpgsign=false"].flatMap((each) => ["-c", each])
  const git = (...args: string[]) => execFileSync("git", [...settings, ...args], { cwd: folder, stdio: "pipe" })
  const commit = (changed: typeof files) => {
    writeFiles(folder, changed)
    git("add", ".")
    git("commit", "-m", "A change.")
  }
  git("init", "-b", "main")
  commit(files)
  return { folder, git, commit }
}

it("finds each kind of change on a branch, and none that only main has", () => {
  const { folder, git, commit } = newRepository({ edited: "1", deleted: "2", old: "3", ".gitignore": "ignored" })
  git("branch", "feature")
  commit({ "on-main": "" })
  git("switch", "feature")
  commit({ committed: "" })
  writeFiles(folder, { edited: "4", staged: "", "untracked/ä b": "", ignored: "" })
  git("add", "staged")
  git("mv", "old", "renamed")
  rmSync(join(folder, "deleted"))
  const uncommitted = ["deleted", "edited", "old", "renamed", "staged", "untracked/ä b"]
  expect(changesIn(folder).paths.toSorted()).toEqual(["committed", ...uncommitted])
  expect(changesIn(folder, "HEAD").paths.toSorted()).toEqual(uncommitted)
})

it("selects the areas of the commits that the remote lacks, and passes other options on", () => {
  const { folder, git, commit } = newRepository({ "package.json": "{}" })
  git("update-ref", "refs/remotes/origin/main", "HEAD")
  commit({ "src/web/a.ts": "", "README.md": "" })
  expect(planOf(["--changed", "-t", "name", "--project=ui"], folder)).toEqual({
    line: "The changes since origin/main need project (for README.md); web (for src/web/a.ts).",
    vitestArgs: ["--project", "project", "--project", "web", "--project", "ui", "-t", "name"],
  })
  expect(planOf(["--changed", "HEAD"], folder).vitestArgs).toBeUndefined()
  expect(planOf(["--project", "ui", "--shard", "1/4"]).vitestArgs).toEqual(["--project", "ui", "--shard", "1/4"])
})

it("rejects bad input in one line", () => {
  const printed = vi.spyOn(console, "error").mockImplementation(() => {})
  const exit = vi.spyOn(process, "exit").mockImplementation((code) => expect.fail(`exit ${code}`))
  onTestFinished(() => [printed, exit].forEach((spy) => void spy.mockRestore()))
  expect(() => planOf(["--changed", "nope"], newRepository({ a: "" }).folder)).toThrow("exit 3")
  expect(() => planOf(["--changed"], newFolder())).toThrow("exit 3")
  expect(() => planOf(["--project", "nope"])).toThrow("exit 3")
  expect(printed.mock.calls.flat()).toEqual([
    '--changed needs a commit that shares its history with HEAD, not "nope"',
    "--changed needs the program git, and a Git repository",
    expect.stringMatching(/^--project must be one of cli, .*, not "nope"$/),
  ])
})
