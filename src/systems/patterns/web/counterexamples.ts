/** Runs in which a flawed design violates more than its `breaks`. `npm run generate -- counterexamples web` writes this file. */
import type { Counterexamples } from "#simulator/kit"

export const counterexamples: Counterexamples = {
  "analytics=always": {
    available:
      "sg1.jZPLCsIwEEV_ZZh1A22TPnTnYyNad4ogRZI20ELsI7EtXfTfJSpSd8IwMMxqzpx7RdKTbL_O3bhIYJ423vNSfaI2SPHl5FMDvgEv8ID4bRFAEMdAPE-YDEhfKPbCdktWETsuRLU7b9pDwYbT9mJRMsgo2G5rTlDLptbW4YZr-1_KHLyXSpUGlyGN6Owc0b19_n9MHUQHjdS91JAL6IzUxurGK67GR5lZfVzXQVXbAAXh9LtDrgY-GpzSJwk7wX",
  },
  "database=4-cores": {
    available:
      "sg1.i1Yq9zHy8HUszAzyC1VAzm2JZYmZOdCsVp6aBA8nI0NzAwMFEDY0NFIwMTACB1Ogh3NohIlbCDS4TJADJ6kUkv6QubE6Sko6SsWpRWWpRQopSQqlxalFxaAEkJiXmFNZkplcDPZnTj4oQVtYgLSnJJYkJiUWgxK8iW5yflFqsVJtLAA4mvM",
  },
  "pool=leaky": {
    "recovers-after-faults":
      "sg1.i1YyCjes9A0ITzFx91VAzm1Fqcn5ZalFxbqJaSWpRbppiaU5JcVKOkrlqUnwMNNNLcktMFbQNUrKrCpSMABBcKBZBubmWxQnx4f7RUSCAtAEEnTIIZZUCkmUeLhwd6YkOYDMLU4tKkstUkhJUigtTi0qBiWXnHxQgrewBGktyM_PAaXv1MTsSkj6LjBUigUAGTSA",
  },
  "pool=no-timeout": {
    "recovers-after-faults":
      "sg1.TZPBCoMwEER_Jey1CtWQKh57bm-9iPSQ6ArS1C2bTUr79UUFKcx5DvPedEDfx-3cilyurfp_G2NPCTnkdhTkfLTRS4AM3uj2zcpS11oVul4wrun28sFtyh8PRWUMZBCQE7IanIoBOSy0PS2-GpOBna3_yNQHaKp1mxeRhwZmymV6IkXZlB2LGNMJ7j82xQp",
  },
  "reports=shared": {
    available:
      "sg1.XZMxC8JADIX_ypH5hhxVBDdXF8HFoUhJ26AHpz0SbXHwv0uuImrgrSHvey81bGz2u-awVff9bTRSTO9Xm7j9cKpwhehMYRZ4yCE4WRiwrvojk-nE8GMkD2JdzSSW4xLRwyWmFC1CRCz3gQdlGVlc37q7sqiVg66UHrfYaWGQBit7KEbnrQpr0DMJ9_A8vgA5IUu",
  },
  "retry=backoff": {
    "recovers-after-faults":
      "sg1.ZZNBi8IwEIX_SpnrVNgkbWp66kXwKuxNPCTTdBGLrTOJi7A_fonCIizMcR4PPt53hE-7392-xkAHqd5t40jLPbJs_JQibyaf5yRQw3cMf8x0W1hBDc87nmpYPadz4dpL5HtkJI1kkJqfMWCWyIKkBuWMMq3LgtY1W9Vlqf8HFZJ5S2mkZjDWWd3YLGi0cvYjl_JXoBpD9XwtM5qXIkJXJnH18yOdSaDfdoUJx8QP6CF4uizT9DJhNdXawukXsJ3J",
  },
  "retry=circuit-breaker": {
    "retries-stay-within-budget":
      "sg1.TVPLCsIwEPyVsFcT2FZCoSDoF3jyVHpomkWDomU3Mfbgv8t6EIe5zzCPAQ6KeDwtvpr_tzFlTiRO8rS6mvIl3V0o8Uw6tErhF1y77RBN0yGChS-H0YJ-w81L6WPYNfja46YVsCDET2ITgylCLFr57aGj9V4Nq-gKPcyJ55KyC0zTlRje4wc0wOS",
  },
  "retry=immediate": {
    "recovers-after-faults":
      "sg1.TZPBCoMwDIZfpeS6CrKtm_PuTjvsKrJDtSmUVYWkVfr2oxNEyC3wQ77_SwfPtWnfTWpf8SuO30Y4zAsSF9oGpMLq6AODhBX7ndlZZVYg4T_dHsxIC9LB_tu9PKkqE91WwvQiMhLnzv2cra2UBD1pn4IbGOrrJR9AGChBDW4c0TgdcBPXPkoyBj4_Etf9",
  },
}
