/** Runs in which a flawed design violates more than its `breaks`. `npm run counterexamples -- web` writes this file. */
import type { Counterexamples } from "#kit"

export const counterexamples: Counterexamples = {
  "analytics=always": {
    available:
      "sg1.jZNNC8IwDIb_Ssi5hXVtnXoTvYgf4EFRRKSdhQ3qNlu3sYP_Xaoi8yaEQMgpT573iLSh6WLGDptqDv20qUbl9hO11ugvp5h7iD0wyYDGt0yCHA6BMqZ9CrTJrHhhO68miViPdDHfTW_LTLTb2T6gFJByCD1Un6AzVemCw5Vy4b9cELzm1uYexwOe8N45un77_P94IogEvXGNcXDRUHvjfNBNFcp29zwN-kQRQVuGAMnB43eHyraq8_g4PQEIzmG",
  },
  "pool=leaky": {
    "recovers-after-faults":
      "sg1.i1YyCjes9PWsrMiMKlZAzm1Fqcn5ZalFxbqJaSWpRbppiaU5JcVKOkrlqUnwMNNNLcktMFbQNUrKrCpSMABBcKBZBubmWxQnx4f7RUSCAtAEEnTIIZZUCkmUeLhwd6YkOYDMLU4tKkstUkhJUigtTi0qBiWXnHxQgrewBGktyM_PAaXv1MTsSkj6LjBUigUArhzk",
  },
  "pool=no-timeout": {
    "recovers-after-faults":
      "sg1.TZPLCsIwFER_JdytCbQNsaVLt25dCEUkbW-gGHMlL9Gvl7RQhFnPYs6ZAej7uJyu57t1Fft_m8eJMvogtInohdHJxgAc3jjumzWN7CSrZVcwrhn28nnclK8OdasUcAjoM3o2jywF9KHQtlR8VYqDdtp-4jIF6Nt1mxeRhR4cibg8kVLclDV1SvkItx83dTL",
  },
  "reports=shared": {
    available:
      "sg1.XZMxC8JADIX_ypH5hhxVBDdXF8HFoUhJ26AHpz0SbXHwv0uuImrgrSHvey81bGz2u-awVff9bTRSTO9Xm7j9cKpwhehMYRZ4yCE4WRiwrvojk-nE8GMkD2JdzSSW4xLRwyWmFC1CRCz3gQdlGVlc37q7sqiVg66UHrfYaWGQBit7KEbnrQpr0DMJ9_A8vgA5IUu",
  },
  "retry=backoff": {
    "recovers-after-faults":
      "sg1.jVRdT4MwFP0rN311TegHBX7AXIwkbnEzOmNMgbLhOpkXGMPE_25gOniYcUkfetucm_txznkm1_X4aTpZze9nNzBUG5o43xssqE5LgzTVlS0LMiK1iU4z4243KxkooIeN8oBGpeFAmf5UFTClgDZ1rYFy75AkQFkm_DVQpqyOgLJKFVtgnq-AMl5vW2AsKgVcBrIbfrhEb6ERvTwo8TacTmsUer44lDSU88gu69lkta4-m-WH4z683YWPPH_ldrz7WZrsDodYQB-y38fjRQzXGFVHpZwP0exybGW209hRkHkjss2szVqeKskuhwopeyhjjvgb-l8RjugzccnV5VDuuj3UFTy4uIhz4YlVhcG9wYH1Kc-5cv1WTscvSCKoCoNFK3ibt5blOyOi37Vtyixui-m6QFNi06bX8SZPU_I1sD-SBg4mCXn5BghfA6",
  },
  "retry=circuit-breaker": {
    "retries-stay-within-budget":
      "sg1.TVPLCsIwEPyVsFcT2FZKoSDoyS_wVHpokkWDUstuYq3gv8t6EIe5zzCPHg6K02vio5j_tzFlTiRO8ri6JeVLmpwv8Uw6tIX8L7h62yKaqkUEC1_2gwX9hgtz6aLfVfjc46YWsCDED2ITvSlCLFr57a6jbRo1rKIrdBASh5Ky80zjlRjewwcM-xG",
  },
  "retry=immediate": {
    "recovers-after-faults":
      "sg1.TZPBCoMwDIZfpeS6FmRbt877hsIOuw7ZodoUCnVCUhXffnSCCLkFfsj3f2ngMd_fr6eqamXE_tsIu2FCYmV9QlLejjExSJix3ZgddWYFEv7TbMGMNCHt7L9ci4M2mei6Eq4VIyNx7jwO2VqjJdivjUsKHUN5PuUDCBMtUELoe3TBJlzF9beCnIPPDw34i3",
  },
}
