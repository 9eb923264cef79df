/** Runs in which a flawed design violates more than its `breaks`. `npm run generate -- counterexamples schema-migration` writes this file. */
import type { Counterexamples } from "#simulator/kit"

export const counterexamples: Counterexamples = {
  "migrate=backfill-first": {
    "every-release-works":
      "sg1.XZO9DoIwFEZfpblzmwABA44OMhjj_2Qcai3aABbvLVFjfHdTXKr7N5ycL2cPq9lmWz26UzmZs7A2n8JToG60JC3uFmsCDqQuupWiNWf81ZfkxBJi8ShKmYizIrsO-qZLt4iy9c5rTP-kdWiUxxp6HY7UPVqCcZEH8LfeunDl8T2Is6iZ7Qh4xF_wBfIxHKWqK9M0ojJIDt6HDw6VMm",
    "other-services-keep-working":
      "sg1.VZNBCsIwEEWvEmadQFqLlO604BEKIi6aOK2hqSkz1RbEu0vjJm5mM5v3H7wLNE1tarPUNj-LtLYw35EUI72cRVYD4qSWQIN79CCB7R3HVo2up3-NeZlpLfJ4tM5ExlHj4biebmu333QWwhapPOO8BwkxW6h2CfhEzmLykoBPCgxVGVdsHHMgFGFikFq-4cezNWFaO3TOe9U54hk-1y8Ukct",
    "prices-are-linearizable":
      "sg1.XZPBCgIhEEB_ReasoLbEsrcS-oSFiA5qWpKLi7PRQvTvoV2sy1zmMG8evBOMozLKPJWVR9LWNudgHTKdHfsLD-3NTZpN4Zp_FcpecE5kHZwLIrAq3O3Xw2X126KyI7ZrxZkQI1CoycKwaaDr_WZFwT1yQhj6-kHhWFJ2JM0IlNMXfHlKD0bbuw8xMh8yLvA-fwA-zK4",
  },
  "migrate=contract-first": {
    "other-services-keep-working":
      "sg1.VZNPC8IwDMW_SsnVFbIO6_S0uyeZeBEPW8m2sj8dbXUHv7zEIcxLDgnkhV_eu8PlXF6b_c2Wyolt2lzsyMtA_mUNBdkTzXJxvrdTCwkE09FYydG2_h-jyjWiUN-CR36vGxfdMcZsS6y2w8BDziqcMj7q5ypeRUV6yFNU6hl2GpEVuSvcHCDB5A2rMrvfuCn6ykTZWB_i6uxaweMDdJTJ",
    "prices-are-linearizable":
      "sg1.XZMxDsIwDEWvEnmOJYfA0JGBU6AOUWTAQ0jjhAEh7o5cloIP8G0__XeGow23Q0knt7VtUcncMSnjn3g937gkLHLVX4S7fSRyYSJyGOJTBDy0QJMxjFtc7VHXg1ZT7YnZgwWPquzq0sGTf8F3gRU81_vQlAdeRPuA9_wBUnsB",
  },
  "neighbour=table": {
    "prices-are-linearizable":
      "sg1.i1ZyBIEQzwBdx3QF5NxWUJSZnFqsm1iUqouW8YqTM1JzE3VzM9OLUIPQ0MLQwEDB2AxEmBoZKOkoJRkamoJC0Bg5sJIyc3KUdJTA2RTqHpCpJflFqQr5BcWgZACPZmOoOlD8GukoJSWWJGeARdNAhoAiH5zTlKyMDMA-zkvNTM9Iyi8tUrJSKgG7tzYWAAUhDs",
  },
}
