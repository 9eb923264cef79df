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

  const events = new QueueEvents("mail", {
    connection: { ...connection, keepAlive: 600_000 },
    blockingTimeout: design.listener === "timeout" ? 2000 : 0,
    lastEventId: "0",
  })
  events.on("error", () => {}).on("completed", ({ returnvalue }) => record("announced", returnvalue))
}
