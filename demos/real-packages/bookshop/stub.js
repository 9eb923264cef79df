/** A stub of the payment API. It makes one charge for each idempotency key, and for each request without one. */
import { createServer } from "node:http"
import { json } from "node:stream/consumers"

export default ({ record }) => {
  const charges = new Map()
  createServer(async (request, response) => {
    const payment = await json(request).catch(() => undefined)
    if (payment === undefined) return response.writeHead(400).end()
    const key = request.headers["idempotency-key"] ?? crypto.randomUUID()
    if (!charges.has(key)) {
      charges.set(key, { id: `ch_${charges.size + 1}` })
      record("charged", payment.order)
    }
    response.end(JSON.stringify(charges.get(key)))
  }).listen(443)
}
