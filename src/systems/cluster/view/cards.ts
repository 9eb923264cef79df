/** The explanation cards of the cluster's scenarios. Times are in seconds. */
import { facts, plural, responses } from "#simulator/kit"
import {
  type CardSpec,
  chart,
  firstFaultOf,
  type LayerSpec,
  lanes,
  mark,
  prose,
  type Recording,
  required,
  sequence,
} from "#simulator/run"
import { GeoDns } from "#systems/geodns"
import { Cqrs } from "#systems/projection"
import { Queue, StateChanged } from "#systems/queue"
import { Elected } from "#systems/replication"
import { Ring } from "#systems/ring"
import { cityAt, maxDeliveries, regionAt, regionOf } from "../algorithm/config.ts"
import { Calls } from "../algorithm/messages.ts"
import { confirmations, savedPages, viewResets } from "../invariants/ledger.ts"

const kleppmann = "Kleppmann, Designing Data-Intensive Applications (2017)"

/** The region that is nearest to a customer such as c4. */
const regionOfCustomer = (customer: string): string => regionAt(Number(customer.slice(1)) - 1)

/** The duration of the slowest order and of the median one, in milliseconds. */
const latenciesOf = (run: Recording) => {
  const all = run
    .operations(Calls, "order")
    .map(({ millis }) => millis)
    .sort((a, b) => a - b)
  return { slowest: required(all.at(-1), "order"), median: required(all[all.length >> 1], "order") }
}

const failedCalls = (run: Recording): number =>
  run.operations(Calls, "order", "look").filter(({ outcome }) => outcome._tag !== "ok").length

const orderLatency = (run: Recording): LayerSpec => ({
  label: "slowest order",
  tone: "info",
  peak: run.operations(Calls, "order").map(({ to, millis }) => ({ at: to, value: millis })),
})

/** The confirmed orders over time: those that a view has, and those that it lacks. */
const ordersIn = (run: Recording, view: string): readonly LayerSpec[] => {
  const confirmed = run.events(confirmations)
  const [pages, resets] = [run.events(savedPages), run.events(viewResets)]
  const count = (isPresent: boolean) => (time: number) => {
    const since = resets.findLast(({ node, at }) => node === view && at <= time)?.at ?? 0
    const saved = new Set(
      pages.flatMap(({ node, at, value }) => (node === view && at >= since && at <= time ? value.added : [])),
    )
    return confirmed.filter(({ at, value }) => at <= time && saved.has(value) === isPresent).length
  }
  return [
    { label: "in the view", tone: "ok", level: count(true) },
    { label: "missing", tone: "bad", level: count(false) },
  ]
}

const markedDown = facts(GeoDns.StatusChanged).filter(({ status }) => status === "down")

/** When the slowest order of a run is confirmed. */
const resumedAt = (run: Recording): number =>
  required(run.operations(Calls, "order").toSorted((a, b) => b.millis - a.millis)[0], "order").to

export const regionLost: CardSpec = {
  concept: "Regional failover",
  hook: "five tiers fail over at once",
  headings: ["DNS records last 1 s", "DNS records last 0.2 s"],
  change: "ttl=200",
  views: (run) => {
    const frame = { to: run.recoveryAt, bands: run.bands("us-east is down") }
    const pins = { 1: run.first(markedDown).at, 2: resumedAt(run), 3: firstFaultOf(run).to + 1 }
    return [
      chart({ title: "time to confirm an order, in ms", ...frame, every: 0.5, pins }, orderLatency(run)),
      chart({ title: "confirmed orders, and the view of us-east", ...frame }, ...ordersIn(run, "p1")),
    ]
  },
  text: (run, short) => {
    const queries = (each: Recording) => each.events(responses(GeoDns.NameServerRpcs, "query")).length
    return {
      answer: prose`No. All ${run.events(confirmations).length} confirmed orders reach all 3 views.`,
      steps: [
        prose`DNS marks us-east as down after ${run.first(markedDown).at - firstFaultOf(run).from} s.`,
        prose`Without us-east, retries succeed within ${latenciesOf(run).slowest / 1000} s.`,
        "us-east is back, with a backlog for its view.",
      ],
      why: "Every log has a replica in each region, so any 2 regions are a quorum with all confirmed orders.",
      fix: prose`A shorter TTL moves customers sooner. The slowest order takes ${latenciesOf(short).slowest / 1000} s.`,
      price: prose`The name servers get ${queries(short)} queries instead of ${queries(run)}.`,
    }
  },
  read: `${kleppmann}, chapters 5 and 9`,
}

