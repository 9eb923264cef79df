/** Cache-aside with leases: a reader may fill a key only if no writer has invalidated it since the reader's miss. */
import { randomUUID } from "node:crypto"
import { Redis } from "ioredis"

const { CACHE_URL, FILLS } = process.env

const valueSeconds = 300
const leaseSeconds = 10

const log = (error) => console.error(`Cache: ${error.message}`)

// If ioredis sent a lease twice, the late copy could restore it after an invalidation.
const options = { autoResendUnfulfilledCommands: false, commandTimeout: 1000, keepAlive: 1000 }
const redis = new Redis(CACHE_URL, options).on("error", log)

const fillIfLeased = `-- fill if leased
if redis.call("GET", KEYS[2]) == ARGV[1] then return redis.call("SET", KEYS[1], ARGV[2], "EX", ARGV[3]) end`

/** Call it before reading the database. Returns the function that stores the result. */
const prepareFill = async (key) => {
  // Flaw 2: a slow reader stores an old value after a writer has invalidated the key.
  if (FILLS === "plain") return (json) => redis.set(key, json, "EX", valueSeconds)

  const lease = randomUUID()
  await redis.set(`lease:${key}`, lease, "EX", leaseSeconds)
  return (json) => redis.eval(fillIfLeased, 2, key, `lease:${key}`, lease, json, valueSeconds)
}

/** Returns the cached value, or else the result of `load`. It also works while the cache is down. */
export const cached = async (key, load) => {
  const hit = await redis.get(key).catch(log)
  if (hit) return JSON.parse(hit)
  const fill = hit === null ? await prepareFill(key).catch(log) : undefined
  const value = await load()
  await fill?.(JSON.stringify(value)).catch(log)
  return value
}

/** Removes a value, and revokes the lease of a reader that is loading it. */
export const invalidate = (key) => redis.del(key, `lease:${key}`)
