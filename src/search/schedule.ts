/** The schedule of every search: which strategy generates which run. `npm run flaws` measures the effect of a change to its weights. */
import { realServersOf, resolveSetup, type Scenario } from "#simulator/run"
import type { FaultKind } from "#simulator/world"
import { rolesOf } from "./strategies/correlated.ts"
import { promisesAvailability } from "./strategies/lasting-fault.ts"
import { hasLeader } from "./strategies/leader-chase.ts"
import type { StrategyName } from "./strategies/targeted.ts"
import { isService } from "./strategies/workloads.ts"

/** The traits of a scenario that decide which strategies suit it. */
const traitsOf = (scenario: Scenario) => {
  const { system, parameters, nodes, clients } = resolveSetup(scenario)
  const servers = realServersOf(scenario)
  const databases = servers.filter(({ protocol }) => protocol !== "redis")
  const mayPromote = scenario.faultLimits?.excluded.includes("promote") !== true
  const tcp = system.usesTcp === true
  const replicas = !tcp && rolesOf(nodes).some(({ length }) => length > 1)
  const availability = promisesAvailability(scenario)
  const serverStorage = servers.length > 0 && clients.length > 0
  return {
    any: true,
    tcp,
    replicas,
    availability,
    /** A quorum protocol with neither a lasting leader nor a promise of availability, which may well decide only once. */
    protocol: replicas && !availability && !hasLeader(scenario) && system.quorum?.(parameters) !== undefined,
    regions: system.spansRegions,
    /** Real servers keep the clients' data. */
    serverStorage,
    ownStorage: !serverStorage,
    /** Several nodes share a real server, so one can take over from another. */
    sharedServer: servers.length > 0 && nodes.length - servers.length > 1,
    /** Clients call plain Node programs or real servers, whose deadlines are known. */
    service: isService(scenario),
    postgres: databases.some(({ promotable }) => !(promotable && mayPromote)),
    standby: databases.some(({ promotable }) => promotable),
    redis: servers.length > databases.length,
  }
}

type Row = readonly [StrategyName, weight: number, needs: keyof ReturnType<typeof traitsOf>, injects?: FaultKind[]]

/** A row applies if the scenario has its trait, and allows one of its kinds of faults. It then gets `weight` runs of each cycle. */
// biome-ignore format: a table
const table: readonly Row[] = [
  ["random",         5, "any"],
  ["transactions",  18, "postgres",      ["late", "reset", "pause", "crash"]],
  ["commands",      18, "redis",         ["late", "reset", "pause", "crash"]],
  ["promotions",    18, "standby",       ["promote"]],
  ["healthy",        1, "any"],
  ["deadlines",      7, "service"],
  ["connections",    8, "tcp",           ["reset", "late"]],
  ["writes",        12, "sharedServer",  ["late"]],
  ["leader",         5, "any",           ["crash", "partition", "isolate", "pause"]],
  ["region",         7, "regions",       ["power", "sever"]],
  ["tiers",          7, "regions",       ["crash"]],
  ["quorums",        5, "replicas",      ["bounce", "partition"]],
  ["timeouts",       7, "tcp",           ["clog"]],
  ["interruptions", 12, "serverStorage", ["late", "reset", "bounce"]],
  ["deploys",        7, "tcp",           ["upgrade"]],
  ["triggers",       3, "any",           ["late", "bounce", "partition"]],
  ["priorities",     3, "ownStorage",    ["clog"]],
  ["lasting",        4, "availability",  ["crash", "pause", "isolate", "partition", "cut"]],
  ["rounds",         5, "replicas",      ["partition"]],
  ["script",         2, "any",           ["latency"]],
  ["stale",          2, "ownStorage",    ["partition"]],
  ["acks",           1, "ownStorage",    ["bounce"]],
  ["dense",          2, "any",           ["latency"]],
  ["outage",         1, "any",           ["crash", "partition"]],
  ["reconnects",     3, "tcp",           ["reset"]],
  ["tiny",           2, "replicas",      ["late"]],
  ["tiny",          13, "protocol",      ["late"]],
]

const cycles = new WeakMap<Scenario, readonly StrategyName[]>()

/**
 * The strategies of a scenario's generated runs, in an order that repeats. It begins with one turn for each row, so that a short search
 * tries them all. The other turns of a row are evenly spaced.
 */
export const scheduleOf = (scenario: Scenario): readonly StrategyName[] => {
  const known = cycles.get(scenario)
  if (known !== undefined) return known
  const traits = traitsOf(scenario)
  const isAllowed = (kind: FaultKind) => scenario.faultLimits?.excluded.includes(kind) !== true
  const cycle = table
    .filter(([, , needs, injects]) => traits[needs] && (injects?.some(isAllowed) ?? true))
    .flatMap(([name, weight]) => Array.from({ length: weight }, (_, turn) => ({ name, due: turn / weight })))
    .sort((a, b) => a.due - b.due)
    .map(({ name }) => name)
  cycles.set(scenario, cycle)
  return cycle
}
