/** The lessons of the chapter "Invariants and property-based testing". */
import { formatDuration, type RunResult } from "#run"
import { plural } from "#text"
import { Kind } from "#world"
import {
  type Chapter,
  invariantOf,
  type Lesson,
  type LessonMeasure,
  readMetric,
  recorded,
  violations,
} from "../lesson.ts"

const lostEvents = readMetric("lost", (events) => `${events} events are lost`)

/** Says whether f1 removed any events, and how long its slowest round took from the read to the removal. */
const whyNothingIsLost = (result: RunResult): string => {
  const commands = recorded<{ payload: { _tag: string } }>(result, "run", Kind.deliver)
  const [reads, trims] = ["LRANGE", "LTRIM"].map((tag) => commands.filter(({ payload }) => payload._tag === tag))
  const rounds = trims?.map(({ at }) => at - (reads?.findLast((read) => read.at < at)?.at ?? at)) ?? []
  if (rounds.length === 0) return "f1 never got as far as removing events"
  return `f1 completed ${plural(rounds.length, "round")}, in at most ${formatDuration(Math.max(...rounds))}, and no push arrived meanwhile`
}

export const invariants: Lesson = {
  name: "invariants",
  title: "Invariants: where is every event?",
  concepts: {
    invariant: "A rule that must hold at every moment of every run. Here: each event is in the list or in the table.",
    "fault injection": "A test causes crashes, pauses and network failures on purpose, to reach rare orders of steps.",
  },
  intro:
    "Every 50 ms, c1 pushes 5 events to the front of a list. Every 5 s, the job f1 reads the first 10 or so, stores them in a table on db, which takes 50 ms, and then removes the first 10 from the list.",
  scenario: "list/trim-race",
  invariant: "pushed-is-stored-or-queued",
  questions: [
    {
      prompt:
        "c1 pushes 1,100 events in 11 s, and no machine fails. How many end up neither in the list nor in the table?",
      at: "4.9s",
      measure: lostEvents,
      answers: [
        {
          text: "about 10",
          value: 10,
          because: "5 new events arrive at the front while f1 stores, and f1 removes them unread, in each of 2 rounds",
        },
        { text: "about 100", value: 100, rightIf: { parameters: { flush: 500 } }, because: "if f1 runs 10× as often" },
        {
          text: "none",
          value: 0,
          rightIf: { parameters: { insert: 0 } },
          because: "if f1 is so fast that, by luck, no push falls between its read and its removal",
        },
      ],
    },
  ],
  challenge: {
    goal: "f1 now stores so fast that no event is lost. Use fault injection to show that the bug is still there.",
    on: { parameters: { insert: 0 } },
    moments: {
      "4.95s": "f1 reads the list at 5 s, and then stores the events on db.",
      "5.1s": "c1 still pushes 5 events every 50 ms.",
    },
    until: "5.5s",
    reaches: [lostEvents, 1],
    whyMissed: whyNothingIsLost,
    control: { when: "if f1 removes events by value", design: { flush: "processing-list" } },
    par: "pause:db@5000+10",
    hints: [
      "f1 reads the list at 5 s and at 10 s. Delay it before it removes the events.",
      "Freeze db between 4.8 s and 4.99 s, and resume it between 5.05 s and 5.3 s.",
    ],
  },
  requirements: [
    {
      text: "Each event is always in a list or in the table, and is stored at most once.",
      invariant: "pushed-is-stored-or-queued",
    },
  ],
  repairs: [
    { text: "store 10× faster, so that f1 is done before the next push", parameters: { insert: 5 } },
    { text: "read and remove up to 1,000 events, so that the list is emptied", parameters: { batch: 1000 } },
    { text: "move events to f1's own list, and remove them once stored", design: { flush: "processing-list" } },
  ],
  trials: [{ text: "db pauses for 100 ms while f1 stores", faults: "pause:db@5s+100" }],
  rule: "State what must always hold as an invariant, and check it under fault injection, because a run without faults can pass by luck.",
  example:
    "Amazon checks ShardStore, a storage node of S3, with random operations and injected crashes. This and related checks kept 16 bugs out of production.",
  read: "Bornholt et al., Using Lightweight Formal Methods to Validate a Key-Value Storage Node in Amazon S3 (2021)",
  file: "src/systems/list/invariants.ts",
  notes: [
    "The job has 3 steps: read, store, remove. Ask who would approve it in a review.",
    "No request fails and no error is logged. Only the invariant notices the loss.",
    "A faster job makes the bug rarer. A short delay brings it back.",
    "A property-based test chooses such faults at random: that is `snowglobe shake`.",
  ],
}

