/**
 * A load balancer: it sends each request to a server, and to the next one if that does not answer. That is how it learns which of
 * them are alive, and by probes.
 */
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import { client, recorder, serve, Unknown } from "#kit"
import type { CallTimeout, Network } from "#world"
import { Site } from "./server.ts"

/** A request goes to one server first, and again to others if that one does not answer. A probe is the balancer's own. */
const as = Schema.Literals(["first", "again", "probe"])
type As = typeof as.Type
/** `open` are the requests and probes that the server has yet to answer. */
const fields = { server: Schema.String, as, open: Schema.Int }

export const Sent = Schema.TaggedStruct("Sent", fields)
export const Heard = Schema.TaggedStruct("Heard", fields)
export const TimedOut = Schema.TaggedStruct("TimedOut", fields)
/** A server gets no more requests, as long as there are others. */
export const TakenOut = Schema.TaggedStruct("TakenOut", { server: Schema.String })
export const PutBack = Schema.TaggedStruct("PutBack", { server: Schema.String })
/** So many servers were asked, and none of them has answered. */
export const GaveUp = Schema.TaggedStruct("GaveUp", { asked: Schema.Int })

/** A server is taken out when it has left so many requests in a row unanswered. */
export const patience = 3
/** One that was put back has warmed up when it has answered so many. */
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

/** What a balancer knows of a server. */
const known = (id: string) => ({
  id,
  site: client(Site, id),
  /** Requests and probes that it has yet to answer. */
  open: 0,
  /** How many in a row it has left unanswered. */
  silent: 0,
  isOut: false,
  /** How many it has yet to answer until it has warmed up. */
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
      /** What a server answers, be it an error; undefined if it is silent. */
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

      /** Those that are out come last, and not never; before them those that are just back and have something to do. */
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
