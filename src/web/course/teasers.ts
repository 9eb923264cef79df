/** The question under each built-in lesson on the index of a course, by the lesson's name. It names no node, so that it makes sense without the lesson. */
export const teasers: Readonly<Record<string, string>> = {
  invariants: "A test crashes a database server, and no write is lost. Does that show that the design is right?",
  shrinking: "A random test of a replicated database fails after many steps. Which few of them does the bug need?",
  "write-ahead-log": "A database loses power in the middle of a disk write. What is in its log after the restart?",
  "async-replication": "A database confirms your write, and then its primary crashes. Is the write still there?",
  "read-your-writes":
    "After each write, a client reads from the primary for 2 s. Is that enough to see its own writes?",
  "split-brain": "The network between 3 database servers fails. How many of them act as the primary?",
  "figure-8": "A write is stored on 2 of 3 servers, which is a majority. Can the next election still erase it?",
  "consistent-hashing": "You add a fourth server to a store with 3. How many of the keys have to move?",
  "hot-key": "One key gets 15 % of all requests. Does it help to double the number of servers?",
  "live-resharding": "Rows move to a new server while clients keep changing them. Can a write get lost on the way?",
  quorums: "A value has 3 copies. How many must a write and a read reach, so that the read sees the write?",
  "sloppy-quorums": "A store keeps accepting writes while its network is split. Do reads still see the latest one?",
  linearizability: "A client reads a new value. With R + W > N, can its next read return the old one?",
  "idempotency-keys": "A payment times out, so the customer pays again. How often is the card charged?",
  "duplicate-delivery":
    "A worker finishes a job, but the queue never gets its acknowledgement. Does the job run twice?",
  "in-sync-replicas":
    "A log in the style of Kafka waits for all in-sync replicas. Can it still lose a confirmed message?",
  projections: "A view counts the events of a log, and the network delivers some twice. What does the view show?",
  "change-data-capture": "A job copies all rows that are newer than the last one that it has seen. Can it miss a row?",
  "end-to-end": "An order passes through 5 systems in 3 regions. What do customers notice if one region fails?",
  "dns-failover": "A data centre loses power. How long does DNS keep sending users there?",
  "cache-aside": "One client fills a cache while another updates the database. Can the old value stay in the cache?",
  "pool-exhaustion": "The database slows down. What happens to the pages that never use it?",
  "retry-storm": "A database is slow for 10 s, and clients retry. Does the site recover when the database does?",
  backfill: "A job fills a new column while users keep changing the old one. How many rows end up wrong?",
}
