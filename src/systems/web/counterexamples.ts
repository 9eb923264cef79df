/** Runs in which a flawed design violates more than its `breaks`. `npm run counterexamples -- web` writes this file. */
import type { Counterexamples } from "#kit"

export const counterexamples: Counterexamples = {
  "analytics=always": {
    available:
      "sg1.jZPLCsIwEEV_ZZh1A22TPnQn6kJ87BRBRJIYaCH2kdjWLvrvEhWpO2EYGGY1Z849IWmJXC8fkoQMxmnjLc_1J2qdEl9OIbUQWgiiAEhYZxFEaQokCISVQNpMsxe2y3aWsN1EFKvDvN5krNsvjg4lA0nBdVdjgkZVpXEOV9y4_1Lm4S3XOrc4jWlCR-eI5u3z_-PZQ_TQKtMqA1cBjVXGOt14wXV_z6XTx_c91KULUBQPvzvkuuO9xeH8BAKfPt",
  },
  "pool=no-timeout": {
    "recovers-after-faults":
      "sg1.TZPBCsIwEER_JezVFGxDbOlN_0D0IsVD0m6hGLuym1T066UtFGHOc5j3pgH6Pq6nC5_97aj-38bY0oQsmesjcta7FKKAhjf6bbOiMJVRualmjEuarbzzq_L7XV5aCxoEeUJWnVdJkGWmHWj21VoNbnThE4dWoC6XbV5EAWoYKYvDEynFVdk-T2k6wP0HVrMU",
  },
  "reports=shared": {
    available:
      "sg1.XZMxC8JADIX_ypH5hhy1CG4dXXUUh1wb9OC0R6KVDv53yVVEDbw15H3v5QCdzT7G7a5z399GE6X8frUHxw-nBteIzhQWgYcSgpOVAeubPzKFTgw_Rsoo1tVCYjm2iB4uKedkESJivQ88KMvE4obo7sqiVg66Up5vqdfKII9W9lCNLlsVNqBnEh7geXwB0AIz",
  },
  "retry=backoff": {
    "recovers-after-faults":
      "sg1.jVRda8IwFP0rl7zOQPPRtH0W3cMKc6AyHWOkbaqddXW3rVVh_32kbrYPjgl5yE04l_txznkh42a0mAwXw_F8BX21oYmLvcGS6rQySFNd51VJBqQx0WVm3G1nJQMF9LBRHtCoMhwo0ydVA1MK6LFpNFDuHZIEKMuEvwbKVK4joKxW5RaY5yugjDdbC4xFrYDLQLbDD5fozTSiVwQVPoSTSYNCT2eHioZyGuXL5ul-ta5Px-Wn487fH8NnXrzxfLT7WZpsD4dYQBey38fzRfTXGNVnpVwP0ewKtDLbaWwpyLwB2WZ5nlmeKsluhwopOyhjjvgb-l8RjugyccnV7VDuuh3UFTy4uYhr4YVVpcG9wZ71Kc-5c30rp_MXJBHUpcHSCj4vrGX5zoDoD50fqyy2xbRdoKnwaNPreFOkKfnq2R9JAweThLx-AwUsrG",
  },
  "retry=circuit-breaker": {
    "retries-stay-within-budget":
      "sg1.TVPLCsIwEPyVsFcT2FZKpSDoL3gtPTTJokGtspvY9uC_y3oQh7nPMI8ejorTfdlNaP7fxpQ5kTjJ4-rmlC9pcr7EM-nQZvK_4Opti2iqFhEsfNkPFvQbLjxLF_2-wuWAm1rAghC_iE30pgixaOW3h462adSwiq7QQUgcSsrOM41XYngPHwK50t",
  },
  "retry=immediate": {
    "recovers-after-faults":
      "sg1.TZPBCoMwDIZfpeS6CrLZzXkVd_C065AdaptCoSokVfHtRyeIkFvgh3z_lw5ea_N512NLjRHnbyM004LEmXYRKXN6DpFBwor9weyqEiuQ8J_uCGakBelk__2RX1SZiO4rYXsxMxKnzsOUrC2VBD3qsEVvGKrilg4gjLRBBX4Y0HodcRfXPXOyFr4_U0t-",
  },
}
