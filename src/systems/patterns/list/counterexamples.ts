/** Runs in which a flawed design violates more than its `breaks`. `npm run generate -- counterexamples list` writes this file. */
import type { Counterexamples } from "#simulator/kit"

export const counterexamples: Counterexamples = {
  "flush=lrange-ltrim": {
    "reads-return-pushed-events":
      "sg1.i1ZyBIHEksqUkFAF5NwGsrFYtyi1pLQoT7egtDgjNUU3tQwc-DpKOZnFJfCQMzI3NDBQMDEwUDC0VDA2M1XSUSowVCgyBgUgOOCQQwpkEkg8vzSvBEtQgRynpKOUkqQAskIhzVAhzUhJx0CnWiktB6TTSimnKDEvPVU3p6QoM1epNhYAwDxt",
    "the-list-drains":
      "sg1.7VQ9a8NQDPwrh2YbTrblj2ylUOgPyFQyOI1TGxxX-D2P-e_lEVo8dulWITRInIaT7t7kKcWRL8_HV-zVFschn6cQ88vaT0tIgptC_KGr7JqWUC1S7ZBr27VQEmpEQaIwoiRRGlGRqIwwEmZETaI2oiElEzd4DW_gLbyDK-GqcC3gWsK1gqvBtYZrA9cWrl06jOLXub-Wb2FM8M9tiXKwHVP_k7-enDKRTC5npG_CVZPor_MWxmF9aPjcx_dRDsrs0ZeDkcxkWsKwphXcu8D9G56cbe2XjyGf4zrd5H76AgTiOt",
  },
}