/** The first confirmed order that the next primary of its shard lacks, with the old primary and that election. */
const lossOf = (run: Recording) => {
  const rows = run.events(facts(Ring.Stored))
  const elections = run.events(facts(Elected))
  const losses = run.events(confirmations).flatMap(({ value: id, node: customer, at }) => {
    const copies = rows.filter(({ value }) => value.key === id)
    const { node: primary, at: storedAt } = required(copies[0], `row of ${id}`)
    const election = elections.find((each) => each.at > storedAt && Ring.shardOf(each.node) === Ring.shardOf(primary))
    return election === undefined || copies.some(({ node }) => node === election.node)
      ? []
      : { id, customer, at, primary, election }
  })
  return { ...required(losses[0], "lost order"), count: losses.length }
}

export const lostOrder: CardSpec = {
  concept: "Asynchronous replication",
  hook: "confirmed, and then lost",
  headings: ["Confirm after 1 disk", "Confirm after 2 of 3 regions"],
  prefer: "ack=quorum",
  views: (run, { problem }) => {
    const { id, customer, primary, election } = lossOf(problem)
    const actors = { [customer]: "customer", [primary]: "old primary", [election.node]: "new primary" }
    const isLost = !run.events(facts(Ring.Stored)).some(({ node, value }) => node === election.node && value.key === id)
    return [
      sequence(
        run,
        {
          actors,
          from: firstFaultOf(run).from - 1,
          to: firstFaultOf(run).from + 3,
          bands: run.bands(({ target }) => `${target} is down`),
        },
        facts(Ring.Stored).map(({ key, version }) => (key === id && version.lsn === 1 ? `commits ${id}` : undefined)),
        confirmations.map((each) => (each === id ? mark(`${id} confirmed`, "ok", 1) : undefined)),
        facts(Elected).map(() => (isLost ? mark(`elected, no ${id}`, "bad", 2) : "is elected")),
      ),
    ]
  },
  text: (run, fix) => {
    const { id, customer, at, primary, election, count } = lossOf(run)
    const page = run.operations(Calls, "look").find(({ client, from }) => client === customer && from > at)
    const violation = run.result.invariants.find(({ name }) => name === "confirmed-orders-survive")?.violation
    const onPage =
      page === undefined || page.outcome._tag === "ok"
        ? ""
        : prose` The next page of ${customer} waits ${page.millis / 1000} s for ${id}, and then fails.`
    return {
      answer: `The cluster loses ${plural(count, "confirmed order")}.`,
      steps: [
        `${id} is confirmed, but only ${regionOf(primary)} has logged it.`,
        `${regionOf(election.node)} takes over the shard without ${id}.`,
      ],
      // The order is lost only once a majority follows the new primary.
      times: { 1: firstFaultOf(run).from, 2: violation === undefined ? election.at : violation.at / 1_000_000 },
      why: `The log entry was only in the lost region, and the customer does not retry.${onPage}`,
      fix: "Confirm an order only when a quorum (2 of 3 regions) has it. Until then, the customer retries.",
      // The board compares only the orders before the fault, so its medians differ.
      price: prose`Over the whole run, the median order takes ${latenciesOf(fix).median} ms instead of ${latenciesOf(run).median} ms.`,
    }
  },
  read: `${kleppmann}, chapter 5`,
}

