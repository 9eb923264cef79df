/** Runs in which a flawed design violates more than its `breaks`. `npm run generate -- counterexamples row-locks` writes this file. */
import type { Counterexamples } from "#simulator/kit"

export const counterexamples: Counterexamples = {
  "locks=wait": {
    available:
      "sg1.i1ZyBAGjJGezLE8F5NyWWJaYmQPNakX55bo5-cnZxfDQMjKztDRSAGFDAwMlHaX8wjLTdHBYIQdLYjIoVZYWpxYVK1mZgCxW0lECGZGqpGOgU60ENhPkwMTMEqXaWAA3rb7",
    "calls-return":
      "sg1.3ZOxCsMwDER_5dDsgOxUdTJ26ycUSgYRQik1DdgJHUr_vShDcX6h4tDwtN2drnSyuSyhO99Qf9uoKZUmT8uan1at-dWkeXyUn2EhCiMIM1pmRGZ4b8uI7zcsiCyGxbAYFmumhwZoCz1ABXqERmgH7aGezXGPnUKt2ncdrfZrmXLZe_qnh8ERObIEJnLs3rRFYhHrfaHP8AUzlYb",
  },
}
