/**
 * Bundles the script of a page: the simulator, the viewer and the page's scenarios.
 *
 * Built-in scenarios share one script per system, which is built on first use. The published package includes all of these. A page
 * for a user's own files is bundled each time.
 */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs"
import { dirname, join, resolve } from "node:path"
import { fileURLToPath } from "node:url"
import { stripVTControlCharacters } from "node:util"
import * as Result from "effect/Result"
import * as course from "#lessons/course"
import type { Scenario } from "#run"
import { folderOf } from "#scenarios"

/** Resolves a `#…` import to its file, in the sources or in the build. */
const resolveImport = (specifier: string): string => fileURLToPath(import.meta.resolve(specifier))

/** The id of the virtual entry module. */
const entry = "\0page"
const isEntry = RegExp(`^${entry}$`)

const needsNode = "a browser cannot run plain Node programs; share the replay command instead"

/** Bundles the source text `program` and its imports as one browser script. `page` is the path of the browser entry point. */
const bundle = async (program: string, page: string): Promise<string> => {
  const { build } = await import("rolldown")
  const node = page.replace(/index(\.\w+)$/, "node-shims$1")
  const { output } = await build({
    input: entry,
    write: false,
    platform: "browser",
    logLevel: "silent",
    resolve: {
      conditionNames: [...(page.endsWith(".ts") ? ["snowglobe-source"] : []), "import", "browser"],
      extensionAlias: { ".js": [".ts", ".js"] },
    },
    transform: {
      define: { "import.meta.url": '"file:///page/page/page"', "import.meta": "{}" },
      inject: Object.fromEntries(["Buffer", "process", "setImmediate"].map((name) => [name, [node, name]])),
    },
    plugins: [
      {
        name: "page",
        // Without the filters, the bundler would call into JavaScript for each of thousands of imports.
        resolveId: {
          filter: { id: [isEntry, /^node:/, /^snowglobe\/(node|postgres)$/] },
          handler: (id) => {
            if (id.startsWith("snowglobe/")) throw new Error(needsNode)
            return id === entry ? entry : node
          },
        },
        load: { filter: { id: isEntry }, handler: () => program },
      },
    ],
    output: { format: "iife", minify: true },
  })
  return output[0].code
}

const quoted = (file: string): string => JSON.stringify(file)

/** The scripts that this process has already bundled or read. */
const scripts = new Map<string, Promise<string>>()

/** The script for the built-in scenarios of one system. A build caches it on disk. */
const makeScript = async (folder: string, isMonitored: boolean, page: string): Promise<string> => {
  const isBuilt = page.endsWith(".js")
  const cached = join(dirname(page), "scripts", `${folder}${isMonitored ? "+monitoring" : ""}.js`)
  if (isBuilt && existsSync(cached)) return readFileSync(cached, "utf8")
  // Import the lessons by name, so that the bundler can drop the others.
  const lessonNames = Object.entries(course).flatMap(([name, each]) =>
    "scenario" in each && folderOf(each.scenario) === folder ? name : [],
  )
  const program = [
    `import { open, teach } from ${quoted(page)}`,
    `import { scenarios } from ${quoted(resolveImport(`#systems/${folder}/scenarios`))}`,
    ...(isMonitored
      ? [`import { monitored } from ${quoted(resolveImport("#scenarios"))}`, "open(scenarios.map(monitored))"]
      : lessonNames.length === 0
        ? ["open(scenarios)"]
        : [
            `import { ${lessonNames} } from ${quoted(resolveImport("#lessons/course"))}`,
            `teach(scenarios, [${lessonNames}])`,
          ]),
  ]
  const script = await bundle(program.join("\n"), page)
  if (isBuilt) {
    mkdirSync(dirname(cached), { recursive: true })
    // Write and rename, because another process may read the file at the same time.
    const temporary = `${cached}.${process.pid}`
    writeFileSync(temporary, script)
    renameSync(temporary, cached)
  }
  return script
}

/** Matches test files, which only a test runner can load. */
const testFile = /\.(?:test|spec)\.\w+$/

/** Formats a bundler error as one line. */
const formatBundlerError = (error: unknown): string => {
  const {
    code,
    errors: [first] = [],
    message,
  } = error as NodeJS.ErrnoException & { readonly errors?: readonly Error[] }
  if (code === "ERR_MODULE_NOT_FOUND")
    return "a page for your own system needs rolldown (vitest includes it): npm i -D rolldown"
  if (message.includes(needsNode)) return needsNode
  const [line = ""] = stripVTControlCharacters(first?.message ?? message).split("\n")
  return line
}

/** The script for the user's files, plus the built-in scenarios of `folder` if it is given. */
const userScript = async (
  files: readonly string[],
  folder: string | undefined,
  page: string,
): Promise<Result.Result<string, string>> => {
  if (files.some((file) => testFile.test(file)))
    return Result.fail("the system is defined in a test file; move it to its own file")
  const program = [
    `import { teach } from ${quoted(page)}`,
    `import { scenariosIn } from ${quoted(resolveImport("#run"))}`,
    `import { lessonsIn } from ${quoted(resolveImport("#lessons"))}`,
    folder === undefined
      ? "const scenarios = []"
      : `import { scenarios } from ${quoted(resolveImport(`#systems/${folder}/scenarios`))}`,
    ...files.map((file, nth) => `import * as brought${nth} from ${quoted(resolve(file))}`),
    `const brought = [${files.map((_, nth) => `brought${nth}`)}]`,
    "teach([...scenarios, ...brought.flatMap(scenariosIn)], brought.flatMap(lessonsIn))",
  ]
  try {
    return Result.succeed(await bundle(program.join("\n"), page))
  } catch (error) {
    return Result.fail(formatBundlerError(error))
  }
}

/** `makeScript`, memoized. */
const builtInScript = (folder: string, isMonitored: boolean, page: string): Promise<string> => {
  const key = `${folder} ${isMonitored}`
  const script = scripts.get(key) ?? makeScript(folder, isMonitored, page)
  scripts.set(key, script)
  return script
}

/** The script for a scenario's page, or a one-line reason why it cannot be bundled. `lessonFiles` define a user's own lesson. */
export const scriptFor = async (
  scenario: Scenario,
  lessonFiles: readonly string[] = [],
): Promise<Result.Result<string, string>> => {
  const page = resolveImport("#export/page")
  const [name = "", added] = scenario.name.split("+")
  const folder = folderOf(name)
  return folder === undefined || lessonFiles.length > 0
    ? userScript(lessonFiles.length > 0 ? lessonFiles : [scenario.file ?? ""], folder, page)
    : Result.succeed(await builtInScript(folder, added !== undefined, page))
}
