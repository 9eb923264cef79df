/** Runs in which a flawed design violates more than its `breaks`. `npm run generate -- counterexamples cluster` writes this file. */
import type { Counterexamples } from "#kit"

export const counterexamples: Counterexamples = {
  "ack=all": {
    available:
      "sg1.TdNNCsJADAXgqzxmawcmSSu6FLyCK3ExU2sVpj-Ytrrx7jJVSrMOBN7LdzaHNFWeH_0Ja21-8o_4p1bGUYfquWRlb75472Dleh86WJpeXWsy0-3TrqyDmS2adPKnalQ7w3KbbeFcKl8JrTJaFdSEmlELGkLDaARKHkoBSiWUPZQDlEuoeKgEqJQIhMAIgp7QM3oxmVu-3cdoPpcvkOmH",
    "orders-reach-every-view":
      "sg1.VZPLCsIwEEV_5ZKtDXQSq3Wne1eKKxFJ2qDV1j6mVSz475IKpX7ADPeemXMU7_OuN9uNPexDTG0bLGLZOJNcpffiLZ-Ze3keeceta0ZyUhfpvX9AzqOybiC1rm-QNjc3EYgyQrn0QxESPUU27Bd_FTnrfUy-mib1p_dJf0q6Tr4ct-twtljFOibq2D8OEx6scCFcFApCocBkwGTByoCVBWsD1haWYBUqQqVEEI42mDwXn9MXW7zB",
    "resharding-ends":
      "sg1.VZM_C8IwFMS_ypFZIS-PQuusi0tnEYe0DWkhTUNeBRH87pIO_tmPO_jd3VW17VifT_Ux-At-35adjDYPU_R7FwcpHMJdVpc_xAwZ3VRoKmi1U4vh5B9F9kcmO5meJXxzKzWV_NK6EKIwPMEzZsLMELIQ6iHGQkwPYQvhHh2hYyRC2kYi0SYZl1UdKq2_y7YhqNftDQ8CQf",
  },
  "ack=local": {
    "views-show-only-stored-orders":
      "sg1.ZZRNasQwDIWv8tC2NthyZjrNrr1G6cJ23KSQHzfyNPT2xR4YBqqFNkJCPL1P7_Ra4_N4fvuOeKTt5ysdomXaDr2t86-uOqVBN7ikqjJfpaT9rh-7szFoiV_4RIo2rteO3aNQrZ3qCjfKrqIbaE6eujp1FYtVGKs4jBYjY3RYLBbG4iDWQ2yA2AhhD-EA4QhxHuICxEUEi8AIDtkiM3Kz1d02Z0Uy-X24GUey31M7TCkz9dYYU__KSP3FKMo-1qJRNKRcJuovioIvcaK-UySrzzJthfqTMf_w-vgDnhmN",
  },
  "cache=ignore-ttl": {
    available:
      "sg1.TdPBbsIwEATQXxn5Siytdw2EK5ci-gkVQraFAsKJ02zSS9V_rwII5T6H0Wjel7Hnz-7j-xCO-4SltvATbvlFLeVJx8vw3spKS7LLsKJb6kGQeu1NZYpHqee8R_LLfXIpd7No9CBq5iZPcpPahzeud54mXW2JatrQpPM91KFTRqeCxqFhNILWoWW0AnUB6iLUJSgHKEcoJ6gEqESoJESHyIiC3qFn9GIqqn5NCuk687k1XRkudhyz-Tv9AwvmkS",
  },
  "check=cached": {
    available:
      "sg1.XZPBCsJADER_ZdhzD5ukFTz6CYKexEM2LW2h1dKoB8V_ly0iag45hZDMzDuETS7drbe8xzdtetN-eKNmw9UvzfzRiqtVjFiaxCqCYgxFOFOJWco8_6_PgmT4-cf7e17tnc519jmflcPghJMzTi5oCS2jFYyEkTEKnBROCU4GZ4VzgrPBReGS4GJIhMRIgokwMSYJRSwewbpmyb-pdU0dnscXvPzk",
    "service-survives-a-region":
      "sg1.VZPBTsMwDIZf5VeuLFLtaCO7ceTMkWlCSRq11damxGuAId4dZSBULj5YsuX_k7-D-nh5urrH53tqE9a2ScxlCFHLkstQominc-yGNFUi50UuMf-xY7K2abCrRdMYtgWaXk_vBZo7butIIotEeyTe1gW_PNcMc5ThWs-U3uVW_me7Oa1WjXNKJ1Wj_DgbF_0W5fLQ3O321liiRepnCWESxiQGHaFjdAYjYWSMBkIOQh5CAcIOwh7CAWIcxHiICfAEz_AGM2FmzEZtms2nCn28yRRc6GOrvo7f_QgY",
  },
  "full=reject": {
    available:
      "sg1.xZTBTsMwEER_ZbRXUmnXrkPICT4BiRvqwXajBKmtrawLAol_Rzal6h-wB0s7Pu1o3rzSU52Xh8_hOeKWNv_u3w4X1OLhrGVar14Z1zOjPcIMWxfHGNruGFIVqdJGwtdaYNgxdZQGpAckYSQRJDFIYpFkiyQOSfqL2xZxi-gQ-z_nq3JreGOcbm78X2HX0aU1zpuPScsj391rjbYKTmpwUotZMBvMFkfB0eBooeKhEqASocZDTYCaCLUeagPURgRBMAgWWZANcqPkSkHfkS5-3f9yoNmvU8tZKQcahZlrTc4tMtnH-scd7adcFhqHjoIvcaFx25GefNYlFRodt-jU0mu5qxTR9-4H-WoL",
    "orders-reach-every-view":
      "sg1.xVTLSsRAEPyVYq4mkOrJvG5ePXhR8CKLZEJYxV1n2d64rOK_y0SU_IHQ9KG7D93VVfVoLk93H8Pt7ub-4RVrtS0q0vY4DeNzW3Vxad9fpnPFYzfraTr-ISdMnQ0INXVgirDJIyQBGRNoYwBddLDB-9rrTWNKj-JQPEpEYYdColBQxKJInRgdahBjj9FjtL8vkDXyy5pmdez_FjaN-TGRaW7Pk56unWVMs175FG0kZ62EV-JNBVtiK9gTe4FygDJDZYBKhtoBajMykQUH4iCm6ZpPU91oIUSlt_nafAMC6_-",
  },
  "health=none": {
    available:
      "sg1.VdMxC8IwEAXgv_LIagu5O-3g5ihOzuKQhNAKbVp6jYv43yVVRG-49eC9-y7mUOZsl_l0xK82d3e3_kMt9FmXOH-z4oasxbpq3uZY3m2k0uV_LKtEUw6-TWWtV1Z20-ysLdUrISkjqaAltIxWMBAGxiBQclDyUApQdlD2UA5QcVDxUAnwBM_wgokwMSYxla0epouuXzqzN2lM0TyvLwPvwt",
  },
  "health=one-prober": {
    available:
      "sg1.VZOxDsIwDER_5ZSVVopt6M6ImJiZ4ihqkdoS1S0LP48SEIIbvN7pzu_qjkUXvy7nE35pC49wGz-oxXGzNS3frrgj71FPy_stlXe7U9nyv5ZKoiuGb6Y2aytWftcdvC_TG2E2xmyCntAzesFEmBiTwCjASGEUYRxgrDCOMAkwUZhEKEEZKsiEzMjiGt883ZDCuA4lwpzavNy15ngB5Wrt",
  },
  "promote=latest": {
    "logs-agree":
      "sg1.rZTBbtRADIZfxcrVrbS2ZzKZnuLsHjhUghsFxGEmKmmlJhvWu4gDvDtKdilNW5UicR3P-PP_j-1PxeWNH_bnH79X3z7AYtq2nZ2nbnc9vWzvDra_3t2bxeQNxCDE4qzYluXX6GajHnoyj2Ex0U79kaUu3SrSwX53TMen7pBYyerPuXE6BkqqWPwzgYpjcOFhpjqyI6kWd-soTlblwc7GtNvfTv990fGPwQgHYxxMsCPsBHvCnrEXNEpolNGoReOExhmNWzRJaJLRpMVMmBmz4Eg4Mo5SU5DKBToYEgcS5xfECWWcTtgjkl-gvooYyTs5EatqKXFKMT6VyX9R-gJTal4FP9uLgaRc2JxrZvae3eMi_mcFs-p7DkaOcdkXNTtZ-SdOpH8q4jXWswvk4-QEOQq-lINNS8wIBmMYTKAj6Bg6gZ6gZ-gFjBIYZTBqwTiBcQbjFkwSmGQwaSETZIYsMBKMDOO8D21Io91s98VF9fO5nX_c46Pq-yvVqy-q-6xN80abZqfN-p3q2quug-o6ahM2qpuk67eXqptYfP4FdbwF",
    "views-show-only-stored-orders":
      "sg1.ZZNBCsJADEWv8ulWByaZ0joncOHSpYh0aqmCnRa_VVx4d5kqUnCTVcIPL3m7zBw2cc2wjU2NuW33c_Og4al_mD5eniZxao5mkouJymXkrbn--Kl4rx5lKpKvimyZ9WXqy-egpvEsrfBxbaSZRPNqfW5HLkprV7awY4qIFEQqIh1aQatoHTpBp-gcKBUoAZQa1ArUAGoNugp0AXQ1giAogsMgGBTD9GOM1cBTf_te4c-j1_4Neq0t",
  },
  "reshard=flip-first": {
    "views-show-only-stored-orders":
      "sg1.XZO9TsRADIRfZbR1VlrbVHS8Ax2iyG5-LpA_Ze6IuBPvjpwCcWfJneUZf7bfwovH68fYfhb8_7avod0ZeVr2uMzjd3RObROP56JTGS88t9sfP02aEjwTUqjCItjsyQsfYR0twt1wHK5ukKd6a3zp7tEvg4KZipmGXtAresMkmBSTgVKDkkEpoNagZlALaDVoGbSCLMiKbFgFq2K1UKXq5oouFZ5DNw5r7IaN5_Dz_gsznEU",
  },
  "reshard=no-double-write": {
    "views-show-only-stored-orders":
      "sg1.TZPLSsRAEEV_5dJbbUhVmxgGBgTBhTBm5UpcpDNNEsiL3HmoXy_dA0M2tbibOpyq-2WqqivfP_r8Mh6wbdulD1dadvPVztPwa6OncLSpXIxWhjNPYb37U3GSZZA4Cn1GWRZJ4Guo3vh5iPSNQ1Nsta2B_V8kY1evx3jtDXXaZCJt6tkoe8l-XrIHx8dboPcgPhEFExUTHVpBq2gdRsGoGB0oNSgelAbUGlQPagO6GnQedA28wCu8wyJYFEv6R071wm4-mV2eJaVrSKxmZ6bZHuezH4K9-U2V4hOYm-9_ky76",
  },
  "settle=auto": {
    available:
      "sg1.dZOxCsJAEER_ZUht4e4aiHWws7KVFHdnjEISg3NnsPDfRQ0SBNuphjfz9tnoD91xLNM2LTG3zd3cuZ1UC21irK9fVio5YcR6BbFcIcUHVrML6XSnK2VTTOD0h9RbzmxW7l9QLbLXNyjoqehpaASNojF0gk7RGSgOFA9KANWB6kENoDnQPGgBXuAV3jAIBsXwvhl7N_B0idMQrGNsXya5FC_Zo3oCQeaJ",
  },
  "stub=forever": {
    available:
      "sg1.TdNBS8NAEMXxr_KYqwnM7qw29Sx48OjBQxHZXWqQJtnQ19VD6XcvqSK5z-HPY347aT9epufD69P-7QdrbfE7fg1_1PJQedof_7dqbVTbDmiNG52hsO4-SCMloHTLfUAO632GUg6yKroRlaXkl1xle_Pmu23QyruNaqcPWrm8Bx0mekw09A69R28YHUaP0UAXQZdAl0EfQZ9An0GLoCXQMpJD8kiG2WH2mE0abc7CU03yKJ_luDTI5f0KYKmt",
  },
}
