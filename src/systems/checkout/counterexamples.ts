/** Runs in which a flawed design violates more than its `breaks`. `npm run counterexamples -- checkout` writes this file. */
import type { Counterexamples } from "#kit"

export const counterexamples: Counterexamples = {
  "outbox=enqueue-then-write": {
    "row-and-event-agree":
      "sg1.bZPBCsIwEER_ZdlzA03EHvoBXqqXggcRkaZdmyImoU2NCP67bATtwcOelh2GtzNHvG3XRbWvq3rYwbJto4uisZ2gO9kgmn4klmgNtVc3hy82VUglIU2eg8xVonbwz8059he-YHRLVqmemGFHLTd6whJxYfbPejKDR7aNGWoFegWdhsk4D1FCVJybX0ZYys1BuweWSDY9XwRDVnwwvE5vA37N",
  },
  "outbox=write-then-enqueue": {
    "orders-settle":
      "sg1.TZNBC8IwDIX_Sgh4soWk22WCwx79A17ES7tCUVwH7Zwg_ndpQN01gffIy_vOaK21x_t4fZxaWNMmFGWdQymCm4_B39JcfoGZjonAtETARKgwsYS1zkVEUOEQfKU34w6x-v9x9Ub3OaZpz0SbA20bIlUrVme6d7Vgnag7BmfANTA4qEtYGBaDitQL01xcen4v1SWGUYdR_o7vywct6NP",
  },
  "payment=timeout-is-failure": {
    "statements-are-accurate":
      "sg1.TZNPC8IwDMW_SsjVFfpHJ-wgDjx4FbyJh7Tr2JijY22ZfnvppmOBHHLIS_jx3gPLVPf39XYpYZs2HyjYPsFmNFpGxsSRZhnTWNO5GFZ08ig4h31qBerAMcNB5uCV-NPbshposeNvXO_g_FgMRaXZycgz3ymepLQALUErqDT4xg0wCZgkZjxlgD7zaoGh7a2LgbWe1dS-4mgXj9c5Pr8eo6H",
  },
  "saga=fire-and-forget": {
    "orders-settle":
      "sg1.VZM5DsIwEEWvMvp1LDmmwelo0nEAFFF4i40QGNlGqbg7Ghcsc4Cv-ctbcOA7pfk2H-mXtk5RFTW01nFzKbhrfrZPYGqvpSalpCaJAZmr_U-lS2CAD47ZrZjgkikxgH_AADuSVWR35C3VlB-0jbQp3sG3Z_ZRTTSYsF5KEObuxZpLDA2v8xs-Oag",
    "statements-are-accurate":
      "sg1.XZM7C8JAEIT_yjJ1Du5OIZrO0lbsLOSeiYie3IP8fdkUMbj17uzHMHPDiefa7pd4pm3bSjU1vNhsYXIQxrmWzSLjpuCeqdXVOt33UpIqpKSk416iQ1JU9IGX_61a2okOPjgudMEAbFjXt2BOdLCKrCa7I2-pTOlDs6JZc1Z-WeD7YkaDAfHBsG8vYspjYJUvX3OU",
  },
}
