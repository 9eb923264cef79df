/** A tRPC client that sends a ping after 1 s of silence, and closes its socket if no pong follows within 1 s. */
import { createTRPCClient, createWSClient, wsLink } from "@trpc/client"

/** The workaround: a socket that reports its end as soon as it is closed, and that waits at most 2 s to open. */
class ImpatientWebSocket extends WebSocket {
  constructor(...args) {
    super(...args)
    // The keep-alive starts only when the socket is open, so nothing else limits the opening handshake.
    setTimeout(() => this.readyState === WebSocket.CONNECTING && this.close(), 2000)
    // Only the first `close` event gets through, because a later one would end the client's next connection.
    let hasEnded = false
    this.addEventListener("close", (event) => {
      if (hasEnded) event.stopImmediatePropagation()
      hasEnded = true
    })
  }

  close(...args) {
    super.close(...args)
    queueMicrotask(() => this.dispatchEvent(new Event("close")))
  }
}

export const subscribe = (url, close, onData) => {
  const client = createWSClient({
    url,
    WebSocket: close === "immediate" ? ImpatientWebSocket : WebSocket,
    retryDelayMs: () => 200,
    keepAlive: { enabled: true, intervalMs: 1000, pongTimeoutMs: 1000 },
  })
  createTRPCClient({ links: [wsLink({ client })] }).ticks.subscribe(undefined, { onData })
  return client
}
