/** The BullMQ queue of the orders that must be charged. */
import { Queue } from "bullmq"

/** Without keep-alive probes, a worker would wait for 30 s on the connection to a server that has crashed. */
export const connection = { url: process.env.QUEUE_URL, keepAlive: 1000 }

export const log = (error) => console.error(`Queue: ${error.message}`)

const defaultJobOptions = { attempts: 100, backoff: 500, removeOnComplete: { age: 86_400 } }
export const charges = new Queue("charges", { connection, defaultJobOptions }).on("error", log)

/** It can be repeated, because BullMQ ignores a job whose id it has. */
export const enqueueCharge = (order) => charges.add("charge", { order }, { jobId: `order-${order}` })
