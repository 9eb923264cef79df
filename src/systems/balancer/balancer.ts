/**
 * A load balancer. It forwards each request to a server, and fails over to the next one after a timeout. It detects
 * unhealthy servers from these timeouts and from health probes.
 */
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import { client, recorder, serve, Unknown } from "#kit"
import type { CallTimeout, Network } from "#world"
import { Site } from "./server.ts"

/** Why the balancer sends a request: a first attempt, a retry on another server, or a health probe. */
const as = Schema.Literals(["first", "again", "probe"])
type As = typeof as.Type
/** `open` is the number of requests and probes in flight to the server. */
const fields = { server: Schema.String, as, open: Schema.Int }

export const Sent = Schema.TaggedStruct("Sent", fields)
export const Heard = Schema.TaggedStruct("Heard", fields)
export const TimedOut = Schema.TaggedStruct("TimedOut", fields)
/** The server is out of rotation: it gets requests only as a last resort. */
export const TakenOut = Schema.TaggedStruct("TakenOut", { server: Schema.String })
export const PutBack = Schema.TaggedStruct("PutBack", { server: Schema.String })
/** The balancer tried this many servers, and none responded. */
export const GaveUp = Schema.TaggedStruct("GaveUp", { asked: Schema.Int })

/** The number of consecutive timeouts after which a server is taken out of rotation. */
export const patience = 3
/** The number of responses after which a server that rejoined counts as warm. */
export const warmUp = 100

interface NodeSelf {
  readonly nodes: { readonly server: readonly string[] }
  readonly parameters: { readonly probe: number }
  readonly design: {
    readonly health: "passive" | "probes" | "first-failure" | "requests"
    readonly failover: "next" | "never"
    readonly rejoin: "slow-start" | "at-once"
    readonly cart: "versioned" | "last-write-wins" | "sticky" | "local"
  }
}

/** A balancer's initial state for one server. */
const known = (id: string) => ({
  id,
  site: client(Site, id),
  /** The number of requests and probes in flight. */
  open: 0,
  /** The number of consecutive timeouts. */
  silent: 0,
  isOut: false,
  /** The number of responses still needed before the server counts as warm. */
  cold: 0,
})
type Known = ReturnType<typeof known>

type Request<A> = (site: Known["site"]) => Effect.Effect<A, Unknown | CallTimeout, Network>

export const loadBalancer = ({ nodes, parameters, design: { health, failover, rejoin, cart } }: NodeSelf) =>
  serve(
    Site,
    Effect.gen(function* () {
      const tell = yield* recorder
      const servers = nodes.server.map(known)

      const hear = (server: Known, as: As, answered: boolean) => {
        server.open--
        tell(answered ? Heard : TimedOut, { server: server.id, as, open: server.open })
        if (answered) server.cold--
        if (health === "probes" && as !== "probe") return
        server.silent = answered ? 0 : server.silent + 1
        const isOut = server.silent >= (health === "first-failure" ? 1 : patience)
        if (isOut === server.isOut) return
        server.isOut = isOut
        server.cold = warmUp
        tell(isOut ? TakenOut : PutBack, { server: server.id })
      }
      /** Sends a request and returns the server's response, which may be an error, or undefined after a timeout. */
      const ask = <A>(server: Known, as: As, request: Request<A>) => {
        server.open++
        tell(Sent, { server: server.id, as, open: server.open })
        return Effect.map(Effect.result(request(server.site)), (result) => {
          const answered = Result.isSuccess(result) || result.failure._tag !== "CallTimeout"
          hear(server, as, answered)
          return answered ? result : undefined
        })
      }

      const probe = (server: Known) =>
        Effect.flatMap(Effect.sleep(parameters.probe), () => ask(server, "probe", (site) => site.page()))
      if (health !== "requests") for (const server of servers) yield* Effect.forkScoped(Effect.forever(probe(server)))

      /**
       * Servers out of rotation are the last resort. Before them come servers in slow start with a request in flight.
       */
      const rank = ({ isOut, cold, open }: Known) =>
        isOut ? 2 : rejoin === "slow-start" && cold > 0 && open > 0 ? 1 : 0
      const most = failover === "next" ? servers.length : 1

      const forward = Effect.fnUntraced(function* <A>(turn: number, request: Request<A>) {
        const first = turn % servers.length
        let left = [...servers.slice(first), ...servers.slice(0, first)]
        for (let asked = 0; ; asked++) {
          const [server, ...others] = left.sort((one, other) => rank(one) - rank(other))
          if (server === undefined || asked === most) {
            tell(GaveUp, { asked })
            return yield* new Unknown({ reason: "no server answers" })
          }
          const answer = yield* ask(server, asked === 0 ? "first" : "again", request)
          if (answer !== undefined) return yield* Effect.fromResult(answer)
          left = others
        }
      })
      let turn = 0
      const turnOf = (user: number) => (cart === "sticky" ? user : turn++)
      return {
        page: () => forward(turn++, (site) => site.page()),
        order: () => forward(turn++, (site) => site.order()),
        add: (item) => forward(turnOf(item.user), (site) => site.add(item)),
        cart: (whose) => forward(turnOf(whose.user), (site) => site.cart(whose)),
      }
    }),
  )
