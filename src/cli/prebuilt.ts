/** Prints `--version`, `--help` and `list` from data that was recorded when the package was packed, which saves loading the command. */
import { existsSync, readFileSync } from "node:fs"
import type { Groups, Listing } from "./output/listing.ts"

interface Prebuilt {
  readonly version: string
  readonly help: string
  readonly colouredHelp: string
  readonly listing: Listing
  readonly groups: Groups
}

const file = new URL("prebuilt.json", import.meta.url)

/** Returns false, and prints nothing, for any other command line, and in a clone. */
export const printPrebuilt = async (args: readonly string[]): Promise<boolean> => {
  const [only = ""] = args
  if (args.length !== 1 || !["--version", "--help", "list"].includes(only) || !existsSync(file)) return false
  const { version, help, colouredHelp, listing, groups }: Prebuilt = JSON.parse(readFileSync(file, "utf8"))
  const { stdout } = process
  const list = async () => {
    const { formatOverview, listingWidth } = await import("./output/listing.ts")
    return `${formatOverview(listing, groups, listingWidth()).join("\n")}\n`
  }
  const helpText = async () => {
    const { launcher, wantsColour, wrapOutput } = await import("#simulator/text")
    const text = (wantsColour() ? colouredHelp : help).replaceAll("npx snowglobe", launcher)
    return stdout.columns ? wrapOutput(text, stdout.columns) : text
  }
  const read = async () => {
    if (only === "list") return list()
    return only === "--help" ? helpText() : version
  }
  const text = await read()
  // A reader such as `head` may close the pipe early.
  await new Promise((resolve) => stdout.on("error", resolve).write(text, resolve))
  return true
}
