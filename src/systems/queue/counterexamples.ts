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
      "sg1.VZOxTsQwDIZfxfKaRHISOEoHdAxszDAghviaO6ILlyppFVXi4VFaIRWP9vLr8_d_4HObt7vX6_sL7NvWqrCob1-Ku3gVinKnU5pvkx_UOWWUuGH9w2c6SwT6QAQPRChxbPz-UxpnjqF8tWMKJd2wP7tYvMTBR7dgb2gNN7o8hfabnrWoWlT7w0awFdUcu8OjMJZINg1Zq6eqj909rTuUyBrYAFsYGKqGaqCuWk05-M2VS07zuNlSU776vDkWvSt-TbB3rDEc5uw4xDAtuzZ9_gIp59q",
    "keys-keep-their-order":
      "sg1.nZM9C4MwEIb_ynFrEzCJn506duraoUgxmtqgrcEYxH9fYrBIxw43HQd3zz3vDZdWtVd6ri73DvZp81Bpp5Sh01Ppka6pQoKB5kaNp0UUgS8qavYCWnRLhgQHBkPi2cU_pIyTvbZPJGgGbYc3Hh9VbxXBRvVVOG5dE4Ozf0yVBEMQJTsxLtIsd_aQMJZyZzdVfSuLc1E4iwQlA8lBCmgkzAxmDrOAOfY-fn2LCU6j9kaur2vcWEnd62nZZywiaLgFk9URlh8h-gl",
    "poison-is-dead-lettered":
      "sg1.VZTLCoMwEEV_ZZitCpPUZ1Za6DeUtnRhSNCAaNAE6d-XaFvsemAYzpx7H9g0TXOpzvfxeoNj2uxklmlMzJIo3apk0LvIGOPO88uNlzkRsIoIiiK812aB2R8e6-Vglj4Mt60o3Ox1jEoP7e8k74Tc1KsLnkcV0UchyWpGZRplRBijZCA5yBMoCSuDlQdr3Gz0rkI3T97uMihtXY8iDU3RoUiJjvoEPMrPrTSDca9DUJ5vcxXx",
  },
  "fanout=one-queue": {
    available:
      "sg1.VZO9rgIhEIVfZXJqTNgfE0Nne3NLO2MBii5KgAArle9uZtVEaWCYYma-OWePLZ_d9c_-X-jbbfqunX9b7UXwQ2pTaFhLSRICiSn9skiz8a5MnIyuxAB11r5YgZP1-tMABExHpicz0MlQ66j11AZqI6vgkuOcCtQo0GK-2fxaL7-heimQ3LHO2S4s2Pnh_e-5A76tLhZqlJLLpjpBdZKDEnQqU6xQaw6_5VSzY8EtmznrEOcKhRjsapkej8MTSCYI",
    "keys-keep-their-order":
      "sg1.nZPBCsIwDIZfJeTcQpsOh7uJ6MUXEMTDyjpXHG1ZN6oH3106J-wmGHLMD8mX_7_gLtf5uL-dDrBOW4bK78YEPnbGDnxOFTL80PxSo7IUAmSErQDaCCiUQIaBJAQiCKQWfrnXwMKkexu7POtt9A6rtu6jYdiYvn5ipYRY9sUHrk75pftTlZkgQy1BE2gFjYYkIREkBanIxhwHm-04_62tnZ9GrNA7w2ce-Lq-AQVcD8",
  },
  "full=drop-silently": {
    "acknowledged-messages-are-processed":
      "sg1.vZQ_T8QwDMW_ypPnZsifO6W3ATMSO7ohaX13EaG1mp4iBr47CgipwAILlsdny37yz4900-J0_3B3O2BLWxieprlmHs88qmcuJZy5qLCwkmUeuBRuA314--mh6b3xsNp4OAtlRS5QTtIepvdwzmPXe-pINMRALMRBdpB9c1nja279lWvMqVxa6ZzKPNHhFHLhjkbO4du2P7Xrcv2t9C9t_0t77Ig6ihrRIFqMEVWjGlSL6ho0WyjWJTVs3u-rPS46UHt6qqTM05pf6PX4BgZ5Rh",
    available:
      "sg1.vZQ_C8IwEMW_yuPmFtKkttDNRXBzFKRDQqsNhHo0qcXB7y7xD1RddPG48d3B_XjvdrSMtV2vNuGAedr0SVv3iNqd4JNUpKSUEMgVUsXcQUmBvBQopEBZCkqIM7AEK3AOXoCLyDHDa88J8mic9V0cPVp_7Knaa-fbhJrW6bd7PrVhGL-V_rL2X9o6IUrIZDASRqExmDJMEpPClMdYzG0fBhuDcXNQfE1UUXxrqbeu7YM706W-AgXzad",
    "every-group-gets-every-message":
      "sg1.vZQ_iwJBDMW_yiP1TjF_lFm7O2vBXix2dFwH5tyws8ti4XeXnBys2tw1F1KFl0Ae-WVHHxKnzXb9ecCcNkHhqtq-G1m1cSjqUfiKpTStTHvY-mOfqb3xsNp4OAtlmc9QjtMSpvZwzmNRe6qINdiALdiBF-ClGKzxnHNreQw5lbO0dql0F1qdmlxiRceYm5dF37VDP_5W-pex_6XdV0QVBY1gECyOAZPGZDBZTE54mfMw9EmI-T4t-Vm0Ivl3qqQcL0O-0m1_Bwns3Q",
    "keys-keep-their-order":
      "sg1.tZRNi8IwEIb_yjDnBvJhGuu1rLCgoMiiy7IHQ6IGQy1ttfWw_10SKeS2uLCXnOZlMg_zzBee3e1QKb_-2HxCaluASs7W1qQ7WdeQaBVm-KQ5UuNqSimw-OSKAzHqaECIKUhFQUoFohBAI8oNX-zKVTls35ph3pWr9dwc9bss5G4Z1iBBO8LmKeP6qr1rT5hhfXHtpcLZYe9bm6Gxfv_EEgfEAZPZf0vlcvKnXKGKMXd_qR_jL1TTf6plMg9rgBlqBpqDFmA09Ax6Dr2AfhJcTL3rGhdsjH8P9xBnGG4paZ23Vefv-PP9AAYMnE",
  },
  "release=forget": {
    "acknowledged-messages-are-processed":
      "sg1.VZMxDsIwDEWvEnmllZKGBSYYWbsihqRxQ9VAIrtVJ-6OTIXUerLk5ev5_TtcZdypadub2rbNdeM7LwlDxFC_kNlF5NoR1oVyh8wogVa2f4bCz1qtlWGooAjBPacy-zTwU4554PyGc-8SYwUBk9uHW8zF6KM-WK2hAm-Ub5S3Kni1GDElUp7L-vYl04i07ltBJhpEoR9rwoSOpS19pogTfB5fu1ba",
    "every-group-gets-every-message":
      "sg1.hZPBCsIwDIZfJfTqBrPt3PDoUUSQXQTZoWVdN6jraDqKby9dEYYevCYhhD_f9yDMN9dzc9H38gZb26IKr1w7u8y5Vh7zVHgqRKHjthTrJz5aI1CEA2dQFcUaHWuEOCkXWfwJbF6kGXEgGZntiHYix14YVBnplBFf5_-fbWMrSjtZ54dEXFXRHa85yYjcg6QgGXQSwh4ChcAg8IjbFifvxgjc-hmnjBIY3eqt08onX_pykX1J2jcKZhY",
    "the-queue-drains":
      "sg1.VZOxCoMwEIZfJdzaCBfTpZ3asaurdEjw1NBg5BJx6ruXUwp608G_HN99fwtPGXerm-aljm0rI1UbuapjF6YMGnaQf2ACy1pEZSSbBdcZyrz4GPIoYQo5TXDvXcykoaPozpes5mHwiheLCBq8Ub5W3qrOq9WIFgOnZd5_vCb-EO_70YbCQXzZwDJFclmq0SceqMD3_QM2lEc",
  },
  "release=never": {
    "acknowledged-messages-are-processed":
      "sg1.VZMxDsIwDEWvEnmllRLCxAQDHKEMiCFp3FI1NJFNlYm7I1MhtZ4sefl6fv8OZ5lb6JrrRa3b5tpxSiVi6DHUL2R2PXLtCOtMqUVmlEAL2z9D4Wet1sowVJCF4JZTnn0c-CnHNHCa4Ni5yFhBwOi24Yo5GX3QO6s1VOCN8nvlrQpeFSOm9JTmvLy9JBqRln0tyJsGUejHmjCiY2nLJCWHz-MLTucd",
    available:
      "sg1.TZNBCsIwEEWvMsw6QjOtprhyoxdQV-IioZEGQhsyTYO3l9BWuvvLz-O9F9Lt8Z3vST3zFfa16Vk7v6a2ENxIUctADAeZ9BEFjlVh1OxxhGS84x4FhtHxOOD5oz1bgZ31evuwWtOZS0tKSUq8iZTpIqk6VaQSo0AjwRCYGjoDWUImyDXkpujy16EROEVnl8WDDtyP04o5Wm81l1CG0vfifqAmQqjbiO8ftALU",
    "every-group-gets-every-message":
      "sg1.hZM9C4MwEIb_ypG1CjbRKh0LXRxKQToVh6TGD0iN5JTQf1_OUJB26JoLx917z3NnYq4u5aO8nm8WtraRCq-4c3aZ4k7PGIeHp0aUHXULsX7i4wUCRzikAvIkWaMTlZQn7YjFn8CmRZkBexaxyQ5oR3ZspUEdsUYb-TX-_781lUja0bq5D8TlOd-lRcoipvagOCgBjQK_B8_BC_Ap4bbFaXYDAbdexmmjJZJbI60ddGmzRbUZq98j3_E",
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
      "sg1.ZZPLCsIwFER_5TLrFJL0Qela3fnYSxeJRloMTWlSqgv_XeIDS93c3eEOh5kjtvvVZucOJ7v2NF9blJpcjemT0Jh2SF6rAsPb5teaLCXnJOPhJIqcg8GJkpwso7mlp37UtvUNGHrXetehCsNoGM7GqjsqmX1C4oZZ_n_qoqz_YWkx52oGMGhBWpJO6axpEjRJmlKastgx36neNy6gyjlnCENrluWKz70JwcZ5qTE4POonuC01",
    "poison-is-dead-lettered":
      "sg1.VZPLCgMhDEV_JWSt4Gjpa9fvKF0YtFSQKkaxm_570WFgmm0ghHPPveNtDJ3L58mwb1tOgdNbBpbOWyejX0VGgSvPjZs-HZWCi1IgTc4vFJhHyP98cqMYeC7nWbzW0rxA56PdfkKBtABpIAOOoC_QNXQD_TDE2AdfSxhqTIbsa42jBLbVhN_HDw23ws",
  },
}
