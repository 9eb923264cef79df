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
      "sg1.nZPBCoMwEER_ZZmzgWQjtfXWj-ip9GAwYqiYYJS0h_57ibXgrdBljzuw-3bminOuS1vp_kj7tGWo4m5tEHNv3STWVKHAh-aXGleVlKQinSTxQVKpJQoEVhSYKbDe-OXeAwuLGVzs86x30Y-ou2aItkBrh-aJWku57YsHdqf80v2pykxQwCgyTEZTaygpSkxJUyqzMefJZTuuf-ua0S8zavjRipUHXrc39h0F",
  },
  "full=drop-silently": {
    "acknowledged-messages-are-processed":
      "sg1.vZTPSgQxDMZf5SPnKdg_u3T2pk8ggifZQ7sTd4t1JkxnKB58d6kijHrRiyHHLyH5yC8PdN3i7vZqvbnHlrZwehqnmnk486CeuZRw5qLCzErm6cSlcBvow9tPD03vjYfVxsNZKCtygXKS9jC9h3Meu95TR6IhBmIhDrKD7JvLGl9z66-sMadyaaVTKtNIh8eQC3c0cA7ftv2pXeb1t9K_tP0v7bEj6ihqRINoMURUjWpQLapr0GyhWObUsHm_r_a46EDt6amSMo9LfqHX4xsKDH8",
    available:
      "sg1.vZS7CsJAEEV_5TL1BvaRB6SzEPwHSZElkSwsyWA2Lhb-u6wPiNpo4zDlnYE53Dt72qTqtqHYRazT1p5a5x9RuxN8kkqUjJESuUFmmAcYLZFXEqWWqCpJgliBNdiAc3ABLhNHhddeE-TFejcPaXRy8zRSfWj93Avqet--3fOpDcflW-kva_-lbQSRIKtgNaxBZxEVokY0iHmKxdr24ehSMG4OSq-JakpvLZud78fgz3Rprgbxb5",
    "every-group-gets-every-message":
      "sg1.vZTPisJADMZf5SPnDjh_lKk3fYJlwZN46OBsHRht6LQUD767ZGWh6mX3siGn8CWQj_yyp43E58di3O4wp01QuKq270ZWbRyKehTOsZSmlWkPW3_sM7U3HlYbD2ehLPMJynFawdQeznksa08VsQYbsAU78BK8EoM1nnNuLY8hp3KS1i6V7kLrryaXWNEx5uZl0Xft0I-_lf5l7H9pDxVRRUEjGASLY8CkMRlMFpMTXuY8DH0SYr5PS34WrUn-nSopx8uQr3Q73AENZM5",
    "keys-keep-their-order":
      "sg1.tZQ9a8MwEIb_ynGzBfqIrDiraaClBZcOCYQOVqUkIsIxthM7Q_97kYJBW0mhi6Z7Od3DPbfDk7vuG0FeqvoLUtsCVHKytiXD0bqORKswwzvNmRpXS0qBxSdXHIhRBwNCLEEqClIqEIUAGlF-8NdtWZXT5qmb1kNZva_NQT_LQm7fwhokaGfYPGXcXrR3_REzbM-uPze42te-txka6-s7ljggTpjM_lsql4s_5QpVzLnbQ_0Yf6Ca_lMtk3lYA8xQM9ActACjYWQwchgFjIvgYurd0LlgY_x7uIe4wnBLSe-8bQZ_w-_PHwpemv",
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
      "sg1.hZPBCoMwDIZfJfQ6BdfqlB0Hu-ywi8cho8W2ljkrTUX29iPKQLbDrkkI4c_33ZiI9fVi-P3hzrC1jVR4pTb4aUytjpiuhadGlJa2rbF-4uMVAkc45ALKLFuiE7WUJx2IxZ_Axkn1DjuWsNE79AM7GtmjTlire_l1_v_Zhlok7eBD7FbiypLv8ipnCVN7UByUgFbBvIeZwyxgzgm3LU4xOAJu-UzQvZZIbhkfrI6rL6aYlClY8wYtlHS",
    "keys-keep-their-order":
      "sg1.hZRBCsIwEEWvMgy4SyGdSKEFwRO4clGRIg1NbTCYkFSit5e0FbJzPwOfN__NFas26vZ8uzxOFnLbEtTioZQr5klpXyxWIcOV5o8a1QFIcA41B6o4MnRUgiPauFFOyb2k0WFKQ1YH-8Rm7E1QDAdl-g82gvMtJL4xy_9vL9_qGC4PIbX6UPLdMWWSJUgCKWCQEEuIBFFA3KfCzV6nmi338MqoPiSjRuvval4tMYTdFw6pS9",
    "ready-messages-are-delivered":
      "sg1.hVRNa-NADP0rYo6NDSON5iuHYHrqoYWF3UtZ9uBpJm3A0wQrrum_X8Zpg_e0Og08jfT00NNv9fQ8WPfj5yP7GdZuqx0_25JF-tcsbT_mdp-H40fdZtWoq6jf4lEQIAH2CMHHRbjH0d7_mh8OVUADL2Yt13lKw1HeVKPOp6Oc3tX20A-SG7XPQ_-ptsb5Ff3_ZV8nqjZP2O7uOrIcgp5k43W0Lk7SLOBM7S5R54ljjJNsiIPV_htNpt3N3HnL5BdUe3J4Q-tf7KKzbGtl1IZtfa1g00VPwfEkm1gTw60xL41jCOzCghp2tKZ118Ullso1cE0rYYccPKGdZGO19wH_KY0detYxVmJko0Y9iWpUQkgEycA-wYwwE8wGZq4uu7mIG3UZj1-Ok_f-LG-ni9pavazPmIfcS70wh9P4mi_Xq1EQoaCDggEKaShEUMhAIYZCEYqx6s9fXlSD",
    "the-queue-drains":
      "sg1.VZOxCoMwEIZfJdzaCBfTpZ3asaurdEjw1NBg5BJx6ruXUwp608G_HN99fwtPGXerm-aljm0rI1UbuapjF6YMGnaQf2ACy1pEZSSbBdcZyrz4GPIoYQo5TXDvXcykoaPozpes5mHwiheLCBq8Ub5W3qrOq9WIFgOnZd5_vCb-EO_70YbCQXzZwDJFclmq0SceqMD3_QM2lEc",
  },
  "release=never": {
    "acknowledged-messages-are-processed":
      "sg1.VZMxDsIwDEWvEnmllRLCxAQDHKEMiCFp3FI1NJFNlYm7I1MhtZ4sefl6fv8OZ5lb6JrrRa3b5tpxSiVi6DHUL2R2PXLtCOtMqUVmlEAL2z9D4Wet1sowVJCF4JZTnn0c-CnHNHCa4Ni5yFhBwOi24Yo5GX3QO6s1VOCN8nvlrQpeFSOm9JTmvLy9JBqRln0tyJsGUejHmjCiY2nLJCWHz-MLTucd",
    available:
      "sg1.TZNBCoMwEEWvMsw6BTPGGrrqqr1AuypdJJhiIGhwjKG3L0Et7v7y83jvhXR7fJdnvKdGw7E2sxgfttRWgjsp0gzEcJLJNChwrAojdcQRkw2eexQYR8_jgJePCewEdi6Y_cNmTWevmtpWUuJdpExXSdW5ojYxCrQSLIGtobOQJWSCXENWRZe_DkrgPHm3Lh5M5H6cN8yTC85wCWUofa_uR1ITxFpP-P4BN4HH",
    "every-group-gets-every-message":
      "sg1.hZNNC4MwDIb_Suh1CtrqlN224w67uIEwZLRYP6BTaZSyfz9iGch22LUpIXnzPHcm5uJyvj7KY3mDrW2kwits7bhMYatnDP3DUyPKlrr5WD_x8RyBI-wTAVkUrdGJQsqTtsTiT2DTokyPHQvYNPY4DuzQSIM6YLU28mv8_38rKpG0w2jnzhOXZXyX5AkLmIpBcVACagUuBsfBCXAJ4bbFabY9AbdexmqjJZJbA63tdWnSRTUpq949kQj",
  },
  "retry=forever": {
    "acknowledged-messages-are-processed":
      "sg1.VZMxDoJAEEWvMpmaTYS1kc7CC5hYEYtddgQEWZyBbCy8uxkNCU47zc_771d41DvHk7cX2K7N1f0Y00ChoWAeJOIaEuOYzMSxJhHSQD-2K0PT1veeweTN4WlhhxlOWvg_q2nxQyetPmMnccRy5oUyDDS4NR9m6HPwBXgLwUPKIRWQLKS9SrKVYOZONfnyZJr5hSXeIuuQ8X39AAEKay",
    available:
      "sg1.i1ZyBIFgJ11XD08F5NyWWJaYmQPNapAQhIUUKJSMjQ0MFAyUdJQKQDGKGhgFpUk5mcUZIMn8zOL8PCWrkqLSVB2llNScRJgDlHSUkgwVkowUkowVUpIUyg0Vyo0Uyo0Vyk1AqQA5lkuKMkHpABxgRaklRZVKVkpp-UWgnKpUGwsA1Fdm",
    "every-group-gets-every-message":
      "sg1.VZOxDsIwDER_xfKcSKRhoRsDP4DEhBgaGtJAIcFJFHXg35GpKhWPtmSd3t2dcc9zDAejT7BuG1dhko5CidLZnOS8eNqUOsffZqwLPjlc7w8CqdzurWGDAiN7_Y8pFjP6NPAx-BRe2GYqVmBvx26RhgKNAtOA0dAbqApqA1VD3XI-1v5n8pyQH0qymSZs8RaIdeLn8gUty4C",
    "the-queue-drains":
      "sg1.VZOxDsIwEEN_5XRzIpGGhW4M_AASE2LokUACVVMuqSIG_h1dUaXi1Yv1bJ9xLzqmA9kTrN9WgtczOe24i0NGhT-QCzAdro8ngzb33cvCBhWO0u4_mHGiPuYgZoo5DdgWnrxC5_tuCYMKyQA1QBYcQTVQG6gW6lYWsW68cJRNzPDYF35ji7fE8lr8XL4CluP",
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
