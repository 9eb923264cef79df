/** Runs in which a flawed design violates more than its `breaks`. `npm run counterexamples -- backup` writes this file. */
import type { Counterexamples } from "#kit"

export const counterexamples: Counterexamples = {
  "method=dump": {
    "latest-backup-is-restorable":
      "sg1.i1ZyBIG0PDPTdAsFlNwGTlS6SYnJ2aUFupnFukWpoKCCZj6IMDzwDE0MixVMTIuVdJTAKDoWzCgoysxNLKpUKC5JzEtJqlRILErOyCxLVShOzkhNKc1JLQJFeUoiOPZA7s1NLcnIB6XglNLcAqXaWAAuVN7",
  },
  "target=byte": {
    "restores-match-transfers":
      "sg1.VZPLCsJADEV_ZcjWFibYQtuVLhRFRVyLyLRNW7UvMlOhfy8zPqibLLLITU7uPUN5v65Ph93Gn6_ENG1Mlgxpv1Emq3zDqtUFsQYPUpU9hv5HDjEMpRQY2xpEkcA4wMjRoyLl435bW4oW4ZTZdyL8nelEwYOqG1gvyw4SjOzGLoQ93xrF4wKlnOE8liF48OkJbVSbp6NQnFW3JwmdVZQPNbG1lZvmPpAr5xWraRSXZCCBdDT0TkSBfVcOcHkBmA_0",
  },
  "verify=none": {
    "losses-stay-within-the-rpo":
      "sg1.VZPBCsIwDIZfpeTqCnWyzXmaB--evIiHbutoUbuRtJMefHeJDmE55BAIJB_ff4Uj1-VcneJerNI2EhmSFHSSLxes8zJYI3FiJK3u7nH6s6vLUilR5dwLpSCDwPTWjAJqT4NB4AM4Lho762bT5HWhVPaN2oTuqTE11bZQarMlyGAZCQra920Sy5agzpo-PgyyNnaM-FOg1-zCjr-fDbohwQH86A28bx8i4Eq",
  },
}