const stepAt = (run: Recording, name: string): number =>
  run.first(facts(Ring.Published).filter(({ step, map }) => step === name && map.epoch > 1)).at
const reshardingTime = (run: Recording): number => stepAt(run, "settled") - stepAt(run, "announcing")

export const shardJoins: CardSpec = {
  concept: "Live resharding",
  hook: "a shard joins, and orders continue",
  headings: ["Copy quickly", "Copy slowly"],
  change: "pace=200",
  views: (run) => {
    const [start, cutover, end] = [stepAt(run, "announcing"), stepAt(run, "opening"), stepAt(run, "settled")]
    const frame = { from: 2, to: run.recoveryAt }
    return [
      lanes(
        { title: "the keys that move to s3", ...frame },
        {
          "s1, s2": [
            { from: 0, to: start, label: mark("own them", "ok") },
            { from: start, to: cutover, label: mark("copy", "info", 1) },
            { from: end, label: mark("deleted", "dim", 3) },
          ],
          s3: [{ from: cutover, to: run.end, label: mark("owns them", "ok", 2) }],
        },
      ),
      chart({ title: "time to confirm an order, in ms", ...frame, every: 0.25 }, orderLatency(run)),
    ]
  },
  text: (run, slow) => ({
    answer: prose`No. ${failedCalls(run)} calls fail, and the slowest order takes ${latenciesOf(run).slowest} ms.`,
    steps: [
      prose`s1 and s2 start to copy ${new Set(run.events(facts(Ring.Moved)).flatMap(({ value }) => value.keys)).size} orders to s3.`,
      "At the cutover, s3 becomes their owner.",
      "s1 and s2 have deleted their copies.",
    ],
    why: "An order's row is also its outbox entry, so the duty to publish it moves with the row.",
    fix: "Pause between the batches of the copy, which leaves more capacity for customers.",
    price: prose`The resharding takes ${reshardingTime(slow)} s instead of ${reshardingTime(run)} s.`,
  }),
  read: `${kleppmann}, chapter 6`,
}

const rebuildOf = (run: Recording) => {
  const [from, to] = [run.first(facts(Cqrs.Lost)).at, run.first(facts(Cqrs.CaughtUp)).at]
  const sizes = run
    .events(responses(Ring.ShardRpcs, "range"))
    .map(({ value }) => (value.isOk ? value.response.length : 0))
  return { from, to, seconds: to - from, largest: Math.max(...sizes) }
}

export const viewRebuilt: CardSpec = {
  concept: "Backfill",
  hook: "a read model is derived data",
  headings: ["Scan in small batches", "Scan in large batches"],
  change: "batch=50",
  views: (run) => {
    const { from, to } = rebuildOf(run)
    const frame = {
      title: "confirmed orders",
      from: 2,
      to: run.recoveryAt,
      bands: run.bands("no disk"),
      pins: { 1: from, 2: (from + to) / 2, 3: to },
    }
    return [chart(frame, ...ordersIn(run, "p1"))]
  },
  text: (run, large) => ({
    answer: prose`No. p1 is rebuilt in ${rebuildOf(run).seconds} s, and ${failedCalls(run)} calls fail.`,
    steps: [
      "us-east has no view, so others serve pages.",
      "us-east scans the shards to rebuild its view.",
      "The scan has ended, and us-east serves again.",
    ],
    why: "The shards have every order. The inbox drops an order that both the scan and the queue deliver.",
    fix: prose`Larger batches need fewer round trips, so the rebuild takes ${rebuildOf(large).seconds} s.`,
    price: prose`A shard returns up to ${rebuildOf(large).largest} orders at once instead of ${rebuildOf(run).largest}.`,
  }),
  read: `${kleppmann}, chapter 12`,
}

