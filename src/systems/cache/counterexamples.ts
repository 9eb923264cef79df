/** Runs in which a flawed design violates more than its `breaks`. `npm run counterexamples -- cache` writes this file. */
import type { Counterexamples } from "#kit"

export const counterexamples: Counterexamples = {
  "fill=unconditional": {
    "revocations-take-effect":
      "sg1.dZM9C8JADIb_Ssh8hV6lDm7OTg5O0uF69xZLj0bOWin-eYkt4gcmkAwhkPdJcuSt2h5p2h3o_dsSRpkRXbLBdcjQNPB6Zd75E17cynWek9WgbstSuYklKUh0uwu6D1zoByQ2fI5uQvpWOkqHP8XfxsowGw41LUjoOZ2dUzGnFd1QWw0FRbiAVItLgU1u7ty0MfKGr72XPrSqV9-jegAjshg",
    "staleness-is-bounded":
      "sg1.dZM9CwIxDIb_Ssjcg7ZSBzdnJwcnuaEfEYullfZUDv-8xDvED0wg7xACyZNkj2u2LdVxs4P3b-NjpkytdbF1vOFA3IG3_kgvaGYpJSgO7MoYhlYUFA2FVztz-2BFeaCKAs_JjlS_x7yWE_1J_hb2AlFgcDDzgGd3ahI9yQJu5BQHDYlsoOqKrQGFFHc8xJRwhZfsSw6R74F_o38A3hh4",
  },
  "near=broadcast": {
    "no-stale-entry-remains":
      "sg1.ZZRNbsMgEIWvgtgmlsYOOLZXrXqMqAswIzWKYyxAtSIld48eWG2qsvj4m8XM4w0n-Y7hLh_j4sVrt82-gp-54jmFWxX4as5zhBxm_OIf2ZqONIlWaxIktCa4UJGICvL902krY5nMjcPfJOPoA7_e7bejoUfGiwnpjAcbVraH3cr2eF_Z1lg1gAI00AId0AM1vSlNO0XIzVmxaSdyHXWZmjIdBOKBBshbBWigBY5AB_Q5mMTExnGw3gSX2zLnX_z461aiTbhi6cjhuwTRXqY0yaEloiwH_jg5SBu8caOJST4-nwC-ZC",
  },
  "restart=snapshot-only": {
    "revocations-take-effect":
      "sg1.dZPPCsIwDMZfJeRqB-1aYXrSJ_DgwYN46LaMgWOZbZkOX166jeEfzCHfIQTy_ZKccR_jdLwdHh7ev81RzxMinwR7pYSqiop4ZYUtalq4ZRspwcQkQSltwGTaoEBWwClwXPBM74MYtYEcCuwaO5D7Ntvzlf4UfxsXP-NgeqekNqu1lCiwzGFGBWNRTZJOouFOuYophYZsSS5n60oUUjzRkQ_WBdyib23naw4Jt80wfU6l8fICHeXT",
    "staleness-is-bounded":
      "sg1.dZPPCsIwDMZfJeRqB-1aYXpyT-DBgwfx0K2RiaOdbVGHLy_dxvAP5vDl8BFIfkkOWKbY767bR4D3b0vHTJZCyM4hSxs2lDqodd3QDK1YcQ4qCQchpAJVSIUMnQCXg0vbndB94CIbySPDrtU9-e9Jb-5Cf8zfwnmYoTG5EVyqxZJzZGgqmDjBYIox5WOScKdKJMmhJW3IV057g4yzJ3oKUfuIawxWd6FxMXO27ce3OUk8vgAwcjg",
  },
  "source=replica": {
    "staleness-is-bounded":
      "sg1.VZPBDoIwDIZfpdlVlnTDCx6MPoJn42Gwn2hEwQ0wxJc3BTTQQ5u0l6__357VUQJ92-BEy2-TY8YTMepb1OKwhxAUrrjiL5rNLDPZjJn0kL5K0uYxVGJyMMwEw-Yn4FKugL6-C1FTuQFhTYtni7CaCXDX7nyu9_PiB2OZN3bLrBLlc5rbNNKZqdippPRGbiRZquA8Ql674FXCyUfFugsFRqJJ0PEvylRdvgux5d",
  },
  "update=delete-after": {
    "revocations-take-effect":
      "sg1.dZNNC8IwDIb_SshRO-jWHqoHUfDoSdhJPHRrirhhR-0m4p-XdkP8wBySQwhJnuQ94CbavtzuziW8q83T4EZE1yzohjKylur4ZbWuT_Tiphacg4yOg1QSpFISGbocXAEu3neC9wGMLoE8MuxafSf_vevgGvqT_C2M6_RhOctWaTCxlkLOJefI0FQwkYKUy8dQjEHAjao8ugJa0oZ85bQ3yDh7YN8ZncRlqKVAmbaxb5KNFXh8AgzE30",
    "staleness-is-bounded":
      "sg1.dVNNC8IwDP0rIUftoFt7qB5EwaMnYSfx0K0RP8Y6uk0R_7ykG-IH5vByCCHJe3k7XHFs8_XmnMO72_iZqaa2TU5twgo74g1KWx7pRZqZSQmaQYI2GrQxGgX6FHwGnsUdmftgi-qOAgpsKnun8H3o1V_oT_G3kW_pu_kkWcTF1FIrPdVSokBXwEgTxFo6pGxICm5UpAwZVGQdhcLb4FBI8cC-cTY6y1FFHSX2wHOjZw4K908XjPm",
  },
  "update=delete-before": {
    "revocations-take-effect":
      "sg1.dZPPCsIwDMZfJeSoHXRrD9OD6MGbbyAeuvWryoYddZuILy_dhvgHc0gOH4Hkl3x73sRwR7c7b-ndbQG9HxFdk9ZUSOAcyvhlpSlPeHHLF1KSjkmSzjXpPNcs2KfkM_LxvhO8D2C4tAgsuKnNHeF7195X-CP-NsZ1unY5S1bDYGqtlZ5rKVmwLWgiRYOWjiUbi6IbijSmjGoYi1B4EywLKR7cNdYM5rKo0SIp4HzA6Bun-PAEbz27",
    "staleness-is-bounded":
      "sg1.dVO7DsIwDPwVyyMkUtp6CAwIBjb-ADEkjQOIqqnSFoT4eZS2QjyEB3s4WfLd-fa4SeWPfnfewnva0jNzzW0rz61MDjtOF5SmPPFLNL1QCig1BaQJSGtCgSGDkENI5k7KfajFdccRBTaVuXP8JnoNF_4D_i4mLn23nMnVcFixpoLmpBQKdBYmmWDAsnHk4yjgxjZLLYeKjeNog4kOhRIP7BtnhmQ5rrhjadmHyGNofIGHJwSJXd",
  },
  "update=dual-write": {
    "revocations-take-effect":
      "sg1.dZPPCsIwDMZfJeSoHXRrDtWD6FN4EA_tmiE67ajbRHx5aTvEP5hDcvgIJL_k2-Emhj2b7ZHg3W2BR58RXYvenLjgpuE6fllt6gO_uOmFlEAxSSBNQFoTCvQl-Ap8vO8E7wMYX3oOKLBrzZ3D966jP_Ef8bcxrjP0y1mxSoOpNSmak5Qo0FmYSEHSylyqXBTc2JYxVdCycRysN8GhkOKBQ-dMMpcbTFtkgsk0jcL9EwhGiq",
    "staleness-is-bounded":
      "sg1.dZNNC8IwDIb_SshRW-jWHKoH0V_hQTy0a8SPuY5uU8Q_L-1E_MAcksNLIHmSd4OrFO5s10eCd7elZ-aGu04eOpku7DlNUNlqzy9oZqYUUEoKyBCQMYQCQwGhhJCO-yT3QYubniMKbGt74_i96CWc-I_425h2Gfr5RC7yYHpJmqakFAr0Dp6YIGvFWMqxaLiyK1IqoWbrObpgo0ehxB2H1tvsLD_YWo74smN2GrcPHpDN",
  },
}
