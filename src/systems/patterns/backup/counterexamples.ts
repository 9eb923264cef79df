/** Runs in which a flawed design violates more than its `breaks`. `npm run generate -- counterexamples backup` writes this file. */
import type { Counterexamples } from "#simulator/kit"

export const counterexamples: Counterexamples = {
  "method=dump": {
    "latest-backup-is-restorable":
      "sg1.i1ZyBIGwjAI_R08FlNwGTlS6SYnJ2aUFupnFukWpoKCCZj6IMDzwDE0MixVMTIuVdJTAKDoWzCgoysxNLKpUKC5JzEtJqlRILErOyCxLVShOzkhNKc1JLQJFeUoiOPZA7s1NLcnIB6XglNLcAqXaWAAib6a",
    "restores-are-exact":
      "sg1.VZNNDoIwEIWv0nQLJANYIhsDB3DpyhgzwChE-ckUjCy8uxnSEOiii-m08_rlvavOZeE9KM4XtU0bk5AhGyBTQF8sxWAFlq9pWJlFaQKgjGyhVcYAaF-PieLoKNwE2pbSyNjZB7HefWwZo31d9xPb_Nk7iUv0kMu6-VAWhQBeCOAv1YGbFnnOYuOq4kk7YlcVc3BaTw8AXmT93UNxCuAZkenalLunXIeyZU3V9CYWO1a4OEv0tjTWvaSrmtpB_25_hO_t",
  },
  "overlap=start": {
    "latest-backup-is-restorable":
      "sg1.VZM9D4JADIb_yqWzJOd54MfkYFxdSYxDOY4cgoC9A4O_3hSICUuHdmmfPu8dPunlpt7pNX5qsUrbJFWUoan6Lip9RJZRLeGb2394W62OWgqdcI2lhA20u8R994xvRSoQNr6wBLwGhwbJuHKwZ6UPmu3oqHwhjcIHbPJsFMtceONs3teWWBPX9jRrkuP0e762HSzV2MEJfEAKs-OFUoMx8PgBedIn",
  },
  "target=byte": {
    "restores-match-transfers":
      "sg1.VZPLCsJADEV_ZcjWFibYQtuVIgiCIO4UEZm26UP7IjMV-vcy44O6ySKL3OTk3guU99v2uKmnkz6LedqYLBnSfqtMVvmGVacLYg0epCp7jMOPHGIYSikwtjWIIoFxgJGjR0XKh_2usRQtwjmz70T4O9OJggdVP7Jelz0kGNmNXQgHrlvF0wqlXOAyliF48OkJbVSXp5NQnFX1k4TOKsrHhtjayk1zH8iV84rVNIpLMpBAOhl6J6LAoS9HuL4A7Kdb",
  },
  "verify=none": {
    "losses-stay-within-the-rpo":
      "sg1.VZPBCoMwDIZfpeQ6C9Wh4k7uHXYbO9RaaZlrJaluHvbuI5sMzCGHQCD5-P4rnLkurzgORuzSFoksSUp6lU-fnA8yOStxYiSdNvd5-rNrqkopURfcS6Ugg8T09owS6kCDReADOC4ajfOLbYumVCr7Rm1C_9C4tnVeKnXICTLYRoKSDn23im1LkHG2n0eLrI2LM_4U6DW7cOTvF4t-WOEEIQYL79sHm3ad",
  },
}
