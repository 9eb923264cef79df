/** The commands that Snowglobe prints. A POSIX shell reads each of them back as exactly the arguments that it was built from. */
import { escapeControls } from "./controls.ts"

// A package manager names itself in this variable for the programs that it starts. A browser has no `process`.
const isUnderPnpm = globalThis.process?.env?.npm_config_user_agent?.startsWith("pnpm/") === true

/** The first words of a command that the user can copy. `npx` refuses to run in a project that `pnpm init` has created. */
export const launcher = isUnderPnpm ? "pnpm snowglobe" : "npx snowglobe"

const octalOf = (char: string): string =>
  Array.from(new TextEncoder().encode(char), (byte) => `\\${byte.toString(8).padStart(3, "0")}`).join("")

/** Spells text that output would escape. Unlike `$'…'`, `printf` works in every shell, but a substitution drops final line feeds. */
const spelledInOctal = (text: string): string => {
  const body = text.replace(/\n+$/, "")
  const lineFeeds = "\\n".repeat(text.length - body.length)
  return `"$(printf '${body.replace(/^-|[^\w ,./:=@+-]/gu, octalOf)}')"${lineFeeds && `$'${lineFeeds}'`}`
}

const shellWord = (text: string): string => {
  // In zsh, a word that starts with `=` is the path of a program.
  if (/^(?!=)[\w:@=+.,%/-]+$/.test(text)) return text
  const quoted = `'${text.replaceAll("'", "'\\''")}'`
  return !text.includes("\n") && escapeControls(quoted) === quoted ? quoted : spelledInOctal(text)
}

/** Appends arguments to a command. */
export const withArguments = (command: string, args: readonly string[]): string =>
  [command, ...args.map(shellWord)].join(" ")

/**
 * The command that starts Snowglobe with these arguments.
 *
 * @example commandLine(["run", "bank/my run", ...flag("seed", 3)]) // "npx snowglobe run 'bank/my run' --seed 3"
 */
export const commandLine = (args: readonly string[]): string => withArguments(launcher, args)

/** Whether a result of `commandLine` starts this subcommand. */
export const isCommand = (command: string, subcommand: string): boolean =>
  command.startsWith(`${commandLine([subcommand])} `)

/** The arguments of a flag, or none without a value. A value that looks like a flag itself is attached. */
export const flag = (name: string, value: string | number | undefined): readonly string[] => {
  if (value === undefined) return []
  return String(value).startsWith("-") ? [`--${name}=${value}`] : [`--${name}`, String(value)]
}

/** The arguments of a flag that is repeated for each `NAME=VALUE`, such as `--design`. */
export const settingFlags = (name: string, settings: Readonly<Record<string, string | number>> = {}): string[] =>
  Object.entries(settings).flatMap(([key, value]) => flag(name, `${key}=${value}`))

/** Matches a command in finished output, which must neither break nor change it. */
export const commandPattern = String.raw`snowglobe(?: (?:[\w:@=+.,%/$"()-]|\\'|'[^'\n]*')+)+`
