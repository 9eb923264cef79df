/** The reports of recorded counterexamples have the rows and the words that explain them. */
import { expect, it } from "vitest"
import { runCliInline } from "../../cli/run-cli.ts"
import { tokens } from "./shrunk-runs.ts"

it.for([
  {
    shows: "both deliveries of an order that counts twice",
    text: /(to itself: (push )?event 1: \S+ of c1.*){2}/,
    token:
      "sg1.VZPBCsIwEER_ZcjZQncjKp7sH_SsiCRBitAmodP6_ZKIopc9DTPs8OZiuq5L-3Pf34T4XVtdEZuQ1rg0KYZiEMaVy33-dqa7rbaopzUbk-RQRH_NVBtTMj_QZDkVcaQgUhFpMQgGxWAxCSbFZEFxoHhQAqgOVA9qAK0DrQdtgBd4hbfIgqzIFaCxpNbn38lHk2Lj5vnxLNRfXwPbkT",
  },
  {
    shows: "both events with the same position",
    text: /appends event 1: \S+ of c3.*appends event 1: \S+ of c4/,
    token:
      "sg1.TZPBCsIwDIZf5adnC00yFLztHdxl4mEtcyp2G8umePDdpVVklxxCSMLH_x1NWZa3qj7Yuiqwti1bpHZqm3CxyYuXfVzbZ-JxX3Rupz853u6cQy4OpGZjBsFQpElBKNac8lKzeu3XOG3M17pFbRZPnEvJUEKvjF4FHaFjdIJIiIwoUGqg5KEUoNxA2UM5QKWBiodKgCd4hheMhJEx5pDd0-kMKAwxXmezN345n5On5n36AABdK9",
  },
  {
    shows: "the RPO, and the failover that exceeds it",
    text: /the last 200 ms of orders \(the RPO\).*us-west takes over without order #1/,
    token:
      "sg1.ZZPBDoIwEER_ZdOrNGnBoPEk_-DFGA5FVyRi23SLhMSPN4WiGE-zO3N7u3NiRVGYzTE_WKzhp22GCImTVwPvG39rNPc35M4GJJHjzE5muRCw3goRuBFLWCVFDpWUAeIfraqbHnK5lgmzyvkm3GTXEQ_1e3XEeyS_wm7UvRSCJSymEFOIKWj1QEL3RCcXcwoOybSjO09fLwPrTBWySdOoGWjs-WDcPYDgStfYIkFr9MVolohPnRQN-jzV6Zqy8g0Tovu",
  },
  {
    shows: "the deletion of a log segment",
    text: /deletes its log up to record 4.*5 intact files/,
    token:
      "sg1.VZPBCsIwDIZfpfSqhVU9qCcFRRE8KYiIh7pltsx1M-nUvb1kE3WXBFKStF___yR3czfZr9V1kY9Fx20FEZCiYGr1dME6r4IFhSUjuZg4q8ovO60jHUVCjzhyJqEjavitlodNfccbZtsjs2xBduAFNJ5SQNl5L8_mS9uiQppfCzkd_p3_es592fquRJcbrGcD6mnNyz8FQcH45FILg7F1DxAUW0iqGyALrhnf_E1iGhXxEoTA1iy8nMrUvSBRweXQmiYdlc_My_Mbp457",
  },
  {
    shows: "what the number in a response is",
    text: /─ transaction 0 ─/,
    token:
      "sg1.VVPNDoIwDH6VpWeXwCI6PalXX0BjPIzRwYIO7IBkb28qxIRLD-3XpP1-HlDvrvJc3y6quItV2n6mkqWx7dhLHyUhU7WEb27_ycvV9qAzoTTXPMIGuk9WMnDN00AmRIcEfARHxpBt_IQnpXmpJ_82lEQcTKjKJJapiLbBanwhsUWabqRZ7sqw7gV_OiF5l-AIoQs4u9vtrU4Onl8w7M0",
  },
  {
    shows: "rounded measurements",
    text: /4 % of full speed.*up to 251 ms for a connection/,
    token:
      "sg1.TZPNCsIwEIRfJew5gW0NFAqCAZ9AvJUeTLLYYuuW_KgX313Wgwhzm8swM98AzjnuTs15d7yqf9rCROHGtWSzEhVTJpqTiXSJgiFoeJL_dde2FlFZRNDw1TBqEDpM2Gof_b7B10HMTOlBSUWvaqaUZfGF5bO2k7wb8wI93NmUeSWuBd7jBw5S1Z",
  },
  {
    shows: "the loss of a disk",
    text: /✝③ down, loses its disk/,
    token:
      "sg1.bZPNCsMgEIRfZfHaCGpI_0459dpToVB6MLqEEFHRJL304YuJJC30NLDquHzMPIi7B8U8VZfrDb7bJlVv3cugblHT2SHSOIapm5KVl2HoEj_U1Lh2pSgOEXgERgriqsTuB5P0Hq3-s0kTXI9B1KxYjfOsfCtnh-CMwVBXjBVzJZczXh8Z23GWfssTyE5ZS9heg5aDbGRESDDT3UVF1jl_W74SPzRLhMiZjFYZlHYpjj-B53vwggfy_AAnsh9",
  },
  {
    shows: "a list of three nodes",
    text: /broker1, broker2 and broker3/,
    token:
      "sg1.VZTNCsIwEIRfJeRsIKb1p5569eBJEEQ8pE1IS2MStmnr48u2Qe0hDFmWYfmY3Qe193dxORtzu3ryv22y7pyfrFZGKzY79KwfYGxHtAoSYov8tGLWmy9FsS84J_g43VCfI74VKRmCdmo1TIpPBb7TIMpDzlN4lsq23HE0Sz-S-pJmpPYugrdWA1Eyykr2miAu7F1UJJ0T9ksQEoowODwb9ESb1jRsklHDS0K3bEgQRyAh4_T5AQfQcT",
  },
  {
    shows: "the order of the events in a batch",
    text: /events 4, 5, 6, 8, 7/,
    token:
      "sg1.5ZTBCsIwDIZfJeS8Qjs3pt528CwIHkQ8xLWy4lxL17Kp-O5Sp9B3kEDIIQTy_X9yxLquTXUYt9PjCum1-VaxQfdXpgdGzDp10RNmKdcfubwQnIOoOIc5RFnExHl0YQm0BBICKF_AuCoiUJFwzFOOJOOWlu431fsPMeuMDM1cq-DMbI5z0J2cDRGci28A17jZ7zDZ-h9mjdq30tGI6ZAoMGYY5VFgBdgcTEcWvh0DZjx7YkPWBxffR7CSvJKMPL5ObwCnZE",
  },
])("a report shows $shows", async ({ text, token }) => {
  const { out } = await runCliInline("replay", token, "--max-time", "10m")
  expect(out.replace(/\s+/g, " ")).toMatch(text)
})

it("a report shows the request that a running region has lost in its outage", async () => {
  const { out } = await runCliInline("replay", tokens["cluster health=none"])
  expect(out).toContain("receiver down")
  expect(out).not.toContain("during a disk write")
})