/** The first order that a view shows, and that the new owner of its key lacks at the cutover. */
const phantomOf = (run: Recording) => {
  const rows = run.events(facts(Ring.Stored)).filter(({ at }) => at <= stepAt(run, "opening"))
  const { after } = run.last(facts(Ring.Published)).value.map
  const ownerOf = (id: string) => Ring.placementOf("ring", after.shards, after.without).owner(id)
  const { value, node } = required(
    rows.find(
      ({ value: { key } }) => !rows.some((each) => each.value.key === key && Ring.shardOf(each.node) === ownerOf(key)),
    ),
    "discarded order",
  )
  const shown = run.first(savedPages.filter(({ added }) => added === value.key))
  return { id: value.key, donor: node, owner: ownerOf(value.key), view: shown.node }
}

export const phantomOrder: CardSpec = {
  concept: "Change data capture",
  hook: "committed is not yet final",
  headings: ["Publish each commit", "Publish after the handover"],
  prefer: "publish=outbox",
  views: (run, { problem, isFix }) => {
    const { id, donor, owner, view } = phantomOf(problem)
    const storedAt = (shard: string) =>
      run.events(facts(Ring.Stored)).find(({ node, value }) => value.key === id && Ring.shardOf(node) === shard)?.at ??
      run.end
    const shownAt = run.first(savedPages.filter(({ added }, { node }) => added === id && node === view)).at
    const [cutover, middle] = [stepAt(run, "opening"), stepAt(problem, "opening")]
    return [
      lanes(
        { title: `where the order ${id} is`, from: middle - 0.3, to: middle + 0.7 },
        {
          "old shard": [{ from: storedAt(Ring.shardOf(donor)), to: cutover, label: mark("has it", "info", 1) }],
          "new shard": [
            { from: cutover, to: storedAt(owner), label: mark("lacks it", isFix ? "dim" : "bad", 3) },
            { from: storedAt(owner), to: run.end, label: mark("has the retry", "ok") },
          ],
          view: [{ from: shownAt, to: run.end, label: mark("shows it", isFix ? "ok" : "warn", 2) }],
        },
      ),
    ]
  },
  text: (run, fix) => {
    const { id, donor, owner, view } = phantomOf(run)
    const shownAt = (each: Recording) => each.first(savedPages.filter(({ added }) => added === id)).at
    return {
      answer: `No. The views show ${id}, which the cutover discards.`,
      steps: [
        `${Ring.shardOf(donor)} commits ${id}, but cannot forward it.`,
        `${Ring.shardOf(donor)} has published ${id}, and ${regionOf(view)} shows it.`,
        `${owner} takes over the key without ${id}.`,
      ],
      why: `The ring may discard an unconfirmed write. Only the customer's retry stores ${id} again.`,
      fix: "Publish an order only after the new owner of its key has it too.",
      price: prose`${id} appears in the views ${1000 * (shownAt(fix) - shownAt(run))} ms later.`,
    }
  },
  read: "Das et al., All Aboard the Databus! (2012)",
}

const deadLetters = facts(StateChanged).filter(({ to }) => to === "dead")

export const deadLetter: CardSpec = {
  concept: "Dead-letter queue",
  hook: "a permanent hole in a view",
  headings: [`Give up after ${maxDeliveries} attempts`, "Retry forever"],
  prefer: "retry=forever",
  views: (run, { problem }) => {
    const { at, value } = problem.first(deadLetters)
    const frame = {
      title: "confirmed orders",
      to: problem.end,
      bands: run.bands("deliveries are lost"),
      pins: { 1: at, 2: firstFaultOf(run).to + 2 },
    }
    return [chart(frame, ...ordersIn(run, value.group))]
  },
  text: (run) => {
    const { id, group } = run.first(deadLetters).value
    return {
      answer: `No. ${group} lacks ${plural(new Set(run.events(deadLetters).map(({ value }) => value.id)).size, "order")} forever.`,
      steps: [
        `After ${maxDeliveries} tries for ${regionOf(group)}, ${id} is a dead letter.`,
        `The link works again, but ${regionOf(group)} never gets ${id}.`,
      ],
      why: "The broker cannot distinguish a poison message from a lost delivery, and a view needs every order.",
      fix: "Retry until the view acknowledges the order.",
      price: "A poison message is retried forever, so the consumer must set it aside itself.",
    }
  },
  read: "Hohpe and Woolf, Enterprise Integration Patterns (2003)",
}

