/** Runs in which a flawed design violates more than its `breaks`. `npm run counterexamples -- backup` writes this file. */
import type { Counterexamples } from "#kit"

export const counterexamples: Counterexamples = {
  "method=dump": {
    "latest-backup-is-restorable":
      "sg1.i1ZyBIGQClfnIkcFlNwGTlS6SYnJ2aUFupnFukWpoKCCZj6IMDzwDE0MixVMTIuVdJTAKDoWzCgoysxNLKpUKC5JzEtJqlRILErOyCxLVShOzkhNKc1JLQJFeUoiOPZA7s1NLcnIB6XglNLcAqXaWAA6y0c",
    "restores-are-exact":
      "sg1.VZPLCoMwEEV_JWSrwviI6KboHxS6LF3EOK3S-mCipS7672VCkJpFFpNJ5uZw71XWvPB8KTIQ_2kjZDJoI00Y4UcbNlijzXOdd2ZJmQMIxVtshVIAMpRLLigpmBtD-6e0kB7tHUkePubGyFB200q2fkxeooueJtP1b6ySGCCIAUJXnakfNG1VqnyVPWkXPbbNFp320wwgSGx4eCgtAQLFMn2b8PeE7xDWdNiuLyS2Y6uds1jvgEs3cbradZjl9_YDGtQK",
  },
  "target=byte": {
    "restores-match-transfers":
      "sg1.VZNNC8IwDIb_SsnVCQ062HZyF0EUxLOItFu2-rmStsL-vbR-oJcccsibPHnfPfTn43K3HrSd1eI3bUyRDLnpTfnGTD2ru-uIHWSgVXMJ9ksOMc-lFFjGOi8KgeUci0SPOs3bzeoaKUaEv8w-E-HvzCQKGZghsKv7ASos4sYphJZPN8XjAqWc4KyUOWTw7gnn1b3Vo1DcmNODhGsMteFKHG2VpqUPtCp5JWp6xT15qECPnl6J6NAOfYDDEwm_i8",
  },
  "verify=none": {
    "losses-stay-within-the-rpo":
      "sg1.VZPBCsIwDIZfpeTqCt1kG_Okr-BNxEPXdbao3Ui6SQXfXaJDWA45BALJx_ef4cB1Or6mqxGrtA1EliRFneTTR-eDjM5KHBlJq81tGv_smqpSStQF91IpyCAyvTWjiDpQbxH4AI6LRuP8bPdFUyqVfaM2on9oTPs6L5Xa5AQZLCNBUYeuTWLZEmSc7aa7RdbGDRP-FOg0u7Dl72eLvk-wgzAEC-_LBwaqT4",
  },
}
