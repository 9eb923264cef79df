/** Examples as pages show them: a file of demos/ that the tests run, whole or one declaration of it. */
import { readFileSync } from "node:fs"

const fenced = (code: string): string => `\`\`\`ts\n${code.trimEnd()}\n\`\`\``

const codeOf = (file: string): string => readFileSync(new URL(`../../../demos/${file}.ts`, import.meta.url), "utf8")

export const example = (file: string): string => fenced(codeOf(file))

/** The import statements of a file. */
export const imports = (file: string): string =>
  fenced(
    codeOf(file)
      .match(/^import .*?"$/gms)
      ?.join("\n") ?? "",
  )

/** A constant up to the next empty line. */
export const declaration = (file: string, name: string): string => {
  const [code] = new RegExp(`^(export )?const ${name} = .*?(?=\\n\\n|$(?![^]))`, "ms").exec(codeOf(file)) ?? []
  if (code === undefined) throw new Error(`demos/${file}.ts has no ${name}.`)
  return fenced(code)
}
