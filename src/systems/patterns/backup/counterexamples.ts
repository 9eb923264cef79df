/** Runs in which a flawed design violates more than its `breaks`. `npm run generate -- counterexamples backup` writes this file. */
import type { Counterexamples } from "#simulator/kit"

export const counterexamples: Counterexamples = {
  "method=dump": {
    "latest-backup-is-restorable":
      "sg1.i1ZyBIFQ5zSDpHIFlNwGTlS6SYnJ2aUFupnFukWpoKCCZj6IMDzwDE0MixVMTIuVdJTAKDoWzCgoysxNLKpUKC5JzEtJqlRILErOyCxLVShOzkhNKc1JLQJFeUoiOPZA7s1NLcnIB6XglNLcAqXaWAALhbG",
  },
  "overlap=start": {
    "latest-backup-is-restorable":
      "sg1.VZNNC8IwDIb_SsnZwax1fpwUvIs3QUSyrqNjcytpV5m_XrINYZcckkvy5Hkf8LlfrrIpz6_hJhZpG6VKctR175LKJ2QY1Ry-qf2Ht1byoFKhMq7bNIUVdJvMfneMb0EqELa-NAS8BocGSdsqmpNUe8V2OKreSIPwAdsiH8Q8F15bU_SNIdbEdj1NmhQ4_p6v7aKhBh0cwQekMDleShm1hucPg2KZ",
  },
  "target=byte": {
    "restores-match-transfers":
      "sg1.VZPLCsJADEV_ZcjWChNsoe1KUQRBUNciJW3Th6-WzFTo38uMD3STRRa5ycm9R6jP2fqwXFG2D9Vv2oQdGTbTG9mimVqhu6lYDASQU3EZ-i85xCjSWmHiahjHCpMQY0-Pq1x2283VUXQIf5l9JsLfmV4UAmi6Qcyi7iDF2G3sQ9hLeyMZ56j1BGeJjiCAd08ZS_cyHxVJ0bQPVqZouByuLM5Wfpr_QEneK07TktRsIYV8tPxKRIV9Vw9wegIxeY-",
  },
  "verify=none": {
    "losses-stay-within-the-rpo":
      "sg1.VZPBCsIwDIZfpeTqCtlkG_M0wQfwLiLd2tGidiPtJj347hIdwnLIIRBIPr7_Akcufb6dchSbtI0hmCBDVEm-XLTOy2iNpImRdKq_z9OfXVNViKIuuJeIkEFkeltGkZQPgyHgAzguinrrFtMWTYmYfaM2kXsqSm2dl4i7PEAG60iEqLzukli3ROit0fPDEGtjx5l-CmjFLuz5-8WQGxIcwI_ewPv6AQhIZJ",
  },
}
