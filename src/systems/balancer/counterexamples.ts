/** Runs in which a flawed design violates more than its `breaks`. `npm run counterexamples -- balancer` writes this file. */
import type { Counterexamples } from "#kit"

export const counterexamples: Counterexamples = {
  "cart=last-write-wins": {
    "carts-are-consistent":
      "sg1.jVTBCsIwDP2VsKsU0g6nFwW_woPs0HURCtJBsk0Q_HfJ1uk8CBZC2zS0yct7vRQnHdfzYz8grNUWPPdiPJMJXZIoPSWlWONvPgXiN27O7RBBzS5WIlSISkEL3gFbYO17BrGEUK6x861WNgjxd9a__JrYPwf154sQEoldEnMU4pHYHSpUmW22U5pLTRaWlYM50OZZ9_MV0DbK09ktuZHTy6pD6c0EtrnHJMWzfgEN3vl",
  },
  "cart=local": {
    "carts-are-consistent":
      "sg1.pZPBCsMgDIZfJXieoJ1Dttv2Dj2NHtR6KAxdk3bPP9Iw6Q47TRCNBv_48-Wurjz6_jajgX23pYAL6YBZp1pooiUXRiyGRygpY_Pt7I2BjqcFPZMB78B6xwCKaUdIHP1wLoz8r5UyftfM8n9dDAe1K9fCZ9cBZXzxiawcE021EIyREWyIOXlM0JJk4e2JNWZ1ORmz6W_CrbGGNwFQR3",
  },
  "cart=sticky": {
    "carts-are-consistent":
      "sg1.i1ZyBIGobL8kD08F5NyWnFhUUqybWJSqm5yfV5xZXJKaB0piSYk5iXnJqUXwcDMyMjUwUABhI0MQMrQ0AyU-I1BwmSgkG1lCQ9AELcgSU0AeKi1OLUJ1LMheYiTgvihOLSpLLTJ0MDfTNipGcqGhAoxlpABVA6VB_OLizPy8YoWUJFCqgwgXQ6MFbJGVUnFJZnJ2pVJtLAAaWN0",
  },
  "health=probes": {
    "healthy-servers-are-kept":
      "sg1.i1ZyBIFQE1fj-EgF5NyWkZqYU5JRqVucWlSWWlSsm1iUqgtKw0o6SkmJOYl5yalF8LAzMjU3MFAwBhGGRgYGSjpKBcag4Es2Rg6kgsT0VCWw7aUlVhBjDXXtYIYZOliaGmgbmhro4JA2MsQvb2wMkUdyoKECjGWkANUBpUH84uLM_LxihZQkUMKDehMaMxDPg9xclJ-UWqxUGwsArXY-",
  },
}
