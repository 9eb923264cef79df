/** Runs in which a flawed design violates more than its `breaks`. `npm run counterexamples -- cache-eviction` writes this file. */
import type { Counterexamples } from "#kit"

export const counterexamples: Counterexamples = {
  "pin=unbounded": {
    "hit-counts-are-plausible":
      "sg1.dVO7CsMwDPwVoTkG20qg7da9ZOtUOiSOaUyLI5y4mfrvRfRBMkQIIelAcIfugkeJ86zr0x2WbuvDpNyQ4zSqJnnFjyaP4eM817jeK_8MbqXgnrQGW0kptQYjndnJaL47LLC1FTBZYCJgKoGpkot_fSWXyrZpmEePCzYcIhZ4S0PmNc0VYLYAuwWQCPNjh4UWi4WIB8xRHrzzHb6ubwfZ8q",
    "scans-do-not-flush-the-cache":
      "sg1.dVPNCsIwDH6VkHML6bZO8eYLePEkssPsqh1IM9ZNT767RBA6dCHk7wuBfPCdcS92vB-CPUGutuTamHTHOvKkr_c5BT0Fr13rgtz6ZO0fvVuwaAsiMBKKGiyBkdYSVESwkdoQoUI2wAVwCVwBW-AaeCtHDfx4TvPQR1R4G3kelh8uALMGFGtAmQGXkZ_JYzYRJvDPRqPwSwQqEkX2EXc4R9FD5zt8NW8ikrI",
  },
}
