/** An account behind `node:http`. This is an ordinary program, which also runs with `node server.ts`. */
import { createServer } from "node:http"
import { json } from "node:stream/consumers"

let balance = 0
const applied = new Set<unknown>()

createServer(async (request, response) => {
  try {
    const { amount } = (await json(request)) as { amount: number }
    const key = request.headers["idempotency-key"]
    const isRetry = process.env.DEDUPLICATE === "yes" && applied.has(key)
    if (!isRetry) balance += amount
    applied.add(key)
    response.end(JSON.stringify({ balance }))
  } catch {
    response.writeHead(400).end()
  }
}).listen(3000)
