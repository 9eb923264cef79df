/** A real Postgres server as a node. It is separate from the rest of the layer, because it starts processes. */
export { type PostgresOptions, postgres, statements } from "./node.ts"
