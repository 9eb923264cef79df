import { Queue } from "bullmq"

export default ({ design }) => {
  const queue = new Queue("mail", { connection: { host: "db", keepAlive: 1000 } }).on("error", () => {})
  return {
    async send({ delay, failures }, id) {
      const name = id.replace("#", "mail")
      const jobId = design.ids === "given" ? name : undefined
      await queue.add(name, { failures }, { jobId, delay, attempts: 3, backoff: 100 })
      return name
    },
  }
}
