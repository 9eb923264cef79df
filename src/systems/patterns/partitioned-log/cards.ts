/** The explanation cards of the `partitioned-log` scenarios. */

import {
  appended,
  exits,
  facts,
  faults,
  listed,
  merge,
  responses,
  sentRequests,
  starts,
  stored,
  successes,
} from "#simulator/kit"
import {
  type CardSpec,
  type Label,
  lanes,
  logs,
  mark,
  prose,
  type Recording,
  required,
  type SequenceRow,
  sequence,
  spansOf,
} from "#simulator/run"
import { faultShape } from "#simulator/world"
import { Committed, elections, HighWatermark, logChanges, logWrites, ObservedLogs, Rebalanced } from "./facts.ts"
import { BrokerApi, DatabaseApi, Effects, type PartitionState, PartitionStates, ProducerApi } from "./messages.ts"

// Partition 0, as the cards draw it

const brokers = ["broker1", "broker2", "broker3"]
const isShown = ({ partition }: { readonly partition: number }) => partition === 0
const legend = ["below its high watermark", "above it"] as const

const cell = (label: string, tone: "plain" | "dim" | "ok" | "bad", isCommitted = true) => ({ label, tone, isCommitted })

/** Aligned logs whose columns are offsets, from 0. */
const offsets = (title: string, rows: Parameters<typeof logs>[1], key?: readonly [string, string]) => ({
  ...logs({ title, ...(key && { legend: key }) }, rows),
  first: 0,
})

const logsAt = (run: Recording, time: number): ObservedLogs => {
  const observed = new ObservedLogs()
  for (const { at, node, value } of run.events(logChanges)) if (at <= time) observed.update(node, value)
  return observed
}

const roleOf = (broker: string, { leader, isr, eligible }: Pick<PartitionState, "leader" | "isr" | "eligible">) => {
  if (broker === leader) return mark("leader", "info")
  if (isr.includes(broker)) return mark("in sync", "plain")
  return mark(eligible.includes(broker) ? "eligible" : "out of sync", "dim")
}

/** The changes of a broker's role, as the controller sees it. A broker that is down has no role. */
const rolesOf = (run: Recording, broker: string) => {
  const states = stored(PartitionStates).map(({ value }) => (isShown(value) ? value : undefined))
  const own = merge(starts, exits, faults).filter((_, { node }) => node === broker)
  let role = roleOf(broker, { leader: "broker1", isr: brokers, eligible: [] })
  let down: Label | undefined
  return run.events(merge(states, own)).map(({ at, value }) => {
    if ("isr" in value) role = roleOf(broker, value)
    else if ("again" in value) down = undefined
    else if ("crashed" in value) down ??= mark("down", "warn")
    else if (faultShape(value.kind).disk === "erased") down = mark("disk lost", "warn")
    return { at, value: down ?? role }
  })
}

// Replication

/** The first election after the first fault, and the appends that began before it. */
const failoverOf = (run: Recording) => {
  const election = run.first(elections.filter(isShown), run.first(faults).at)
  const observed = logsAt(run, election.at)
  const appends = run.operations(ProducerApi, "append").filter(({ from }) => from < election.at)
  const acknowledged = appends
    .filter(({ outcome, to }) => outcome._tag === "ok" && to <= election.at)
    .map(({ id }) => id)
  const lost = acknowledged.filter((id) => !observed.of(election.node, 0).includes(id))
  return { election, appends, acknowledged, lost }
}

/**
 * The logs with the fate of each append, and the roles over the first `to` seconds.
 *
 * @param steps The step to pin at a broker.
 * @param moment When the logs are drawn. The default is the election.
 * @param watermark The high watermark of broker2, to draw in place of the responses.
 */
