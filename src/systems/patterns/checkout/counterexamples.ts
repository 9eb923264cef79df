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
      "sg1.VZM5DkIhFEW38nJrSAAb-R0rsLExxoLpgzERA5hfuXcDhcNbwM27wznDjDtKczoY-qVtUtR4i71P3HyO_lae_ROY2muhSSmhSYChjGr_U5kSYAjRD3YbFvhsa4oYP4DBSXKK3I6Co5bLgzZJmxo7-PY8fDSbLBas1xq5vQe-lppix-vyBgnnST",
    "statements-are-accurate":
      "sg1.XZPNCsIwEIRfZZlzA0laqPbmU0jxlL-2IhpJUvP6sj3U4p53Zz-GmRsuPOOnXtuOjm3LxZTwZLOFSUEY59ZkNhm3BPeIa9mt030vJalMSko6dxINoqKsT7z8b9XWTjTwwXGhMwbgwLq_BXOigVVkNdmWvKW8xDdVRVVzVn5Z4PtsZoMB051hX15MMc2BVb4JRsq",
  },
}
