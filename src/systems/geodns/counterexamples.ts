/** Runs in which a flawed design violates more than its `breaks`. `npm run generate -- counterexamples geodns` writes this file. */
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
      "sg1.nVTBbsMgDP0Vi-uC5EAXab1V1b5iqiaSOKUNhQrIsmr7-MlJquayw8blGfMQ9sP2m9jxqt9f97iDdbfxi0maSLKLlKwoxCLeXbASN4hQVojwgiDPlS5BfuJzD_Kssp2FcxrB6Q00Ff_0Qz21Vq-xxh85wNGazHsTuZp9tlOyyYU8GYNvg9h2xiVaZedC6H-5-2fWfyI5FOJqYj5xNW2HJHlwfA9JjpTyEw0TcptoRFGIhQALARYCeHOhRPGDYrmyFURKwU3eu_XwabjGUPPZjGpBDZ5GeQuxBxeS5JQcJXDBt8GLAosvcaF45NFhb3U8tbJxoennodApcfgB1hVw",
    "sessions-see-their-own-changes":
      "sg1.pZRRS8QwDMe_SsirLbSbvtyDKKJ-BhEfdlt2O9ZrpOkch19esvVwCj5ZKE3_aQr5tckr3ut4eeifnx5hW21CIkeOYoXI5oGOyfIcbTs08UCCBgvLCz-v7CrnwOu8ceC9c2iQPXAFrA9dKP4gt96HBuehybpvkv7kmIclUQmcF2OKHeOub4LQJrP_RQfm8Y_YBdKUd5NYbQT2dhI7k-Q7d1U7Z9RF06L8cqHBEgNFh3IQYnMiofRByW_sChIJh0W9WN9aDe-J9-pb16qsNUSa7ZnTCIHFKoVAAoFjxxGNM594onTQ7jCc9-nY2TZwO65139fQX-PbFwUbnM",
  },
  "merge=wall-clock": {
    "reads-are-fresh":
      "sg1.nVTBTsMwDP0VK1cayW1GJXabJr4CTSjr3JXVi6ckpSD4eOSu03rhALk8x3lR7BfbL2aja__6vMUNLLtNX0zWR7JtpNSZwszi3QQrcYUIZY0ITwj2VLsS7Ac-9mBPVe6uwrFDYLeCptafvqtXLdVrOh-OGuDY-ax7H7WaQ-6mZBNLnowhHMSsW8-JFtmxSP_L3T-z_hPJrjAXH_ObVtN6SFYHx_eQ7EgpP9AwobaJQzSFmQkwE2AmQPBnShTfKZYLu4JISXjy3qy7z8Elyl7PrljN6CDQaD8l9sCSrKbElIAlHCSYAosvc6Z41NExembbsDT9dSS0ldn9AAGwGQ",
    "sessions-see-their-own-changes":
      "sg1.pZRRS8QwDMe_SsirLbSbvtyDKKJ-BhEf6i67Hes10nQO8ctLth5OwScLpek_TSG_NnnGWx1Pd_3jwz1sq01I5MhJrBDZMtAxW56T7YaQDiRosLI88_PKrnEOvM4rB947hwbZAzfA-tCV4g9y631ocB5C0X3I-pNTGZZEJXJZjCntGXd9iEKbzP4XHZnHP2IXSFPZTWK1EdjrSexMUm7cReucURdNi_LLhQZrDFQd6kFI4URC-Z2y39gNZBKOi3q2vrUW3jK_qm9dm7q2kGi2H5xHiCxWKUQSiJz2nNA484knygftDnOI0XaRu3Gt-r6F_hJfvgAUDG7",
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
      "sg1.VVPBbsMgDP0Vi2uLBKGKqpy2Y6-7Tj0Q6jbVKK4wNKrUj58gVMu4PGOeEX74fYvPsr5uVroDrN0W8XKlwNJReGC8lPqm3lsxbXqlYLdXCnoF2hQocvUaxr2BUSvV1OvA7dZyucmGeuM82SQGwcmmzGUU0lT7Y0-pBjmcSAxn6xlXDY15mej19rgVdxvTtXzqkFkW_74yyxk5bTBX_NBKbbSp72oUaBRoFAj2hozxgVGv4g4iMvmafUd_OQP3SGM5W7BraCDgLJ8Uf8ATy9K0RwZP4URBbNU_F9skKThcrHnuxPEXrrEq",
  },
  "spread=once": {
    "acknowledged-changes-are-kept":
      "sg1.TZNLb4MwEIT_yspXY4lHaKScesohVQ89VWrVgwPbgHC9yGtKXz--MpjEpxkvkvV52HkV7sG_nJ6Oz_74CGnbdDNYmg22F2xV02l7QVbaoQqLLDIRo9ziU3d5n9egrBlqUDXvO5EJ-vopziHBXRrWepnIxNxpHzayH5DDHvhueRwb8ktak21JHN61YQzQo3a-D__sgJOakf3fxCrUVE68nKXVH8joPtEViS-lQyazTDd3m1VydHQO31Yto1bS4qy-yQ3SEKuAbJClIduSvc_lvi7KXTEF8IgBEQMiHiQ4iS_hinN1t1kFESdqGbWCDQcSHFhxRJZnv4LH2H-yDa4NHwvx9g8Ja7L",
    "reads-are-fresh":
      "sg1.dVPBSkQxDPyVkKst5LW3dxA9efO2F8VD3c3ug63N0rQ-RPx3ae3iQ7CXDDMNbSbMM963s3t8enAn2Katvag2ZLbHzLqgwWHe1bDJTUTgPRF04IjQoEwgbcndsa1F-yWkU_vFuoSCM2oJpWpbf1n6TBqldFDTQXA-hqi8GSKKnP_t7jPVMle1Lbf2tqpdWcsd3Xgi0ySunfkjocHRA4OHcRFSeGPl_M552mAHmVViZ6_ol_NwyfLatJ_qRvWQeLUfks8QRW1zIrJClHSQhIbMJ-plpFfSnvHr5RsrXi_",
    "sessions-see-their-own-changes":
      "sg1.jVTBasMwDP0VoWtjkGMYI4fR_cIuPYwdvFRbSj2rWE6zMfbvw4nLQtlgvkg8-T2hZ6xHvC9nt3s4v9_C-rcpqx4kqlFmkwc-JCNTNP3g4ysrNli9vPhnWwXXEoElghsicJYIGxQL0oKUh_7NuUUPG5wGn7FDzT6PRT7mYR5Vg-Q5GeNesHvxQXk12zW_9yn_nx1Ejn_2no0aczeqKcvA3I1qJta8pY0jakqJxxm5Li0bpPK21hJtXNGtCNTbUOkQ_RsrpzMnu8pbSKwSZvSS_WAOTkmeS22JbY0OIk_mQ9IRgqgp7gRWCBL3ErGh5hP1VBeFxJ7x6-kbI0DM",
  },
  "stub=forever": {
    "traffic-follows-the-policy":
      "sg1.TZPBCoNADER_JeTsQtWe-gmFXnroRTyozVrpdiPJqkjpv5e1SoXADDO3Ia_A8dLeznLkqzawpy1IZW3XGMvO8aQmPMj07Lom_ta647ZdmipkigkuV5SLGdREhoAGM5EG8NWLlGQkSXc-AyFlt6Sb-2c59MJ17H6arZqDp8nMLE9wrKbyLTlScOzv7DE5JG_UMNR4QssSocZP-QU_Bkj",
  },
}