const pagesOf = (run: Recording) => run.operations(Calls, "look")
type Page = ReturnType<typeof pagesOf>[number]

/** Whether a page has loaded, but lacks the latest confirmed order of its customer. */
const isStale = (run: Recording, { client, from, outcome }: Page): boolean => {
  const placed = run.events(confirmations).filter(({ node, at }) => node === client && at <= from)
  return outcome._tag === "ok" && outcome.value.count < placed.length
}

/** A lane for each customer, with the outcome of each page that is opened before the fault ends. The first failure is step 2. */
const pageLanes = (run: Recording) => {
  const pages = pagesOf(run).filter(({ from }) => from < firstFaultOf(run).to)
  const firstFailed = pages.find(({ outcome }) => outcome._tag !== "ok")
  const spansOfPage = (page: Page) => {
    const { from, to, outcome } = page
    if (outcome._tag === "ok")
      return [{ from: to, label: isStale(run, page) ? mark("lacks an order", "bad") : mark("loads", "ok") }]
    return [
      { from, to, label: mark("page waits", "warn") },
      { from: to, label: mark("fails", "bad", page === firstFailed ? 2 : undefined) },
    ]
  }
  const customers = [...new Set(pages.map(({ client }) => client))].sort()
  return Object.fromEntries(
    customers.map((name) => [name, pages.filter(({ client }) => client === name).flatMap(spansOfPage)]),
  )
}

/** The time from the first order that the queue rejects to the last one. */
const fullQueueOf = (run: Recording) => {
  const times = run.events(facts(Queue.Rejected)).map(({ at }) => at)
  if (times.length === 0) return [{ from: 0, to: run.end, label: "accepts orders" }]
  const [from, to] = [Math.min(...times), Math.max(...times)]
  return [
    { from: 0, to: from, label: "accepts orders" },
    { from, to, label: mark("full: views stall", "warn", 1) },
  ]
}

export const boundedQueue: CardSpec = {
  concept: "Backpressure",
  hook: "one lost region stops all views",
  headings: ["Reject when any queue is full", "Let the backlog grow"],
  prefer: "full=grow",
  views: (run, { problem }) => {
    const frame = { to: problem.end, bands: run.bands("eu-west is down") }
    return [
      lanes(
        { ...frame, title: "the queue, and the pages of each customer" },
        { queue: fullQueueOf(run), ...pageLanes(run) },
      ),
      chart({ ...frame, title: "confirmed orders, and a healthy view" }, ...ordersIn(run, "p1")),
    ]
  },
  text: (run, fix) => ({
    answer: prose`The healthy views stop too, and ${failedCalls(run)} pages fail.`,
    steps: [
      prose`The queue is full, with ${run.parameter("depth")} orders for eu-west.`,
      "us-east and us-west lack the new orders, so a page fails.",
    ],
    why: "Every view must get every order, so the slowest consumer sets the pace of all.",
    fix: "Keep the backlog of a lost region, however long it gets.",
    price: prose`The brokers hold ${Math.max(...fix.events(facts(StateChanged)).map(({ value }) => value.counts[0] ?? 0))} orders for eu-west, and more in a longer outage.`,
  }),
  read: `${kleppmann}, chapter 11`,
}

/** The calls of one type that began while the run's fault lasted, and those of them that failed. */
const duringFault = <Tag extends "order" | "look">(run: Recording, call: Tag) => {
  const { from, to } = firstFaultOf(run)
  const all = run.operations(Calls, call).filter((each) => each.from >= from && each.from < to)
  return { all, failed: all.filter(({ outcome }) => outcome._tag !== "ok") }
}

