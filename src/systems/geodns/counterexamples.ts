/** Runs in which a flawed design violates more than its `breaks`. `npm run counterexamples -- geodns` writes this file. */
import type { Counterexamples } from "#kit"

export const counterexamples: Counterexamples = {
  "address=static-anycast": {
    "traffic-follows-the-policy":
      "sg1.TZPNCoMwEIRfZcnZhaqn9glKocf2Ih5iXH9ompVsVDz03UusUmFhPmZvw0yhpnv7vLlOrucHHNcWvG6a3mDD1vIsGDrCgW1vYre2HPfs0lQgE5Wo9YpyhVEwbghoxJkkgNNvEvIT-fTAGXgStqu709_LYfBcxd9Ps01zcDTjwv4FlgW1a8mSgGVXs1PJKba9rj2JqIuSoENvULvFaAnqU34BeDAt",
  },
  "copies=one-region": {
    "acknowledged-changes-are-kept":
      "sg1.TVPBbsMgDP0V5OtAIk2nSbntA3brreqBBi-JynCEoVHV7t8n01QLB_vxkCz8_HyETzmHxu8PX2q7ba6_RFoC-gG96UcXB2TjEhoxMmhYpXzJ17Tv1qr9hwRrQQM1VbqtSs8qoGEZXYYOOLtcWByQx9oWB8oVlOgJum8XGOW7s0t5kml1hc2CnB-FjSzoG5Z6FxtaqbTyauVVdD_ImK6Ymg3eqYRMobIv9M-1ak50lrdn3q25VREXc6N0UYHYSC8BWQWKniJoq-_Q0zyJa4EimoTDRBF-T38UHJ0",
  },
  "empty=nxdomain": {
    available:
      "sg1.TVPLCsJADPyVkHML9VWwR8GjXyAe1jba6jbRza6tiP8uWyv2EGZISEgmzB77vmx293PYXLYwdZt5mMaOVhtl-0m1nmUZxFjlmKDkIe8iKZdTScra8Dk2d7XxWMSHnJphGvt6OEKt-EGVwJVgcTJWKS6HCQZNo_8gaNqReqDwRTYtKbkHudmEz8GRih2yP_bPLeDm5BhrX5yPuACmLn2Ku4IVTeO2lhSscCWMSZa8kNqbf2KB3FfSmobxffgAD-Fp",
  },
  "health=none": {
    "traffic-follows-the-policy":
      "sg1.TZO9CsJAEIRfZdk6B-ZiZW-j2NqEFGfc_OB6G24vCSK-uyQmGFiYj5lu2MlxuNTXU7TH83MP27XF4KqqLU0lzDKqiQ2ZTrgtp99aely7S1MFq5jgfHkxQ69m2hBQb0bSCN49SSkMFNINWwikwrO70t_LoAtym7Kf2kUz8DSal4QHsKhxviYmBRZ_F4_JLnljQ45jgwf04gk_xRc5T-G",
  },
  "health=one-prober": {
    "dns-omits-dead-regions":
      "sg1.TVPRCsIwDPyVkFdbSKdD8Elf_AZh-FBd0LHaSLMpIv676DpdCNxxIRwcXIWbz-yKduuPMG1bHdXKpenU1uxrm_jUSFQ0mDMcc3NUEoFbEqHB71Y_g2uSAye3Lmm2KInM0Kxe7Z21WzsaZDTYq_30DfIJuB8w-gsrpxsnN-EFJFYJX3Vkf20O2TZjkXEOke_2IamFIGp9PHFghSCxloiGzBPP7EN3xhVKZDt84Wv_Bggq-1",
  },
  "merge=hybrid-clock": {
    "reads-are-fresh":
      "sg1.nVTBbsMgDP0Vi-uCREIXab3t0E_YaeqBJk5pQ6GyybJq-_jJSarmssPG5RnzEPbD9rt6ldXqmN92sO42eZG1I9QdIXtVqEW8u2Cl2RgDZW0MvBjQ59qWoD_Ncw_6XGU_CxesgWA30NTy0w_1qrV6jXfxKAGO3mXZO5JqjtlPyXJIeTKG2Ca17VxgXGUXUup_uftn1n8i2Rfq6iifpJq2A2sZHN8D6xE5P-EwobSJNUYVaiHAQoCFANFdkJE-kMqVXQEhpzB579bDZ-FK6SBnM1YLWog46luiHkJiLSkFZAgptimqwhRf6oJ0lNHhbwc6tboJqennodBVav8D_kMj",
    "sessions-see-their-own-changes":
      "sg1.pZTdasUgDMdfJeR2CtpuMM7F2J5j7KIf6WmpxxyMrnR7-WHrYd1gVxPE-I8R8tPkFV_yaFf70T3CsdqERCb2ooVIx5GmoHnxuhsbfyZBhYXljZ_N7CpjwOb5YMBaY1AhW-AKOD90ofiD3H4fKlzGJuZ9E_JP9nHcEhXHcTOS7xlPQ-OEDpn9L9oxz3_EbpBSPCXRuRHopyR6IYnP5q42RmUXpU355UKFJQaKDuUg-OZCQuGdgj3YFQQSdpt6s761Gq6B2-zb16qsNXha9MphBseiMwVHAo59zx6VUZ94oXDO3WFc2zD1unPczXvdDzUM9_j2BQNxtv",
  },
  "merge=wall-clock": {
    "reads-are-fresh":
      "sg1.nVTBTsMwDP0VK1cayW1GJXbjwCdwQjuE1l1ZvWSKUwqCj0duO60XDpDLc5wXxX6x_WIedbU25Ocn2HabvijWJ7JdIulNYVbxroKVuEOEskaEBwR7ql0J9gPvB7CnKveLcOwQ2O2gqfWnb-pVW_Wa3oejBjj1PuveJ63mkPs5WeGYZ2MMbTT7zrPQJjuOcfjl7p9Z_4nkUJiLT_lNq2k_itXB8T2KnUjyHY0zaps4RFOYlQArAVYCBH8mofROqdzYFSSSyLP3at18Di4pvurZgtWKDgJN9jOmATiK1ZSYBDiGNgZTYPFlzpSOOjomz2wbjs2wjISuMocfLVHj",
    "sessions-see-their-own-changes":
      "sg1.pZTBasMwDIZfReg6G-xkg9HD2J5j7OCmSlPiWsVyFrq9_FDismyw0wzG8i_LoM-WXvFFx_7qP7pH2FabkMiJk1ghsmWgU7Y8J9sNIR1J0GBleePnlV3jHHidDw68dw4NsgdugPWhK8Uf5Nb70OA8hKL7kPUnpzIsiUrkshhTOjDu-hCFNpn9Lzoyj3_ELpCmspvEaiOwT5PYmaQ8u7vWOaMumhbllwsN1hioOtSDkMKZhPI7Zb-xG8gkHBf1Zn1rLVwy79W3rk1dW0g02yvnESKLVQqRBCKnAyc0znzimfJRu8McYrRd5G5cq75vob_Hty8Z4Fm",
  },
  "overload=queue": {
    "traffic-follows-the-policy":
      "sg1.TVTBbsMgDP0V5HOQSJtIW2477dTzOlU9sNRJoxIcYUjUw_59AtIsCMlPtpGN_ewLfMTzdf7-PJ_Eftq80103tLIjY2hh6e8oJzJDG7m11vFVuzfFolYMBaR7uRaQhyiwTHOkoIAVi8ByQfYCQ5Z6kkzB35PR6hEZ3Yyu3OGDcMhkkvaF_nXHDVVicvQTvbI8rPK4ykpYXOST3EMYYqltjwZZGLI3ssLT40mRhHvCOewHsgxNFX-ALiJVwKRbhKZUKjaDaISmrKM6hoHmkPSdHkxwK4m9N9lfFUAzOvY6t9Jir_0wIzTvKpsX7cbN90ZtGDfKp9XG6R2aTG9o6pTERCvyw4gUfM4isiCGM5Q2QxoF-L3-AQdKZb",
    "users-reach-a-live-region":
      "sg1.TVTNbsMgDH4V5HOQSJNKG7ed9wA9VD2w1EujEhxhSNTD3n3iZ1kQwh-2kQ189hU-0rjMn_3lTRyrLTJ6lh7N8JBG2mlF6XGcyEED9Rn3p-tbpUSXVmggz-seJLLMpdRGhgbqTkSWG3IQGIs0i2SK4ZGNzszI6Ff07QGfhEcmm7V_6F_X7agXi6ev5FXkqcquyl443OSL_FNYYmnciBZZWHJ3ciLQ80WJiUfWlYsz6D7dAH1CqoHFDAi6VSr9CNEMuj0ndQoD-pT132ay0Vcmh2CLv2qAVvQcTPlPh6MJ04qg31Uxb8bPu--dhjjvvM_9jfM5tIXjoM85iYUqCtOMFEPJIlEhhbOU20OuB_i5_QIKOil",
  },
  "promote=at-once": {
    "losses-stay-within-the-rpo":
      "sg1.VZPNCsIwDMdfJfTqAnFzIp70ARQ8i4eqcQ5nO5rOMdF3l84OXS75JCE_-O_VOthuc9k-CxipzYqwoHjdYVv6a2nQXxldHZBEjgO7aTYngtmCCOZEKlE2wBsjOjadCqdr7XwZyC8bwZbFvxrBILYJN32-yokmad7viS2IoxBHwOg7C7sHu-lfnIJjsVVfHaJfLYPa2WPofX0afQaGW-ysu4WfUZuCKxaorDlboxIaSU17tObE6n34AANUY0",
    "regions-converge":
      "sg1.VVPBbsMgDP0Vi2uLBKGKqpy2T5i006YeSOo21SiuMCSatI-fIFRjXJ4xzwg__D7Fa14fb8t7WKF1W8DrjTzLifyC4Zrrq3pPxbTplYLDUSnoFWiTIcvVaxiPBkatVFWvg-nQyjXN1pcb19lGMQiONibOoxDn0h87iiVI_kxiuFjH2DQ0pm2i2-1pLx42xFv-1CGxzP79SSxX5LjDVPBFK7XTpryrUqBSoFLA2zsyhgWDbuIOAjK5kn1GfzkDj0BjPtuwq2jA4yq_KXyBI5a5aYcMjvyZvNirfy62UZKfcLPmpROnXwzLHt",
  },
  "spread=once": {
    "acknowledged-changes-are-kept":
      "sg1.TZNPT4QwEMW_SjPXMgl_FjfuybNePWmM6cIIhNqSThFX_fCmUHZ7eq9D0vz6mPcK7sm_PD7j-_2lE2nbVDMau2hqO2qx6ZXpiFE5wrDIkEGMco8P7_IhrwUaPdYCaz72kIH9_inOIcFDGtZ2GWSw9MqHjRxG4rAHvl8fx9r6Na3ZtBZOH0ozBehJOT-Ef3aiGRdi_zczhprKmdezNOqTmNwXuSLxpXTEVq_T3d1mlZycPYdvm5ZRK2lowYt1o9SWMSBrYqmtaa15yOWxLspDMQfwiCEihoh4IsFJfCmuOFd3m1Ui4kQto1ZixxEJjthwIMuzX-Ap9t-ahraGTwW8_QMd4f5",
    "reads-are-fresh":
      "sg1.dVNBagMxDPyK0LU2aNeXsofSPqMpObiJ0oW41mLZXULI34tdhy6F-qJhxsLWiHnDl3ped0uIj7BNW31RrU9sT4l1RoPdvLthwzgQgXNE0MBIhAZlAKlLbo5tLTrMPn7UX6yzzzihZp-L1vXnuc2kQXIDJR4Fp5MPypshgsj53-42U8lTUVtza5-K2pU1P9ODIzJV4tKYPxIa7D3QeegXIfpPVk5fnIYNHiGxSmjsHf1yDpYk71X7qWOvDiKv9iLpDEHUVicCKwSJR4loyFxRl55eiQfG2_4bjD_3",
    "sessions-see-their-own-changes":
      "sg1.jVTBSgQxDP2VkOtOIe2AyBxk_YIFr-KhzkZn2dosTesg4r9LZ7s4LAr2kvDS90JeaR7xvp4HJ7v5Fta_TVn1IFGNMps88SEZmaMZJx9fWbHD5uXFP-sUekcElghuiKC3RNihWBAHUh_6N-fOetjhPPmMA2r2uVT5mKdlVA2Sl6TEveDw4oPyarZr_uhT_j87iBz_7L0YVfJQ1NRlYO6Kmpk1b2nTE3W1xGVBrkvnDdJ4W2uJNn3VbQi029DoEP0bK6d3TnaVO0isEhb0kv1gPZySPNfaOboWe4g8mw9JRwiiproTWCFI3EvEjrpP1FNbFBJHxq-nbwLeMh",
  },
  "stub=forever": {
    "traffic-follows-the-policy":
      "sg1.TZNBC4JAEIX_yjBnF1I7de9SeO0iHtRmzZp2ZGdVIvrvoSkJA-_x3u0xX45D1lxO9-x85D1saQu-tLatjRVmGdWEG5lOuK2n31p2XLeLY4VEMcL58mI2vZqJIaDejKQBXPkkJT-Qjzc-AU8qPKer-2cpdF6qqftpsmgKjkbzEv8AFjWla4hJgcVdxWG0i96ooa_wgFb8BDV-ii8AKXb",
  },
}
