/** Runs in which a flawed design violates more than its `breaks`. `npm run generate -- counterexamples checkout` writes this file. */
import type { Counterexamples } from "#simulator/kit"

export const counterexamples: Counterexamples = {
  "outbox=enqueue-then-write": {
    "row-and-event-agree":
      "sg1.bZPBCsIwEER_ZdlzA02kPfTmxYt-QEVEmnRtRExKkxoR_HfZCNqDhz0tOwxvZw5421X11shqatewbNvkk-hcL-hOLopumIgljCVz9XP8YlO1VBLylCXIUmVq-_G5OaXhzBeMbskq1xML7MlwowM2iAuzf9bBXkZk21igVqBX0GsI1o-QJCTFufllhKX8HLV_YIPk8vNFtOTEB8Pr-AYcAvE",
  },
  "outbox=write-then-enqueue": {
    "orders-settle":
      "sg1.TZPBCgIxDER_JQQ82ULS9bKCYo8e_AARL-0WCspWaJcVxH-XBNS9JjBDJvMu6L33x3w-3WOFJW1KUbU1taa4xZzirUztF5jrmQjchgiYCA0W1rCWuagIGhxSFHorbhHF_49rdHZfc3nsmGh1oHVHZKRiMrP7IAXrVT0wBAehgyGALGFmmB0aMi8sUwvl-b3UtpxGm0b9O76vHwpd2A",
  },
  "payment=timeout-is-failure": {
    "statements-are-accurate":
      "sg1.TZPLCsJADEV_JWRrB-ahFboQ_QldiIvMdEqL9kEnQ-nfy7RaGsgii9yEw71PvKW6P3juJtinLTCxbxNsQaMX5FwcaZFxtXfvPvKGTp-VlHBMbcCcJGY46ByCUX96e1YDrXb8jdsdXB6LXJRWXJy-yoORScoqsBqsgdJCqPsBJgWTxkymDNC8rBbITev7yKIJoqLmE0e_erzK8fUF7eeQ",
  },
  "saga=fire-and-forget": {
    "orders-settle":
      "sg1.VZO7DgIhEEV_ZXJrSFi0kO38BQsbY8FjFozJYgCzlf9uoPAxH3Az93EuOPY7Rbue9_RL26CoysqtDdx8Yn_Pz_YJTB-MMqS1MqQgkHu1_6kMCQgE9p3dihk-2RIZ_QcIuImcJrej4Kim_KBtok33HXx77j6qjRYzllthadcgl1wiN7yubwo0oU",
    "statements-are-accurate":
      "sg1.XZPNCsIwEIRfZZlzAkkUqr159iJ4Ek_5ayuiKUlqX1-2h1rc8-7sxzBzx4nn-rno8422bSvV1vhis6XNUVrvp2wXGT9E_0xTXa0zTaMU6UJaKTruFQSSpmIOvPxv1dJOCIToudAFLbBhXd-COSHgNDlDbkfBURnSSLOm2XBWflng-2J7ixbdg2HfQXYp95FVvgdBOu",
  },
}
