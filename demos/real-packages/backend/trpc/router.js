/** A tRPC server with one subscription, which sends the next number every 500 ms. */
import { initTRPC } from "@trpc/server"
import { applyWSSHandler } from "@trpc/server/adapters/ws"
import { WebSocketServer } from "ws"

const t = initTRPC.create()
const router = t.router({
  ticks: t.procedure.subscription(async function* ({ signal }) {
    for (let count = 1; !signal.aborted; count++) {
      yield count
      await new Promise((resolve) => setTimeout(resolve, 500))
    }
  }),
})

export const serve = (options) => {
  const wss = new WebSocketServer(options)
  applyWSSHandler({ wss, router })
  return wss
}
