/** Runs in which a flawed design violates more than its `breaks`. `npm run generate -- counterexamples queue` writes this file. */
import type { Counterexamples } from "#kit"

export const counterexamples: Counterexamples = {
  "durability=memory": {
    "acknowledged-messages-are-processed":
      "sg1.VVRLDoIwEL1KM1shKUijslJv4EI3xkVLR2yotOlAiLc3I5rgrOazeXmfucKB63Q5b45bsUybbro-TB5tizZ_IpFukXKdMI8pNEiEDGjm9sfhRlVKrGWlhJISMog71vufqjga7-jB1-Ao9FDftSfMwKLX__hMsVeVWpUEGZhCmFKYtbBGTIWYSnZLm8IYZ-mnkDpMsx-4h7qUGUTXDGPCD2f8Ifrv3jMUxQ1qQqgrKRlAHB5QF5KHpdGG5NiKH83smLRx3g2vRbhubweDQ-",
    "every-group-gets-every-message":
      "sg1.VVRLDoIwEL1KM1shKYUGZaXewIVujItWKjRWaPoJ4fZmqCbQ1XySycv79A4nfJfbtT7vyTptGIU579wYbd6p4PM0-CjvRYfXEq1_-mpecVLSihNOKWRgDyj1liUbpdG-x-2o_ThA8xLGqwxaZcQWmiyOvOI75iEDWRDJiCxJK8lUkImhURZgSfVpdG_lkhWwhobRDKx-hujUQhd-DsNvbhAKx0IJr6CpKEUANvTQFBSbtceC0-jCRa42OiG10WFe5erxBQjOPh",
    "every-message-is-accounted-for":
      "sg1.VZOxTsQwDIZfxfKaRHISOEoHdAxszDAghviaO6ILlyppFVXi4VFaIRWP9vLr8_d_4HObt7vX6_sL7NvWqrCob1-Ku3gVinKnU5pvkx_UOWWUuGH9w2c6SwT6QAQPRChxbPz-UxpnjqF8tWMKJd2wP7tYvMTBR7dgb2gNN7o8hfabnrWoWlT7w0awFdUcu8OjMJZINg1Zq6eqj909rTuUyBrYAFsYGKqGaqCuWk05-M2VS07zuNlSU776vDkWvSt-TbB3rDEc5uw4xDAtuzZ9_gIp59q",
    "poison-is-dead-lettered":
      "sg1.VZTLCoMwEEV_ZZitCpPUZ1Za6DeUtnRhSNCAaNAE6d-XaFvsemAYzpx7H9g0TXOpzvfxeoNj2uxklmlMzJIo3apk0LvIGOPO88uNlzkRsIoIiiK812aB2R8e6-Vglj4Mt60o3Ox1jEoP7e8k74Tc1KsLnkcV0UchyWpGZRplRBijZCA5yBMoCSuDlQdr3Gz0rkI3T97uMihtXY8iDU3RoUiJjvoEPMrPrTSDca9DUJ5vcxXx",
  },
  "full=drop-silently": {
    "acknowledged-messages-are-processed":
      "sg1.vZQ_T8QwDMW_ypPnZsifO6W3ATMSO7ohaX13EaG1mp4iBr47CgipwAILlsdny37yz4900-J0_3B3O2BLWxieprlmHs88qmcuJZy5qLCwkmUeuBRuA314--mh6b3xsNp4OAtlRS5QTtIepvdwzmPXe-pINMRALMRBdpB9c1nja279lWvMqVxa6ZzKPNHhFHLhjkbO4du2P7Xrcv2t9C9t_0t77Ig6ihrRIFqMEVWjGlSL6ho0WyjWJTVs3u-rPS46UHt6qqTM05pf6PX4BgZ5Rh",
    "every-group-gets-every-message":
      "sg1.vZQ_iwJBDMW_yiP1TjF_lFm7O2vBXix2dFwH5tyws8ti4XeXnBys2tw1F1KFl0Ae-WVHHxKnzXb9ecCcNkHhqtq-G1m1cSjqUfiKpTStTHvY-mOfqb3xsNp4OAtlmc9QjtMSpvZwzmNRe6qINdiALdiBF-ClGKzxnHNreQw5lbO0dql0F1qdmlxiRceYm5dF37VDP_5W-pex_6XdV0QVBY1gECyOAZPGZDBZTE54mfMw9EmI-T4t-Vm0Ivl3qqQcL0O-0m1_Bwns3Q",
  },
  "producer=new-id": {
    "depth-is-bounded":
      "sg1.tZRLb4JAFIX_ys1sBxLmBQxJE4ymarpRm6avdMHwEFoVAuhUY_97g4qlq4ZFN7OYnDtzc-493ysai70M7MlDOnyGbtqiuKhTM6vMZrpR3Px-NrI1jLoV0ArM_TovwTwQzYEyAa4gQCwbTJvVJRDHISBtMAkRq-Dk6OPgo5wNZ4fFQt4l8_d753acMPtpv5h97qbOfDdaTsOL6xwuJ4GQtUPgXeOLrVplVYoMVORZlW-QlwSrKjZQFK-CPfIc0fHhL7GkTg-11edlyXqoiWX9Ux99tNzt17Pzs1iK-cTmWHLRsuF0I5lRBGWdNbnzFMGaYE2xZlhz3BCH4ZAfFcWK4UjhkPrE4RZ2Xd4pi9S17KgIPqs196WwsORGSybFfMkEllIgAykCioJiECnQBDQFzUDzhjdXnnAD1WXWEOcUzaLMo20Yl8hDm1ibWYS-fhH5JinWeVpZYvMyspeDSR7M4w1Fb98BNDP",
    "messages-arrive-intact":
      "sg1.tZTLbsIwEEV_ZeStEyl-JTFSJRCogLoBqqovdWEnAdJCEtmAC6L_XoVX6arKohsvrDvW6HjmvKK-2EoVDh7m3We43rZlZq2aZdZXxuSbzM-LlUrqITviPGOjsQVqwd8uSwP-jjgOlAmIBQEShOCHbGWARBEBGYJPiFioA9fHzocZdUe7yUTeTcfv99Ftf8rCp-1k9LkZRuNNbzZMTuw5nE4CCTt_Bb_GX631Irdz5KGqzG1ZoNZULWzmoTRbqC1qReKKxl9hSaMG6aDJy5I1SJMg-Kc-mmR53Kzn6Ge8NGuTkGPJxdkQhxvJvEqZVV5vX0sT7Ah2FDuGHce1dxhO-F5TrBlONU5om0Q8wHHMr8pSfSnba4KPacfbUgRYcu_sJ83akgkspUAe0gQ0Bc0g1eAIOAqOgeO1dS5W4R5ambz2zmFBK1Om6yQzqIWKzPl5ir5-eflmWi3LuQ1E8dILZ51BqcZZQdHbNwpbnu",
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
    "every-group-gets-every-message":
      "sg1.hZM9C4MwEIb_ypG1CjbRKh0LXRxKQToVh6TGD0iN5JTQf1_OUJB26JoLx917z3NnYq4u5aO8nm8WtraRCq-4c3aZ4k7PGIeHp0aUHXULsX7i4wUCRzikAvIkWaMTlZQn7YjFn8CmRZkBexaxyQ5oR3ZspUEdsUYb-TX-_781lUja0bq5D8TlOd-lRcoipvagOCgBjQK_B8_BC_Ap4bbFaXYDAbdexmmjJZJbI60ddGmzRbUZq98j3_E",
  },
  "retry=forever": {
    "acknowledged-messages-are-processed":
      "sg1.VZMxDoJAEEWvMpmaTYS1kc7CC5hYEYtddgQEWZyBbCy8uxkNCU47zc_771d41DvHk7cX2K7N1f0Y00ChoWAeJOIaEuOYzMSxJhHSQD-2K0PT1veeweTN4WlhhxlOWvg_q2nxQyetPmMnccRy5oUyDDS4NR9m6HPwBXgLwUPKIRWQLKS9SrKVYOZONfnyZJr5hSXeIuuQ8X39AAEKay",
    "every-group-gets-every-message":
      "sg1.VZOxDsIwDER_xfKcSKRhoRsDP4DEhBgaGtJAIcFJFHXg35GpKhWPtmSd3t2dcc9zDAejT7BuG1dhko5CidLZnOS8eNqUOsffZqwLPjlc7w8CqdzurWGDAiN7_Y8pFjP6NPAx-BRe2GYqVmBvx26RhgKNAtOA0dAbqApqA1VD3XI-1v5n8pyQH0qymSZs8RaIdeLn8gUty4C",
    "the-queue-drains":
      "sg1.VZOxDsIwEEN_5XRzIpGGhW4M_AASE2LokUACVVMuqSIG_h1dUaXi1Yv1bJ9xLzqmA9kTrN9WgtczOe24i0NGhT-QCzAdro8ngzb33cvCBhWO0u4_mHGiPuYgZoo5DdgWnrxC5_tuCYMKyQA1QBYcQTVQG6gW6lYWsW68cJRNzPDYF35ji7fE8lr8XL4CluP",
  },
  "settle=auto": {
    "every-group-gets-every-message":
      "sg1.VZMxCwIxDIX_Ssh8BXu9RTd3J8FJHFqv9KrV1qalOPjfJR4HZ8YEHuF7751xz3Nq7XAcYN02rsJbuBxrEs4WEvPiYYm0Y7UZ64JPTNfbPYOQbvtSsMEOE3v9jylVEzxNfIye4hN3JVfb4WiDXl7DDo0E04NRMBpoEloPTUEbOB9r_0v2nJAfSrKlBO6CriXi5_IFlfQO",
    "poison-is-dead-lettered":
      "sg1.VZPLCgMhDEV_JWSt4Gjpa9fvKF0YtFSQKkaxm_570WFgmm0ghHPPveNtDJ3L58mwb1tOgdNbBpbOWyejX0VGgSvPjZs-HZWCi1IgTc4vFJhHyP98cqMYeC7nWbzW0rxA56PdfkKBtABpIAOOoC_QNXQD_TDE2AdfSxhqTIbsa42jBLbVhN_HDw23ws",
  },
}
