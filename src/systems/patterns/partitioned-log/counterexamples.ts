/** Runs in which a flawed design violates more than its `breaks`. `npm run generate -- counterexamples partitioned-log` writes this file. */
import type { Counterexamples } from "#simulator/kit"

export const counterexamples: Counterexamples = {
  "acks=leader": {
    available:
      "sg1.VZPBCsIwEER_Zek1CBtrg-3JHsSPEA9bE6Q0NGFb9KL_LmtCbXOZQIZdeJm5Fq0ce6k7OsO6bfSk3ueqReK5F1rO7nx4LMx0fUQEbRDBVCiZOwivDRqK0Y12s30Z13QcBsf6nXSvkpbqHsaZg_eOTxWiMijDsxmyOWsJfzNYmqmjyYHwcqwlUuvILJun_B3iSvdX4KFoNOamTFKV33PxuX0BXMUW",
    "partitions-are-linearizable":
      "sg1.dZPBCsIwEER_ZelVC5Nurbl60g_wIIiHbRtELE3Z9uq_S2yIVWguA7MhZB471-wQTns5H0-gZdsG0ekRCI25qMv_ypemrs07f08UC2sAMiVAewuyFajagQwzwkoakBhDyhVpiS9bpoaXPGUYXJ8Cl4ssv5NVRKt-Cl-rfzqN62mBDSN8KNo0axGVqfH9pL7rnFIrk9QyOgovh7uzFlE522Ju2xjq9vGy1-0NoUMn",
    "read-to-the-end":
      "sg1.VVNBCsMgEPyKeBVhTUhoc2pPpW8oPZhmaYsSw0bIpf172Sgm9bKCw8y6O3OTZz72enGLE_u0saKOQccXahxZfLIU3zwzHLQPzzI5czwACNMCiKYCdh5v9X9AdpoSydZDoet6Cg7JfFKtVKq1eoQxUvAe6dQAqBaYPINFBudaiw0sBhttb2dc_4Bk2Fh74xTlOS-FUem-BHKyM5DzMnNg1mf5vf8AYHKZ",
  },
  "election=unclean": {
    available:
      "sg1.bZPBCoMwDIZfJfQ6B2nVgZ6c77DDGDtEDUMsVqrbYLB3H5lFROyhDX9ySL7-uamznGv9KcsLrLeNXtTasGoD-akVWtwcrXsszHSWIYKRS5sUwZwQxXkJUCrgtphoGLhv9lrcZpYeK-869nGRIh4yxGit6kInO7KZZT2qSIVCCJnwxlC7fvLOWvbQ0EQVjQzCmL0WG65ttgw_hi-Uqjl-O9-pXP8HYTvbTeXq2deWqVff-w8-Xzm",
    "committed-entries-agree":
      "sg1.bZPBCoMwDIZfpfQ6hbROhp62pxhj7FA1iFhbiZWd9u4jWkTcemjLnxCSr3-f8sbr_nBqBrH_bbUfhi4EbFJ0gTqcUtMScpnRUOiYHTap9e1GUBUaQGjeLjkIrQDYhmdhcqZ4ZGbGEV3zr99jZGu4It8jZVc4FQDJXlPXAn5VvahqkomMaSIG4pmJ2rtA3lok0ZhgKjOhYNhIiv2499s29xTfkrPW-9tTL0u1DIF29Z0s5exqi8bJz-sLRFr3",
    "read-to-the-end":
      "sg1.ZVNNC4MwDP0rpddZSP1g6MntD-y009ghanDD0krt2Gn_fUSLiPbQlpeQ5L2-PuSF1x317dqL7W_jjio4FV6kyHLzEX14s2bUKeP6VTld5gAi5e1cgEg1ANsvF1iwenutcByXeoc595F10Ma7gXxWw6kESLaYrks4oumM6kkmMqaJGIhnJlpng3fGkBcdBmxwopkyec0-3Pps5T3FN-Ss5f51fpCVnkmQWfwmK_mxrSG08vf8Awz486",
  },
  "min-insync=one": {
    available:
      "sg1.nZRNS8QwEIb_ylDwlC2kk2w_BKGu7EERD148iIdsN0hpTUPSLhb88ZLtbO2iHhQCAzPJM5k3vHmOxqeNHVu5vea3sHSbOqi6JatZ5fo6qKX3cdu9zpph7gE9CAmpRBB5dpRs93jYbN9v7MN4d0_yhbXUS1mrzTyQWNz1vMJ_rYgwxmTEnesa7fAqRn5R8tUyKU7JeQIqJB90itFGVnWmd13basf2qlc75TULqmuXUESKolxnOfJs8AyLVEo5-G98JH7yL36eyXSNg2cSZVEUP_BF8Od5C_xLCxYcLlglywSLYmqWcS5kPvhoFREZiAxfZDiRgcgUkeLRxbNLZXi_t9rEtfGjqaLLqDN6-nyaBBoEy8EmYDF6-QQoAxc",
    "committed-entries-agree":
      "sg1.bVPBCoMwDP2V0qsTUkXnPLlf2HXsUDVIUVtJy8YO-_cRFSeyQtrwWsLL68tdXnnd8vwZerGftsaNowkB2xhtIIM-1h0hl5k0BcPaYRsPrtsUVJcCQCTzxnEGYBsqoTNW8aiZnia07T--x5uNcE2uR0qqHCBSKcBpD6c_eB7bBVWVygCiYuayQmKts56paJwN5IYBSbQ66Fp7FKw4kmJT7k23Ne_XD-VXS_5y1MtSzZ2MxsbG-rdtZCmdRfl5fAEZV8V",
    "read-to-the-end":
      "sg1.XVPBCsIwDP2V0qsW0m2i20kvgt8gHrot6NhsRlYUD_67ZKtj2kNbHiEveXk564Oc-uSOj1Ytt00YTSATbmjQC3nvODSiGdamo-usnM0zAJXItd2AOC8T1X4Ecn0_JfmvoWRqkRPxUQqwXoLpFxy3cMLsPgdY7UBoIqJiivimqiIfmLoOWdUuuNINOHaDbMViSwvNLQ1xPBI1_Z_ErS7sqOO98abxw8tXutDkUb8vHwZNO0",
    "replicas-catch-up":
      "sg1.rZM9a8MwEIb_irhVFlhnGduZunTskDlkkGWRuHUlobOGQH98Uax8DJ1K4OBZjue4O94DYBrT9GF82L-z57SVESSMXs1ZpAAVBB3XOV_NTmLxp_vtxKnGT2RiJkpQwbUOx6f-3Rj9l434s1HyjQ033q3RL4uNfNKrHjVZnnfNPRuxsHmTdc2HdsAmUfVic9aqRFx2vWqHP_yy-PFfftWpeugT8U4q7FUiqKB4WfGyh4_dfKz4CrHwGpRHEPKjv2cnZkcXZ2AH3tkt30Gx0LLQwfEXGVML",
  },
  "offsets=before-effect": {
    available:
      "sg1.bZPBCsIwDIZfJfRe2JxePOkjCF5ERNItlbGydFlVEHx3iStjgrn8OfSnzdc_Z7PXOh7s9dTBctvwgW3IqxZRUqu0qLGBbzMz6-J6iGBf7h6h0Mzp__6iwRipb_7criORlLuqUKcT7khKmHSVtYKa-yQcAgk0mNDhSJCdmpdlHuZXjpm1npr6J0tntuXmS4W9H0k9xpFnIUveU53M-_IB70OA",
    "partitions-are-linearizable":
      "sg1.dZPBCsMwCIZfRTw3kDWs63VPsAcYO9jUjLHQBJNb2bsPaQllMEH-gwr68XvHq0YY_Y0KHL8tk9SXEiqGhM3P87UqzyamZ6PYX5y1MFgLZ01n1YgjiBt2kO6IjXLmpd31l4lujB1Okt4sJ9i039WBT0uVFCMLzFRposKg89q7ab-rw852K6YQCquJcOKQhA2HwL7i5_EFfJ4e",
    "read-to-the-end":
      "sg1.XZPBCsIwDIZfpfSqhbVDHJ70ATwKonhoXTqlYxlpZCffXeLGmPaSHtL8P1_-XvVBzuW8PZ6SWv42UTSMhh9goBPx3hM_hRnUpsVmJmeaZG2tzBCYlaskerLmX0K-78cp_yZEB8juXVGVzr7yqiwKvdaBMAFZNVY31VLdsWPCtgVStWcffAY1jZD8LPMx-80Te-ka7wNS0ju7-VLCGDPIGx0gIoGBGOHO-n37AAg8ZP",
  },
  "reset=latest": {
    available:
      "sg1.bZPBCsIwDIZfJexeWOttJ30HT4qHbA1jrCwlLY4NfHeJqzrBXP5ACAkf_3-tTlpn5_rLDPu04R2HUKIWUfKgtMibwP2HmfFLWgMYtyBGqNV0Su2XDcZIk_9zvhUeSexR90oPm7qiB-h4ysIhkIDHjC0mAmVBYl8ZeD-WCl6dbP3MMlaNrfeeUSZCifI3NI_bEwjqI_",
    "partitions-are-linearizable":
      "sg1.dZPBCsIwDIZfJfTcQmxn59Un8KCexEO2hiGOtWS9ie8uZWNO0Vz-w59A8pH_ovalwrE7nM6wTlsiybdCaDQkbL7Ct7gcTB-7haKtK0SoEaHyCN4i-C2WZ_RAOxDnZ54WWrcGSCnxEH4t_-n85VauUlo1Eu8sG5jUzuqgjUOW2PcsEChTQyNDmS-9k9pZndKoH0p45PzO1vP6Agi2qF",
  },
  "truncate=high-watermark": {
    available:
      "sg1.bZTPDoIwDMZfpdlVSTrAf5z0ITwZDwUWQJCRMiEefHdTXAgh7rKlbbKvv33dTV1kXd_D6ZHBctpooKrxo9YRu0pomTxobDEzC4XXERF2iKBjRLFdBBQLtTUj6jrT5v_0rTOzwJRtbVif94ibA-J2GQ2nqJ7u9HXgM36PILOtY9s0hiEnRyn1BoSkYS1mW5ppbrH3DyVVv_NouVaJnhQ7frXyzahElVVRBiM5w0_iWn3uXwsPgr",
    "committed-entries-agree":
      "sg1.bZTBDoIwDIZfZdlVSTowGDnpwZMHj8YYDwUaIMBGygxefHdTJIQQd9nSNuu_b__20CcZt-v58r6r5WvLXNtW3lMekPVcUR9gwSTbdMi-EnaUB40rZoLmEAEoYwCEHsQgJjQKd8JwTQy7jmz-T-06M8tN2dXE5hjGsNkDbJfRcIwakJ5TnZoy0xypzFnPrmmIVY4eU-xJCVdiI9ZbWms-Yj9dm1T91oPjWidmVOz5ZeXT0Ykuq6IMBvTELXKtP88vrYbQ",
    "one-consumer-per-generation":
      "sg1.TZTBDoIwDIZfZelVlsxNRT15MVFfwXgYUoEA29KN8PpmDJFD8zdpD-2Xv33CrrrVV37sxsedra_NGuRva_zQI3GHxCs0SBMzyMBpCk3MseSdrRaK8pALwWIoARnY_FTqz8RwjUs7h2bZR8WJZg8VZFuk7UVKkSs1-OxntVRQqbAf_EZ6yGBuZ0nlrIq9rQlkuw6JlTroQntkEWHsTSpnnVz3d1ikFmgw8ZXAGeqmqvmoA1KvqU1X44QRzAkj4fUFK1h9",
    "partitions-are-linearizable":
      "sg1.hZTNagMhFIVfRdwaQb06sVkFSp-idGFmJAljR_GH0pCHL2acaRgK3XgWXr5zOXh8x25SOr9-27fbiJ7bFkzM15pQoiZauinfemsH6vx5TVHsOWOI14OCcApRfQv1aXpAvqthAurhOToTgp2G_7KDuvVqejhFP9ooyGCyOZlkSZ21UdznC05mBdL7KUfvnI1thDeFo-BagSqJiL1mipW02_I5efSA9HBfDP_gbnZYDMRiRHp5lC-d0l1JBJgUnSwJ73DzQA3dFNAvGi1o1NBNRdNHY9ZGyBpdjmWq3yA-4Mv1fKFfJtv4aeI4Nz4oFDjDHz8UwYV",
    "read-to-the-end":
      "sg1.ZVRND4IwDP0ry666pAP84qQ_wpPxUGABBBkpU-LB_246FkJwly5ts_f69rabvPC6ft6nRy6Wr40RlbPKVUaZjsF7JFezZqZQrS1n5SJW7QggdgBCJwBsvlhgwtqtlcK-n077Y7muzDQzso0hfd4DbA4A22U28lntMUOfCJUQY5HbzpFtW0OiQIcZDsZPZ0iz5ZaWmkccwnVx17QfLTUy1Z6xo1fHn41MZVWXlRrRGXoiNfJ7_wEVadA",
    "replicas-catch-up":
      "sg1.bZTBCoMwDIZfpfQ6C-nGED1t7zCYMHaIGnTobIkVT3v3ES3iYDk0JQ1t-PonD30VK253X4Dad1t8YjQVhqo1k9eJ9sjhJdSoNr1rNnY2ywCUTWUBEO0JvF9E6D0N9Z8qSnYdsb2cAQ4pQLKPHpfoemfMU_Ek-pOq3BDY9T2xqjFgiSMpwUVsRVF7xWz1j_E3JGvdz447ndsFW-BpkFmic92-mtbMGIjfyJ3-PL8-wSb",
  },
}
