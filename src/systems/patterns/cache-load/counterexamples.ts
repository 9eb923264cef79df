/** Runs in which a flawed design violates more than its `breaks`. `npm run generate -- counterexamples cache-load` writes this file. */
import type { Counterexamples } from "#simulator/kit"

export const counterexamples: Counterexamples = {
  "miss=each": {
    available:
      "sg1.hZMxC8IwEIX_ynFzA5e0onUTd6fiIg5pGkggGk1IrYP_XZKKdBGXO9723sd7J1x1h3TcP0fT7WC5NjlK6z5TU1IZzZyXwxeXqAUR8HyYaKYaWBNuG2DtkCww5a4TVugJfA2eE3iecf6gF1I0uAz7Ty9gtEQlEVY49FCM8vkJeOg-d6qouSlB35OOuT9rKoQuNkbcopbK4Ov8BglicU",
  },
  "overload=queue": {
    "recovers-after-faults":
      "sg1.i1bKzSz2SjQrrQwrLldAzm1Fqcn5ZalFxbqJaSWpRbppiaU5JcWg0EhMzkjVzclPTIEHnZGpoaGFgrGhoYWSjhIYRcPtACs3RMoIBtpmhhY6OCQNDU0MtQ3NzU2UdJRSkhQg8grlqUmgtAHmFUPDsbA0tRiUDiyNwT4FORXkJiUrJXB0wxK4p4tXeYW5c6lSLAA_maa",
  },
}
