import { setTimeout as sleep } from "node:timers/promises"
import { QueueEvents, Worker } from "bullmq"

export default ({ design, record }) => {
  const connection = { host: "db", keepAlive: 1000 }
  const work = async ({ name, data, attemptsMade }) => {
    await sleep(50)
    if (attemptsMade < data.failures) throw new Error("the mail server is busy")
    return name
  }
  // The default timeouts of 30 s are scaled down to the few seconds of a run.
  const worker = new Worker("mail", work, {
    connection,
    lockDuration: 1000,
    stalledInterval: 2000,
    maxStalledCount: 99,
  })
  worker.on("error", () => {}).on("completed", ({ name }) => record("completed", name))

  const hasTimeout = design.listener === "timeout"
  const events = new QueueEvents("mail", {
    // `blockingTimeout` covers only the reads of events. If Redis crashes during the handshake, TCP keepalive must detect that.
    connection: { ...connection, keepAlive: hasTimeout ? 1000 : 600_000 },
    blockingTimeout: hasTimeout ? 2000 : 0,
    lastEventId: "0",
  })
  events.on("error", () => {}).on("completed", ({ returnvalue }) => record("announced", returnvalue))
}
