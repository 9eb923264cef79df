/** Runs in which a flawed design violates more than its `breaks`. `npm run generate -- counterexamples backup` writes this file. */
import type { Counterexamples } from "#simulator/kit"

export const counterexamples: Counterexamples = {
  "method=dump": {
    "latest-backup-is-restorable":
      "sg1.i1ZyBIGwfO_C-GwFlNwGTlS6SYnJ2aUFupnFukWpoKCCZj6IMDzwDE0MixVMTIuVdJTAKDoWzCgoysxNLKpUKC5JzEtJqlRILErOyCxLVShOzkhNKc1JLQJFeUoiOPZA7s1NLcnIB6XglNLcAqXaWAAT7-e",
  },
  "overlap=start": {
    "latest-backup-is-restorable":
      "sg1.VZO7DsIwDEV_JfJMpBJCeUwMbAysSIjBTVOlom0qJykqX4_cVkhdPNiLfXzuEz6P610leevIi1XaJqlkgeadelkHSZZRLeGb2394W61OOhM657rPMtiA3-Xue2B8K1KRsAuVJeA1ODRIxtWDvSh91GxHT3WLNIoQsSuLUSxzEYyzZWossSbOJ5o1KXH6PV_rB0sN9nCGEJHi7Hil1GAMvH4Km7_",
  },
  "target=byte": {
    "restores-match-transfers":
      "sg1.VZNPC8IwDMW_SsnVDRp0sHnSizAQxYMnEem6bJ1TN9JO2LeX1j_MSw455CW_vHeC-nrZHHamPeZaTNPG5MmQje_KaRM7Vg9bEVuIoFC6HfofOcQkkVJg5usiTQVmC0wDPaoK3m_zm6foEU6ZfSfC35lBFCIw3cB2XXewxNRvHELYc3NXPK5QyhnOM5lABJ-esE49ymIUirVpniSsNlQON2JvqzAtfKBUwSte0ymuycESitHROxEV9l09wPkFyZUQ",
  },
  "verify=none": {
    "losses-stay-within-the-rpo":
      "sg1.VVO9CoNADH6V49Z64M8gdtIH6Ohi6RA1ckfbU5LTckPfvaSVghkyBL6EfD9X3Uh1l66tGnVI28yMbDhANC8XrPMmWDS0CCU9DPd1-XNXlVmaqrKQnrNOdBCdjxQFAs8Tkpb7khagwboN6yLl5JuzhdwTKNZlzqdMtuwDxQH82Ee1IxQPFsf1gSSOsfNKP_VHEBsU8viG5Kaoz9rPHvX79gEg-OT",
  },
}
