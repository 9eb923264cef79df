/** Runs in which a flawed design violates more than its `breaks`. `npm run generate -- counterexamples backup` writes this file. */
import type { Counterexamples } from "#simulator/kit"

export const counterexamples: Counterexamples = {
  "method=dump": {
    "latest-backup-is-restorable":
      "sg1.i1ZyBIGwwMRIv0AFlNwGTlS6SYnJ2aUFupnFukWpoKCCZj6IMDzwDE0MixVMTIuVdJTAKDoWzCgoysxNLKpUKC5JzEtJqlRILErOyCxLVShOzkhNKc1JLQJFeUoiOPZA7s1NLcnIB6XglNLcAqXaWAA40Jl",
    "restores-are-exact":
      "sg1.VZNNCoMwEIWvErJVYYyN1E1R6AW6Ll1EnVax_jCJpS569zISRLPIYjLJvHy8d5cFr9vVZVMn9mkjZDJoI0MY4ddUbLDSVN08bcxUlgIIzVtshdYAMpQuFaTOzI2h7Sk5MoN9IsnDx9YxMpTNOJMtXqOXuEbPUNW0H8xVDBDEAOFanajtDS15on2VPWmdGepyiS7b6QkgUDY8PJRkAIFmmb5N-HvCdwhbNVjPbyS2Y21WZ7HeHl0zcrrquZ_k7_EHUg0o",
  },
  "overlap=start": {
    "latest-backup-is-restorable":
      "sg1.VZNND4IwDIb_ytKzJDgnfpw8eDTxqjEeyhhuiox0A4O_3hSICZce2kv79Hlv8Lkcz_J5usqHF7O0DVIlOepX2yQuJGQY1RS-sf2Ht1Ryp1KhMq7rNIUF-FVmvxvGNyMVCetQGgJeg0ODpK3rzEGqrWI7GnJvpF6EiHWR92Kai6CtKdrKEGtifUujJgUOv-drfWeowgb2ECJSHB0vpey0hvsPmdmQ",
  },
  "target=byte": {
    "restores-match-transfers":
      "sg1.VZPLCsJADEV_ZcjWFibYQtuVbgRBKC5FRKZt-tC-yEwL_XuZ8UHdZJFFbnJy7xWqx_1wTnko54tYp43JkiHtd8rktW9Y9bok1uBBpvLnNP7IIYahlAJjW4MoEhgHGDl6VGacno6tpWgRrpl9J8LfmU4UPKiHifW-GiDByG7sQjhy0yledijlBrexDMGDT09oo_oiW4TivG5mEjqvqZhaYmsrN819oFDOK1bTKK7IQALZYuidiBLHoZrg9gIpe4q",
  },
  "verify=none": {
    "losses-stay-within-the-rpo":
      "sg1.VZPBCsIwDIZfpeTqBt1kG_OkD-ALKB66LaNFbUfSTXrw3SU6hOWQQyCQfHz_FU5S2PLlHNQmbYEZOedoUv5y0TqfR4s5TYKkM_19nv7s2rrWWjWl9EpryCAKvS2jSMbziARygMTFUG_dgseyrbTOvlGbyD0NpWNTVFrvCoYM1pHiaPzQJbVuKe4tDvMDSbSxYaafAoMRF_by_YLkxgQH8MEjvG8fu6QZ",
  },
}