const failoverViews =
  (
    steps: Readonly<Record<string, number>>,
    to: number,
    moment?: (run: Recording) => [string, number],
    watermark?: ReturnType<typeof spansOf>,
  ) =>
  (run: Recording) => {
    const { election, appends, acknowledged, lost } = failoverOf(run)
    const [when, time] = moment?.(run) ?? ["at the election", election.at]
    const observed = logsAt(run, time)
    const watermarks = run.events(
      merge(
        starts.map(() => 0),
        facts(HighWatermark).map((fact) => (isShown(fact) ? fact.offset : undefined)),
      ),
    )
    const rows = brokers.map((name) => {
      const current = rolesOf(run, name).findLast(({ at }) => at <= time)?.value ?? ""
      const role = name === election.node && time === election.at ? mark("new leader", "info") : current
      const end = watermarks.findLast(({ at, node }) => node === name && at <= time)?.value ?? 0
      return {
        name,
        role: typeof role === "string" ? role : { ...role, step: steps[name] },
        entries: observed.of(name, 0).map((id, offset) => cell(id, lost.includes(id) ? "bad" : "plain", offset < end)),
      }
    })
    // An entry that a follower still has is lost too if the next leader lacks it, so an earlier picture needs that leader's log.
    const inherited = logsAt(run, election.at)
      .of(election.node, 0)
      .map((id) => cell(id, "plain"))
    const successor = {
      name: election.node,
      role: mark("next leader", "info"),
      entries: inherited.length > 0 ? inherited : [cell("empty", "bad")],
    }
    const later = time < election.at ? [successor, { ...successor, name: "others", role: "copy its log" }] : []
    const fates = appends.map(({ id }) => {
      if (!acknowledged.includes(id)) return cell("no ack", "dim", false)
      return lost.includes(id) ? cell("lost", "bad") : cell("kept", "ok")
    })
    const calls = run.operations(ProducerApi, "append").map(({ id, outcome, to }) => ({
      from: to,
      label: outcome._tag === "ok" ? mark(id, "ok") : mark("error", "dim"),
    }))
    // The lanes grow while the run plays, so an entry is marked only once it is lost.
    const losses = lost.length === 0 ? [] : [{ from: election.at, label: mark(`${lost.length} lost`, "bad") }]
    // While the run plays, only the lanes are shown, so a broker's outage has its step too.
    const pinnedRolesOf = (name: string) =>
      rolesOf(run, name).map(({ at, value }) => {
        const isOutage = typeof value !== "string" && value.tone === "warn" && at <= time
        return { at, value: isOutage ? { ...value, step: steps[name] } : value }
      })
    // A role that lasts for less than 30 ms is too short to draw.
    const laneOf = (name: string) => spansOf(pinnedRolesOf(name)).filter(({ from, to = from }) => to - from > 0.03)
    return [
      offsets(
        `the logs ${when}`,
        [...rows, ...later, { name: "", role: mark("outcome", "plain", 3), entries: fates }],
        legend,
      ),
      lanes(
        {
          title: watermark
            ? "each broker's role, and broker2's high watermark"
            : "each broker's role, and the producer's responses",
          to,
        },
        {
          ...Object.fromEntries(brokers.map((name) => [name, laneOf(name)])),
          ...(watermark ? { watermark } : { acks: [...calls, ...losses].sort((a, b) => a.from - b.from) }),
        },
      ),
    ]
  }

/** The answer and the last step of a card about a failover. */
const lossOf = (run: Recording) => {
  const { election, lost, acknowledged } = failoverOf(run)
  if (lost.length === 0) throw new Error("The first failover loses no entry.")
  return {
    leader: election.node,
    lost: listed(lost),
    count: prose`${lost.length} of ${acknowledged.length} acknowledged entries`,
    outcome: `The acknowledged ${listed(lost)} ${lost.length === 1 ? "is" : "are"} lost.`,
  }
}

