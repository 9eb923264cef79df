/** Runs in which a flawed design violates more than its `breaks`. `npm run counterexamples -- geodns` writes this file. */
import type { Counterexamples } from "#kit"

export const counterexamples: Counterexamples = {
  "address=static-anycast": {
    "traffic-follows-the-policy":
      "sg1.TZOxCoNAEER_ZbnahaikSZcygbRpxOI8V2NyuZXbU7HIv4czSoSFecx2w0yhxlt7vz7Pl6Nj2K8teN00ncGGreVJMDwIe7adid1ac9yyS1OBTFSilivKBQbBuCGgASeSAE6_SciP5NMdZ-BJ2C7uRn8vh95zFX8_zVbNwdGEM_sXWBbUriVLApZdzU4lh9j2uvYkok5Kgg6dQe1moyWoT_kFUtpN",
  },
  "copies=one-region": {
    "acknowledged-changes-are-kept":
      "sg1.TVPRSsUwDP2Vkldb6O4UYW_3A3y6jyJSt7iN1WQ0rUPUf5f07uL6kJyeQmhOTp7hrOfSn1-fFnPcttAvxFvEYcTB9VOgEcWFhE6NDBZ2KW_yNe2D9-b-UYP3YIGbKt1RpWsVsLBNIUMHkkMuog7IU21LIucKCg0M3XuIgvrdNaQ867S6Im5DyT9FnC7oHZZ6Vxt6rbTzZucNhQ8UTJ-YmgM-mYTCsbI39M-1Zk38pm_XfNpzawg398VpMZHFaS8RxUSmgQmst9_Q8zqra4EJXcJxZoLflz8I-6d",
  },
  "empty=nxdomain": {
    available:
      "sg1.TVPLasNADPwVobMNTpwa6g_IrYdAcgo9bG0lNl1LZrXrByH_XtZxqA9iBgkJacRccZqq9ksv-fF8gq3bzGBau1ptle0t1ecuyyDGR4EJShGKMZLqsJWkagzfY_PYGI9lfMitXaaxb5Yj1IpfVAlcC5Y3Y5Xicphg0DT6D4KmI6kHCi9k05GSG8jtNnwPjlTskn2z_1wOvZOfWHvhfsUcmMZ0FvcLVjSN21pSsMK1MCZZ8kDqej9jiTzV0pmW8fn9BwBFMF",
  },
  "health=none": {
    "traffic-follows-the-policy":
      "sg1.TZPNCoNADIRfJeTsQtVbH6HQayktHrY2_tC4kc3qIqXvXrRKhcB8zNyGzB3Hc305dbcpXgX2awveVlVbmkqYJaoJDZleuC3n31p73LpLU4VMMcHl7sUCg5p5Q0CDiaQBnO1IyY_k0x1n4EmFF3ejv5dD7-UxZz_NVs3BUTST-BewqLGuJiYFFvcUh8kheWNDlkODR3TiCD_FFwo8fM",
  },
  "health=one-prober": {
    "dns-omits-dead-regions":
      "sg1.TVPLCsJADPyVkKu7kG0tgif9Aum5eKhssOK6kU1rEfHfpXZ9hMAME8LAwDS4ncbv6q6s4b9tPqqVy6lX67n1NvHxJFHRYM7wk5ujigjciggNvrf5GlyTHDi5TUWLZUVk5mYNakfWfuNoltHgoHbqG-QT8DBjbC-snG6c3B8vILFKeKsf9tNKyLYZi4wlRB7tXdIZgqht45EDKwSJXiIaMg_suA19h2uUyHb-wuf-BQqcny",
  },
  "merge=hybrid-clock": {
    "reads-are-fresh":
      "sg1.nVTBbsMgDP0Vi-uCRKCLtt76CbvsMvVAE6e0oVBhkqzaPn5ykqq57LBxecY8hP2w_SF2vN6H4e2lg3W38YskbULZJiQnCrGIdxesVBuloKyUglcF8lyZEuSneu5AnnV2s3DeKPBmA3XFP_1QT6_Vq50NRw5wdDbz3iau5pDdlCz5mCejD00U29Z6wlV2Psbul7t_Zv0nkn0hrjblE1fTtifJg-O7Jzki5SfsJ-Q2MUqJQiwEWAiwECDYCxKmAVO5sjUkpOgn7916-AxcUzzw2Yx6QQMBR3mLqQMfSXJKHgl8DE0MolDFl7hgOvLocLdDOjWy9rHu5qHQarH_AQuPRO",
    "sessions-see-their-own-changes":
      "sg1.pZSxasQwDIZfRWitDXbSLjeU3tixc-mQS5RLiM8qltNw9OWLEh9NC51qMJZ_WQZ9tvSKRx0v1B7HZ9hXm5DIyFGsENk80JgsL9G2QxPPJGiwsLzx88qucg68zgcH3juHBtkDV8D60IXiD3LbfWhwGZqs-ybpT455WBOVwHk15tgxHvomCO0y-190YJ7-iF0hzfkwi9VGYB9nsQtJfnJ3tXNGXTSvyi8XGiwxUHQoByE2FxJKH5T8zq4gkXBY1Zv1rdXwnvikvm2tylpDpMVeOU0QWKxSCCQQOHYc0TjziRdKZ-0Ow_WUxs62gdtpq_u-hv4e374ArAIO",
  },
  "merge=wall-clock": {
    "reads-are-fresh":
      "sg1.nVTBTsMwDP0VK1caKW1GBbvxCVy4oB1C566sXjzFaQuCj0fuOq0XDpDLc5wXxX6x_WqedL2M4_NDD-tu0xfFhoS2TSidKcwi3lWw0m2cg7J2Dh4d2GPtS7Af7r4He6xydxGOvAPyG2hq_embetVavaYL8aABTl3Iug9Jqznmbk5WiPNsDHHPZtsGElxlR8z9L3f_zPpPJLvCnEPK71pN20GsDo7vQeyEku9wmFHbxDtnCrMQYCHAQoAYTiiYRkzlyq4goTDN3qt183k4J37TswtWC3qIONlPTj0Qi9WUCAWI456jKVzxZU6YDjo6pkBkG-Kmv4yEtjK7Hwge6X",
    "sessions-see-their-own-changes":
      "sg1.pZSxTsQwDIZfxfJKIiUtLDcgbmRkRgyh516r5mIUp1SIl0duc6IgMREpivM7juQvsZ_xqOOJuuP4CPtqExIZOYkVIlsGGrPlJdluCOlMggYryys_r-wa58DrvHPgvXNokD1wA6wPXSn-ILfdhwaXIRTdh6w_OZVhTVQil9WY04nx0IcotMvsf9GRefojdoU0l8MsVhuBvZ_FLiTlwd20zhl10bwqv1xosMZA1aEehBQuJJTfKfud3UAm4biqV-tba-Et86v6trWpawuJFvvBeYLIYpVCJIHI6cQJjTOfeKF81u6whBhtF7mbtqrvW-hv8eULEJxy",
  },
  "overload=queue": {
    "traffic-follows-the-policy":
      "sg1.TVRRa4QwDP4rJc8W6p3C5tt-w57GcYxOoydXG2laxYf999HWc5ZCPpKUpMmX3OAjnm7rP7-_xHnavNN9P7ayJ2NoZekfKGcyYxu5tdfxVbs3xaJWDAWke7sXkIcosExzpKCAHYvAckX2AkOWepZMwT-S0eoJGd2Crjzhi3DIZJL2hf511wNVYnb0E72yvOzyustKWFzlRu4pDLHUdkCDLAzZjqzw9NwokvBMOIfDSJahqeIP0EWkCph1i9CUSsVmEE3QlHVUxzDQXJK-16MJbiex9yb7qwJoQcde51ZaHLQfF4TmXWXzqt10-HbUhumgfFptnN6hyfSGpk5JzLQjP05IwecsIgtiOENpM6RRgN_7HwD_xK",
    "users-reach-a-live-region":
      "sg1.TVRLbsQgDL0K8jpI5DNSm10X1Vyh0qgLmriZaAiOMCSaRe9e8WkahPDDNrKBZ9_gLY6Pl_fruItztQVGx9KhHu5SSzNvKB1OM1mooDzj8XRdrZRo4woVpHk7ggSWqZTqwFBB2YnAckf2AkOWepVMwd-T0eoFGd2Grj7hRjhkMkn7h_517YE6sTr6il5ZNkW2RXbC4i6f5B7CEEttJzTIwpAdyQpPjydFJp5Zly_O0HfxBugiUhWsekDoa6XijxAt0NeXqI5hoG-S_lvPJrjCZO9N9lcV0IaOvc7_aXHSft4Q-leVzbt2y-E70hCWg_epv3E6hyZzHPpLSmKlgvy8IAWfs4hUiOEMpfaQ6gF-Pn8BDj5j",
  },
  "promote=at-once": {
    "losses-stay-within-the-rpo":
      "sg1.VZNNC8IwDIb_SuhVA3FzQzzpUfSmN_HQadDhbEfTOQb636WzQ5dLPknIA-9RrYMdtvvdZg0jtVkRFhSvO2xLfysN-hujqwOSyHFgN0tzIpgviCAnUlNlA7wxoqLpVDhda-fLQH7ZCLYs_tUIBrFNuOnzVUY0SbJ-T2xBHIU4AkY_WNg92c3-4gQci6366hD9ainUzhah9_VJ9CkYbrGz7h5-Rm2uXLFAZc3FGjWlkdS0R2vOrN6nDwdVPx",
    "regions-converge":
      "sg1.VVPLbgMhDPwVi2uCZJZoFe2pvbTqH1SqcmA3zkOlOMKQVaV-fAVL1C2XMWaM8OD5UM9lvevXF3yDtdsina8cRE8c7hTPpb6p91DM2B4RdntE6BGMLVDk6g2MewujQWzqdTDt1nJNFxfqjfPFJTUoSS5lKaOQLrU_8ZxqkMOR1XByXmjV0JiXiV5vD1t1czFdy6cOWXTx708WPZOkDeWKTwZxY2x9V6NAo0CjQHBfJBTvFM0q7iCSsK_ZR_SXs3CLPJazBbuGFgLN-pvjJ3gWXZr2JOA5HDmoLf5zsUuaw0SLNU-dOvwC-cT_",
  },
  "spread=once": {
    "acknowledged-changes-are-kept":
      "sg1.TZNLb4MwEIT_yspXY4lHaNSccuipvefQqgcHtgHhepHXhL5-fGUwiU8zXiTr87DzJtyLf31unx71iSFtm24GS7PB9oKtajptL8hKO1RhkUUmYpRbfOoh7_MalDVDDarmfScyQV8_xTkkuEvDWi8TmZg77cNG9gNy2APfLY9jQ35Ja7IticOHNowBetTO9-GfHXBSM7L_m1iFmsqJl7O0-hMZ3RVdkfhSOmQyy3Rz91klR0fn8G3VMmolLc7qm9wgDbEKyAZZGrIt2WMu93VR7oopgEcMiBgQ8SDBSXwJN5ybu88qiDhRy6gVbDiQ4MCKI7I8-xU8xv6TbXBt-FiI9386k51",
    "reads-are-fresh":
      "sg1.dVNBasQwDPyK0LU2KM4th9I-Yk9lD95dbQNxrWDZDd3Svxe7XhoK9UXDjIWtEfOCz_Uc1sXdDrBPW31RrU9sr4l1RoPdvLthgxuIYByJoAFHhAZlAKlLbo7tLTrPPr7WX2yzzzihZp-L1vXnuc2kQXIDJV4Ep6sPyrshgsjyb3ebqeSpqK25tY9F7caan-hhJDJV4tKYPxIa7D3QeegXIfo3Vk7vnIYddpBYJTT2jn65EdYkp6r9VNfrCJE3-yFpgSBqqxOBFYLEi0Q0ZD5R155eiWfGr-M3cW9Z",
    "sessions-see-their-own-changes":
      "sg1.jVTBSgQxDP2VkOtOIZ0BD3OQXRD9Ay_ioc5GZ93aLE3rIOK_S2e6OCwK9pLw0vdCXmkecFfO_e3d680O1r9NWfUgQY0ymzTyIRqZghlGF15YscHq5dk_2yp0LRFYIrgigs4SYYNiQVqQ8tC_ObfoYYPT6BL2qMmlXORDGudR1Uuakxz2gv2z88qr2S75g4vp_2wvcvyz92xUTn1WU5aBuc5qJta0pU1H1JQS5xm5LC0bpPK21hJtuqJbEai3odIhuDdWju8c7SpvIbKKn9Fz9oN1cIryVGpLbGvsIPBkPiQewYua4o5nBS9hLwEbaj5RT3VRSBgYvx6_AQ9kEy",
  },
  "stub=forever": {
    "traffic-follows-the-policy":
      "sg1.TZPBCoNADER_JeTsQtWe-gmFXnroRTyozVrpdiPJqkjpv5e1SoXADDO3Ia_A8dLeznLkqzawpy1IZW3XGMvO8aQmPMj07Lom_ta647ZdmipkigkuV5SLGdREhoAGM5EG8NWLlGQkSXc-AyFlt6Sb-2c59MJ17H6arZqDp8nMLE9wrKbyLTlScOzv7DE5JG_UMNR4QssSocZP-QU_Bkj",
  },
}
