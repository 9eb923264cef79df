/** Validates the `nodes` of `defineNodeSystem`: the options of each role, and its host names. */

import { isIPv4 } from "node:net"
import { isRegExp } from "node:util/types"
import * as Duration from "effect/Duration"
import * as Option from "effect/Option"
import * as Record from "effect/Record"
import type { DefinitionCheck, Designs, NodeContext, NodeSpec, System } from "#simulator/kit"
import { isAddress } from "#simulator/world"
import { isLoopback } from "../addresses.ts"
import { expectKnownFields, fieldNames } from "./mistakes.ts"
import { loopback } from "./os.ts"
import { mainOf, type ProcessSettings, type ProgramContext, runServer, type UserProgram } from "./programs.ts"
import type { Deployment } from "./project-files.ts"
import { ServerNode } from "./server-node.ts"

export type UserPrograms<Context> = UserProgram<Context> | readonly UserProgram<Context>[]

/** A program with its options. */
export interface NodeRole<Context, Count> extends ProcessSettings<Context> {
  /** The program, or a list of programs that run as separate processes and share the node's disk and ports. */
  readonly program: UserPrograms<Context>
  /** The number of nodes, or the parameter that sets it. Default: 1. */
  readonly count?: Count
  /** The node's host names besides its id, such as `api.stripe.com`. If the role has several nodes, each lookup starts with a random one. A single node may also have one fixed IPv4 address here. */
  readonly hosts?: readonly string[]
  /**
   * When the node is ready for generated calls and faults: once a line of its output matches this pattern, or this long after its start
   * (up to 1 minute). By default, it is ready when it listens, or when it has gone idle without listening.
   * The pattern sees no colour codes, and each write starts a new line.
   */
  readonly ready?: RegExp | Duration.Input
  /** The time between SIGTERM and SIGKILL in a graceful stop, up to 1 minute. A plain number is in milliseconds. Default: 10 s, as in Docker. */
  readonly gracePeriod?: Duration.Input
  /**
   * Whether the node restarts after any uncaught exception. By default, the exception violates `no-defects`, also if a listener logs it
   * before the process exits, unless the node was starting and could not reach another.
   */
  readonly restart?: boolean
  /** Set it to `false` if the node is assumed never to fail: generated faults then do not crash, stop or wipe it. */
  readonly crashes?: boolean
}

// biome-ignore format: a list of names
const roleFields = fieldNames<NodeRole<never, never>>({
  program: 1, count: 1, env: 1, args: 1, hosts: 1, ready: 1, gracePeriod: 1, restart: 1, crashes: 1,
})

const defaultGraceMillis = 10_000
/** The world's grace period is this much longer, which leaves time to close the connections of a killed process. */
const closeMillis = 10

/** Translates a role that runs programs: `role` is for `defineSystem`, and `ofNode` completes each node. Paths are relative to `folder`. */
export const programRole = (
  name: string,
  given: unknown,
  folder: string,
  deployment: Deployment,
  expect: DefinitionCheck,
) => {
  const millisOf = (duration: Duration.Input, where: string): number => {
    const millis = Duration.toMillis(Option.getOrElse(Duration.fromInput(duration), () => Duration.infinity))
    expect(millis >= 0 && millis <= 60_000, `${where} must be a duration of up to 1 minute, such as "30 seconds"`)
    return millis
  }
  const {
    program,
    env = {},
    args = [],
    hosts: _,
    count = 1,
    ready,
    gracePeriod = defaultGraceMillis,
    ...options
  } = ("program" in Object(given) ? given : { program: given }) as NodeRole<ProgramContext, number | string>
  expectKnownFields(options, "role", roleFields, `nodes.${name}`, expect)
  const mains = [program].flat().map((each) => mainOf(each, folder, `nodes.${name}`, expect))
  expect(mains.length > 0, `nodes.${name} is an empty list; add a program`)
  expect(
    Array.isArray(args) || typeof args === "function",
    `nodes.${name}.args must be a list, such as ["--port", "3000"]`,
  )
  const graceMillis = millisOf(gracePeriod, `nodes.${name}.gracePeriod`)
  const isPattern = ready === undefined || isRegExp(ready)
  const ofNode: Pick<NodeSpec, "ready" | "gracePeriod"> = {
    ready: isPattern
      ? ready && new RegExp(ready)
      : Math.round(1000 * millisOf(ready, `nodes.${name}.ready, if it is not a RegExp,`)),
    gracePeriod: Math.round(1000 * (graceMillis + closeMillis)),
  }
  const role = {
    ...options,
    count,
    program: (node: NodeContext<string, Designs, string>) =>
      runServer(deployment, mains, { env, args }, graceMillis, node),
  }
  return { role, ofNode }
}

/** The host names of each role, in lower case. */
export const hostsOf = (
  nodes: Readonly<Record<string, unknown>>,
  expect: DefinitionCheck,
): Record<string, readonly string[]> => {
  const owners = new Map(Object.keys(nodes).map((role) => [role.toLowerCase(), role]))
  return Record.map(nodes, (definition, role) => {
    const { hosts = [], count = 1 } = Object(definition instanceof ServerNode ? definition.definition : definition)
    const where = `nodes.${role}.hosts`
    expect(Array.isArray(hosts), `${where} must be a list, such as ["api.stripe.com"]`)
    const [address, second] = hosts.filter(isAddress)
    expect(
      second === undefined,
      `${where} has several addresses, but a node has only one; use host names for the others`,
    )
    if (address !== undefined) {
      expect(
        count === 1,
        `${where} has "${address}", which its nodes cannot share; use a host name, or a role for each node`,
      )
      expect(
        isIPv4(address) && !isLoopback(address),
        `${where} has "${address}", which no other node could reach; give an address such as "10.0.0.53"`,
      )
    }
    return (hosts as unknown[]).map((given) => {
      const host = String(given).toLowerCase()
      const isName = typeof given === "string" && /^[\w-]+(\.[\w-]+)*$/.test(host)
      expect(
        isName,
        `${where} has "${given}"; give a host name without a scheme, port or path, such as "api.stripe.com"`,
      )
      expect(!loopback.includes(host), `${where} has "${given}", which each node uses for itself; choose another name`)
      expect((owners.get(host) ?? role) === role, `${where} has "${given}", which already names ${owners.get(host)}`)
      owners.set(host, role)
      return host
    })
  })
}

/** A lookup prefers ids, so a host name must not be one. The largest system has all the ids. */
export const expectNoIds = (
  hosts: Readonly<Record<string, readonly string[]>>,
  system: Pick<System, "parameters" | "nodes" | "clients">,
  expect: DefinitionCheck,
): void => {
  const largest = Record.map(system.parameters, ({ max }) => max)
  const clients = Array.from({ length: system.clients(largest) }, (_, nth) => `c${nth + 1}`)
  const ids = [...system.nodes(largest).flatMap(({ id, role }) => (id === role ? [] : id.toLowerCase())), ...clients]
  for (const [role, names] of Object.entries(hosts)) {
    const id = names.find((name) => ids.includes(name))
    expect(
      id === undefined,
      `nodes.${role}.hosts has "${id}", which is the id of a node or a client; choose another name`,
    )
  }
}
