/** Runs in which a flawed design violates more than its `breaks`. `npm run generate -- counterexamples partitioned-log` writes this file. */
import type { Counterexamples } from "#simulator/kit"

export const counterexamples: Counterexamples = {
  "acks=leader": {
    available:
      "sg1.VZPBCsIwEER_Zem1CBtrg_akX6BXFQ9bG6Q0NGFT9KL_LmtCbHOZQIZdeJm5Fgc5l9PRqTPM20ZP6m2qmieeeqFlupV1j8xM7baIoDQi6BolcxvhtUBD3puxW2zP45qW3WBYvaOuy6hVeXfjxM5aw_sasdQow5MZkjlpBX8zdDRRS8GA8DKsJFLzyOTNIX2HuOL95XgoGoWpKUGq8nsuPrcvu8Vz",
    "partitions-are-linearizable":
      "sg1.dZPBCsIwEER_ZelVC5Nurbn6FSLiYdsGEUvTbnv13yU2xCo0l4HZEDKPnWt2Cuc8Or6A1m0bROdHIDTloi7_K1-aujbv_D1RLKwByJQAHS3IVqDqADLMCCtpQGIMKVekJb5smRpe85RhcH0KXK6y_E42EW36KXyt_uk0rqcFdozwoWjTokVUpsb3s_quc0qtzFLL5Ci8HO4uWkTlbI-lbVOo28fLXrc33Mml",
    "read-to-the-end":
      "sg1.VVPBCsIwDP2VsusopBsbupMevXjzJB46F1Q2lpIWvOi_S9bSzV5S6OO9NHnvWhzlDCc054vapk0UdSAdnqhxFnFnObxkZjjoiR55cma_A1CmBVBNBeI82er_gKxzkWTtIdN1PdOIbD6xVmWsdXmnOTBNE_KhAShbEPIEVgmcaq1WsBpssL31uPwB2YixtsbJyj4tRVDx_iYei85AyouXwCzPxff2Aw54x9",
  },
  "election=unclean": {
    available:
      "sg1.bZPBCoMwDIZfJfQ6B2nVgZ7cSwzG2CFq2MTSSnXbae8-MouI2EMb_uSQfP1zU2c5F_ds6QrrbaM3dTau2kBh6oQWt0frHwszXRSIYOTSJkcwJ0RxXgaUC7gtJhoGdu1ei9vM0mMdfM8hrXLEQ4GYrFVd6WxHNrOsR5WoWAgxE98UGu-m4K3lAC1NVNPIIIw5aLHh2mbL8GP8Qqma448PvSr1fxC2s91UqV6usUxOfe8__-ND",
    "committed-entries-agree":
      "sg1.bZPBCoMwDIZfpfQ6hVQnQ0_utIcYO1SbiVhbSTt22ruPqIi49dCWPyEkX__e5ZXX0-Q3B2L_21o_jn2MaFJ0kXoMqe4IucykKfbMDk1qfbcRVGUGIDLeLgWITAGwDc9CF0zxyExPEzrzr99jZGu4IT8g5TWcSoBkr6m6hF81m1UVZCLXNLEG1jMXrXeRvLVIwuioGx1QMGwkxX7c-22bO6xvyVnL_e1pkJWah0C7-E5W8uVai9rJz-MLqDn-",
    "read-to-the-end":
      "sg1.ZVNNC4MwDP0rpddZSP1g6EnxR-wwdqgatmFppHbstP8-okVEe2jLS0jyXl_vsuF1a9qWGrH_bdxRBVLhhQodN5-MD2_WDAdl6bkpp8scQKS8XQsQqQZg--XCFKzeUSszTWu905zHyDZo52lEn9VwKQGSPabrEs5ouqB6lomMaSIG4pmJnlzwZC16MZhgOjPjQhm9Zh_ufbbxnuMbctZ6_5IfZaUXEmhXv8lKflxv0Tj5e_wBtVKl",
  },
  "min-insync=one": {
    "committed-entries-agree":
      "sg1.bVPBCoMwDP2V0usmpIqb8-ROO--yy9ih1iBFbSUWth327yMqTmSFtOG1hJfXl7s88zKX6-tmxHrajO86GwJWEbpAFodI14RcptcULGuHVdT6elFQnTIAEY8bxxGAbaiETlnFrWa679FV__hubxbCJfkGKS4OADuVAOzXcPKDx7GdUFWoFGCXjVxmSMx15jMRxrtAvm2RRKWDLvWAghVHUmzKtemW5of5Q_nVlD89NTJXYyeddZF1w9sZmUvvUH4eXwMRCH",
    "read-to-the-end":
      "sg1.XVPBDoIwDP2VZVdd0gFG4aQ_4cV4GNAgAddlW6Ie_HdTmATdYVtemr729fUiT3zOtXvGTqy3jRlVJBVvqNAyuTM-9qwZtmqkblFOlwWAyPja74CdV7BqPwIZ5-Yk_zXUngb0GfsoB9iuwfwLTls4Y_pYAmwOwDQJESlFenPRkI2exhG9aE00tQk4dYNes8XWFlpaCmk8HDX_H-QHWelJx3tvVW_DyzaykmRRvq8fiOeW",
    "replicas-catch-up":
      "sg1.rZPPasMwDIdfxejqGGLFIUlPe4IddiulBycxrbfMNnZ0KOzhhxv3z2GnURB8F_EJSfwOgDTS_P5Bi92z57SVEUlMep3OggJUEHRcbb6amcXiT_fbiVONn8iETYmggmsdjk_9uzH6LxPxZ6PkGxs-ebdGvywm8lmvetTJ8Lxr7tmIhc2brGs-tAM2lKoXm7NWUeKy61U7_OGXxY__8qtO1UNPiXdSYa8oQQXFy4qXPXzs5mPFV4iF16A8gpAf_W2dsC5d3AQ78M5s-Q6KhZaFDo6_8FQw",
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
      "sg1.bZNBCsJADEWvErof6FRBdKXHEHGROkFKQzNkhkoF7y6xo1Ywmx8IIeHx_6k6WB1xsx3XsEwbjthxiVpEzZ3RouBYrh9mLkzpzuCaCTFCbaYzar9sMEYawp_zrUpP6ve2V3qYtSm6gosMWYWZFAJmbDERGAtS_8rA-7FU8Npk7m-ifbXz9dIzxkQpUf6G5nF-AgRfM1",
    "partitions-are-linearizable":
      "sg1.dZPBCsIwDIZfJfS8QWy3zutOPsTwkK1B1LKOtDfx3aWszCmay3_4E0g-8g-qz8Wn_tYG2KdtIUnXTCjWJFx_hW9z2dU-XDaKumsQoUOExiJYjWBbzM9ogY4gxhaeGiazB0jLwrP7tfyn85dbvkpVapRwZznAqrqogSnMSYL3LOAo0UiRIc_n3lV1UaMqrB5KOHJ6Z-t5fgEKxgX",
  },
  "truncate=high-watermark": {
    available:
      "sg1.bZTPDoIwDMZfpdlVSTrAP-GkD2E8GA_FLUCYjJQpJ9_dFBdCiLtsaZvs629fd1NnWddLIJPDctroTY2Lo9YTh0ZoWZM4X83MUuF1RIQdIugcUWyXAeVCbc2I-t525p--dWYWWLJvLevTHnFzQNwuo-kU1dOdsQ5iJu4ZPHwX2DtnGQwFKmmwICQtazHb0kxzi0N8KKn6nUfPrSr0pDjwq5NvRhWqbqo6GSlYfhK36nP_AgNOSQ",
    "committed-entries-agree":
      "sg1.bZTPCoMwDMZfpfS6FVIdju00n2G7jR2iDVr8U4kdnvbuI05EZL20JKH5-uvXPnUuo0wed5er7WsrQ9f5GMkZ6iN7Gg1WTLLNgBy9sCNn2lCtBO0lBVDWAgg9yEBMaBWehOGeGA4D9e6f2n1mlVtwaIjtLcngcAY4bqPJHLUgPZc6tWSWOVVl6COHtiVWDiMWOJISrsRWrLe11nrEcbk2qfqtp8CNvtpZceR3L5-OvuraV7WZMBJ3yI3-vL4--Vf",
    "one-consumer-per-generation":
      "sg1.TZTBDoIwDIZfZelVlsxNJXryYuLFg2fjYUAFAmxLN8LrmzFEDs3fpD20X_72BYf63twm_5DTk22vzRrkpTV-HJC4Q-I1GqSZGWTgNIU25ljx3tYrRXnKhWAxlIAMbH6u9GdmuMWlnUOz7qPiRIuHCrId0v4qpciVGn32s1oqqFQ4jn4nPWSwtLOkclHFSmsC2b5HYpUOutAeWUQYe5PKRWfX_R0WqQUaTXwlcIGmrRs-6YA0aOrS1ThhBHPCSHh_AQ1nd_",
    "read-to-the-end":
      "sg1.ZVRNC4MwDP0rpdetkKr7wNP2I8YOY4c4i4rOSszwtP8-UouI6yUlCX0vr6996Kus-42xzNT6tQmiYW-4dsb1Aj4gcSOaudJ0vlqUS0S1M4A6ACibAYj5UoWZaLdVCodhPu2P5bay0CzIt47s5QiwOwHs19kkZG3AjH0qVmJM1cv3TL7rHKkSGQscXZjOkRXLrS21jDjG65KueT95anVuA2OmTy-fjc513VS1mZAdvZFa_X3-AAHiUS",
    "replicas-catch-up":
      "sg1.bZTBCoMwDIZfpfQ6C-nGED1tl72DGztEW1R0tsSK7LB3H9EiDpZDU9LQhq9_8pBXtru5Fe9C7LstPjGqCkPVqMnLRHqk0DI1a1Tv6o2dzjIAoVNeAFh7DO8XEXpvB_OnipJcZ0lfzgCHFCDZR49LdL0z5ol4Ev1JVG4I5PrekjAYsMTRCsZlSbOi9orZ6h_jb3DWup8ddTLXC7ZA08CzROayaetGzRgsvZA6-Xl-AQSnql",
  },
}
