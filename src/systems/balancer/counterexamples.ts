/** Runs in which a flawed design violates more than its `breaks`. `npm run counterexamples -- balancer` writes this file. */
import type { Counterexamples } from "#kit"

export const counterexamples: Counterexamples = {
  "cart=local": {
    "carts-are-consistent":
      "sg1.pZPBCsMgDIZfJXieoJ1Dttv2Dj2NHtR6KAxdk3bPP9Iw6Q47TRCNBv_48-Wurjz6_jajgX23pYAL6YBZp1pooiUXRiyGRygpY_Pt7I2BjqcFPZMB78B6xwCKaUdIHP1wLoz8r5UyftfM8n9dDAe1K9fCZ9cBZXzxiawcE021EIyREWyIOXlM0JJk4e2JNWZ1ORmz6W_CrbGGNwFQR3",
  },
  "cart=sticky": {
    "carts-are-consistent":
      "sg1.i1ZyBIGobL8kD08F5NyWnFhUUqybWJSqm5yfV5xZXJKaB0piSYk5iXnJqUXwcDMyMjUwUABhI0MQMrQ0AyU-I1BwmSgkG1lCQ9AELcgSU0AeKi1OLUJ1LMheYiTgvihOLSpLLTJ0MDfTNipGcqGhAoxlpABVA6VB_OLizPy8YoWUJFCqgwgXQ6MFbJGVUnFJZnJ2pVJtLAAaWN0",
  },
}