export const leaderAcks: CardSpec = {
  concept: "Producer acknowledgements",
  hook: "acks=1 trusts one broker",
  headings: ["The leader acknowledges alone", "It waits for the in-sync replicas"],
  views: failoverViews({ broker1: 1, broker2: 2 }, 1.8),
  text: (problem, fix) => {
    const { leader, lost, count, outcome } = lossOf(problem)
    const election = failoverOf(problem).election.at
    const millis = (run: Recording) => failoverOf(run).appends[1]?.millis ?? Number.NaN
    return {
      answer: `No. The failover loses ${count}.`,
      steps: [`Partitioned, broker1 acknowledges ${lost}.`, `The controller elects ${leader}.`, outcome],
      times: {
        1: required(
          failoverOf(problem).appends.findLast(({ outcome, to }) => outcome._tag === "ok" && to < election),
          "acknowledged append before the election",
        ).to,
        2: election,
      },
      why: "Only the entries below the leader's high watermark are on all in-sync replicas. The leader acknowledged entries above it.",
      fix: "Acknowledge an entry once all in-sync replicas have it. The producer retries the others at the new leader.",
      price: prose`An append waits for the slowest in-sync replica: ${millis(fix)} ms instead of ${millis(problem)} ms.`,
    }
  },
  read: "Wang et al., Building a Replicated Logging System with Apache Kafka (2015)",
}

const diskLosses = faults.filter(({ kind }) => faultShape(kind).disk === "erased")

export const isrOfOne: CardSpec = {
  concept: "In-sync replicas",
  hook: "acks=all can mean one disk",
  headings: ["min.insync.replicas = 1", "min.insync.replicas = 2"],
  views: failoverViews({ broker2: 1, broker1: 2 }, 3, (run) => [
    "when the disk is lost, and afterwards",
    run.last(diskLosses).at,
  ]),
  text: (problem, fix) => {
    const { leader, count } = lossOf(problem)
    const wipe = problem.last(faults).at
    const failed = fix.operations(ProducerApi, "append").filter(({ outcome }) => outcome._tag !== "ok")
    return {
      answer: `No, ${count} are lost.`,
      steps: [
        "broker2 and broker3 crash, and leave the ISR.",
        "broker1 commits alone, and loses its disk.",
        `${leader} leads again, with an empty log.`,
      ],
      times: { 1: problem.last(exits, wipe - 0.001).at + 0.01, 2: wipe },
      why: "acks=all waits only for the in-sync replicas (ISR), here 1 disk. The followers then truncate their logs to match the leader's.",
      fix: "Reject new entries while fewer than 2 replicas are in sync. Every acknowledged entry is then on 2 disks.",
      price: prose`While both followers are down, ${failed.length} appends fail.`,
    }
  },
  read: "Kingsbury, Jepsen: Kafka (2013)",
}

/** How long partition 0 has no live leader after the last crash, in seconds. */
const outageOf = (run: Recording) => failoverOf(run).election.at - run.last(exits, failoverOf(run).election.at).at

export const uncleanElection: CardSpec = {
  concept: "Unclean leader election",
  hook: "availability costs committed entries",
  headings: ["Elect any live replica", "Wait for a complete replica"],
  views: failoverViews({ broker1: 1, broker3: 2 }, 3),
  text: (problem, fix) => {
    const { leader, lost, count, outcome } = lossOf(problem)
    const { election } = failoverOf(problem)
    return {
      answer: `Only by losing ${count}.`,
      steps: [`The brokers with ${lost} both crash.`, `${leader} is out of sync, but is elected.`, outcome],
      times: { 1: election.at - outageOf(problem) + 0.01, 2: election.at },
      why: "Followers always match the leader. When the other brokers return, they truncate the entries that it lacks.",
      fix: "Elect only a replica that has every committed entry, and wait if none is alive.",
      price: prose`The partition has no leader for ${outageOf(fix)} s instead of ${outageOf(problem)} s.`,
    }
  },
  read: "Kingsbury, Jepsen: Kafka (2013)",
}

export const watermarkTruncation: CardSpec = {
  concept: "Leader epochs",
  hook: "the high watermark is too old to truncate by",
  headings: ["Truncate to the high watermark", "Truncate by leader epoch"],
  views: (run) => {
    const changes = facts(HighWatermark).map((fact, { node }) =>
      isShown(fact) && node === "broker2" ? mark(`${fact.offset}`, "info") : undefined,
    )
    return failoverViews({ broker1: 1, broker2: 2 }, 1.8, undefined, spansOf(run.events(changes)))(run)
  },
  text: (problem) => {
    const { leader, lost, count, outcome } = lossOf(problem)
    const { offset } = problem.first(logWrites.filter((write) => isShown(write) && write.entries.length === 0)).value
    return {
      answer: `No. The restart loses ${count}.`,
      steps: [
        `broker1 commits ${lost}, and crashes.`,
        prose`${leader} truncates at offset ${offset}, and is elected.`,
        outcome,
      ],
      times: {
        1: problem.first(exits.filter((_, { node }) => node === "broker1")).at + 0.01,
        2: failoverOf(problem).election.at,
      },
      why: "The high watermark is the end of the entries that a broker knows to be committed. It lags, so the follower deletes committed entries.",
      fix: "An epoch is one leader's term. Query the leader for the end of the last entry's epoch, and delete only what follows.",
      price: "Each entry stores its epoch, and a follower needs 1 more round trip after each election.",
    }
  },
  read: "KIP-101: Alter Replication Protocol to use Leader Epoch rather than High Watermark for Truncation (2017)",
}

