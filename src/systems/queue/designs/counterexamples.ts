/** Runs in which a flawed design violates more than its `breaks`. `npm run generate -- counterexamples queue` writes this file. */
import type { Counterexamples } from "#simulator/kit"

export const counterexamples: Counterexamples = {
  "durability=memory": {
    "acknowledged-messages-are-processed":
      "sg1.VVRLDoIwEL1KM1shKUijslJv4EI3xkVLR2yotOlAiLc3I5rgrOazeXmfucKB63Q5b45bsUybbro-TB5tizZ_IpFukXKdMI8pNEiEDGjm9sfhRlVKrGWlhJISMog71vufqjga7-jB1-Ao9FDftSfMwKLX__hMsVeVWpUEGZhCmFKYtbBGTIWYSnZLm8IYZ-mnkDpMsx-4h7qUGUTXDGPCD2f8Ifrv3jMUxQ1qQqgrKRlAHB5QF5KHpdGG5NiKH83smLRx3g2vRbhubweDQ-",
    available:
      "sg1.TdNNDoIwEIbhq0xmXZJOwT9WLr2BC-OiI4gTKyAFam9vQEy4wZcn73fBWJXVOTvFt3_C-m12tOKWq_0E_1JJ9RprgYQ27mOBtEaFjZmh1ibtwE78AxW2jfimxvxunS8VFqWzEXOzn6cs8TAdibaUHQaPCpmADXAKBUMgCAZCCiGbCuk7mbqYAYuhsyxO-rguXStsdzeN1y8RsaV",
    "every-group-gets-every-message":
      "sg1.VVRLDoIwEL1KM1shKYUGZaXewIVujItWKjRWaPoJ4fZmqCbQ1XySycv79A4nfJfbtT7vyTptGIU579wYbd6p4PM0-CjvRYfXEq1_-mpecVLSihNOKWRgDyj1liUbpdG-x-2o_ThA8xLGqwxaZcQWmiyOvOI75iEDWRDJiCxJK8lUkImhURZgSfVpdG_lkhWwhobRDKx-hujUQhd-DsNvbhAKx0IJr6CpKEUANvTQFBSbtceC0-jCRa42OiG10WFe5erxBQjOPh",
    "every-message-is-accounted-for":
      "sg1.VZPBSsQwEIZfZZhrEpgkuNYeZEW8ePTiQTxkttndYNyUpCUUfHhJi1DnOHP5-eb7P_Cpzfvz26t-gX3bWhUW9e1LcRevQlHudErzbfKDOqeMEjesf_hMZ4lAH4jgnggljo3ff0rjzDGUazumUNIN-7OLxUscfHQL9obWcKPLU2i_6VmLqkW1P2wEW1HNsTs8CGOJZNOQtXqs-tjd0bpDiayBDbCFgaFqqAbqqtWUg99cueQ0j5stNeUvnzfHonfFrwn2jjWGw5wdhximZdemz18fRST",
    "keys-keep-their-order":
      "sg1.nZM9DsIwDEavYnklkfJTWsrEygkYEENDQwkNNGoaRb09SiNQxcjgybJkP7_vjHOnu1N8PurTEdZpS1Bpr7Wj012bkS6pQoKZ5oeaKGvGIBWVV_4EWvdzhQQHDsM2sSt-SLmgrPF3JOgG44cX7m-N9Zpgq22Tj1vWxOzsH1MXgjmIih-4kGW1C36z5bwUwX9UTa2q2Mk6eCSoOCgBSkKrIHKIAqKEWCQfv74VBKfRJCOX17VhbJSxZprXGWMEnfDgqivDyxstJF6",
    "poison-is-dead-lettered":
      "sg1.VZTLCoMwEEV_ZZitCpPUZ1Za6DeUtnRhSNCAaNAE6d-XaFvsemAYzpx7H9g0TXOpzvfxeoNj2uxklmlMzJIo3apk0LvIGOPO88uNlzkRsIoIiiK812aB2R8e6-Vglj4Mt60o3Ox1jEoP7e8k74Tc1KsLnkcV0UchyWpGZRplRBijZCA5yBMoCSuDlQdr3Gz0rkI3T97uMihtXY8iDU3RoUiJjvoEPMrPrTSDca9DUJ5vcxXx",
  },
  "fanout=one-queue": {
    available:
      "sg1.VZNNbgMhDIWvYr01kZifSBW7qIseouoCEtJBQYAwU1a9e-TJRErYgPHC9uf3vnGSY7_S9Mn06jb7Z0PcrfYg-CT1wTQdtSYNhSKU3lmU1cXAiyRz4JxgrjayV7j4aJ8NQMEN5EZyE10c9YH6SH2iPosKfmteC8PMCj3Xm6-P9cobZtQKJZzbWv3GQpyf9v8oHcjtLXuYWWspW9oCM2gJONnCS24wRwlf5dRqEMFtm7nalNcGg5z8YZse_z93giCS",
    "keys-keep-their-order":
      "sg1.nZPBCoMwEER_ZZlzAslGWuqt0J-Q0oPBiKGiwShpD_33EmvBW6HLHndg9-3MFedc1aXiEGmftgxV3p0Lcu6cn-SaKgh8aH6p8fGoFOlIJ0V8UFQYBYHAmgIzBTYbv9x7YGGxvY9dnh19HAeUbd1HJ9C4vn6iNEpt--KB3Sm_dH-qMhMIWE2WyRpqLCVNiSkZSkU25jz5bMf1b209jMuMEuPg5MoDr9sbiVbC",
  },
  "full=drop-silently": {
    "acknowledged-messages-are-processed":
      "sg1.vZQ9bsMwDIWv8sDZGvSTQM6WsSfIUGSQYjYRotqE5UDokLsHalHAbZd2KcHxkSAf-PGZ9i0OfH3iPda0hdN1nGrm4cyDeuVSwpmLCjMrmacTl8JtoA9vPz00vTceVhsPZ6GsyAXKSdrC9B7OeWx6Tx2JhhiIhTjIBrJtLmt8zbW_cos5lUsrnVKZRtq9hFy4o4Fz-LbtT-0y334r_Uvb_9IeO6KOokY0iBZDRNWoBtWiugbNGoplTg2b9_tqj4t21J6eKinzuOQ3uh8fI_ro",
    available:
      "sg1.vZQ_C4MwEMW_yuNmhZikCm6duxekOCRoMRD0MFrp0O9e0j9g26Vdetz47uB-vHcH2sba935XVVinzZyM84-o3Qk-SUVKSgkBrZAq5g5KCuhCIJcCRSEoIc7AEqzAGrwB55FjhtdeE-TZehe6ODq4MPRUHo0PbUJN683bPZ_aaZy_lf6y9l_aOiFKyGawElahsVgyLBKLwqJjLNa2n0YXg3FzUHxNVFJ8a2lwvu0nf6ZLfQU1VEp",
    "every-group-gets-every-message":
      "sg1.vZS9rsIwDIVf5chzM-QHlLIx8gR3uGJoRCgRgVpNq4qBd0cGIRVY7l2wPFnHlnzkz7-0lviJx01cY06boHBRbd-NrNo4FPUonGIpTSvTHrY-7TO1Nx5WGw9noSzzAcpxWsLUHs55LGpPFbEGG7AFO_ACvBSDNV5zbi2PIadykNYule5Mq32TS6xoF3PztuindujHv0r_M_Zb2m1FVFHQCAbBYhcwaUwGk8XkhJc5D0OfhJj7acnPohXJv1Ml5Xge8oWu2xsG0hF",
    "keys-keep-their-order":
      "sg1.tZQ9a8MwEIb_ynGzBfqIrDiraSDQQEqHGkqHqFISEeEYy6mdof-9SMGgraTQRdO9nO7hnnvHs_s6tLLZyPAJuW0RKjlb25HhZF1PklVY4J3mTI2rJaXA0lMqDsSoowEhliAVBSkViEoATShf-XNT7-rp7amf1kO9e1mbo97ISjbbuAYZ2hk2zxl3V-1dOGGB3cWFS4urw94HW6Cxfn_HkgbECbPZf0uVcvGnXKWqOXd7qB_jD1TTf6plsoxrgAVqBpqDFmA0jAxGDqOAcRFdzL0behdtTH-P9xBXGG8pCc7bdvA3_P74AQISsR",
  },
  "handoff=direct": {
    available:
      "sg1.VdNLCsIwFIXhrVzu1BTyqA860oFTx6I4SEhrLoQkNG0zcu9Sq2B3cPg4_x3PQtmbPYnL9Qn_telJk_-mtgj-pCoi2ieolDg4B5Wg3k_IMNaz1YoljcZTdsgwRcoxYNNpn1uGtvV6vcWaI9_suFSSqzEjQyPASDAKrIEioEgoCko9nyQHnbKLAzZbztefGHqaX_PhdTrY2HXY4JI5vh5v81HR",
  },
  "release=forget": {
    "acknowledged-messages-are-processed":
      "sg1.VZMxDsIwDEWvEnmllZKGBSYYWbsihqRxQ9VAIrtVJ-6OTIXUerLk5ev5_TtcZdypadub2rbNdeM7LwlDxFC_kNlF5NoR1oVyh8wogVa2f4bCz1qtlWGooAjBPacy-zTwU4554PyGc-8SYwUBk9uHW8zF6KM-WK2hAm-Ub5S3Kni1GDElUp7L-vYl04i07ltBJhpEoR9rwoSOpS19pogTfB5fu1ba",
    available:
      "sg1.VZPNCsIwEAZfZVnwlkN-SgVB8OIbCBbEQ5akGlhsSap5fdnWQj3vZZlv5oZtV1NHl2tozrCtzX984l9qC8GVlFByTmto96hwFE7_NMY3cSpPOQ6pDC889J5LVBgi-_WFOVtx72j07qRRIRkgC-QgEFQD1UJ1UBvRYjv7lJOIMRPMkaMv0kA_5EecFq_Z4v0LAkK5",
    "every-group-gets-every-message":
      "sg1.hZPBCoMwDIZfJfQ6BW3rKjt6HGwXj8NDi20VOitNRfb2o8pAtsOuSQjhz_c9CIvt_do3ItwsHG1LKrxyG_wy51ZHzPfCUyNKm7btsX7iozUCRThzBqIotuhYK2WjQ2LxJ7B5UW7EgWRk9iP6iVyMdKgz0msnv87_P9ulVpJ28iEOO3FC0BOvOcmIKkFRUAx6BWsJK4WVwcoTbkecYhgTcNtngnZaYnLL-GB13H0x1aJMRbo3GENU",
    "keys-keep-their-order":
      "sg1.hZRBCsIwEEWvMgy4SyGZSKEFwZXgAYSCdNHQ1AajDUklentJWyE79zPwefPfXLFsomn688k-LpDblqAWd61dMY_a-GKxChmuNH_UqApAknOoOFDJkaEjAY5o40Y5JfdS1oQxDU0mTE-sh84GzbDXtvtgLTnfQuIbs_z_9vKtluHyEFKrD4LvjimTEqAIlIReQRQQCaKEuE-Fm71JNVvu4bXVXUhGDZO_6Xm1xBK2XwCsUp",
    "ready-messages-are-delivered":
      "sg1.VZM7DsIwEAWvstoSbCmJQz4UCApaqKgQRawsISI_eWMMt0cmAoUTvKfRzBnH--54cHZPwQnmtfnFl2yJuaiIZWFIltTUD28zCpygfuFFGUPEILNnkKLAfpV2rfbo_igNVjc131Dg0Nfcd7gejSWBJTXF75nPdSE3OtymmcqVsrxMkiTNc8soUIegI9AKSg0uBBeBU-Bir85cjdHUXp4PZUMNFew7ufamonFyv43x8gYVVns",
    "the-queue-drains":
      "sg1.VZOxCoMwEIZfJdzaCBfTpZ3asaurdEjw1NBg5BJx6ruXUwp608G_HN99fwtPGXerm-aljm0rI1UbuapjF6YMGnaQf2ACy1pEZSSbBdcZyrz4GPIoYQo5TXDvXcykoaPozpes5mHwiheLCBq8Ub5W3qrOq9WIFgOnZd5_vCb-EO_70YbCQXzZwDJFclmq0SceqMD3_QM2lEc",
  },
  "release=never": {
    "acknowledged-messages-are-processed":
      "sg1.VZMxDsIwDEWvEnmllRLCxAQDHKEMiCFp3FI1NJFNlYm7I1MhtZ4sefl6fv8OZ5lb6JrrRa3b5tpxSiVi6DHUL2R2PXLtCOtMqUVmlEAL2z9D4Wet1sowVJCF4JZTnn0c-CnHNHCa4Ni5yFhBwOi24Yo5GX3QO6s1VOCN8nvlrQpeFSOm9JTmvLy9JBqRln0tyJsGUejHmjCiY2nLJCWHz-MLTucd",
    available:
      "sg1.TZMxC4MwEEb_ynFzCua0VTo5dejcrXS41IhC0DSnhv77EtTi9o0fj_eeSLfHd3nz594KHGvjhXu3pbYS3ElRJUACJz3zGRWOWWJUHHH42bheOlTox17GAa8tO7EKG-t4_7BZ05i6orLUNMsuUqRaU3bJqJwFFRoNhsDk0BiIGiJBzCEWSZe_DoXCKfR2XTKwl26cNszBOsuSQhlS36v7nooAPq8Cvn4uJK-",
    "every-group-gets-every-message":
      "sg1.hZNNC4MwDIb_Ssh1Cq7VKTvuJGPsIttleGixfoCz0lRk_35EGch22LUpIXnzPA-Uvrie71OeX26wtY1VeIWNs9MYNsZTuD48DZFquNsa6yc-kREIgkMsIY2iJTpZKHUyjln8CWycdN9RiwGOtiM74LFWPZkAK9Orr_H__y25xNIO1vl2JS5NxS7OYgxQ70EL0BIqDfMeZgGzhDlm3LY4edcxcMtlnOmNInZr4LVXXepk0nWC5RsQ6PF",
  },
  "retry=forever": {
    "acknowledged-messages-are-processed":
      "sg1.VZO7DoMwDEV_xfJMpEK6wNax31B1SIh5FErABkUd-u-VWyFRr16uzj33hhe9ZnMlXeG4NlcPU0wjhZaCeZKIa0mMYzIzx5pESAP92O4MTVc_BgaTt-Vi4YQZzlr4P6t582MvnT5jL3HCauWNMgw0uj0fZuhz8AV4C8FDyiEVkCyks0pylGDlXjX58mRa-YUVNpF1yPi-fwAsBsO",
    available:
      "sg1.VZOxDsIwDER_xbo5Q9owdeMDmBgRQ6wGETUikZsSdeDfkYFKxest1rt7Fxz1eCrn00R72_zTx_RT7UtwI6WUnLOWLAyKNvoPoyyc4nzXMMc5PzBUWYLBGJLfHoABd8Q9saORqXXUemqO2kFXsG-5StQdfIBJqLJiwC2LmorX9Q07Fun",
    "every-group-gets-every-message":
      "sg1.VZOxDsIwDER_xfKcSKRhaTdGvgExJDRNA4UUJ1HUgX9HpqpUPNqSdXp3d8ETz1BM686wbxtXYZGeYpmldznJdfF0KRnP31asGz453u4PAql8-9ZwQIEze_2PaS52CmnkYwwpvrDLVJzA3k1mk4YCrQLbgNXQW6gKagNVQz1yPvb-ZwqckB9KcpkW7HCIxDrxc_0CXok1",
    "the-queue-drains":
      "sg1.VZPBDsIgEER_ZbNnSKR4aW8e_QbjAYQK2pS6QIgH_91sTZM617lM3sxc8MQaq-n9GfZvK8HLlZx0ZOKcUeAP5AZMhtvjSSDVvX9pOKDAhdv9B7NUO8Uc2EwxpxmHQtULdH4yWxgUaBXYDqwGZ6EpaB00De3Ii9g3XijyJlZ45Au9ccAxEb8WP9cvQTQl",
  },
  "settle=auto": {
    available:
      "sg1.VZOxDsIwDER_xfJKB6fugNgYERMz6mCrQUSKSEXSZuLfK0ORWq-3WO_e3fFsd3M6Xy-wXZvMEuI6tR_BPymjxEwEnbU3Gqc9jXHSGPLTwhRyeuHpITH7BgcfZf-Crn4ciQ5MhA2qA21BGQaF6qC2UBlqZ3Jsyy_vYHp8OWZfSrQhyFQSfvoFqveU",
    "every-group-gets-every-message":
      "sg1.VZMxCwIxDIX_Ssh8BXu9RTd3J8FJHFqv9KrV1qalOPjfJR4HZ8YEHuF7751xz3Nq7XAcYN02rsJbuBxrEs4WEvPiYYm0Y7UZ64JPTNfbPYOQbvtSsMEOE3v9jylVEzxNfIye4hN3JVfb4WiDXl7DDo0E04NRMBpoEloPTUEbOB9r_0v2nJAfSrKlBO6CriXi5_IFlfQO",
    "keys-keep-their-order":
      "sg1.ZZM7C4MwFIX_yuXMEWJ8IM6lk22nTsXBYIq2wQQTsR3630v6oGKXu33cw8c5J-wOm-1eV_ZSHWm5tiA1uiplI9-pfoxeqwLD2-bXmigE5yTC4RTnGQeDiQsyogjm1p7sJHXvOjBY0zszoPTjpBhapZs7SpF-QuKGRf5_6txo98OSfMnVDGCQMUlBMqFW0hzTLGhOaE5Dx9zQWNcZjzLjnMGPvVqXKzx3ynsd5tVM3uBRPwEyw6p",
    "poison-is-dead-lettered":
      "sg1.VZPLCgMhDEV_JWSt4Gjpa9fvKF0YtFSQKkaxm_570WFgmm0ghHPPveNtDJ3L58mwb1tOgdNbBpbOWyejX0VGgSvPjZs-HZWCi1IgTc4vFJhHyP98cqMYeC7nWbzW0rxA56PdfkKBtABpIAOOoC_QNXQD_TDE2AdfSxhqTIbsa42jBLbVhN_HDw23ws",
  },
}
