/** Builds the nodes of a part for the `World`: servers, clients, and the proxies through which other parts call it. */
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import * as Semaphore from "effect/Semaphore"
import type { Outcome } from "#consistency"
import { Forward, Forwarded, type NodeServices } from "#kit"
import { Cause, hashPair, hashText, Kind, type Simulation } from "#sim"
import { Network, type World, type WorldOptions, withCause, withOwnRandom } from "#world"
import { neighboursOf, type ResolvedPart } from "./resolve.ts"

type Program = ReturnType<ResolvedPart["system"]["boot"]>

/** A node's program, combined with the sidecar programs (agents) that other systems run on that node. */
const withAgents = (parts: readonly ResolvedPart[], part: ResolvedPart, id: string, program: Program): Program =>
  parts.reduce((whole, { as, system, nodes, parameters, design }) => {
    if (system.agent === undefined || as === part.as) return whole
    const peers = nodes.map((node) => node.id)
    const agent = system.agent({ id, peers, bootstrap: false, replaced: false, parameters, design })
    return Effect.andThen(Effect.forkDetach(withOwnRandom(`${as} agent`, agent)), whole)
  }, program)

/** The nodes of a part. `world` is called only after the run has started; `ordinal` numbers the calls of proxies. */
export const nodesOf = (
  parts: readonly ResolvedPart[],
  part: ResolvedPart,
  world: () => World,
  ordinal: () => number,
): WorldOptions["nodes"] => {
  const { as, system, parameters, design, topology } = part
  const peers = part.nodes.map(({ id }) => id)
  const neighbours = neighboursOf(parts, part)
  const others = parts.flatMap((each) => (each === part ? [] : each.nodes.map(({ id }) => id)))
  return [
    ...part.nodes.map(({ id, hosts, region, gracePeriod, survivesDefects = false }) => ({
      id,
      hosts,
      region,
      gracePeriod,
      survivesDefects,
      topology,
      disk: system.disk,
      client: false,
      part: as,
      program: (bootstrap: boolean, replaced: boolean) => {
        const place = { id, peers, bootstrap, replaced, parameters, design, neighbours, others }
        return withAgents(parts, part, id, system.boot(place))
      },
    })),
    ...part.clients.map(({ id, region }) => ({
      id,
      region,
      topology,
      client: true,
      part: as,
      program: () => Effect.void,
    })),
    ...part.proxies.map(({ id, region }) => ({
      id,
      region,
      topology,
      client: true,
      part: as,
      program: () => {
        const { simulation, directory } = world()
        return proxy({ part, id, simulation, node: () => directory.node(id)?.index ?? -1, ordinal })
      },
    })),
  ]
}

// Messages between parts belong to no system, so they have their own Schema.
const ForwardMessage = Schema.Union([Forward, Forwarded])
const isForwardMessage = Schema.is(ForwardMessage)
const encode = Schema.encodeUnknownSync(ForwardMessage)
const decode = Schema.decodeUnknownSync(ForwardMessage)

/** Returns a function that deep-copies a message by encoding and decoding it with its part's Schema. */
export const messageCopier = (parts: readonly ResolvedPart[]): ((part: string, message: unknown) => unknown) => {
  const codecs = new Map(
    parts.map(({ as, system }) => [
      as,
      [Schema.encodeUnknownSync(system.message), Schema.decodeUnknownSync(system.message)] as const,
    ]),
  )
  return (part, message) => {
    if (isForwardMessage(message)) return decode(encode(message))
    const codec = codecs.get(part)
    return codec === undefined ? message : codec[1](codec[0](message))
  }
}

/**
 * A proxy is a client of one part that makes calls on behalf of other parts' nodes. It is sequential, like every
 * client, and responds to a repeated request with the cached outcome.
 */

interface ProxyOptions {
  readonly part: ResolvedPart
  readonly id: string
  readonly simulation: Simulation
  /** The proxy's index among the nodes of the world. */
  readonly node: () => number
  /** The number of the next call in the run. */
  readonly ordinal: () => number
}

const proxy = ({ part, id, simulation, node, ordinal }: ProxyOptions): Effect.Effect<void, never, Network> => {
  const { system, parameters: size, design } = part
  const session = system.session({ id, peers: part.nodes.map((each) => each.id), parameters: size, design })
  const outcomes = new Map<string, Outcome>()
  const lock = Semaphore.makeUnsafe(1)

  const make = (request: Forward): Effect.Effect<Outcome, never, NodeServices> =>
    Effect.suspend(() => {
      const { trace } = simulation
      const index = node()
      const nth = ordinal()
      const { call } = request
      const caused = simulation.runningCause().parent
      const entry = trace.append(simulation.now, Kind.call, 0, index, -1, nth, caused, { id: request.id, call })
      const cause = new Cause(hashPair(hashText(part.as), hashText(request.id)), entry, request.id)
      return Effect.map(withCause(cause)(system.perform(call, session, request.id)), (outcome) => {
        const returned = { id: request.id, call, outcome }
        trace.append(simulation.now, Kind.return, 0, index, -1, nth, entry, returned)
        outcomes.set(request.id, outcome)
        return outcome
      })
    })

  return Effect.flatMap(Network, (network) =>
    network.serve((message) => {
      const request = message as Forward
      const response = Effect.suspend(() => {
        const known = outcomes.get(request.id)
        return known === undefined ? make(request) : Effect.succeed(known)
      })
      return Effect.map(lock.withPermits(1)(response), (outcome) => {
        return { _tag: "Forwarded", id: request.id, outcome } as Forwarded
      }).pipe(Effect.provideService(Network, network))
    }),
  )
}