/** The scripted operations of `balancer/lost-cart-update`, by their ids. */
const steps = {
  a1: "0.5 s: c1 adds to cart 1",
  a2: "1 s: c2 adds to cart 2",
  a3: "2 s: c1 adds to cart 1",
  a4: "2 s: c2 adds to cart 2",
  c5: "2.5 s: c1 views cart 1",
  a6: "3 s: c1 adds to cart 1",
  a7: "3 s: c2 adds to cart 1",
  c8: "4 s: c1 views cart 1",
}

const allSteps = Object.keys(steps)
const oneTab = ["a1", "a3", "c5", "a6", "c8"]
const twoTabs = ["a6", "a7", "c8"]
const restart = "crash:server1@3500+100,crash:server2@3500+100"

/** Measures 1 if the test finds a missing item. */
const testFails: LessonMeasure = (result) => {
  const { value } = violations("cart-changes-are-kept")(result)
  return { value, text: value === 1 ? "the test finds an item missing" : "the test passes" }
}

export const shrinking: Lesson = {
  name: "shrinking",
  title: "Shrinking: which steps does a bug need?",
  concepts: {
    "property-based test": "A test that generates many random sequences of steps, and checks an invariant in each.",
    counterexample: "A sequence of steps and faults that violates an invariant.",
    shrinking: "Removing steps from a counterexample for as long as it still fails, so that only the cause remains.",
  },
  intro:
    "The browser tabs c1 and c2 add items to shopping carts. A server reads the cart from a store, adds the item, and saves the whole cart. The invariant: a cart shows every item that was added.",
  scenario: "balancer/lost-cart-update",
  invariant: "cart-changes-are-kept",
  questions: [
    {
      prompt:
        "At 2 s, the tabs add to different carts at once, and at 3 s both add to cart 1. A test views cart 1 at 2.5 s and at 4 s. When does it fail?",
      at: "1.9s",
      measure: (result) => {
        const { violation } = invariantOf(result, "cart-changes-are-kept")
        return { ...testFails(result), value: violation === undefined ? 0 : violation.at / 1_000_000 }
      },
      answers: [
        {
          text: "at 2.5 s",
          value: 2.5,
          rightIf: { design: { cart: "sticky" }, faults: "crash:server1@2200+1,crash:server2@2200+1" },
          because: "if the carts are only in the servers' memory, and the servers restart",
        },
        {
          text: "at 4 s",
          value: 4,
          because: "at 3 s, both tabs read the same cart, and the later save erases the other tab's item",
        },
        {
          text: "never",
          value: 0,
          rightIf: { operations: oneTab },
          because: "if the test uses only 1 tab, which hides the bug",
        },
      ],
    },
  ],
  challenge: {
    goal: "These 8 steps are a counterexample. Shrink it: choose the fewest steps that still fail.",
    on: {},
    pieces: Object.values(steps),
    runFor: (chosen) => ({ operations: allSteps.filter((_, nth) => chosen.includes(nth)) }),
    evaluate: (_, result) => testFails(result),
    par: "fgh",
    hints: [
      "Which 2 steps change the same cart at the same time?",
      "The test notices the loss only if it views the cart.",
    ],
  },
  requirements: [{ text: "A cart shows every item that was added.", invariant: "cart-changes-are-kept" }],
  repairsAreTests: true,
  repairs: [
    {
      text: "1 tab adds 3 items in turn, the servers restart, and it views the cart",
      operations: oneTab,
      faults: restart,
    },
    { text: "2 tabs add at once, the servers restart, and 1 views the cart", operations: twoTabs, faults: restart },
    { text: "all 8 steps, with 2 tabs and 2 carts, and without faults", operations: allSteps },
  ],
  trials: [
    { text: "a save can overwrite a concurrent save", design: { cart: "last-write-wins" } },
    { text: "a cart is only in the memory of 1 server", design: { cart: "sticky" } },
  ],
  rule: "A property-based test needs concurrency and faults to find a counterexample, and shrinking reduces that to the steps that matter.",
  example:
    "A random test of Amazon S3's storage node failed after 61 operations with 9 crashes. Automatic shrinking left 6 operations with 1 crash.",
  read: "Zeller and Hildebrandt, Simplifying and Isolating Failure-Inducing Input (2002)",
  file: "src/explore/shrink/shrink.ts",
  notes: [
    "Ask who has a test with 2 concurrent users.",
    "Only 2 of the 6 additions race.",
    "Shrink as a tool does: drop a step, run again, and keep the result if it still fails.",
    "A longer test is not a stronger one: 3 steps and a restart find both bugs.",
  ],
}

export const testingChapter: Chapter = {
  title: "Invariants and property-based testing",
  lessons: [invariants, shrinking],
  book: "chapter 1",
}
