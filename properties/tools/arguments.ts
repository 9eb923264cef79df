/** Parses the command line of a tool, and rejects bad input in one line. */
import { type ParseArgsConfig, parseArgs } from "node:util"

/** Prints the line, and exits with code 3, as the command does for bad input. */
export const usageError = (line: string): never => {
  console.error(line)
  process.exit(3)
}

/** Like `parseArgs` of Node, but an unknown option or a missing value is a usage error that lists the options. */
export const parseArguments = <Config extends ParseArgsConfig>(config: Config) => {
  try {
    return parseArgs(config)
  } catch (error) {
    const [problem] = (error as Error).message.split(/\.\s/)
    return usageError(`${problem}; the options are --${Object.keys(config.options ?? {}).join(", --")}`)
  }
}

/** The value of `--flag` as a positive whole number. Any other text ends the process with one line. */
export const positive = (flag: string, text: string): number =>
  /^[1-9]\d*$/.test(text) ? Number(text) : usageError(`--${flag} must be a positive whole number, not "${text}"`)

/** The value of `--flag` as a regular expression. Any other text ends the process with one line. */
export const patternOf = (flag: string, text: string): RegExp => {
  try {
    return new RegExp(text)
  } catch {
    return usageError(`--${flag} must be a regular expression, not "${text}"`)
  }
}
