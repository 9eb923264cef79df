/** Runs in which a flawed design violates more than its `breaks`. `npm run generate -- counterexamples fleet` writes this file. */
import type { Counterexamples } from "#simulator/kit"

export const counterexamples: Counterexamples = {
  "contract=with-release": {
    "autoscaler-covers-the-backlog":
      "sg1.vVVNa90wEPwrwlc_w-5KK1s5GXoqgdBrKT0ojpLnxh_Cknrory_ys8JLSVtCoT7NYeXZGc2uvlR3H_3Y3C7feH4W19NmU1zDYCe3NcP63W2hiWfX3NvheVqfqlP1ODkXX9wzs5CzQNAaWSCRYoGt0UrtJhr8YKUJPzrnP18Zeu3gg5vtkiV6tw1uidUNmlf6J2dDFvFoxyl8KkV8rTP5ad1tGmf7lMODnclqS1xnO5zHxakeCTqTQk2ISBJTONJ6FOieGIxSbQo1a2bWKZy83eKYE3OTgttCfRmRdRvOLsTNxnWrj-NYABUgC1AFcAG6frDR3tvg6j2nvQLMX-6OjEakV9wvfx7wz9zvoKwPQdS3DCg7mUItFWsE_aszu3XAhlW2hg13gL_r76_2vLvFnkiSIuAUapSSiSCFU7ndo4QBdKtyCQERy_at_t42j_7BvCy3lwzQktz7Q8Wdulxefgou3XUMQAYgFwCYFuE_JgulYuSO9lizRi1TqE7VNZEoRAVQAbIAVQAXoEUhEjuR2GXkbZ5nNh5LaliXuNkh5n00xnNTJnp_iTwIj8KT8FJ4JTwLr4Vvhe-EN9XXnwQiLG",
    "machines-reach-desired-state":
      "sg1.bZPBCsJADER_Jey5hdZaRW_-gV5EEQ9xG-1Ct5UkPYn_LruwpUJzmtOQeZnczCHM5Xmi8xXm3-bRtq4nyZnQtnlD4piaXBSj17Mj0gnezkPloQz4PGwLCV0sYSyBw8GXiDF1hBKd0HVyJLbUq9nX88XHdzfE3M7jK7RhVfxDWfaIEU1mBrYtiTLqwCnPFGyVRJXEOok6iQ00qPhAIYglglGIxWRF9jF26JXRauDrtM3TMt_7Dwh5LP",
    "users-get-a-good-release":
      "sg1.bZPLCsIwEEV_Zci6gaa1iu78A92IIi7GdPqApJFkuhL_XVJJqdBZndUlc-bmLo5xrs2ZLjdY_rYxkA-yJZYoW-dq6ckQhpjTGCKexe0tlBZUVGdhl4fYQwWjAh-PvWZrkYS9CSfymgYWh2r56PFl3LRzb7GNTSjyfyHrGdN6IhPO644Ce2TnwaLu-oFUgiJBmWCToEqwhRoZnxgIpgL9hIgsz95Cu4E9ao5ue-5mNZ_HFwo77c",
  },
  "deploy=all-at-once": {
    "no-flapping":
      "sg1.ZZNNC8IwDIb_SujZgd1Wpx4FQT35dRORuGVz0o_R1oMH_7t0WD_w9kACyfuQHNhKLUVzmqV2N4fvb9MmqSV2XasbNmC1JPJvV1woyBQUIz7OIePpUAAvJulY9MoWVIlrtl_Ot3rz0ffjqyKFOgTqyJakPZvmxdfC_2Ux-ZEhCV1IVGMr3To29dHYgBlbXsh5i95YUFheWk08Qhohi5BHEBFGUKHHMzqC_njg5si6cJ9hsH9pr6iT5h7-TcoEfWJ0SexxfAIAqNv",
  },
  "rollout=everywhere": {
    "users-get-a-good-release":
      "sg1.VZPBCoNADER_ZcnZBe3WQr35B71K6SHVVIXVhSQipfTfy1q22JzeJWGYzFyhjtNYV6-r2bdtEWKxPalF24fQWSZPKPHOwxPpz7jzZNxkilxiAKNp_9bs1nD0ciFuaVaoyk0IZBC4HUiUUQObCdthnKlIcEjgEhwTlAlOpkPFOwqZ7dVf6ZDl2Qs4eB8WhQpitZ_rQEzwvn0A8nI9",
  },
}
