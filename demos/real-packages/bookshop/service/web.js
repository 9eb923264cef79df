/** The HTTP server. */
import express from "express"
import { findBook, setPrice } from "./books.js"
import { primary } from "./database.js"
import { findOrder, placeOrder } from "./orders.js"

const app = express().use(express.json())

const send = (response, found) => (found ? response.json(found) : response.sendStatus(404))

app.get("/books/:id", async ({ params }, response) => send(response, await findBook(params.id)))

app.patch("/books/:id", async ({ params, body }, response) => send(response, await setPrice(params.id, body.price)))

// The client chooses the id, so it can retry. The redirect carries the position that the order's page must wait for.
app.put("/orders/:id", async ({ params, body }, response) => {
  const after = await placeOrder(params.id, body.book)
  response
    .status(303)
    .location(`/orders/${encodeURIComponent(params.id)}?after=${after}`)
    .end()
})

app.get("/orders/:id", async ({ params, query }, response) =>
  send(response, await findOrder(params.id, query.after ?? "0/0")),
)

app.use((error, { method, path }, response, _next) => {
  console.error(`${method} ${path}: ${error.message}`)
  response.sendStatus(error.status ?? 503)
})

// The server listens only once the database responds. If this throws, the process is restarted.
await primary.query("SELECT 1")

const server = app.listen(3000)
process.on("SIGTERM", () => server.close(() => process.exit(0)))
