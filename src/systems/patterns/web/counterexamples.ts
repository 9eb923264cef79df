/** Runs in which a flawed design violates more than its `breaks`. `npm run generate -- counterexamples web` writes this file. */
import type { Counterexamples } from "#simulator/kit"

export const counterexamples: Counterexamples = {
  "analytics=always": {
    available:
      "sg1.jZPBCoJAEIZfZZizC-muad2kLpF1K6KQ2LUFl7bU3VQ8-O6xFWG3YBgY5jTffP8JSUvydXo5quQK47Txliv9iVonxZdTQC0EFvzQBxLURQhhHAPxfWFzIG2h2QvbeZNEbDsT99V-UacF63bLg0PJIKfguqsxQSOr0jiHK27cfynz8Ka0VhbnUxrR0Tmiefv8_5h5iB5aaVpp4CKgsdJYpxu_c90_VO70mUw81KULUDgdfnfIdcd7i0P2BAUtTh",
  },
  "database=4-cores": {
    available:
      "sg1.i1Yq9zHy8HVJ8vKstFBAzm2JZYmZOdCsVp6aBA8nI0NzAwMFEDY0NFIwMTACB1Ogh3NohIlbCDS4TJADJ6kUkv6QubE6Sko6SsWpRWWpRQopSQqlxalFxaAEkJiXmFNZkplcDPZnTj4oQVtYgLSnJJYkJiUWgxK8iW5yflFqsVJtLAAoKlK",
  },
  "overload=queue": {
    "recovers-after-faults":
      "sg1.i1Yq8UxJTw7MCAwNCFVAzm1Fqcn5ZalFxbqJaSWpRbppiaU5JcVKOkrlqUnwMNM1Ks42Tc1W0DW0qDCzTFTSUQKj6FgdJUgGKE4tKkstcjBQ0lGCMBVSkhRKi1OLikGRnZMPSq5GZiCnguyC8JXA8QVJoQUGSrEAk60d",
  },
  "pool=leaky": {
    "recovers-after-faults":
      "sg1.i1YyCjes9HUxNcl1zVdAzm1Fqcn5ZalFxbqJaSWpRbppiaU5JcVKOkrlqUnwMNNNLcktMFbQNUrKrCpSMABBcKBZBubmWxQnx4f7RUSCAtAEEnTIIZZUCkmUeLhwd6YkOYDMLU4tKkstUkhJUigtTi0qBiWXnHxQgrewBGktyM_PAaXv1MTsSkj6LjBUigUASs10",
  },
  "pool=no-timeout": {
    "recovers-after-faults":
      "sg1.TZM9C4MwFEX_SnhrDRglVRw7dm4n6ZDEF5CmPslXaX99iYIU7nyHe84dgb7P20Xfr8rU7P9tHg1l9IErG9Fzq5KLASp4oz42a5q2b5lo-4Jxy3iUT3pXvj6JTkqoIKDP6NmkWQroQ6HtqPgqZQVqUe4TZxNg6LZtViIHAyzE4_xCSnFX1oqU8hkePw21hK",
  },
  "reports=shared": {
    available:
      "sg1.XZPBCgIxDER_peS8h5Qqgjf_QhAP2W3QQnRLoisK_rukK6IG5hoybyY72Phsc3qIhe9vo4mKvF_txv2HU8IVYnDFWdBBjTHowoEN6Y9MpQPDj5E6qne1knqOS8QOTkWkeISI2O6DDox1Yg25D1djNS8HnUnulzJYYyCjlz02o_NWgzXYkZQzPPcvjWjo",
  },
  "retry=backoff": {
    "recovers-after-faults":
      "sg1.ZZPBCsIwEER_pex1K5ikTU1PXgTx7E08pGsKYrF1N6kIfrxEQQRhjzsMPOYdYG-3m1vczmlHxa9tHGicA8vC9zHwovdpiAIl3EP3ZabrzApKeN_hWMLkOZ4z11YCz4GRNJJBqp6nDpMEFiS1Vs4oU7skaF21Uk2S8j-okMxPSiNVa2Od1ZVNgkYrZ5cpl38Cxakr3q95RsOYRWjyJK5-eMQzCbSrJjPhEPkBLXSeLmPff0yYTDHVcHwBfZKb",
  },
  "retry=circuit-breaker": {
    "retries-stay-within-budget":
      "sg1.TVPLCsIwEPyVsFezkFZKpSDYX_AgQumhSRYNispuYu3Bf5f1IA5zn2EeA_SK436Dh978v40pcyJBydOCc8rndENf4ol0aDP5X3D1unXOVK1zYOHLYbSg38DwKF3028q9dm5VC1gQ4iexid4UIRat_HrX0TaNGlbRBToIiUNJGT3TdCGG9_gBoNv1",
  },
  "retry=immediate": {
    "recovers-after-faults":
      "sg1.TZPBCoMwDIZfpeS6CjLt5ry7mzDYacgO1abQUScmVfHtRyeIkFvgh3z_lwbuS_V61M-x_uTi-G2E3TAjcaJtQEqsnnxgkLBguzM7q8gKJPyn2YMZaUY62H-5pidVRKLbSphWTIzEsXM_RGsLJUF_tV-D6xjKPIsHEAZaoQTX92icDriJa28pGQPvHwGa8y",
  },
}
