/** The background process, which relays the outbox and charges the orders. */
import { setTimeout as sleep } from "node:timers/promises"
import { Worker } from "bullmq"
import { relayOutbox } from "./outbox.js"
import { chargeOrder } from "./payments.js"
import { connection, log } from "./queue.js"

// With BullMQ's defaults, the job of a crashed worker would wait for up to 60 s, and fail after the second crash.
const options = { connection, concurrency: 10, lockDuration: 2000, stalledInterval: 2000, maxStalledCount: 100 }
const worker = new Worker("charges", ({ data }) => chargeOrder(data.order), options)
worker.on("error", log).on("failed", (job, error) => console.error(`${job?.id}: ${error.message}`))
worker.on("ready", () => console.log("The worker waits for jobs."))

process.on("SIGTERM", () => worker.close().finally(() => process.exit(0)))

const poll = async () => {
  while (!worker.closing) {
    await relayOutbox().catch((error) => console.error(`Outbox: ${error.message}`))
    await sleep(500)
  }
}
void poll()
