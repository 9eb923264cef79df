/** Finds the students in a folder of submissions, and each student's answers among whatever else their folder has. */
import { existsSync, readdirSync, statSync } from "node:fs"
import { basename, dirname, join } from "node:path"
import { decodeText, readBytes } from "#simulator/files"
import type { Handout } from "./handout.ts"

/** Archivers, editors and package managers leave these behind. */
const isStray = (name: string): boolean => /^(?:\.|__MACOSX$|node_modules$)/.test(name)

const byName = new Intl.Collator("en", { numeric: true }).compare

/** The folders of the students, and the other entries that might be meant as a submission. */
export const entriesOf = (
  folder: string,
): { readonly students: readonly string[]; readonly others: readonly string[] } => {
  const names = readdirSync(folder).filter((name) => !isStray(name))
  const students = names.filter((name) => statSync(join(folder, name), { throwIfNoEntry: false })?.isDirectory())
  return { students: students.toSorted(byName), others: names.filter((name) => !students.includes(name)) }
}

/** A file of a student. Its path is relative to the student's folder, and its lines end in `\n`. */
export interface SubmittedFile {
  readonly path: string
  readonly text: string
}

/** The files with a matching name, at any depth. Symbolic links are left out, because one could lead to a solution or to another student. */
export const filesNamed = (pattern: RegExp, folder: string, under = ""): readonly SubmittedFile[] =>
  readdirSync(join(folder, under), { withFileTypes: true })
    .filter(({ name }) => !isStray(name))
    .toSorted((a, b) => byName(a.name, b.name))
    .flatMap((entry) => {
      const path = join(under, entry.name)
      if (entry.isDirectory()) return filesNamed(pattern, folder, path)
      if (!entry.isFile() || !pattern.test(entry.name)) return []
      return { path, text: decodeText(readBytes(join(folder, path))).replace(/\r\n?/g, "\n") }
    })

const declaredIn = (text: string, declaration: RegExp): readonly string[] =>
  Array.from(text.matchAll(declaration), ([, name = ""]) => name)

const exported = /^export\s+(?:async\s+)?(?:function\*?|const|let|class)\s+([\w$]+)/gm
const declared = /\b(?:function\*?|const|let|var|class|as)\s+([\w$]+)/g

/**
 * The files that may answer an exercise. The name of a file's folder decides, if it is that of an exercise. Any other `exercise.ts` counts if
 * it declares what the starter exports, or if it is at the top and there is only one exercise. `all` has the exercises of the assignment.
 */
export const answersTo = (handout: Handout, all: readonly Handout[], folder: string): readonly SubmittedFile[] => {
  const wanted = declaredIn(handout.starter, exported)
  return filesNamed(/^exercise\.ts$/i, folder).filter(({ path, text }) => {
    const parent = basename(dirname(path))
    const isNamed = ({ name }: Handout) => name.normalize().toLowerCase() === parent.normalize().toLowerCase()
    if (all.some(isNamed)) return isNamed(handout)
    if (parent === "." && all.length === 1) return true
    const isOfSibling = parent !== "." && existsSync(join(handout.folder, "..", parent, "check.ts"))
    return !isOfSibling && declaredIn(text, declared).some((name) => wanted.includes(name))
  })
}
