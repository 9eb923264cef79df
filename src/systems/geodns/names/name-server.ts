/** An authoritative name server: it names a region that suits whoever asks, out of those that it believes to be healthy. */
import * as Effect from "effect/Effect"
import { monotonicClock, recorder, serve } from "#kit"
import type { Node } from "../design.ts"
import { regionsOf } from "../places.ts"
import { Marked, Named, NameServer, Published } from "../protocol.ts"
import { Health, type Seen } from "./health.ts"
import { cityOf, rank } from "./policy.ts"
import { SlowStart } from "./slow-start.ts"

export const nameServer = ({ design, parameters }: Node) =>
  serve(
    NameServer,
    Effect.gen(function* () {
      const now = yield* monotonicClock
      const record = yield* recorder
      const health = new Health(design, parameters)
      const returning = new SlowStart(design.failback === "at-once" ? 0 : parameters.warm)
      const regions = regionsOf(parameters)
      /** What the prober of each city saw last. */
      const seen = new Map<string, Seen>()
      record(Published, { policy: design.policy })

      const choose = (subnet: string): string => {
        const ranked = rank(design.policy, subnet, regions, seen.get(cityOf(subnet)))
        const healthy = ranked.filter((region) => health.isUp(region))
        const [home = ""] = ranked
        if (healthy.length === 0) return design.empty === "fail-open" ? home : ""
        return returning.choose(healthy, home, now())
      }
      return {
        query: ({ subnet }) => {
          const region = choose(subnet)
          record(Named, { subnet, region })
          return Effect.succeed({ region, ttl: region === "" ? parameters.negative : parameters.ttl })
        },
        report: (report) => {
          seen.set(report.city, report.seen)
          for (const region of health.hear(report.city, report.seen, now())) {
            const isUp = health.isUp(region)
            if (isUp) returning.begin(region, now())
            record(Marked, { region, as: isUp ? "healthy" : "down" })
          }
          return Effect.void
        },
      }
    }),
  )
