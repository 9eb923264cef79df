/** Runs a real Redis or Valkey server as a node of `defineNodeSystem`, in lockstep with the simulation. */
export { type RedisOptions, redis } from "#platform/redis"
