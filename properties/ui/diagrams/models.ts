/** Small hand-written views and cards. */
import type { Card, CardSide, CardView, ChartView, LanesView, LogsView, RingView, SequenceView } from "#simulator/run"

const chart: ChartView = {
  kind: "chart",
  title: "requests per second",
  from: 0,
  to: 10,
  every: 1,
  max: 4500,
  layers: [
    { label: "succeed", tone: "ok", values: [1100, 1100, 1100, 600, 300, 0, 0, 0, 0, 0] },
    { label: "time out", tone: "bad", values: [0, 0, 0, 900, 2500, 4400, 4400, 4400, 4400, 4400] },
    { label: "probes", tone: "info", values: [10, 10, 0, 0, 0, 0, 0, 0, 0, 0] },
  ],
  bands: [{ from: 3, to: 6, label: "db is slow" }],
  pins: [
    { at: 3, step: 1 },
    { at: 7, step: 2 },
  ],
  limit: { value: 1600, label: "capacity" },
}

const lanes: LanesView = {
  kind: "lanes",
  title: "who holds the lease",
  from: 0,
  to: 4,
  lanes: [
    {
      name: "old primary",
      spans: [
        { from: 0, to: 1.5, label: "lease", tone: 0 },
        { from: 1.5, to: 3, label: "expired", tone: "bad", step: 1 },
      ],
    },
    {
      name: "n2",
      spans: [
        { from: 1.6, to: 1.8, label: "election", tone: "plain" },
        { from: 1.8, to: 4, label: "lease", tone: 3 },
        { from: 3, to: 4, label: "renewed", tone: "ok" },
      ],
    },
    { name: "reader", spans: [{ from: 2.5, to: 2.5, label: "stale read", tone: "bad", step: 2 }] },
  ],
  bands: [{ from: 1, to: 3, label: "partition" }],
}

const entry = (label: string, tone: number | "bad", isCommitted = true) => ({ label, tone, isCommitted })

const logs: LogsView = {
  kind: "logs",
  title: "logs at 2.2 s",
  first: 14,
  rows: [
    {
      name: "n1",
      role: "old primary",
      tone: "dim",
      entries: [entry("x=1", 0), entry("x=2", 0), entry("x=3", "bad")],
      isCutBelow: true,
      step: 1,
    },
    { name: "n2", role: "primary", tone: 3, entries: [entry("x=1", 0), entry("x=2", 0), entry("no-op", 3, false)] },
    { name: "n3", role: "follower", tone: "plain", entries: [entry("x=1", 0), null, entry("no-op", 3, false)] },
  ],
}

const owners = "11222000000000001111"

const ring: RingView = {
  kind: "ring",
  title: "keys by hash",
  owners: [
    { name: "s1", count: 11, step: 1 },
    { name: "s2", count: 6 },
    { name: "s3", count: 3 },
  ],
  ranges: Array.from(owners, Number),
  keys: Array.from(owners, (owner, nth) => ({ at: (nth + 0.5) / 20, owner: Number(owner), hasMoved: owner === "2" })),
}

const sequence: SequenceView = {
  kind: "sequence",
  actors: [
    { name: "b1", role: "broker" },
    { name: "w1", role: "worker 1" },
    { name: "w2", role: "worker 2" },
    { name: "db", role: "database" },
  ],
  rows: [
    { at: 1, from: 0, to: 1, label: "job 11", tone: 0 },
    { at: 1.03, from: 1, to: 3, label: "apply", tone: "plain" },
    { at: 1.033, from: 3, label: "applied", tone: "plain" },
    { at: 1.034, from: 1, to: 0, label: "ack", tone: "warn", isLost: true, step: 1 },
    { at: 1.646, from: 0, to: 2, label: "job 11, again", tone: 1, step: 2 },
    { at: 1.677, from: 2, to: 3, label: "apply", tone: "dim" },
    { at: 1.681, from: 3, label: "applied twice", tone: "bad", step: 3 },
  ],
  bands: [{ from: 1.011, to: 1.5, label: "the link to the broker is down" }],
}

export const views = { chart, lanes, logs, ring, sequence }

/** Returns a card that has these views on both sides. */
export const cardWith = (...shown: readonly CardView[]): Card & { readonly fix: CardSide } => ({
  scenario: "queue/duplicate-delivery",
  concept: "At-least-once delivery",
  hook: "the job that runs twice",
  decidedAt: 1,
  question: "An acknowledgement is lost. Does the job run again?",
  answer: "Yes, after 646 ms.",
  problem: {
    tone: "bad",
    heading: "Workers remember jobs in memory",
    setting: "dedupe=memory",
    views: shown,
    lines: [
      { label: "What", step: 1, text: "Worker 1 applies job 11, and its ack is lost." },
      { label: "", step: 2, text: "The broker times out and redelivers the job." },
      { label: "", step: 3, text: "Worker 2 has not seen it, and applies it too." },
      { label: "Why", text: "The broker cannot tell a lost ack from a lost job, so it must redeliver." },
    ],
  },
  fix: {
    tone: "ok",
    heading: "The database remembers jobs",
    setting: "dedupe=with-effect",
    views: shown,
    lines: [
      { label: "Fix", text: "Store the job's id in the same transaction as its effect." },
      { label: "Tried", mark: "fails", text: "dedupe=none still fails." },
      { label: "Read", text: "Helland, Idempotence Is Not a Medical Condition (2012)" },
    ],
  },
})
