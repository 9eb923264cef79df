// A package manager names itself in this variable for the programs that it starts. A browser has no `process`.
const isUnderPnpm = globalThis.process?.env?.npm_config_user_agent?.startsWith("pnpm/") === true

/** The first words of a command that the user can copy. `npx` refuses to run in a project that `pnpm init` has created. */
export const launcher = isUnderPnpm ? "pnpm snowglobe" : "npx snowglobe"
