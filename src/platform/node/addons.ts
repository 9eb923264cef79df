/**
 * Native addons cannot run in a simulation. Loading one throws, as under `node --no-addons`, because many packages then fall back to
 * JavaScript. If the process fails instead, the run ends with the addon's name, because that is no defect of the program.
 */
import { callSiteHere, type Process, refuse } from "#world"
import type { FileCode } from "./project.ts"
import { isInPackage } from "./source-files.ts"

interface Attempt {
  readonly path: string
  readonly site: string
  readonly time: number
}

const hintFor = (path: string): string =>
  /sqlite/.test(path) ? "use node:sqlite in the test" : "use a package that is written in JavaScript or WebAssembly"

/** Since nock 15, the library below nock and msw replaces the native handles of sockets, which simulated sockets do not have. */
const refuseSocketMocks = ({ path, code }: FileCode): void => {
  if (path.includes("/node_modules/@mswjs/interceptors/") && code.includes("._handle.getpeername"))
    refuse(
      "the socket mocks of nock or msw",
      'they need real sockets, so replace the mock by a node with hosts: ["api.example.com"]',
      callSiteHere() || path,
    )
}

/** The attempts of one process to load an addon. */
export class Addons {
  readonly #process: Process
  readonly #attempts = new Map<unknown, Attempt>()
  /** The last attempt, unless a package has loaded in spite of it. */
  #unresolved: Attempt | undefined

  constructor(process: Process) {
    this.#process = process
  }

  load(file: string): never {
    const path = String(file).replace(/^.*\/node_modules\//s, "")
    const error = new Error(`The native addon ${path} cannot be loaded in a simulation: ${hintFor(path)}`)
    this.#unresolved = { path, site: callSiteHere(), time: this.#process.simulation.now }
    this.#attempts.set(error, this.#unresolved)
    throw Object.assign(error, { code: "ERR_DLOPEN_DISABLED" })
  }

  /** Runs the body of a module. A package that gets to its end has a fallback for the addons that it has tried. */
  evaluate<A>(file: FileCode, body: () => A): A {
    refuseSocketMocks(file)
    const before = this.#unresolved
    const result = body()
    if (isInPackage(file.path)) this.#unresolved = before
    return result
  }

  /**
   * Ends the run if an addon is why the process fails. Packages such as sharp throw an error of their own, and programs log an error and
   * exit, so any failure at the time of an unresolved attempt counts.
   */
  onFailure(error?: unknown): void {
    const { simulation, node } = this.#process
    const recent = this.#unresolved?.time === simulation.now ? this.#unresolved : undefined
    const attempt = this.#attempts.get(error) ?? this.#attempts.get(Object(error).cause) ?? recent
    if (attempt !== undefined)
      simulation.sandbox.escaped(`the native addon ${attempt.path}`, hintFor(attempt.path), attempt.site, node)
  }
}
