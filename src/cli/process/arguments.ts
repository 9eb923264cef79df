/** Adapts the parser of effect/cli: prepares its arguments, and shortens its errors. */

import type * as CliError from "effect/cli/CliError"
import { formatUnknownName, quote } from "#simulator/text"

const suggestion = (names: readonly string[]): string => (names[0] === undefined ? "" : `; did you mean ${names[0]}?`)

/** Formats a parse error of effect/cli as one line. `commands` are the names of the subcommands. */
export const formatCliError = (error: CliError.CliError, commands: readonly string[]): string => {
  switch (error._tag) {
    case "UnrecognizedOption":
      return `unknown flag ${quote(error.option)}${suggestion(error.suggestions)}`
    case "UnknownSubcommand":
      return formatUnknownName(error.subcommand, commands, "command")
    case "MissingArgument":
      return `missing argument <${error.argument}>`
    case "UnexpectedArgument": {
      const isSetting = error.arguments.some((each) => /^[\w.-]+=/.test(each))
      const hint = isSetting ? "; put a flag such as --design or --param before each NAME=VALUE" : ""
      return `unexpected argument ${error.arguments.map(quote).join(" ")}${hint}`
    }
    case "InvalidValue":
      if (/^\d+ occurrences$/.test(error.value)) return `--${error.option} is given more than once`
      return error.value === ""
        ? `--${error.option} needs a value`
        : `--${error.option} ${quote(error.value)} is invalid: ${error.expected}`
    default:
      return error.message
  }
}

/** Joins `--at -5s` into `--at=-5s`, so that a negative value is reported as invalid instead of as an unknown flag. */
export const joinNegatives = (args: readonly string[]): readonly string[] => {
  const joined: string[] = []
  for (const [index, arg] of args.entries()) {
    const flag = joined.at(-1)
    if (/^-[\d.]/.test(arg) && index > 0 && flag !== undefined && /^--[a-z-]+$/.test(flag)) {
      joined[joined.length - 1] = `${flag}=${arg}`
    } else joined.push(arg)
  }
  return joined
}
