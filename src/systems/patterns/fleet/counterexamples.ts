/** Runs in which a flawed design violates more than its `breaks`. `npm run generate -- counterexamples fleet` writes this file. */
import type { Counterexamples } from "#simulator/kit"

export const counterexamples: Counterexamples = {
  "contract=with-release": {
    "machines-reach-desired-state":
      "sg1.VZM_CwIxDMW_Sul8hVPxT29zEyd3cci1kRZ6LSRxcPC7Sws9NFOWlzx-ebnrcy2f39dLUb_ftoALMSMbQnDBeORI6A0LtFnPhCgrvJO1rDZHy2rUgy4V3T8gwoTATQgx8Q3JYRY97ZudqiEXkIVACvXdq4ltb3bKg8AMjKpdVb0YiWtwut2WGI8LZK8nOw56LkX0dGg8XMlC4KQyiRJMd_V5fAEby54",
    "users-get-a-good-release":
      "sg1.VZO7DsIwDEV_JfJMpBbEI93YEBM7YnAT01ZqYyk2AwP_jtLSqni6g21dH9t3OOcI8X29sFl_20soiW1ILdqGOdhEPaHkPs-eSBdwJ-fElEcnpoANcMb2D2dViF0vN0qeokK1H63kmuRbEk2onMyAvu0ilbPYzmJnAirWKGTGjU4O89H8EqZrCTRgDFC5YgM1s0J1GFl4jprQa-bRabuM83l8AQENfT",
  },
  "deploy=all-at-once": {
    "no-flapping":
      "sg1.ZZNNC8IwDIb_SujZgd1WNz0rfpxUvImHuGU66cdo60HB_y4d1g-8PZBA8j4ke7ZSS3G6l9N5MYPvb9MmaSR2XatPbMAaSeTfrrhQkCkoRrzMIePpUAAvxmkpemULqsUl2y1nW7356PvxVZNCHQJ1ZCvSnk3y4mvh_7IY_8iQhC4karCVbh2b-mhswIytzuS8RW8sKKzOrSYeIY2QRcgjiAgjqNHjER1BfzxwdWRduM8w2L-019RJcwv_JmWCPjG6IvY4PAELqq6",
  },
  "orders=once": {
    "users-get-a-good-release":
      "sg1.bZTBbsMgDIZfBXGlSIE2yZZTTz1vu03TDl7itanSEGHSStMefoLUa7L19gnJv-HD8CZ3YXzNdl-tfXkW89c2EnrSewwa9N65RnvsECjmfHaI4VecRjo240Voez4DXEQW3eWW5Eq6TDgjXBklTgYX1maJ0Hb0hL7GPsgqn29-HDqXzt6eYB8nwphiIeZ-RjrmAD608ZarE9SHtseNukLOUHw7Xx-QgofgPK9aBsOwVg0E-ABCleZJJT9bY0mZklb_Otlb4d_exVR7t7G5bXDZb2sfSZVJ6qxMcBmDZVgzbBhyhkJwtEjR01XH1xdVhutQpV-UZCVdX-P0Xwy5GB7k-w8IqcR",
  },
  "rollout=everywhere": {
    "users-get-a-good-release":
      "sg1.VZPBCoNADER_ZcnZhbVWQW_9g4LH0kOqqQqrC0mklNJ_L2vZYnN6l4RhMnOBU5zWV0vtzL5tqxCLHUgt2iGE3jJ5Qol37p5If8bVsylmkzuJAYym_VuzW8PJy5m4o0WhKTchkEHgbiRRRg1sZuzGaaE8wSFBkeCYoExQmR4Vbyhktld_pUPmshdw8D6sCg3Eaj8fIzHB-_oBemid",
  },
}
