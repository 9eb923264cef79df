/** The parameters and design choices of the fleet system. */
import type { NodeContext } from "#kit"

export const parameters = {
  machines: { description: "Number of machines, including one spare for deploys", min: 2, max: 61, default: 6 },
  least: { description: "Minimum number of running servers", min: 1, max: 10 },
  demand: {
    description: "Request rate, in percent of the capacity of all machines but the spare",
    min: 0,
    max: 90,
    default: 40,
  },
  boot: { description: "Startup time of a server, in seconds", min: 5, max: 180 },
  look: { description: "Interval of the orchestrator's reconciliation loop, in seconds", min: 5, max: 10 },
} as const

export const designs = {
  orders: {
    description: "When does the orchestrator send a machine its desired state?",
    values: {
      repeated: "The orchestrator resends the desired state in every reconciliation loop.",
      once: {
        description: "The orchestrator sends the desired state once, when it changes.",
        breaks: ["machines-run-what-is-declared"],
      },
    },
  },
  deploy: {
    description: "How does a server stop?",
    values: {
      drain: "A server refuses new requests and finishes the open ones before it stops (draining).",
      "fixed-delay": {
        description: "A server refuses new requests and stops 1 s later, even if some are still open.",
        breaks: ["accepted-requests-are-answered"],
      },
      kill: {
        description: "A server stops immediately and drops its open requests.",
        breaks: ["accepted-requests-are-answered"],
      },
      "all-at-once": {
        description: "All servers with the old release drain and stop at the same time.",
        breaks: ["service-stays-up", "no-overload-during-deploys", "fleet-size-fits-the-load"],
      },
    },
  },
  surge: {
    description: "Which servers take the load of a server that is being replaced?",
    values: {
      "one-extra": "The orchestrator starts one extra server before it stops an old one.",
      none: {
        description: "The orchestrator starts no extra server, so the remaining ones take the load.",
        breaks: ["service-stays-up", "no-overload-during-deploys"],
      },
    },
  },
  rollout: {
    description: "Which servers get a new release first?",
    values: {
      canary:
        "One canary server gets the release first. Other servers get it if under 2 % of 1,000 canary requests fail.",
      everywhere: {
        description: "All servers get the release one after another, with no canary.",
        breaks: ["bad-releases-stop-at-the-canary"],
      },
    },
  },
  contract: {
    description: "When does a schema migration drop the columns of older releases?",
    values: {
      deferred: "The database drops old columns once no server can need them (expand and contract).",
      "with-release": {
        description: "The database drops old columns as soon as the rollout starts.",
        breaks: ["rollback-stays-possible"],
      },
    },
  },
  autoscale: {
    description: "Which servers does the autoscaler count as capacity?",
    values: {
      "count-booting": "The autoscaler counts both running and starting servers.",
      "running-only": {
        description: "The autoscaler counts only running servers, and ignores those that are starting.",
        breaks: ["fleet-size-fits-the-load", "no-flapping"],
      },
    },
  },
  measure: {
    description: "Which metrics does the autoscaler use?",
    values: {
      backlog: "The autoscaler uses the request rate and the queue's backlog.",
      requests: { description: "The autoscaler uses only the request rate.", breaks: ["backlogs-get-servers"] },
    },
  },
  heal: {
    description: "When does the orchestrator replace a server that fails its health check?",
    values: {
      "disruption-budget": "The orchestrator replaces at most 25 % of the servers at a time (a disruption budget).",
      unlimited: {
        description: "The orchestrator replaces every unhealthy server immediately.",
        breaks: ["most-servers-are-kept", "service-stays-up"],
      },
    },
  },
} as const

/** The configuration that a node receives. */
export type NodeSelf = NodeContext<keyof typeof parameters, typeof designs, "machine">
