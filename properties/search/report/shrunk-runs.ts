/**
 * Shrunk counterexamples, for the tests of reports and cards. Each is named after its search, which has the seed 1 unless it says otherwise.
 * If one no longer fails, repeat that search, as in `npx snowglobe shake cluster --design settle=auto`, and copy its token.
 */
import * as Result from "effect/Result"
import { expect } from "vitest"
import type { Finding } from "#search/report"
import { openToken, run, type Scenario } from "#simulator/run"
import { scenarios } from "#systems"

export const tokens = {
  "cluster settle=auto":
    "sg1.VZSxCsJAEER_ZbjaQHb3VLDyC-ysxOIuhiiY5MicioX_LhdEsdlq2IXHvjm45LX2p_0-7Tx-thlmi1hNbWjOVfHiWd0v7aPwuN6Y2-lL7gRbefOCdRm1W7jRl9gfoXmd-91OtpVlyQ4UDFQMNHSCTtEZekGv6A2UAEoEpQE1gBpBbUALoEXQGkRBVERDEiRFmh-JQ0g8j9ltlnVdyqL7MGGb87VYE255dK_jGwLAmd",
  "replication read=wall-clock-lease":
    "sg1.i1byyfByN3UtdM0ySVdA5DZjBZCNxboZiWWpuom6haX5RaW5SnCLUUIuRUE3M6PS2FBB19ggP7lEwbRYSUcp39g4qaQIFHooAYXbr7E6SpBMk2foYGJgbKADznF5hra6Zga5DibF2BOKMZbYBxUN6WAakVpAoQHNHeWJOTm6yTn5ydm6OamJxamQvFBgoFCQpRQLAABcuo",
  "ring fanout=memory-cursor":
    "sg1.VZO7DsIwDEV_5SozkfKoBzYY-ABYUYcQterQkCpOBgb-vTJP1but66Nzr-ooc3nQ7XzCv20eS-bKugwhTnrM8yylYHFMOH6hsYHdWzJwRAZkjNqppRNyWz5yTJRsdcplk4Hd4b2WLJJD8mALdmAP7sD0Mj3E4fPRGO651Z_XOrbCuahnvwIMcm4",
  "geodns address=static-anycast":
    "sg1.TZPBCsJADER_JeRswLZ48eYPqCcvxUNsgxa3u5LZKiL-u7QqCoF5zFzCwNTc9evVZrctROb0W1tFA8whbtqcRCV0VxO3Y5ciz_hT47e6vgQVBagEz3i6ej_BABlnRAPkZsgUtTeYX82LPy7JDSlM7pd-XkUXT4cxe2v50Yqi3eSe_EwhQTQeLRgopNiOPz4YUS84pczLxXxqQ9vWDeAlI2vuGtF4bxSZn_sX8F1k",
  "replication ack=local":
    "sg1.i1ZyBIHk3LzI4GIFRG4zVkhMzs7LL89JTUlPTdEFm1CsW1xaVJZZlqoEdwBKCBYbKBiaGxoYKFgaGCiYGhgo6SiVW4DCD3dQgR1TkFhUkgkyySrPEJrUILqREwYi4rEm5TRjpVgARNvj",
  "replication ack=all":
    "sg1.i1YKinJ3TDTKMjFJ8VVA5DZjhcSyxMwcaFbDFl4pCsaGZgYGCqYgwrhYSUcp3xIcWMjhkpyfW5BYlKqbmJeiW5xagt0NpgYG2FMBWtzDYheU9dPBdHFeYkFxRn6JkpWpgQEiiSfm5CjVxgIAlzW9",
  "ring gather=silent":
    "sg1.bZM9C8IwGIT_ypHZQD4RNwcdOgniJg6hxigkbcib4t-XVKWDLjc-HA93Z3Y67LpNscf902B5m0Z2pY2TF09TrMRd8fwWXQi-FZltftVdodZSCMgWAtYKtmKj1BhVk_hjK0_1X03q3cCWdqS3VjRSkkgKSYMkSIE0yIDs_AHX-w8kuHr3pWEe0Q_1vfBsTWGXFwl-HV",
  "queue dedupe=none":
    "sg1.VZNBCsIwEEWvMmTdwqQRKa4seAIXbsRF0kxIICShacnKu8soop3twOfzeP8uJr6bv1yXCX5rU0DO0bzW3utSKPU5zRzxYfllVhGGUSGCPCICik4UprZnUzYTQ_X8zKHmJE5Ox0qdsBT1vpCR5xE5xkgwAxgF1kCT0AZoCtqBDfk3YF0CO_KGacluhdeQciLxfLwA1PVq",
  "cluster dedupe=memory":
    "sg1.VZNNC4MwEET_ypBrFbLZih71UnrrrZdSioliCyYGV_9_iUg_LnucHR5vbuoULo_SN_56bvBdG2NbkeRuWsOST8GlADeusvTzh1kHLqpSa1A6-fM4vVSmJkro_gFtaSq93mWJXFOh9a6JpZrkUGiddBBCEIMgjIEwGAwMT_AGniHUQshCyEFMCzEWYhyEWwhbCDtYgjWwjEiIBnEza0w9qg1L13dr7H_HoTMVqZoRqVL3Nwh1Xi",
  "cluster reshard=flip-first":
    "sg1.XVMxbsMwDPzKQXMNiGQKNN3aXxRFB0uxHQG24-qSDAH694IaGqQcOBF35PHuM7x55fX74524p82QT-tY6jIcupYndrzUa7k6Tp4vPA_1Tzrun18iNGr0HhERw1M4CartfPy_Wg0wPFzHcnNkHvt68K_7km4NClYqVhomwaSYDItgUSwGSg9KAiWD2oOaQM2g9aAl0DKSICmSYRNsiq25bHbWplAdGmV4DeNctm4slefw8_ULduLl",
  "projection gaps=timeout":
    "sg1.XZPLCoNADEV_JWStELXiY9dFP8BCV6WLqTO0UnWGeQil9N9L1NJHtoHMnJObI265mnZq8ht8ri2DizAuvnZSxaOO1aRGDtiX1bc3R5CmJRFsiCAhgpSI01cV0Fcl68v-ZAnJKEbcBx5aF_NYGVo_o6lg9ZKAc-h6uWw9WMu3jjXuDnuM8KrnTv6raBQDYwan7MrJ__PaKjAJmBR0LwysjzmMKHogY2KNvhuUDh6fpxcPMsm",
  "projection poison=skip":
    "sg1.VZOxDsIwDER_xfLcSk4QSze-AQYk1CElQUSUOnKaIgb-HZmAAE-e7NO9uwNudIazNQvDt20rWGK45dZJaE88-ozNr6Uf0zKBtWsiMERAGjqjRP_NcV6lJ3e_hml-yU_CvhzrHopwJT6UOPpKuYhot7HD_W6LqlifzSwBkoFkgUeX4H0mY0PaB46ZJ-wwX2LCR_8EVxPK",
  "geodns locate=resolver":
    "sg1.TVNBCsIwEPzKknMDaSPSq0cf4Kn0UOtWizFbdluDin-XpC11WZhhFvYwzFTqEKfl8D6eYGubhZGbrutb3ZFzFESPN9QDub6N2Vp8XL2TvDQGcrs3BnalMSpTaas6kUl0bBNMogPKCDjN6JsHCvITOf_jBTAKuaSubNMsDEzneJuxWNCCx6BfxHdwJLrxV3Qo4MhfyKvMZJ-U_NSX9Zf61j89G6Y",
  "cluster health=none":
    "sg1.VZPBasMwEER_ZdC5Bu2K0KS3HvoVoQfJCNnEllxN7Fv_PUiBluxhTwOzPPZdzWebmKb684V_2xwY6zGPceBej_mIHPxQY5pLbkSWnfdY_9jxcjpbqFNr0dfJWvNmynvLvoBaSrmZdsFTsp1D90x6PlOQqch0SIKkSA6rYFWsDhQPSgBlBNWDGkAdQedBF0A3IgiCIjhsgk2x9Z9aWnPnMUW_3CfzYXLJ0fx-PwAqBoE",
  "queue/broker-crash durability=memory":
    "sg1.VZPLCsIwEEV_ZZh1CpOUInalfkN34iJjYgkNTUn60L-XxIXtrIfD5XDvHa_5une6hR7-a6tBP4cxbN6a3pqqEFKVlri6NaN-TjmGwcaq0FBgImgUEZyIQBKhwOmcLR5dTQt7V_6n4FIYsX1pn6xAY70-BmR5kU3msARWwDUYhk3CpnJX9l3wVieLrSISOEeXm1MUmyVqdt7Nn90WHl8AXuL",
  "chat order=time":
    "sg1.i1YyCnKs9HcrqgwPs1BA5DZjheTE0uLEHJD3MxJL4KGUomBkYWhgoGAEIgwUjIoVjAwsDcAh5Zqc6mcRYFpkEWoUDw01I7RgKsgvLlFCchg6H-xLkPvAGa04tagstcjIVtfI1Mggt9jBqFhJRwkiaKgAlYTSxko6BjrVSuCcr2SlVJKZmwpJ4mlmRhWJZkqxAAHD15",
  "craq --exclude twice --seed 1":
    "sg1.i1YKTQoLKs5LyczQDVVA5DZj9NyWXJRYCA-rFAUjMwsDAwUQNlAwNzZQMDeAYDNLA3CwhUUGmJom-4bmW_iFFBjGZ4SmO4aDTDFEDkRsIViWmFOait35UCmMoMPDR9NqCPI7coqLBQA_PdG",
  "craq --exclude twice --seed 2":
    "sg1.i1ayTCo21fWsjA8tdlRA5DZj9NyWXJRYCA-rFAUjc0MDAwVDEAGBhsUKhsVKOkr5xuYK-SaGCvnGFgr5poYK-aYmIN2GhEKuLDGnNBWLn7F4A6rUEI9SCB_hUSMHQwMDbVMDAx1IxswzdDCFCKCkPwMwVCowtVQoMDNVigUAqifl",
  "craq --exclude twice --seed 3":
    "sg1.i1YycvQv8SkPCMo281VA5DZj9NyWXJRYCA-rFAUjc0sDAwVDMGFhaqAApaCEsQE47IJKfeJLSkwCzfMcLXwSEy3TTPwtUMITRCIHI9iXWBxelphTmoolQHArNcItZQgKAORkFwsAJLWZ",
  "craq --exclude twice --seed 4":
    "sg1.i1aqKEz0qSwuKw8p8VRA5DZj9NyWXJRYCA-rFAUjSzMDAwVjMGFgaqBgbAJimcIJYwMDcPBlOXplJLsbeleVZLkbppoV-biXZYBMM0QKUiNsIVmWmFOait0bUCmMYCbIj9VRAmfZPENbQ4MKBwMdCM8IwkNJiQZgqFRsoFBsqBQLAA5T_b",
  "craq --exclude twice --seed 5":
    "sg1.i1ZKTsl3DQstcI40yVdA5DZj9NyWXJRYCA-rFAUjSzMDAwVjMGEIIooVjE0NDBQMixWMjUF8EwMDcPh5GqalWBTnBmQZ5Mfr5pVUlvinOTonuZaihCuUxBaiZYk5panYvQOVwghu3EqN8CiF8GN1lMC5Os_Q1tCgwsFAB8IzgvBQEqsBGCoVGygUGyrFAgAXlhO",
  "replication, with an isUpToDate that is always true":
    "sg1.i1YqKHM30c2NKDZ09FRA5DZjheT83NzMkmLd4tKissyyVN3EvErd1BxIkCrBXYAShCkKRmaWBgYKlgYGSjpKYBQdq6METy1GDgbapgYG8KThYApWiCX-jVFjGhavoEyfDvabASj9ZhsqFBgoxQIAstPJ",
}

export type SearchName = keyof typeof tokens

/** Replays a counterexample. `known` has its scenario. */
export const shrunkRun = (name: SearchName, known: readonly Scenario[] = scenarios): Finding => {
  const { scenario, input, invariant = expect.fail(name) } = Result.getOrThrow(openToken(tokens[name], known))
  return { scenario, input, invariant, result: run(scenario, input) }
}
