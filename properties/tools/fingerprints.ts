/**
 * Fingerprints record what every scenario and every design value does, so that a refactoring can prove that it changes nothing.
 *
 * A fingerprint is one line with 4 tab-separated columns: the run, the digest of its trace, its verdict, and a hash of its metrics.
 * The hash covers only verdicts and numbers, so descriptions, messages and the names of metrics can change freely.
 *
 * `npm run generate -- fingerprints` rewrites properties/systems/scenarios/fingerprints.tsv. With `--print` it prints the lines instead, and with
 * `--print --storms` only those of the storm scenarios and their designs. Other arguments select systems, as in `ring queue`.
 */
import { createHash } from "node:crypto"
import { readFileSync, writeFileSync } from "node:fs"
import { inputOfRun, withBatchDesign } from "#search"
import { inBatch, keepNativeLookups } from "#simulator/kernel"
import { type Input, type RunResult, run, type Scenario } from "#simulator/run"
import { scenarios } from "#systems"
import { withProgress } from "./progress.ts"

export const fingerprintFile = new URL("../systems/scenarios/fingerprints.tsv", import.meta.url)

/** The last 3 columns of a fingerprint. */
export const columnsOf = ({ digest, verdict, invariants, metrics, events, virtualMicros }: RunResult): string => {
  const numbers = [
    events,
    virtualMicros,
    invariants.map(({ verdict, exercised, violation }) => [verdict, exercised, violation?.at, violation?.entry]),
    metrics.map(({ value }) => value),
  ]
  return [digest, verdict, createHash("sha256").update(JSON.stringify(numbers)).digest("hex").slice(0, 12)].join("\t")
}

/** Caches the columns by the input's JSON, because the script of `SYSTEM/storm` appears in two fingerprints. */
const known = new Map<string, string>()

const fingerprint = (name: string, scenario: Scenario, input: Input): string => {
  const key = JSON.stringify(input)
  const columns = known.get(key) ?? columnsOf(run(scenario, input, { keep: "nothing" }))
  known.set(key, columns)
  return `${name}\t${columns}`
}

/** Of 20 random inputs, the one with the most faults, because most designs differ only when something fails. */
const faultyInput = (storm: Scenario, seed: number): Input =>
  Array.from({ length: 20 }, (_, nth) => inputOfRun(storm, seed, nth + 1))
    .filter(({ operations }) => operations.length >= Math.min(10, storm.script(1).operations.length))
    .reduce((worst, input) => (input.faults.length > worst.faults.length ? input : worst))

/** All designs of a system get the same 2 inputs: the script, and a random one whose fibers are forced to yield. */
const designFingerprints = (storm: Scenario): readonly string[] => {
  const inputs: readonly Input[] = [storm.script(1), { ...faultyInput(storm, 1), strategy: "yield/8" }]
  const others = Object.entries(storm.system.designs).flatMap(([choice, { values, default: defaultValue }]) =>
    Object.keys(values).flatMap((value) =>
      value === defaultValue ? [] : [{ name: `${choice}=${value}`, design: { [choice]: value } }],
    ),
  )
  return [{ name: "default", design: {} }, ...others].flatMap(({ name, design }) =>
    inputs.map((input, nth) =>
      fingerprint(`${storm.name} ${name} #${nth + 1}`, storm, withBatchDesign(storm, input, design)),
    ),
  )
}

if (process.argv[1] === import.meta.filename) {
  const isPrinted = process.argv.includes("--print")
  // The file is written with native lookups. The test that prints them shows that the sandbox's own change no built-in system.
  if (!isPrinted) keepNativeLookups()
  const isStorm = ({ name }: Scenario) => name.endsWith("/storm")
  const selected = isPrinted && process.argv.includes("--storms") ? scenarios.filter(isStorm) : scenarios
  const systems = process.argv.slice(2).filter((argument) => !argument.startsWith("--"))
  const recorded = readFileSync(fingerprintFile, "utf8").split("\n")
  const linesOf = (scenario: Scenario): readonly string[] =>
    systems.length === 0 || systems.includes(scenario.system.name)
      ? [
          fingerprint(scenario.name, scenario, scenario.script(1)),
          ...(isStorm(scenario) ? designFingerprints(scenario) : []),
        ]
      : recorded.filter((line) => line.split(/\s/)[0] === scenario.name)
  const inTurn = isPrinted ? selected : withProgress("fingerprints", selected, ({ name }) => name)
  const lines = inBatch(() => Array.from(inTurn, linesOf).flat())
  const text = `${lines.join("\n")}\n`
  if (isPrinted) process.stdout.write(text)
  else writeFileSync(fingerprintFile, text)
}
