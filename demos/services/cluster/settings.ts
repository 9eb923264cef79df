/** The cluster's settings, which runners and clients share. They detect a dead runner after 6 s, instead of the default of 35 s. */
export const settings = {
  storage: "sql",
  // Reports can show JSON messages, but not the default binary format.
  serialization: "ndjson",
  shardingConfig: {
    shardsPerGroup: 6,
    shardLockExpiration: "6 seconds",
    shardLockRefreshInterval: "2 seconds",
    refreshAssignmentsInterval: "2 seconds",
    entityMessagePollInterval: "5 seconds",
  },
} as const
