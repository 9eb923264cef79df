/** A proxy goes silent on a client's first connection, but would forward a second. Exits with 1 unless only the workaround reconnects. */
import { once } from "node:events"
import { connect, createServer } from "node:net"
import { setTimeout as sleep } from "node:timers/promises"

if (typeof WebSocket === "undefined") {
  console.error("This script needs Node 22 or newer, which has a WebSocket client.")
  process.exit(2)
}
const { serve } = await import("./router.js")
const { subscribe } = await import("./subscribe.js")

const server = serve({ port: 0, host: "127.0.0.1" })
await once(server, "listening")

const recovers = async (close) => {
  const links = []
  const proxy = createServer((near) => {
    const far = connect(server.address().port, "127.0.0.1")
    for (const socket of [near, far]) socket.on("error", () => {})
    near.pipe(far).pipe(near)
    links.push([near, far])
  }).listen(0, "127.0.0.1")
  await once(proxy, "listening")

  let received = 0
  const client = subscribe(`ws://127.0.0.1:${proxy.address().port}`, close, () => received++)
  while (received === 0) await sleep(100)
  for (const socket of links[0]) socket.unpipe()
  await sleep(1000)
  received = 0
  await sleep(29_000)
  const state = ["connecting", "open", "closing", "closed"][client.connection?.ws.readyState]
  console.log(`close=${close}, after 30 s: connections ${links.length}, socket ${state}, new numbers ${received}`)
  return received > 0
}

const [flawed, fixed] = await Promise.all([recovers("handshake"), recovers("immediate")])
process.exit(!flawed && fixed ? 0 : 1)