// The consumer group

/** The entries of the partition, and those that the database never receives. */
const consumptionOf = (run: Recording) => {
  const entries = logsAt(run, run.end).of("broker1", 0)
  const processed = run.events(sentRequests(DatabaseApi, "write")).map(({ value }) => value.request.entry)
  return { entries, processed, skipped: entries.filter((id) => !processed.includes(id)) }
}

/** The first request of a consumer after the fault. */
const resumptionOf = (run: Recording) => run.first(sentRequests(BrokerApi, "consume"), run.first(faults).at)

/** The partition above the effects in the database, and between them the offset at which a consumer starts after the fault. */
const consumptionViews: CardSpec["views"] = (run) => {
  const { entries, processed } = consumptionOf(run)
  const { node, value } = resumptionOf(run)
  const { offset } = value.request
  const times = (id: string) => processed.filter((each) => each === id).length
  const effects = entries.map((id) => cell(`${times(id)}×`, times(id) === 0 ? "bad" : "ok"))
  return [
    offsets("the log, and how often each entry is processed", [
      { name: "broker1", role: mark("leader", "plain", 1), entries },
      {
        name: node,
        role: mark("starts", "plain", 2),
        entries: entries.map((_, nth) => (nth === offset ? cell("here", "plain") : null)),
      },
      { name: "database", role: mark("gets it", "plain", 3), entries: effects },
    ]),
  ]
}

export const earlyCommit: CardSpec = {
  concept: "At-most-once delivery",
  hook: "the offset is committed before the work",
  headings: ["Commit, then process", "Process, then commit"],
  views: consumptionViews,
  text: (problem, fix) => {
    const { skipped } = consumptionOf(problem)
    const { offset } = problem.last(facts(Committed), problem.first(faults).at).value
    const { entries, processed } = consumptionOf(fix)
    return {
      answer: prose`No. The consumer skips ${listed(skipped)}.`,
      steps: [
        prose`reader1 fetches a batch, and commits offset ${offset}.`,
        prose`It crashes, and resumes at offset ${offset}.`,
        `No consumer ever processes ${listed(skipped)}.`,
      ],
      times: { 1: problem.last(facts(Committed), problem.first(faults).at).at, 2: resumptionOf(problem).at },
      why: "The committed offset is all that a restarted consumer knows. It covered entries that were not processed yet.",
      fix: "Commit the offset after the effects are durable (at-least-once delivery).",
      price: prose`A crash repeats a batch, so effects must be idempotent. Here, ${entries.length} entries cause ${processed.length} writes.`,
    }
  },
  read: "Kreps, Narkhede and Rao, Kafka: a Distributed Messaging System for Log Processing (2011)",
}

export const lateConsumer: CardSpec = {
  concept: "Offset reset",
  hook: "a new group starts at the end",
  headings: ["auto.offset.reset = latest", "auto.offset.reset = earliest"],
  views: consumptionViews,
  text: (problem) => {
    const { skipped } = consumptionOf(problem)
    return {
      answer: prose`No. It skips the first ${skipped.length} entries.`,
      steps: [
        prose`The producer appends ${skipped.length} entries.`,
        "reader1 joins, and finds no committed offset.",
        `No consumer ever processes ${listed(skipped)}.`,
      ],
      times: {
        1: problem.last(successes(ProducerApi, "append"), resumptionOf(problem).at).at,
        2: resumptionOf(problem).at,
      },
      why: "Without a committed offset, the consumer starts at the high watermark, and then commits offsets beyond the older entries.",
      fix: "Start at the first entry of a partition that has no committed offset.",
      price: "A new group must process the whole retained log before it reaches new entries.",
    }
  },
  read: "Shapira, Palino, Sivaram and Petty, Kafka: The Definitive Guide (2021)",
}

