import { Redis } from "ioredis"

const countOnce = `-- Counts a call once.
if not redis.call('get', KEYS[1]) then redis.call('set', KEYS[1], redis.call('incr', 'count'), 'ex', 3600) end
return tonumber(redis.call('get', KEYS[1]))`

export default ({ design }) => {
  const redis = new Redis("redis://db").on("error", () => {})
  return { count: (_, id) => (design.increment === "plain" ? redis.incr("count") : redis.eval(countOnce, 1, id)) }
}
