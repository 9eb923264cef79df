/** A store that rejects every call or never responds violates no safety invariant, so these invariants require progress. */
import { always, available, calls, returns } from "#kit"
import { limit, opening } from "../account.ts"
import { Store } from "../protocol.ts"
import { recovery } from "./reading.ts"

const reconfigurations = ["resize", "route", "migrate"] as const
const rejectable: readonly string[] = ["transfer", ...reconfigurations]

export const availability = {
  available: available(
    "Without faults, every call succeeds, except that a transfer or reconfiguration may be rejected.",
    Store,
    {
      recovery,
      mayFail: ({ call, outcome }) => outcome._tag === "refused" && rejectable.includes(call._tag),
    },
  ),
  "rejections-are-justified": always(
    "A transfer is rejected only if an account may reach a limit, and the first valid reconfiguration is accepted.",
    ({ on, check, parameters: { people = 1, shards = 1, spare = 0 } }) => {
      // Any transfer may still hold its amount, even an aborted one, so every requested amount counts against the limits.
      const debits = new Array<number>(people).fill(0)
      const credits = new Array<number>(people).fill(0)
      on(calls(Store, "transfer"), ({ call: { from, to, amount } }) => {
        debits[from % people] = (debits[from % people] ?? 0) + amount
        credits[to % people] = (credits[to % people] ?? 0) + amount
      })
      on(returns(Store, "transfer"), ({ call, outcome }, { node }) => {
        const [from, to] = [call.from % people, call.to % people]
        if (outcome._tag === "unknown" || from === to) return
        if ((debits[from] ?? 0) > opening || opening + (credits[to] ?? 0) > limit) return
        check(
          outcome._tag === "ok" && outcome.value === "committed",
          () =>
            `${node} cannot transfer ${call.amount} from account ${from} to ${to}, although neither is near a limit`,
        )
      })

      /** The reconfigurations that were called and not rejected. */
      let begun = 0
      on(calls(Store, ...reconfigurations), () => void begun++)
      on(returns(Store, ...reconfigurations), ({ call, outcome }, { node }) => {
        if (outcome._tag !== "refused" || --begun > 0) return
        const isValid =
          call._tag === "resize"
            ? call.shards !== shards && call.shards >= 1 && call.shards <= shards + spare
            : call._tag === "migrate" || call.apart
        check(!isValid, () => `the ${call._tag} call of ${node} is rejected, although no other change has begun`)
      })
    },
  ),
}
