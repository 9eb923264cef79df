/** Runs in which a flawed design violates more than its `breaks`. `npm run counterexamples -- replication` writes this file. */
import type { Counterexamples } from "#kit"

export const counterexamples: Counterexamples = {
  "ack=local": {
    "monotonic-reads":
      "sg1.i1ZydPTxNirPrygyS1dAzm25-Xn5Jfl5mcm6ILuLleCWooSapZmBgYKhoYGBgpGFiYKppZmCbk5OZrqSjlKFmUKFoYlChZEJNAiNFZKNcYaZAZXCA-y7gsSikkyQM63yDKFp18jMTNvMzBJ7akNOY8ZI6QqWnEBlTTrUfpRMFAsA2h0e",
    "read-your-writes":
      "sg1.i1bK9SuOSI0M8UvOM1BAzm0gG3Ur80uLdMHai5XgtqIEm5G5sYGBgiGIMDU0UjA3AIeae0iFc25ALkgTRljh8ooJXheDc2KeoYORubG2KY5UY4yaPnJARhkaGWJN-2mmpcWGFkqxAAycJ9",
    "reads-return-written-values":
      "sg1.i1byNfHLC3MzSI0PslBAzm0gG4t1i1JLSovydEEmlKTm6ZYl5pSmFivBHYASgkYWhgYGCkYgQtfQLL80SUE3yyQxTUG3MLHSEhyY-ZGGPll-Kf4hkdkZ0IA1wheSOD2BHsS6-eUQR6ZiD-xYHaWCxKKSTJB7rfKMtZMNoYk72cjBQNvC3MjE3KK0WAdJjSE00YPlLEuLtQ0NDI2NzCxLi7GnWLR0CkuJoGIqHUxDEynWjFhgoFBgqBQLAAkz4s",
  },
  "ack=memory": {
    "every-successor-is-complete":
      "sg1.bZNPC4JAEMW_yuJ1XZhZdxWDwHvHLlZ0KDGQzN2c7M-3j7FIDS9zGIblvbe_twvsKt7k-XF7X5_FuG1chZeirihKIteqilThLr4u-6fmEtSpBRARD0z4Y522J3PlBCdhsRflHo2a6hq5Mqyxb1eDS4RnBtJQ-FnoYeEP7a1iCYsmGngtMEtYhO5IogYYn6H8kt0DrQFim5qOZAwwD-IffjUbgKFMv3ZBGBAIQuFBeAz2bwRuSz",
    "monotonic-reads":
      "sg1.i1by8q8qMvZMzCstiFRAzm25-Xn5Jfl5mcm6ILuLleCWooSakbmRgYGCIYjQzTHOz1TQTS6tLAGxTUsVdI0KiwrAoZgYVmXmk-1RZRlm7ubr4lmGGqrIIYkrwNADQze_PE8X1WNIqk2IiAKcQWcICiFIBs4zdDA0MNA2LMaeTNESJyz5gcqmdDANTZmI3AfPjgY6SgUGSrEAhHgz",
    "read-your-writes":
      "sg1.i1bK9SuOSE0qDverLFdAzm0gG3Ur80uLdMHai5XgtqIEm5G5sYGBgiGIMDU0UjA3AIeae0iFc25ALkgTRljh8ooJXheDc2KeoYORubG2KY5UY4yaPnJARhkaGSLSPjwzGOgopZmWFhtaKMUCAAhDaP",
    "reads-return-written-values":
      "sg1.fZRND4IgAIb_CuOqbIDOj06dW9ml1VzzYMbKasj4sPXvG0ZmzrrAAQYvz56XPVyFGd9mu4VuKzBsm71RIcm0kRzZEzTjqC1vhinYB_giSBOCMaB2QCRqzAGgWqYVQOIhdQezycnykh3Xm_x6dmDpP5I_HzFGjJr7KySbhl34UJRS1zbvjAdeRZzcFZ1jL4lpGCdG-YM9xEnfraVGeQSTgEapUdPGjjx9m2i_qVM3O0k_ReybiX0oMBAEFk8Dd1X",
  },
  "ack=two": {
    "every-successor-is-complete":
      "sg1.bZRBCsIwEEWvMmRrA8mkKc1CEPUAgkvppqWooIl0DK23l7SVJsVNFm8RZn7-y4Udu_Pe2dtBnQhi24IKH06-aVoi1_E78cY9X492vOpfgmiMEKDCgWUR4nNohvDiaVhhF-56y9O5ks2rjI12WbmVYtiJTU7ZBHAN1BroBSzNxNKgLqRfmJ6ZipiamfYUFRNsDlan9YxL-atd-JOuc_STbO_eTaqRAJJACKSgFlAj1DmrvgAjY3",
    "monotonic-reads":
      "sg1.i1ZydPQJKQhJCzD2NlFAzm25-Xn5Jfl5mcm6ILuLleCWooSapamBgYJhsYKxoYGCiYmBgqWZgZKOUoWJQoWZQoWhCSj0jCFBhzO4SPUmLjVGII8VJBaVZIJcaAVOvDV5xtp5Jtp5pg7GZgbaloZGSMlNIc9EIc8UNdHBk5cxUvKCpSpQkZOuZGViichMJeX5SrWxAAjDM6",
    "read-your-writes":
      "sg1.nZMxC8IwEIX_ypE1Ldyll5g4tYjo6uAkHRxdrtpWjaD_XVpB41AQ53vH4328t1NV1S3Wq-2yumwgXdvgmN-ac5uP7516u35hCx4RqECEIhhwBsFZD8EZyFs6scpUDBDJQiQH0TBE4wemlDA1kyjxj3g_HKaJ15k67tv-MGScj_2_S6GFtdiS0WnnOUsEVgu91qGFSz8z2hEmlQZhEJsW-zPE_tqoR_0EbKlq",
    "reads-return-written-values":
      "sg1.i1ZyBIHIMn8vM18F5NwGsrFYtyi1pLQoTxdkQklqnm5ZYk5parES3AEoIWhoYW5goGBkBCIMjECEhYGCkaGJgZKOUrmJhUK5iaVCuSmIR1IQEuctQ5C3ChKLSjJBbrICJ92aPGPtPBPtPFMHQwMDbaNipLSmkGeikGeKmuLg6QmWjEBlTDqYTs2BpCUlKyNTA-RUiMhXJeX5SrWxAADbN_",
  },
  "ack=unsynced-primary": {
    "every-successor-is-complete":
      "sg1.bZS9CsIwFEZfJWS1gZvbH9tBEHF3cJQONhYptknJJdi-vSQqscUlgTOE3C_fyYUf7flghpN7WMV-bfMqzIKcUi2RsaIjocww9m046l-CWG0BWOoXLAsfn8Fq8i--DMvPIsxTi-W9FpPXCQ92abmTMO1hk1HyBrgGaQSxiFhWmBfSRZZ-WO5o1blva_yXcg97bFn0xmmatWpvYrTdcA1KQcIJGElGyBpgTcbrFwyfj1",
    "monotonic-reads":
      "sg1.i1YKdjfMiEw2colKi1RAzm25-Xn5Jfl5mcm6ILuLleCWooSaubGBgYKFgYGCIQhbWCqYG5sq6Sjlm5cXZKQqVBooVJqAQpBQkBlQKTiMQJ5DJEdDQ2NjE6PSYlhiNHYwNDDQNjQwwJ7qjBEpCFS8pINpRIpD5KHSvOLKvOTUFN2CoszcRHD2MtBRSjRQSDJSigUA6O3B",
    "read-your-writes":
      "sg1.i1YKdjfMiEwpCY5M9lVAzm0gG3Ur80uLdMHai5XgtqIEm7mxgYGChYGBgqGBgYK5samSjlK-eXlBRqpCpQko7PCGFDE-NAK5F5HCDA2NjU2MSoth6cvYwdDAQNvQwAB7QjJGJApQiZEOphGJCJEtSvOKK_OSU1N0C4oycxPBOcZARynRQCHJSCkWAAAWBE",
  },
  "apply=on-arrival": {
    "monotonic-reads":
      "sg1.i1Zy9PEtLAnKT0sMc1RAzm25-Xn5Jfl5mcm6ILuLleCWooSakZmlgYECCFsYmCoYgIPMIqUqpcyrNBMUdMYKycbIAYXLHyZoftXNL8_TRXU3iq9jdZRg2VjLwcTIQtvMDHtKQk4_xvAUYgQOfyhHKT9PN7GoKLMMli_ScvKTDZViAQQi8W",
    "read-your-writes":
      "sg1.i1Zy9PEtLAnKT0sMc1RAzm0gG3Ur80uLdMHai5XgtqIEm5GZpYGBAghbGJgqGIDDzCKlKqXMqzQTFHbGCsnGyCGFyyMmaJ7VzS_P00V1OIq3Y3WUYPlYy8HEyELbzAx7UkJOQMbwJGIEjgAoRyk_TzexqCizDJYx0nLykw2VYgEyYPn",
  },
  "commit=any-epoch": {
    converges:
      "sg1.bZPBCoJAEIZfZfG6CTPrrlIQeOnUCxjRIRYrQXc3R6vHj9FIja7Dwvzz7fcfI7NPD0VRW5_txLxt1rtH2V5Lir7rFryYlSaBGX-hV-ai78xqgYVTx_7p4mWCWX7NaYYeOdwivHKQmlbjQE2DcG67itdvXDKZaTHPEgOgepKoAObPUH4cHtRVAKlZ655kCvBfuR_Raj5ggGh901TdWKu4DN7exvYQCEIRQASMTm808Dd",
    "monotonic-reads":
      "sg1.pZM9C8IwEIb_ytG1Bi4fheDkorvgpDhoqDRDcsEEtP56iZWaip2cb3jvnnufQ7XeqJ23j7hvt1Da5shTIm8Ny9mxGkMn1DhqRFASEUQEHkFyFCB1kx9N-mLPCUg4192hR-h1xjmwVGBUiTCnMLp5NmU5w2P21v9glmgaxJrHRThdk803L72oP17IFY9fY1kb_nbGiJV4jUcfZPzd9LLfaux0XtaQczYNOrM2kOkGawNC4BAEBFkdnw5rIA",
    "read-your-writes":
      "sg1.dZPBCsIwEER_Zcm1DWw2EYsnLwrePQjiQYPSHNKEbkX795K21FbseVhm5zFzFru9OVbsDu2JYbq25Cjb8Kxld85idJ1hU7hGBEOIQAyKwShjRC5C8XC3BgJ5X76hLRLHAeIUXOcSXpWcE1ygsJhwCQ_Nwq4QM8V5vNaNSyE2FWXfpuut4h9ZZ1YNK7C0pU4eG675f3f12Mz0oA3eu6YfpbzHYMt-exEhKogEUYvLBwNwiM",
    "reads-return-written-values":
      "sg1.jZQ_D4IwEMW_SsOKTdprgeLkJBNORk2MA8FGiVIa2urXN-WPAcPg0i6Xd3cvv3fnIOc7dciO2z3P0TRtvqPBrbSuVdgrWKnwq3g6aYLvADMHQQAhCLqHpShKOwMf11MmiHSjkX_bhpt331guGcj9GrpobeVnWCsWlnQAtoQNZylEzJlQJMAT4cxqUkoHnimjNGHgTMggiYDMq-aCNB4VeSo4jZ1ZBvcH1xFIf61u3T-w6nctm7qubJ9XLHVT3vtYaoI0RRqCywc1_RN",
  },
  "fence=none": {
    "acknowledged-writes-survive":
      "sg1.i1ZyBIFIXbPE8lAF5NyWmJydl1-ek5qSnpqiCzahWLe4tKgssyxVCe4AlBA0tDA3MFAwMgURBkYGSjpK5YaWoPDDHVQojoGmFAMDbVMDA52CxKKSTJD5VnmQlGjsYGlgoG2JKmUMSaQOhlA5tOSESC6g4EhLzUsG5Ze8_LxUSA5IM1RIM1ZIM1GKBQAGV8Y",
    "every-successor-is-complete":
      "sg1.dZTLCsIwEEV_JbitgcykJo2roqAr0a2IC6lVBE1Dp_Xx95KmYi11lc0wj8O52Y0Smp-WK9zM7ivWTZuPwotTnWU5UVHyC_GsuLlr3rQaIujpxcTQJJqBDPi26-q5PNKixYh_ofWP5cXD8l-snbNjf0TImIXUaJBYUwQoxNgdyuri95p6cRuDG5tTlUgldE2R6lVFHdtTQGPQmIFuEGLQdgMphQL9rWt3QZOgVpMwZljuntIfaf2Pdm7e1mdP5JTbzEfcFjYPoXWCOWAOmZPMxaP9GwDDVU",
    "monotonic-reads":
      "sg1.jZPBCsIwEER_Zcm1Lcw2Ro0n_Qdv4kHaBnpoImlDwK-XpaJWELqXZWFhmMfMRZ1kzim1CPTdtiH4MAXfN5Voj-otuqDGewaILUAVc4iOKq7zo5OVBrl0u8uqVJkNZd5SNBuKxgjWFSixxt4_NrVd8aQXPF5hBQoDlPdbnHqxe_BzGfTRAoUFflL7SaUous43UksffDcXzTE5ra5PngqY",
    "one-primary-per-epoch":
      "sg1.i1ZyBIEIt4CozGwF5NyWn5eqW1CUmZtYVKlbkFqkm1qQn5yhBLcaJewMLSwMDBSMzAwMlHSUwCgayRJICrAwMNA2NTDQKUgsKskE6bbKg6QwYwdDMwMDbUuwZuS0gIhrkF_SUvOSQYk9Lz8vFZJ80wwV0oyVYgE4fAo",
    "read-your-writes":
      "sg1.jZNBCsIwEEWvMmTbBv40RI0ri0cQV-JCNAE3iURt0NPLWFEriM5--DOP91eqlVk0y3kHem-bJOpLOmd9Xz-qZ-oAG08YIHYAaeaUA2luytWTZrMbF1WrwpYKjyhbKzB_0cM_H33DYQbfPdQDKgvUh00-7eX2aezVNjMHVA74cPDlmCQGH7dSspii72sTmIJR6xsS8I5",
    "reads-return-written-values":
      "sg1.pZQ7C8IwFIX_SsjaBsyjD50EN1Gpgy7SodRYi5qGprH-fLmNlfoYBLNkOdyT-3FOdngfLnO6UMlq3aJh28DRkFo2tlYEJjRSkWt2ttLg5wNeCAI9YRCh5nhpEedcIEJbcSo7kLHemrKYJdVmfgOojiIbUgRLUrXOTv6C5FNN_1CnPtZZ3ZSw1US5CkDyvZxOoygOOLPGo8EYjjX-QMv6unRaxp_ikFERxtZ8j_lbuPv4wt9WdPcj2bDHQaocyq4qJV199QhpitM7g36j",
    "state-is-a-prefix":
      "sg1.i1ZyBIEgg_wcDxMF5NxWXJJYkqqbWaybqFtQlJqWWaEEtxYl3AwtDA0MFAwtDQwUdA2NyqtAFpUbmoHCDXcQoTgCmkIMDLRNDQx0ChKLSjJBNljlQVKgsYOlgYG2pYEBWlJBJAWQV9NS85JBeSEvPy8VkrrTDBXSjJViAQ-LwE",
  },
  "promote=latest": {
    converges:
      "sg1.i1aKL060rErKdUwPKlZAzm3J-XllqUXpqcVKcOtQwsvIwsjITMEIRBgaGCgYGhqBwyvXssIxzyPIEBZuOEMJ3Xe6-eV5uqgqkPxpDHI1LONqORhoGxkY6UCyKzijGplZahtaWphgT07GiKQBKjfSobZj5CBorvCoTMoL9K40UYoFAACwOm",
    "every-successor-is-complete":
      "sg1.i1Yqdc0OL_QIz7JId1RAzm2grFCpW1yanJxaXJxfpJtZrJucn1uQkwo2ClsIGlmaGhgoGIMII0NLUEznm5QYpJaCghBfaMXqKBUkFpVkggyzgqU57TzTmjwTByMDE3NtQ3MTAx1YFtZyMDKztNQ2tzBHSjoKeSYKeaaoCQg5qcASBjzR1GLLQNBMEV-e6RycleGiFAsAqRxt",
    "logs-agree":
      "sg1.dZTLCsIwEEV_JWSbCMlMqA8QRNduXCoioZQgQiKdFvr5kkfV-theBmY4nDsn7nfHS7gdIGz3bNK24GhmXds0_LlvAizCMsQAlxWXPFQ0dJnWXzBpdSqNh7VWw0YJQzIH-Are7AIDuJjrngSQvNu2u8YTVh5ErZOeKGooU5CnRhmxxNjTb8c-zBrdiY_FFX5fFUu1IcVIM6uY1cwCPz8AY3H6",
    "monotonic-reads":
      "sg1.i1ZydPRLyvIqL9GN8lRAzm25-Xn5Jfl5mcm6ILuLleCWooSaoYGZgYGCkSGIsDRT0C3JLrZU0DW0KM8uU9JRqjA0UqgwNlKoMDEHhSOhgCPVw7jVIHnRNie_uMTB0MBA29jIQqcgsagkE-QDqzxI-jZ2sDQ11DY0MDXDnhKNkdIZLHmhJsMckFsMwRGKkSVrYwEp1Oe",
    "read-your-writes":
      "sg1.nZPNCsIwEIRfZcm1CewkaRI9teAb9Cg9eBGkYH-FePDdJVWkokLxPCzDzM63F2U5ub6pdmMVaElbclTX9jKo-XwUL9e32sCOmTSYKdeaVD-2HakhNEeCx4Y0GyukiHAU4SkiUDQ5RcupWawqlP8IuUL43XstRXcYplNKuj3juX_OAAu5UB6ImCLkLvPYyMTGDJEpYLzN4GC_D3w56_mHHzTf6jsq6pA",
    "reads-return-written-values":
      "sg1.lZNNC4JAEIb_yuJVFvZjVqWTEl3r0MEoIjwsIcpUuiZB_feYSlnBS5c5zvvB8x6CblXltzVuN33F_LWRYssb67oGOX1wFvm9qDvbBqOBSYMq0RqYoiMVAJOJBhaB-fSYa9XaMtvZh8up05kSSZFf-q-anUsLf6eVlPZaNK4kq4uB6BDNEyE1QoQyBjHCmiqhRSghEh6XDIGhmdLpczhQ5xFZkxOZxK-5nf62d-rL5f5c6-D4BgB8d-",
    "state-is-a-prefix":
      "sg1.i1byKvSPdKtwNw-syFZAzm3FJYklqbqZxbqJugVFqWmZFUpwa1HCzcjc0sBAwRBMGJhbKFhYWIADrrKstMIj08kFFoDIwQXyjW5-eZ4uqsuI81esjhI44-UZ2hoaVDgYaJsUwxObg4mxoZGlQWmxtpmBgU5BYlFJJsixVnlGsPRsrJ1s6GBoZGZubGoBUYY9BaKlO1jKAhU76dDQxciA4ExVbKBQYKBQYKgUCwAElWX",
  },
  "recover=trust-length": {
    "acknowledged-writes-survive":
      "sg1.nZPdCoJAEIVfZdhbFWYcdbcgyKeIiC5KVytFwfVnHz_SEIuI6HYuhnMO33cQcdye7d7edkMBS9tOSVHVQ6nTXKfe-MF4pmv6a6_FHOBlQSIfEXyJCIwhSGJYRQoIaSVcYUOwxGBJgR0PCY878rcp8Y96v_SeoGRSDiHN0D5RRUkOR-qNYB8pcBS6o_SVv2G7JUSHzWeCl9zyI1Ojk7rXjViLtulM65W6ytvLJGJGkAWQScgIxfEOb_XH",
    converges:
      "sg1.i1ZyBIE0i-Jc12wF5NyWnJ9XllqUnlqsBLcOJbyMDIoVjMwMDJR0lMAoOlZHCZ4QIJFuZmFobl5ajBbF8GhLzYFEkJKVkakBctSCnF6UmpxfllqkZKVUUlRaXKKbk5qXXpIBSbdpRkqxAA9zbf",
    "every-successor-is-complete":
      "sg1.dZPNCsIwEAZfJew1DWx-aoggWF9DPIXECrGRJJX69pIWpUK97uFjGWbO0HUlnUIvCiJZ11ZTeLE8WutyjondMrPx_ghuntoiaDQi4QKRKGyhgUlXePIvp59PFk1Ui1QZ_dXoc-VUGtXMvQ3iIKcjUpm31VkLIyuE5Gx8ugR7KGnMhQU3XEu_FOA58YL4HVzeB3tT",
    "logs-agree":
      "sg1.i1ZyBIHk9ILKolAFlNyWn16sm5helJqqBLcPJcAMzc0MDBSMDAyUdJTAKDpWRwmeFCDRbmZhaG5eWowWyfCIS82BRJGSlZGpAXLkghxflJqcX5ZapGSlVFJUWlyim5Oal16SAUm5aUZKsQAF0JC",
    "monotonic-reads":
      "sg1.i1ZydAwtSo0yj7c0yldAzm25-Xn5Jfl5mcm6ILuLleCWooSapaGBgYKZgYECiDa0MFPQTc7NAUVqhYVChaGBQoUhKMaTjRXACGeQEeNVI6LUxOoowZKjMTTpGRgbWhqWFmNPacjpyxhkQ1Fqcn5ZapGSlVJJUWlxiW5Oal56SQYkw6QZKcUCAA8CRM",
    "one-primary-per-epoch":
      "sg1.i1ZydCwzzy6qcA-yiFRAzm35eam6BUWZuYlFlboFqUW6qQX5yRlKcKtRws4QFG6mBgYKuklZBeVKOkoVFqBwwx1EKI6ApBBTc0ttQzMLeAqCiloYaBtZWuqAs1qeoa1xhYOhgYG2cTFUxAghgj0lGSOlE1jyQE1GOSDnmYDDqyg1Ob8stUjJSqmkqLS4RDcnNS-9JEOpNhYADbe2",
    "read-your-writes":
      "sg1.i1ZydCz2DXXNCkk0c1RAzm0gG3Ur80uLdMHai5XgtqIEm6WpgYGCYbGCsaGJgm52rkmhko5ShZlChQUo4PAGkwFRQYDkWEhKMjY01zYyMceebpBTCzhoilKT88tSi5SslEqKSotLdHNS89JLMpRqYwE4dKL",
    "state-is-a-prefix":
      "sg1.i1ZyBIHIEjNXYwMF5NxWXJJYkqqbWaybqFtQlJqWWaEEtxYl3AzNLQ0MFEwNDJR0lMAoOlZHCZ4iILFvZmFobl5ajBbX8PhLzYHElJKVkakBchyD_FCUmpxfllqkZKVUUlRaXKKbk5qXXpIBScBpRkqxAARnz6",
  },
  "rejoin=resume": {
    "acknowledged-writes-survive":
      "sg1.jZTLCsIwEEV_JXQbAyaZauqqSFE3ogs3Ii5KjaU1ptJoC369JNiXILofhjuHe-bgbQKV5xNzrlcX1LctTi66qJU8pfJE3AZDzKOsskp6bYABQUsPDBIUEBM8QITy6jxGjImJQxnAbv9cztX2LqNIK9Kh5SiBrzg_MZCi1mQ40QMC_wD5vYZZSm3NecgE5ZhyJka3uLxn9u6ZswJrwNrHCccJWGGcOaEPY0ynDJqWI-0P2932GLrW2peWvoOWMi8y7aKax1U2vi7Mbh1FgnnHFw84Nc",
    converges:
      "sg1.i1ZyBIEoM-f0pHwF5NyWnJ9XllqUnlqsBLcOJbwMLY0MDBSMixV0s5NMLZV0lMotQGGFO1hQLIakCgNtUwMDnYLEopJMkNlWeZA0Z-xgYWCgbWlggJY4EJEP8lxRalZ-Zh44bIpLc1MhSTrNUCHNWCkWAANMuG",
    "every-successor-is-complete":
      "sg1.jZS9CsIwFEZfJXRNA_m5aRunDkVw0sFFpIOEVFtqKk1VfHtJ0NqCgsudwuXL4Xx3H61V2zSyr1i6QtO2-So8iLtqbZzrelI7orvzpTVh1TeCXCWUIuFHxgARJm4VRZxnSSCpYLvbDKYobEteVAXS8BMj_edrngvp7pbMX8xIl3F0OfRD7cMugsrYArYSa4E1eMuD7rkEilnKIR71ljlTCjATCZt4iiwgK-e2jl7Cx0J_oo6vuL1putqGwO56Nu_-FUXGh-VpiMonVKgJ",
    "monotonic-reads":
      "sg1.i1by8q8qMnb2LUj2tFBAzm25-Xn5Jfl5mcm6ILuLleCWooSakbmRgYGCIYjQzTdPrlDQzcksMVbQTS6tLFHQNSosKgCHoqNjqEViWJWZT7ZHla-LZxk0VKEBixySuALMgIhARVejm1-ep4vqeSTVJrhCyBAUQpAMnGfoYGhgoG1YjD2ZoiVOWPIDlU3pYBqaMkE2FaVm5WfmgV1WXJqbCsmBBQZKsQA9JFO",
    "read-your-writes":
      "sg1.XZQ_D8IgEMW_CmGlTYACOZxY3Ls5mA6mqaYmAilS47c39F_AhYl77-7xO664beks5r4PlzPKty051l8Xp3opD_hwLWLjAJQivhxa4Ao78ez9PcVWJLTIuY-ty2aKUboK-9v0HpPByTKyUZjgI1YQKw1oDjwGwjilVXZXHKwSK9c6owGYhhiIonSnURqmZNMIHQOBP4mc-FXFcAZSKLUZZqgiK5CVJbA5pjuI6Zd6bI8xDU832iWKEF_DuoKeIs-Q58g3uPsB2DXQ",
    "reads-return-written-values":
      "sg1.i1by8q8qMnYx9jMocFVAzm0gG4t1i1JLSovydEEmlKTm6ZYl5pSmFivBHYASgkbmRgYGCoYgQjffPLlCQTe5tLJEQdeosKgAHJaOjqEWPtkeVb4unmVI4YockLjCCz0sdPPLIa5KxRYqJrg8bwjyPCRv5hk6GBoYaBsWY0-BaOkOlrJAxU46mIYmOpBNRalZ-Zl5YJcVl-amQjJXgYFSLAANQzV",
  },
  "vote=in-memory": {
    "acknowledged-writes-survive":
      "sg1.dZTBDoIwEER_ZdMrbTLtFsRbf8KT8UCAEILBxir-vikoVqKXbbKZbraTNz2K3W1APjT-0FhK01bVw3h5nNumaxs1Twgq3K9TP7ViXeDLQQ0LEO8BUrq81kXkNZba_vVq3ibBSQNZAcglP6NxOmQ6yFXBThsgywGZ3iq3PXYm3_aMM2_d6_3smIGEXzYWv4nkD13x6-nmc6XRRrenJY39qNbQQQoP8pq8Ic_kLfmcfEEVxOkJaKZN",
    converges:
      "sg1.fZTBCsIwEER_Zcm1KUx2k1Zv-Q_xIKUUFdJgpeDfS6zGWNTTwrAhyeyb3an2eoY7haYeLZVp68Yw95ehn1S-7sMvYyxAdguQsDgSdm0C1NAtDbkT6vinRf9fV-BlgKoB9JKnwN5MlZl07hBvGKgcoMtTm7Umnt1aY8-vvqcf4kWAgmdhi--Eypu2tIqGR81EZkwlfXReYnoMdU4jtIqgaCgyRaFoKTqKDR2g9ncYbJh",
    "logs-agree":
      "sg1.fZTBCsIwDIZfJfS6Dv4k6-axCN58A_EwxhgizOJk4NtLndZtqJcUQkqbP9-fg6luZ7h-t92PF1q47dINed1d29ak9xaCMQQgrWIQdaTiqkgo0z1OuVFq5KdG_78344uBrATsZKhePA8ZDzZVqGcBMgfY-a3NOqde3DonXt51L0HUqwIzoFUKfEdUP7jFXdQ9z4Rk4lRjo-Pk01OfJzvCmgAKTEEoKIWCgqNQUg1zfAA3q7b",
    "monotonic-reads":
      "sg1.pVRbasMwELzK4F_bsNpd2XK-fIMcoPSjDTS4D1uN3RbdvqxDHDc00AcIhGZXLMzszE1WT0_kD2_b3VaxdtvL0A_T0He70maP2TL0C2uOGiKoEkFYA0quurGHcN2g5Pr5w6DgXiuIlxl63N9DWQgqVbCNJiSHxEiC5JEaJGeQR3K1sa-wI6fD89PEuCoA_YGU3xbcvwo_kfNaD5uAKwc6orwiKo6R03PrxtyNxdIhrWOi3BMV61_hEpOW_SXGLZ_6ziYXVpt2mDpbhY3lgwVFKxxCrqTfW1rO9rTs3s_3Ymdd7GwMvB9zrevLJb6oyCIhOkRGFERF9LgjPLjs9hMKqgr",
    "reads-return-written-values":
      "sg1.dZRNC8IwDIb_Sth1G-SjncNTr4K_QPGwwxxDGXVf4L-XOO3mcJcWQtK8Cc_bc7Trb2gf1ak8HmDpNu3YpW3ZD22T6gt92aRjcR_KLgoCfjZIKIgguR6MAmIlU2QFnmQ-ezSbW9sUTCp4QRwhxhliMlmsYUddTF0SMsQRI8YWMVlW5euYOLbrGDv-5s1QCxvt1va1jrtXP6gxnIjhWDLzH2GZcdS_qnrfAV8T8NWxx8nHdZMGu2ISeQRP4Bm8gDfgLRQIV4ouLwxB68",
    "state-is-a-prefix":
      "sg1.fZTBCsIwEER_Zem1CUx2k1Zv-Q_xUEqVKtRgiujfS63GWNTTwrAhyeyb3RT1eIQ7DJU-WcrTFsdm7HQfdaPDudv11yJd--GbMRYguwZIWBwJu3oC1dBtGnYr1PJPq_6_MsPMAGUFqDlXA3sTSxNV6hBvGCgdoPJTq6Umnt1SY8-vvqcv4kWAjGthi--kypu6aSXtHzWRmXCV6aOXOa79oFMqoYoACoYCUxAKloKjUFGDYnsHdfx_",
  },
}
