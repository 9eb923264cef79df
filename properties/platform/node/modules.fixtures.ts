/** Fixtures for modules.test.ts and modules.slow.test.ts. */
import { projects } from "./programs.ts"

export const project = projects()

export const client = (body: string, imports = "") => `${imports}\nexport default () => ({ async call() { ${body} } })`
export const withRequire =
  'import Module, { createRequire } from "node:module"; const require = createRequire(import.meta.url)'
