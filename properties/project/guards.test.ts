/**
 * Tests the toolchain: the Node version, exact dependency versions, allowed install scripts, imports that resolve to
 * the sources, and Biome's rules.
 */
import { execFileSync } from "node:child_process"
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { afterAll, describe, expect, it } from "vitest"

const root = fileURLToPath(new URL("../..", import.meta.url))
const read = (file: string): unknown => JSON.parse(readFileSync(join(root, file), "utf8"))

interface Package {
  readonly dependencies: Readonly<Record<string, string>>
  readonly devDependencies: Readonly<Record<string, string>> & { readonly node: string }
  readonly allowScripts: Readonly<Record<string, boolean>>
}
interface Lock {
  readonly packages: Readonly<Record<string, { readonly version?: string; readonly hasInstallScript?: boolean }>>
}
const own = read("package.json") as Package
const lock = read("package-lock.json") as Lock
// The one package that is not from the registry is this project's own command.
const expected = Object.fromEntries(
  Object.entries({ ...own.dependencies, ...own.devDependencies }).filter(([, version]) => version !== "file:src/bin"),
)

describe("the toolchain", () => {
  it("lists every package with an install script in allowScripts", () => {
    const scripted = Object.entries(lock.packages)
      .filter(([, { hasInstallScript }]) => hasInstallScript === true)
      .map(([path]) => path.slice(path.lastIndexOf("node_modules/") + "node_modules/".length))
    expect(scripted).toContain("node")
    expect(scripted.filter((name) => own.allowScripts[name] === undefined)).toEqual([])
  })

  it("runs on the pinned version of Node", () => {
    expect(process.versions.node).toBe(own.devDependencies.node)
  })

  it("pins exact versions, and has them installed", () => {
    expect(Object.entries(expected).filter(([, version]) => !/^\d+\.\d+\.\d+$/.test(version))).toEqual([])
    for (const [name, version] of Object.entries(expected)) {
      expect([name, lock.packages[`node_modules/${name}`]?.version]).toEqual([name, version])
      expect(read(`node_modules/${name}/package.json`)).toMatchObject({ name, version })
    }
  })

  it("installs one version of Rolldown, which Vite uses too", () => {
    expect(Object.keys(lock.packages).filter((path) => path.endsWith("/rolldown"))).toEqual(["node_modules/rolldown"])
  })

  it("resolves subpath imports to the sources", () => {
    const { resolve } = import.meta
    for (const door of ["sim", "world", "invariants", "kit", "systems", "run", "scenarios"]) {
      expect(resolve(`#${door}`)).toMatch(new RegExp(`/src/${door}/index\\.ts$`))
    }
  })
})

// On Windows, Biome's command is a batch file, which only a shell can start.
describe.skipIf(process.platform === "win32")("the linters", () => {
  const folder = mkdtempSync(join(tmpdir(), "snowglobe-guards-"))
  afterAll(() => rmSync(folder, { recursive: true, force: true }))
  mkdirSync(join(folder, "src/systems/planted"), { recursive: true })
  mkdirSync(join(folder, "node_modules"))
  // Biome does not read types through a symbolic link.
  cpSync(join(root, "node_modules/fast-check"), join(folder, "node_modules/fast-check"), { recursive: true })
  writeFileSync(join(folder, "package.json"), JSON.stringify({ type: "module", devDependencies: expected }))

  /** Runs Biome, and returns its exit code and output. */
  const printed = (...args: readonly string[]): { readonly status: number; readonly text: string } => {
    const options = { cwd: folder, encoding: "utf8", stdio: "pipe" } as const
    try {
      return { status: 0, text: execFileSync(join(root, "node_modules/.bin/biome"), args, options) }
    } catch (error) {
      const { status, stdout, stderr } = error as { status: number; stdout: string; stderr: string }
      return { status, text: stdout + stderr }
    }
  }
  const plant = (file: string, text: string) => writeFileSync(join(folder, "src/systems/planted", file), text)
  plant("harmless.ts", "export const now = (): number => 0\n")

  it("Biome rejects a node that uses a real global, and accepts a harmless file", () => {
    writeFileSync(join(folder, ".biome.json"), JSON.stringify({ ...(read(".biome.json") as object), vcs: {} }))
    expect(printed("check", "src/systems/planted/harmless.ts")).toMatchObject({ status: 0 })
    plant("roles.ts", "export const now = (): number => performance.now()\n")
    const { status, text } = printed("check", "src")
    expect(text).toContain("noRestrictedGlobals")
    expect(text).not.toContain("harmless")
    expect(status).not.toBe(0)
  })

  it("Biome rejects a fast-check assertion that is not awaited", () => {
    writeFileSync(join(folder, ".biome.json"), JSON.stringify({ ...(read(".biome.json") as object), vcs: {} }))
    plant("floating.ts", 'import * as fc from "fast-check"\n\nfc.assert(fc.property(fc.nat(), () => false))\n')
    const { status, text } = printed("lint", "src/systems/planted/floating.ts")
    expect(text).toContain("noFloatingPromises")
    expect(status).not.toBe(0)
  })
})
