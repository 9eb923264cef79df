/** A real Redis or Valkey server as a node. It is separate from the rest of the layer, because it starts processes. */
export { type RedisOptions, redis } from "./node.ts"