/** The calls of one type so far, by their outcome. */
const outcomesOf = (run: Recording, call: "order" | "look"): readonly LayerSpec[] => {
  const all = run.operations(Calls, call)
  const count = (isOk: boolean) => (time: number) =>
    all.filter(({ to, outcome }) => to <= time && (outcome._tag === "ok") === isOk).length
  return [
    { label: "succeeded", tone: "ok", level: count(true) },
    { label: "failed", tone: "bad", level: count(false) },
  ]
}

const firstFailure = (run: Recording, call: "order" | "look") =>
  required(duringFault(run, call).failed.toSorted((a, b) => a.to - b.to)[0], "failed call")

export const slowRegion: CardSpec = {
  concept: "Grey failure",
  hook: "a slow primary is never replaced",
  headings: ["Timeouts suit healthy links", "Timeouts are 0.8 s longer"],
  change: "slack=800",
  views: (run, { problem }) => {
    const pins = { 1: problem.first(markedDown).at, 2: firstFailure(problem, "order").to }
    const frame = { title: "orders so far", to: problem.recoveryAt, bands: run.bands("us-west is slow"), pins }
    return [chart(frame, ...outcomesOf(run, "order"))]
  },
  text: (run, patient) => {
    const [own, other] = [duringFault(run, "order"), duringFault(patient, "order")]
    const cities = new Set(own.failed.map(({ client }) => cityAt(Number(client.slice(1)) - 1)))
    return {
      answer: prose`No. During the fault, ${own.failed.length} of ${own.all.length} orders fail, in ${plural(cities.size, "city")}.`,
      steps: ["DNS marks us-west as down. Customers will leave.", "us-west still leads s2, whose orders time out."],
      why: "The primary of s2 still sends heartbeats, so no replica takes over. But its responses miss the gateway's timeout.",
      fix: prose`Wait longer for a shard. Then ${other.all.length - other.failed.length} of ${other.all.length} orders during the fault succeed. More begin, because no failure holds up a customer.`,
      price: prose`Orders take up to ${latenciesOf(patient).slowest / 1000} s, and a request to a dead node waits longer too.`,
    }
  },
  read: "Huang et al., Gray Failure: The Achilles' Heel of Cloud-Scale Systems (2017)",
}

const stalePages = (run: Recording) => duringFault(run, "look").all.filter((page) => isStale(run, page))

export const cutLink: CardSpec = {
  concept: "CAP trade-off",
  hook: "a stale page, or no page",
  headings: ["Wait for the customer's orders", "Serve what the view has"],
  change: "read=any",
  views: (run, { problem }) => {
    const frame = { to: problem.recoveryAt, bands: run.bands("the link is cut") }
    const stuck = required(
      problem.events(facts(Ring.Stored)).find(({ node, at }) => node === "s1a" && at > firstFaultOf(problem).from),
      "order on s1",
    )
    return [
      chart({ title: "confirmed orders, and a view", ...frame, pins: { 1: stuck.at } }, ...ordersIn(run, "p1")),
      chart(
        { title: "pages so far", ...frame, pins: { 2: firstFailure(problem, "look").to } },
        ...outcomesOf(run, "look"),
      ),
    ]
  },
  text: (run, stale) => {
    const [orders, pages, others] = [duringFault(run, "order"), duringFault(run, "look"), duringFault(stale, "look")]
    return {
      answer: prose`${orders.all.length - orders.failed.length} of ${orders.all.length} orders succeed, but ${pages.failed.length} of ${pages.all.length} pages fail.`,
      steps: [
        "s1 commits an order, but cannot relay it.",
        `A page in ${regionOfCustomer(firstFailure(run, "look").client)} waits for an order, and fails.`,
      ],
      why: "Both nodes stay leaders, so no failover helps. Read-your-writes allows no page without the customer's orders.",
      fix: prose`Serve the page at once. Then ${others.all.length - others.failed.length} of ${others.all.length} pages load.`,
      price: prose`${stalePages(stale).length} of those pages lack an order that their customer has placed.`,
    }
  },
  read: "Gilbert and Lynch, Perspectives on the CAP Theorem (2012)",
}
