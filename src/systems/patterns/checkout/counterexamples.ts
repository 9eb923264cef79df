/** Runs in which a flawed design violates more than its `breaks`. `npm run generate -- counterexamples checkout` writes this file. */
import type { Counterexamples } from "#simulator/kit"

export const counterexamples: Counterexamples = {
  "outbox=enqueue-then-write": {
    "row-and-event-agree":
      "sg1.bZMxC8IwEIX_ynFzA03EDp3FRZeOIiJNczYiJqVJjQr-d7kI2sHhpuMej-_e2-N1u6w27co8XAPzto0-idYZQTdyUbT9SCzRWeoufopfbKqSSkKesgRZqkxtNzzXx9Sf-ILRzVnlemKBhjpudMAacWb2zzrY84BsGwvUCvQCjIZg_QBJQlKcm19GWMpPUfs71kguP19ES058MLwObw14Pn",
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
      "sg1.VZNJDgIhEEWvUvlrSGjcSO-8gnFnXDA1dExEAdMr726KhUMd4Kf-8M448J2Odn0U-qVtUNRki70P3HyO_lqe_ROY3htlSGtlSEGgcLX_qQwJCITomd2GGT7bmiL4Bwi4iZwmt6PgqOVyp22iTfMOvj2zj2aTxYxlrVHaW5BLqSl2vC5vzmfR",
    "statements-are-accurate":
      "sg1.XZPNCsIwEIRfZZlzAkkUanvrI3jVU_6aimgkSenry_ZQi3venf0YZu4Yea7jrTeJjm2rzbb4YrOlLVFa75diNxk_R__MS9utM12nFOlKWinqzwoCWVM1F17-t2prJwRC9FzoigE4sO5vwZwQcJqcIXei4KjO-UOrptVwVn5Z4Ptqk8WA6cGw7yCnXFJklS81ylp",
  },
}
