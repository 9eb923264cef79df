/** Fixtures for specifications.test.ts and specifications.thorough.test.ts. */

export const folder = new URL("../", import.meta.url)

/** Each specification, a mutant from the mutants.txt of its system, and the start of the test that must catch it. */
export const specifications = [
  {
    file: "cluster.test.ts",
    system: "cluster",
    bug: "from DNS to the gateway: a customer ignores the record, and always uses us-east",
    caughtBy: "a customer sees every confirmed order once",
  },
  {
    file: "wal-replication.test.ts",
    system: "replication",
    bug: "a node acknowledges writes but never applies them",
    caughtBy: "every acknowledged write can be read after any one crash",
  },
  {
    file: "consistent-hashing.test.ts",
    system: "ring",
    bug: "a put stores an empty string",
    caughtBy: "every key keeps its latest value",
  },
  {
    file: "message-queue.test.ts",
    system: "queue",
    bug: "a broker dead-letters a message one attempt too early",
    caughtBy: "a poison message is dead-lettered",
  },
  {
    file: "cqrs-projection.test.ts",
    system: "projection",
    bug: "the application charges 1 euro for every item",
    caughtBy: "a query shows every item",
  },
  {
    file: "geodns-failover.test.ts",
    system: "geodns",
    bug: "DNS returns the farthest region",
    caughtBy: "a client is served by its nearest region",
  },
  {
    file: "leaderless-quorums.test.ts",
    system: "dynamo",
    bug: "a coordinator stores another value than the client has written",
    caughtBy: "with R . W > N",
  },
]
