import { Queue } from "bullmq"

export default ({ design }) => {
  const queue = new Queue("mail", { connection: { host: "db", keepAlive: 1000 } }).on("error", () => {})
  return {
    async send({ delay, failures }, id) {
      const jobId = design.ids === "given" ? id : undefined
      await queue.add(id, { failures }, { jobId, delay, attempts: 3, backoff: 100 })
      return id
    },
  }
}
