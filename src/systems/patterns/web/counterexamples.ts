/** Runs in which a flawed design violates more than its `breaks`. `npm run generate -- counterexamples web` writes this file. */
import type { Counterexamples } from "#simulator/kit"

export const counterexamples: Counterexamples = {
  "analytics=always": {
    available:
      "sg1.jZPLCsIwEEV_ZZh1A22TturOB4j42CmCiCQx0ELsI7EpXfjvEhWpO2EYGGY1Z849IXFErpczV48lDNPGHS_0J2qdEl9OMbUQW4iSCEjc5AkkoxGQKBJWAnG5Zi9sl-00Y7uxKFeHebPJWbdfHD1KBpKC776GBI2qK-Mdrrnx_6UswFuhdWFxktKMDs4R7dvn_8dzgBigVcYpA1cBrVXGet14yXV_L6TXJwwD1JUPUJI-fnfIdcd7i4_zEwIxe4",
  },
  "database=4-cores": {
    available:
      "sg1.i1Yq9zHy8HUszAzyC1VAzm2JZYmZOdCsVp6aBA8nI0NzAwMFEDY0NFIwMTACB1Ogh3NohIlbCDS4TJADJ6kUkv6QubE6Sko6SsWpRWWpRQopSQqlxalFxaAEkJiXmFNZkplcDPZnTj4oQVtYgLSnJJYkJiUWgxK8iW5yflFqsVJtLAA4mvM",
  },
  "pool=leaky": {
    "recovers-after-faults":
      "sg1.i1YyCjes9PWsrMiMKlZAzm1Fqcn5ZalFxbqJaSWpRbppiaU5JcVKOkrlqUnwMNNNLcktMFbQNUrKrCpSMABBcKBZBubmWxQnx4f7RUSCAtAEEnTIIZZUCkmUeLhwd6YkOYDMLU4tKkstUkhJUigtTi0qBiWXnHxQgrewBGktyM_PAaXv1MTsSkj6LjBUigUArhzk",
  },
  "pool=no-timeout": {
    "recovers-after-faults":
      "sg1.TZPLCsIwFER_JdytCbQNsaVLt25dCEUkbW-gGHMlL9Gvl7RQhFnPYs6ZAej7uJyu57t1Fft_m8eJMvogtInohdHJxgAc3jjumzWN7CSrZVcwrhn28nnclK8OdasUcAjoM3o2jywF9KHQtlR8VYqDdtp-4jIF6Nt1mxeRhR4cibg8kVLclDV1SvkItx83dTL",
  },
  "reports=shared": {
    available:
      "sg1.XZMxC8JADIX_ypH5hhxVBDdXF8HFoUhJ26AHpz0SbXHwv0uuImrgrSHvey81bGz2u-awVff9bTRSTO9Xm7j9cKpwhehMYRZ4yCE4WRiwrvojk-nE8GMkD2JdzSSW4xLRwyWmFC1CRCz3gQdlGVlc37q7sqiVg66UHrfYaWGQBit7KEbnrQpr0DMJ9_A8vgA5IUu",
  },
  "retry=backoff": {
    "recovers-after-faults":
      "sg1.jVRdT4MwFP0rN311TegHBX7A3INEMdmMzhhToGw4JvMCY5j4302ZDh5mXNKH3jbn5n6cc57JdTt9im6jWblZwVhtaJJyb7CiOqsN0kw3RV2RCWlNfJoZd_tZyUABPWyUBzSuDQfK9KdqgCkFtGtbDZR7hzQFynLhr4EyVegYKGtUtQXm-Qoo4-3WAhPRKOAykP3wwyV6C43olUGNN2EUtSj0fHGoaSjncbFs72erdfPZLT8c9-HtLnzk5Ssvprufpcn-cEgEDCH7fTxexHiNcXNUyvkQza5EK7Odxp6CzJuQbV4UueWpkuxyqJBygDLmiL-h_xXhiCETl1xdDuWuO0BdwYOLizgXnlhVGdwbHFmf8pwr17dyOn5BGkNTGays4IvSWpbvTIh-10VX54ktpu8CTY2dTa-TTZll5GtkfyQLHExT8vINS2Ua",
  },
  "retry=circuit-breaker": {
    "retries-stay-within-budget":
      "sg1.TVPLCsIwEPyVsFcT2FZKoSDoyS_wVHpokkWDUstuYq3gv8t6EIe5zzCPHg6K02vio5j_tzFlTiRO8ri6JeVLmpwv8Uw6tIX8L7h62yKaqkUEC1_2gwX9hgtz6aLfVfjc46YWsCDED2ITvSlCLFr57a6jbRo1rKIrdBASh5Ky80zjlRjewwcM-xG",
  },
  "retry=immediate": {
    "recovers-after-faults":
      "sg1.TZPBCoMwDIZfpeS6FmRbt877hsIOuw7ZodoUCnVCUhXffnSCCLkFfsj3f2ngMd_fr6eqamXE_tsIu2FCYmV9QlLejjExSJix3ZgddWYFEv7TbMGMNCHt7L9ci4M2mei6Eq4VIyNx7jwO2VqjJdivjUsKHUN5PuUDCBMtUELoe3TBJlzF9beCnIPPDw34i3",
  },
}
