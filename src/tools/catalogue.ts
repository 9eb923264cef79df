/** Pages about systems and scenarios, made from the catalogue itself. */
import { instants, scenarios } from "#scenarios"
import { systems } from "#systems"

const list = (names: readonly string[]): string => names.map((name) => `\`${name}\``).join(", ")

/** How somebody sees a design fall to the strike for which it lacks the mechanism. */
const commandOf = ({ scenario, every, after, without }: (typeof instants)[number]): string =>
  `npx snowglobe shake ${scenario} --every ${every} --after "${after}" --design ${without.join("=")}`

/** Every system with its invariants and designs, and every scenario. */
export const catalogue = (): string => {
  const lines: string[] = []
  for (const system of systems) {
    lines.push(`## ${system.name}`, "", system.description, "", "| Invariant | Description |", "|---|---|")
    for (const { name, description } of system.invariants) lines.push(`| \`${name}\` | ${description} |`)
    lines.push("", "| Design | Value | Description | Violates |", "|---|---|---|---|")
    for (const [choice, { default: usual, values }] of Object.entries(system.designs)) {
      for (const [value, { description, breaks }] of Object.entries(values)) {
        const name = value === usual ? `**${value}**` : value
        lines.push(`| ${value === usual ? `\`${choice}\`` : ""} | ${name} | ${description} | ${list(breaks)} |`)
      }
    }
    lines.push("")
  }
  lines.push("## Scenarios", "", "| Scenario | Description | Verdict of `shake` |", "|---|---|---|")
  for (const { name, summary, expects, about } of scenarios) {
    const some = about.length > 3 ? `${about.length} invariants` : list(about)
    lines.push(`| \`${name}\` | ${summary} | ${expects}: ${some} |`)
  }
  lines.push(
    "",
    "## Targeted faults",
    "",
    "Some mechanisms matter only if a fault occurs right after one particular step, which random faults rarely hit.",
    "This command finds that step in a recorded run, and injects the fault there:",
    "",
    "```",
    ...instants.slice(0, 1).map(commandOf),
    "```",
  )
  lines.push("", "| Mechanism | Fault | Scenario and design without the mechanism | Violates |", "|---|---|---|---|")
  for (const { mechanism, scenario, every, after, without, breaks } of instants) {
    const strike = `${every}, right after “${after}”`
    lines.push(`| ${mechanism} | ${strike} | \`${scenario}\` ${without.join("=")} | \`${breaks}\` |`)
  }
  return lines.join("\n")
}
