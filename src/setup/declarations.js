/**
 * Emits the type declarations of the entry points, and of every module that those declarations import.
 *
 * `tsc` would declare all modules, but it cannot declare a mixin with private members. No public type refers to one, and the
 * build fails if that changes.
 */
import { mkdirSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { parseSync, Visitor } from "rolldown/utils"
import { API } from "typescript/sync"
import { entryPoints } from "../bin/entry-points.cjs"
import { built, root } from "./build.js"

/** The source files of this package that the declarations of `file` import. */
const importsOf = (file, declarations) => {
  const files = []
  const add = ({ source }) => {
    if (source?.value.startsWith("#")) files.push(join(root, "src", source.value.slice(1), "index.ts"))
    if (source?.value.startsWith(".")) files.push(join(dirname(file), source.value))
  }
  const visitor = new Visitor({
    ImportDeclaration: add,
    ExportNamedDeclaration: add,
    ExportAllDeclaration: add,
    TSImportType: add,
  })
  visitor.visit(parseSync("module.d.ts", declarations).program)
  return files
}

export const emitDeclarations = () => {
  const compiler = new API({ cwd: root })
  try {
    const files = new Set(entryPoints("snowglobe-source").map(({ file }) => join(root, file)))
    const { options } = compiler.parseConfigFile(join(root, "tsconfig.json"))
    const program = compiler.createProgram([...files], { ...options, rootDir: join(root, "src"), outDir: built })
    // The loop also visits the files that it adds.
    for (const file of files) {
      const [problem] = program.getDeclarationDiagnostics(file)
      if (problem !== undefined)
        throw new Error(`A public type needs ${file}, which cannot be declared: ${problem.text}`)
      const [[path, { text }]] = program.getDeclarationEmit([file]).outputFiles
      mkdirSync(dirname(path), { recursive: true })
      writeFileSync(path, text)
      for (const imported of importsOf(file, text)) files.add(imported)
    }
  } finally {
    compiler.close()
  }
}
