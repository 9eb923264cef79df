/** The cluster loses a region while customers place orders. Run it with `npx tsx demos/lose-a-region.ts`. */
import { Events, run } from "snowglobe"
import { scenarioNamed } from "snowglobe/systems"

const scenario = scenarioNamed("cluster/region-lost")
const result = run(scenario, scenario.script(1))

const faults = Events.faults.map(({ kind, target }, { time }) => `At ${time} ms, a ${kind} fault hits ${target}.`)
for (const line of new Set(Events.collect(faults, result))) console.log(line)

console.log(`${result.calls.succeeded} of the customers' ${result.calls.started} calls succeed.\n`)
for (const { name, verdict, description } of result.invariants)
  if (scenario.about.includes(name)) console.log(`${verdict}: ${description}`)

console.log(`\nWatch it: npx snowglobe run ${scenario.name} --seed 1 --tui`)
