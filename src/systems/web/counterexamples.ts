/** Runs in which a flawed design violates more than its `breaks`. `npm run counterexamples -- web` writes this file. */
import type { Counterexamples } from "#kit"

export const counterexamples: Counterexamples = {
  "analytics=always": {
    available:
      "sg1.i1bSLdNN9nbJc3UOLldAzm2JZYmZOdCsVp6aBA8nIyNTAwMFQxChW1iQXKyko5RvamKeVAoKKRPkQEkqrVQCWaako1ScWlSWWqSQkqRQWpxaVAyK6Zx8UFo1NdNRSsxLzKksyUwuVrKytAAnVISAUmJOeWJlsVJtLAAk4kJ",
  },
  "pool=no-timeout": {
    "recovers-after-faults":
      "sg1.TZM9C8IwFEX_SnirCdiG2NJNR2cXKQ5J-yLF2Cf5Ev31khaKcOc73HNuD_R9XE7mfFXHO_t_m8eBMvogtI3ohdXJxQAc3mi2zepatpJVsi0Yl_Rb-WhW5fe7qlEKOAT0GT0bDUsBfSi0HRVfleKgZ-0-cRoCdM2yzYvIQQcziTg9kVJclbVVSvkAtx8WkEz",
  },
  "reports=shared": {
    available:
      "sg1.XZOxCgJBDER_JaTeIsspgt39goWNWOTuoi6s3pLoiYX_LtkTUQPThsybyQ5bnwNvdNvC97fxxCm_X-0u3YdTQysicMVZGLDECLpwYH3zR6bwUfDHSBnVu1pYPcclUcBzyjl5hERU78OAJjqJwtDBzUTNy8EXzo9r6q0yyKOXPVaj81bDNdqJVQZ87l8K0l8",
  },
  "retry=backoff": {
    "recovers-after-faults":
      "sg1.jVRdS8MwFP0rl7y6QPPRtH13KlhwwiY6kZG2qavL7Lxt103wv0s6XfswcZCH3IRzuR_nnGdy1Y6fJpeL6GY6g6Ha0KTl1mBFdV4bpLlubF2REWlNcpwZ97tZyUgB3a1UADSpDQfK9KdqgCkFdN-2GigPdlkGlBUiXAJlyuoEKGtUtQYWhAoo4-3aAVPRKOAykt3w4zkGM40YlFGNt_Fk0qLQ09muprGcJnbe3l-_LpvP_fzD8x_e7uJHXi64HW9-lia7wyEV0Ifs9_FwEcM1Js1BKadDNJsSncw2GjsKsmBE1oW1heOpkux8qJCyhzLmib-h_xXhiT4Tl1ydD-W-30N9waOzizgVHllVGdwaHFifCrwLP3RyOnxBlkBTGayc4G3pLCv0RkS_a7uvi9QV03WBpsa9S6_TVZnn5GtgfySPPMwy8vINhrae",
  },
  "retry=circuit-breaker": {
    "retries-stay-within-budget":
      "sg1.TVPLCsIwEPyVsFcT2FRKoSDo0bMXsfTQNItGRWU3sfbgv8t6EIe5zzCPDjaK_XnnD1vz_zamzInESR5mN6V8SjcXSjySDm2i8AuuWjaIxjeIYOHLrreg33Djo7QxrDy-1rioBCwI8ZPYxGCKEItWfr3raOtaDavoDC2MiceSsgtMw4UY3v0HcvF-",
  },
  "retry=immediate": {
    "recovers-after-faults":
      "sg1.TZPBCoMwDIZfpeS6CmWzm_M8d95VZIdqUyhUhaQqvr1UQYTcAj_k-7808F2q-vdRVR1ycf02wm6ckTgzLiJlzkwhMkhYsD2Z3XViBRL2ac5gRpqRLvY_X-qmi0T0WAnbiomROHUexmRtoSWYwYQ1-o6hzB_pAMJIK5Tg-x6tNxEPcd1bkbXw3wABRN2",
  },
}
