/** Which calls must succeed when nothing is wrong. */
import { available } from "#kit"
import { Site } from "./protocol.ts"

export const availability = {
  available: available(
    "Without faults, every call after the first 50 ms succeeds, unless a region sheds load or must wait for the user's own changes.",
    Site,
    {
      // A region drops requests until it has opened its files.
      startup: "50 millis",
      mayFail: ({ call, outcome }, { design: { address, merge, policy } }) => {
        if (outcome._tag !== "refused") return false
        // Routers have no route until the first announcement arrives.
        if (outcome.reason === "the name leads nowhere") return address === "anycast"
        // With these designs, a user may read in a region other than the one that made the user's last change.
        if (call._tag === "look") return merge === "home" || policy === "latency"
        // no-region-is-overrun checks that only the excess is shed.
        return call._tag === "visit"
      },
    },
  ),
}