const zombie = "reader1"

/** The pause of the zombie, its first write afterwards, and the last write of the partition's new owner before that. */
const zombieWriteOf = (run: Recording) => {
  const [pause] = run.bands("the old owner is paused")
  if (pause === undefined) throw new Error("No consumer is paused.")
  const writes = sentRequests(DatabaseApi, "write")
  const stale = run.first(
    writes.filter(({ from }) => from === zombie),
    pause.from,
  )
  const { partition } = stale.value.request
  const newest = run.last(
    writes.filter(({ from, request }) => from !== zombie && request.partition === partition),
    stale.at,
  )
  return { pause, stale, newest, partition }
}

export const rebalance: CardSpec = {
  concept: "Fencing token",
  hook: "a zombie consumer writes after a rebalance",
  headings: ["The database accepts any write", "It rejects old generations"],
  views: (run) => {
    const { pause, stale, newest, partition } = zombieWriteOf(run)
    const { offset, generation } = stale.value.request
    const effects = appended(Effects).filter((effect) => effect.partition === partition)
    const fetched = run.last(
      sentRequests(BrokerApi, "consume").filter(({ from }) => from === zombie),
      pause.from,
    )
    const takeover = run.first(facts(Rebalanced), pause.from)
    const diagram = sequence(
      run,
      {
        actors: { [zombie]: "old owner", database: "database", [newest.node]: "new owner" },
        from: fetched.at,
        to: stale.at + 0.005,
        bands: [pause],
      },
      sentRequests(DatabaseApi, "write").map(({ request }, { entry }) => {
        const label = `offset ${request.offset}, gen ${request.generation}`
        if (entry === newest.entry) return mark(label, "plain", 2)
        return entry === stale.entry ? label : undefined
      }),
      effects.map((effect) =>
        effect.generation === generation && effect.offset === offset
          ? mark(`applies ${offset} after ${newest.value.request.offset}`, "bad", 3)
          : undefined,
      ),
      responses(DatabaseApi, "write").map(({ isOk }) => (isOk ? undefined : mark("rejected", "ok"))),
    )
    // The broker has no lane, so its events are notes at the consumers.
    const notes: readonly SequenceRow[] = [
      { at: fetched.at, from: 0, label: `fetches offset ${offset}`, tone: "plain" },
      { at: takeover.at, from: 2, label: `takes over, gen ${takeover.value.generation}`, tone: "plain", step: 1 },
    ]
    const generations = Map.groupBy(run.events(effects), ({ value }) => `gen ${value.generation}`)
    const writes = [...generations].map(([name, own]) => [
      name,
      own.map(({ at, value }) => ({
        from: at,
        label: value.generation === generation && at > pause.from ? mark("stale", "bad") : mark("", "info"),
      })),
    ])
    return [
      { ...diagram, rows: [...diagram.rows, ...notes].toSorted((a, b) => a.at - b.at) },
      lanes(
        { title: "the writes that the database applies", from: 0.5, to: 3.5, bands: run.bands("paused") },
        Object.fromEntries(writes),
      ),
    ]
  },
  text: (problem) => {
    const { stale, newest } = zombieWriteOf(problem)
    return {
      answer: "Yes, and out of order.",
      steps: [
        "The old owner times out, and is replaced.",
        prose`The new owner writes up to offset ${newest.value.request.offset}.`,
        prose`The old owner resumes, and writes offset ${stale.value.request.offset}.`,
      ],
      why: "A paused process does not know that it has been replaced.",
      fix: "Each rebalance starts a new generation (gen). The database rejects a write from an older one than it has seen.",
      price: "The database must store and check a generation for each partition.",
    }
  },
  read: "Kleppmann, Designing Data-Intensive Applications (2017), chapter 8",
}
