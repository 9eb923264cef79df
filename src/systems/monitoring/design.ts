/** The design choices for metrics, logs, alerts and traces, and the invariants that each flawed value violates. */
export const designs = {
  aggregate: {
    description: "How does the dashboard combine the latencies of many servers into one p99?",
    values: {
      "histogram-merge": "The collector merges the servers' histograms and then computes the p99.",
      "mean-of-p99": {
        description: "The collector averages the p99 values of the servers.",
        breaks: ["percentiles-are-accurate"],
      },
    },
  },
  order: {
    description: "How does the collector order log lines?",
    values: {
      "logical-clock": "The collector sorts log lines by Lamport timestamp, which respects causality.",
      "wall-clock": {
        description: "The collector sorts log lines by each server's wall-clock time.",
        breaks: ["causes-come-first"],
      },
    },
  },
  alert: {
    description: "When does an alert fire?",
    values: {
      "for-duration": "An alert fires after a server has been unhealthy for 10 check intervals in a row.",
      "each-sample": {
        description: "An alert fires as soon as one check finds a server unhealthy.",
        breaks: ["no-false-alerts"],
      },
      daily: {
        description: "No alert ever fires, and an operator checks the dashboard once a day.",
        breaks: ["no-missed-alerts"],
        unspecified: { "no-false-alerts": "This design has no alerts that could be false." },
      },
    },
  },
  dropped: {
    description: "What happens to log lines that overflow a server's buffer?",
    values: {
      counted: "The collector reports how many log lines were dropped.",
      silent: { description: "Log lines are dropped silently.", breaks: ["dropped-lines-are-reported"] },
    },
  },
  sampling: {
    description: "How are traces sampled?",
    values: {
      head: "All servers make the same sampling decision from the request id (head sampling).",
      "per-service": {
        description: "Each server decides independently whether to sample a request.",
        breaks: ["traces-are-complete"],
      },
    },
  },
} as const

type Designs = typeof designs

/** The configuration that a node receives. */
export interface NodeSelf {
  readonly id: string
  readonly index: number
  readonly nodes: { readonly collector: readonly string[]; readonly server: readonly string[] }
  /** The servers of the run's other systems. */
  readonly others: readonly string[]
  readonly parameters: { readonly keeps: number; readonly sample: number; readonly interval: number }
  readonly design: { readonly [Choice in keyof Designs]: keyof Designs[Choice]["values"] }
}
