/** Runs in which a flawed design violates more than its `breaks`. `npm run generate -- counterexamples dynamo` writes this file. */
import type { Counterexamples } from "#simulator/kit"

export const counterexamples: Counterexamples = {
  "conflicts=last-write-wins": {
    linearizable:
      "sg1.i1ZyBIG0xHSn0GwFPLktpTIvMTcfHlqWZgYGCiBsYapgamKqYGppqqSjVGCoUGCkkA6KVGiIoYRSQWkJzBVKFUo6SmWZaL4kqCA9FYsCI5CPwFkzz8hW16jYwdDEVNuwGHvKMgaZlpyfl5aTmQxKR0o5icUluuAQ0i3PzCtWqo0FAAFibM",
  },
  "tombstones=grace-period": {
    "reads-are-fresh":
      "sg1.bVPNDoIwDH6VpVe3pIxqvPoMHomHySoskY0MRD347mb4B4Yeemr7_eRrAbtUJuDeb8X02xJip0xkdYrc1SDB3r1pwtewLCdEQamttdgQCsoJQUKbCatFRcm6l1d66lV76T9c4AYSBven1fKZf3yXZypeOJLNpBHhSmvE5YTlEvzY4xih6zxdWoKJZe0Gtm_cPjTHrg8-7UIVTcmq5eiChcfhCQJP2d",
  },
}
