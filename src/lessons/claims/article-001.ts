/** Why architecture matters: lessons from a production outage. */
import { figure, violations } from "../measures.ts"
import { type Article, about, atLeast, exactly } from "./claim.ts"
import { sum } from "./sums.ts"

export const article: Article = {
  number: "001",
  title: "Why architecture matters",
  claims: [
    {
      at: "001:47",
      claims: "indexes take more of a write than the row does",
      measure: figure("pages written for an action", (pages) => `a row takes one page, and its indexes ${pages - 1}`),
      expects: atLeast(3),
      so: { scenario: "table/missing-index", design: { index: "every-column" } },
      but: { when: "only what is searched has one", scenario: "table/missing-index", design: { index: "searched" } },
      verdict: "imprecise",
    },
    {
      at: "001:51",
      claims: "whoever updates one row waits for the others: at 6 ms each, 167 a second",
      measure: figure("actions"),
      expects: about(167),
      so: { scenario: "projection/hot-counter" },
      verdict: "right",
    },
    {
      at: "001:67",
      claims: "a restart fixes an overload",
      measure: figure("late until"),
      expects: { says: "answered again within 10 s", isMet: (seconds) => seconds <= 40 },
      so: { scenario: "web/retry-storm", faults: "slow-cpu:db=3x@10s+10s,bounce:server@30s" },
      verdict: "wrong",
    },
    {
      at: "001:77",
      claims: "replicas that are behind lose writes when the primary fails",
      measure: figure("RPO"),
      expects: atLeast(1),
      so: { scenario: "replication/lost-write", faults: "crash:n1@3s" },
      verdict: "right",
    },
    {
      at: "001:96",
      claims: "read a range of the list, store it, trim it: nothing is lost",
      measure: figure("lost"),
      expects: exactly(0),
      so: { scenario: "list/trim-race" },
      verdict: "wrong",
    },
    {
      at: "001:96",
      claims: "and nothing is stored twice",
      measure: figure("stored again"),
      expects: exactly(0),
      so: { scenario: "list/trim-race" },
      verdict: "wrong",
    },
    {
      at: "001:99",
      claims: "a batch every five seconds keeps up with what comes",
      measure: figure("stored"),
      expects: about(1100),
      so: { scenario: "list/trim-race" },
      verdict: "wrong",
    },
    {
      at: "001:113",
      claims: "who only appends waits for no lock",
      measure: figure("longest queue for a row", (waiting) => `${waiting} wait for the longest`, 0),
      expects: exactly(0),
      so: { scenario: "projection/hot-counter", design: { count: "append" } },
      verdict: "right",
    },
    {
      at: "001:114",
      claims: "a queue in front absorbs whatever consumers cannot keep up with",
      measure: violations("depth-is-bounded"),
      expects: exactly(0),
      so: { scenario: "queue/uploads" },
      but: {
        when: "there is no limit to it",
        scenario: "queue/uploads",
        design: { full: "grow" },
        parameters: { depth: 500 },
      },
      verdict: "imprecise",
    },
    {
      at: "001:165",
      claims: "what serves 100 users collapses under 100,000",
      expects: atLeast(1),
      so: sum((100_000 * 0.1) / (1000 / 6), "times what one row can take, and 0.06 times with a hundred"),
      verdict: "right",
    },
    {
      at: "001:173",
      claims: "PostgreSQL is not for this, TimescaleDB is",
      because: "TimescaleDB is an extension of it",
    },
  ],
}
