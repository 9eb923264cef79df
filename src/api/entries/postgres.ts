/** Runs a real Postgres server as a node of `defineNodeSystem`, in lockstep with the simulation. */
export { type PostgresOptions, postgres, statements } from "#platform/postgres"
