/** Runs in which a flawed design violates more than its `breaks`. `npm run generate -- counterexamples cache` writes this file. */
import type { Counterexamples } from "#simulator/kit"

export const counterexamples: Counterexamples = {
  "fill=unconditional": {
    "revocations-take-effect":
      "sg1.dZPNCsIwDMdfJeTcQTuZiDdPvoIgO3RpimNlkW5OxJeXuCF-YALJIQTy_yU54k6N9rQ5ELx_W-ZJZkRDMfqOC46RSa-MPJ34xa1aWwtOg7qrKuUmDqQE0e0u6D5wcT9yRoPn5G-cv5VO0vGf4m9jbRANhgYWJPCczs2pnNMKrtw4DSUk9oFzIz4HNNbcMbYp4RYvPUkfWtWr71E_AAqoEs",
    "staleness-is-bounded":
      "sg1.dZNLCgIxDIavErLuQFupiDtXXkGQWXTaiMXSSOsD8fISZxAfmED-RQgkX5ItrsTCOiw2Ad6_TY6ZCrXWpdbJhiNJB8GHPb2gubnWYCSIG-cEGhtgCyyrnbh9sKJyoooKj9nfqH6PeeED_Un-FvYKUWEcYOIBz-7MKHaUGVxpMBIsZPKR6sC-RlRa3XGXcsYlnkvgEpPcg_xG_wAQu60",
  },
  "near=broadcast": {
    "no-stale-entry-remains":
      "sg1.ZZRNbsIwEIWvMvIWIk2CHZKsYMGmV6i6sJORQAoJ2BYRUnv36tlRS1UvPv_NYub5jd_VEaPne3g70Wu3TXMBP0shU_TPwsvVXqYAOWx_lh_ZqoYNU20ME5MxDBdqpqAh3z-d1jJuo32K_5tk6Gcvr3fb9ahrkfHN-njBg3WLuN1mEbf_XMSVWFWABgxQAw3QAiUftOGNZuQ2OFq1o1RHmacqTztCPFABaasBA9TAHmiANgUzjWIH8W62fkhtmfLPfvx1K_MqXLZ0EP_IQbxVMY6qq5k5yYE_TnXK-dkOvQ1RfX18AwQaYf",
  },
  "restart=snapshot-only": {
    "revocations-take-effect":
      "sg1.dZPPCoMwDMZfJeS6Cq3twO203fcCY-xQa0RQjLTFIXv5URXZH5ZDvkMI5PslueE5hbteCm7h_ds8jbwgClm0LWVU1-TSlTnrGtq4FQcpwaQkQSltwBTaoEBWwDlwWvBK74MY9ZE8Chw6O5H_NjtyS3-Kv42bn3kwfVJSm91eShRYlbCigrmoFskX0fCgUqWUQ0e2Il-y9RUKKZ7oKUTrIx4x9HYIDceM-25aPqfWeH8BXJKN",
    "staleness-is-bounded":
      "sg1.dZPPCsIwDMZfJeRqB-1aYXrSuy8g4qFbIxNHM9qiDF9euo3hH8zhy-EjkPySnHCfozkeKr7B-7flYyZPMRbXWOQNO8odNLZpaYFWbaQEk0WCUtqAqbRBgayAS-C83RndBy7yiQIK7Ds7UPie9M43-mP-Fi7DjI3pnZLarNZSokBXw8wJRlNNqZyShgfVKksJHVlHoWYbHAopnhgoJhsSbjF628eWU8G-G6a3uWg8vwAnYCc",
  },
  "source=replica": {
    "staleness-is-bounded":
      "sg1.VZPPDoIwDMZfpdlVlrTDCx6MHIyvYGI8bKzEPwi6gYb48qaARnpok_by6_e1B5VL7Hm7u-Tw_21yzFxzjPoctTjsWQgKW5z4J5rJDCKYDBF0nz5K0HTrKzE5ECIwIX0F_Jcr8LO5CtG9sj2HOS3XLYfZTIC7duWdXk-Lb8ggLswSUSXKO5jaMNDRWMxYUnixI0kGKraeg2ts8CrB5K1i04WCB6JR0OEvylQdPwAFgO",
  },
  "update=delete-after": {
    "revocations-take-effect":
      "sg1.dZPNCsIwDMdfJeSoHXRrDtWD6CMIggfx0K2pwoYdtZuILy_dhviBOSSHEJL8kv8BN8n22x3FE7yrLXDvR0TXLJqaM3aOq_RllanO_OKmF1ICJSeBNAFpTSjQ5-AL8Om-E7wPYHyJHFBg25g7h-9de1_zn-RvYVqni8tZthoGU2tSNCcpUaAtYSIFQy4fQzEGBTcu8-QKaNhYDqU3waKQ4oFda80gLssNR86MS30H2TiFxycG5r_",
    "staleness-is-bounded":
      "sg1.dVPLCsJADPyVkKNuYdvNoXoQ_QRB8CAett34wNIt260i_rykLeIDc5gcQkgyk9nhSmK73lA8wrvb5Jm55rZNzm0iCjuWDUpbnvhFWj7TGkhAA-UElOeECn0KPgMv4o7MfbDFdeSACpvK3jl8H3r1F_5T_G2UW7o4nySLfjGzJENT0hoVugJGmqCvpUPKhmTgxkUqkEHF1nEovA0OlVYP7Bpne2c5rjhyYg8yt_fMweD-CQyy61",
  },
  "update=delete-before": {
    "revocations-take-effect":
      "sg1.dZPPCsIwDMZfJeSoHXRbD9OD6AvoWcRDt35D2LCjdhviy0vXIf7BHJLDRyD5Jd-JdyGO40HvJb27zWGwEdEt8bpBgrpGFb6s0tUFL27FSkpSIUlShSJVFIoF25RsRjbcd4b3AQxXD8eCu1bf4b53HWyDP-JvY1in9-tFspkGy7cqV0slJQs2Jc2kaNLSWLJYchpRpiFl1EIbuNJqZ1hI8eC-M3oyl0ELj6REbR2ib-qcz08blVC",
    "staleness-is-bounded":
      "sg1.dVNNC8IwDP0rIUdtoVtzqB5E_4CeRTy0a0RxrKPbHOKfl25D_MAcksMjkPde3gE3qfb9zm4VvKctPTNX3DTy0sjksOd0QWGLM79EMwulgFJTQIaAjCEUGDIIOYRk7qTch1pctRxRYF3aO8dvordw5T_g72Li0rXLmVwNh-k1aZqTUijQO5hkggHLxpGPQ0PPLksth5Kt5-iCjR6FEg_sam-HZHkuuWXp-BQij6E5aTw-AQII2Q",
  },
  "update=dual-write": {
    "revocations-take-effect":
      "sg1.dZPPCsIwDMZfJeSoLXRrhOpB9B28iYduzRQ27KjbRHx5aSviH8whOXwEkl_y7XEbg3eLvj3Cu9sCTz4jusjBtiy5abiOX1bb-sQvbmapFFBMCsgQkDGEAn0BvgQf7_uE9wGMzwMHFNh39sbhe9fJt_xH_G2M64zDaibXaTC9IU1zUgoFugqepCBpRS5lLhquXBUxldCxdRwqb4NDocQdx97ZZC432k5mgsk0jcbDAwyVx7",
    "staleness-is-bounded":
      "sg1.dZNNC8IwDIb_SshRW-jWCNWD6H_wJh66NX6wsY5uU8Q_L-2G-IE5JIeXQPIk7x63MXi3aKsTvLstPjM33HXy0sl4YcdxgtKWZ35BM0ulgGJSQIaAjCEU6DPwOfh43IncBy1ueg4osK3tncP3oldf8R_xtzHuMvSrmVynwfSGNM1JKRToCpgwQdKyseRj0XDjIosph5qt41B4GxwKJR44tM4mZ7nB1nLElxxz1Hh4Ag__kG",
  },
}
