/** The explanation cards of the `queue` scenarios. */
import { appended, calls, type Events, exits, facts, responses, returns, sentRequests, successes } from "#simulator/kit"
import {
  type CardSpec,
  chart,
  firstFaultOf,
  lanes,
  logs,
  mark,
  prose,
  type Recording,
  required,
  sequence,
} from "#simulator/run"
import { Appended, Elected } from "#systems/replication"
import {
  AttemptFailed,
  AttemptStarted,
  BrokerApi,
  DatabaseApi,
  Effects,
  ProducerApi,
  StateChanged,
} from "../algorithm/messages.ts"

/** The number of events so far. */
const countOf = (stream: Events<unknown>): Events<number> => stream.scan(0, (count) => count + 1)

/** The messages in each broker's log when a new leader is elected, and the acknowledged ones that it lacks. */
const failoverOf = (run: Recording) => {
  const crash = run.first(exits)
  const election = run.first(facts(Elected), crash.at)
  const published = new Set(run.result.input.operations.map(({ id }) => id))
  const entries = run
    .events(facts(Appended))
    .filter(({ at, value }) => at < election.at && published.has(value.request))
  const logOf = (broker: string) => entries.flatMap(({ node, value }) => (node === broker ? value.request : []))
  const acknowledged = run.events(successes(ProducerApi)).flatMap(({ at, value }) => (at < election.at ? value.id : []))
  const kept = logOf(election.node)
  return { crash, election, logOf, acknowledged, kept, lost: acknowledged.filter((id) => !kept.includes(id)) }
}

export const brokerCrash: CardSpec = {
  concept: "Message durability",
  hook: "acknowledged, but only in memory",
  headings: ["Acknowledge from memory", "Acknowledge after a quorum"],
  views: (run) => {
    const { crash, election, logOf, acknowledged, kept, lost } = failoverOf(run)
    const roles = { [crash.node]: mark("crashed", "warn", 1), [election.node]: mark("new leader", "plain", 2) }
    const entryOf = (id: string, label: string, keptTone: "plain" | "ok") => {
      const isCommitted = acknowledged.includes(id)
      if (lost.includes(id)) return { label, isCommitted, tone: "bad" } as const
      return { label, isCommitted, tone: isCommitted ? keptTone : "dim" } as const
    }
    const fateOf = (id: string) => {
      if (lost.includes(id)) return "lost"
      return acknowledged.includes(id) ? "kept" : "no ack"
    }
    const more = lost.length > 4 ? ` (4 of ${lost.length} lost messages)` : ""
    return [
      logs(
        {
          title: `logs at the election${more}`,
          first: kept.length,
          legend: ["acknowledged", "not acknowledged"],
        },
        [
          ...["b1", "b2", "b3"].map((name) => ({
            name,
            role: roles[name] ?? mark("follower", "dim"),
            entries: logOf(name).map((id, nth) => entryOf(id, `m${nth + 1}`, "plain")),
          })),
          {
            name: "",
            role: mark("outcome", "plain", 3),
            entries: logOf(crash.node).map((id) => entryOf(id, fateOf(id), "ok")),
          },
        ],
      ),
    ]
  },
  text: (problem, fix) => {
    const { crash, election, acknowledged, kept, lost } = failoverOf(problem)
    return {
      answer: prose`No: ${lost.length} of ${acknowledged.length} are lost.`,
      steps: [
        prose`${crash.node} acknowledges ${acknowledged.length} messages, and crashes.`,
        prose`${election.node} becomes the leader with only ${kept.length} of them.`,
        prose`No producer resends the other ${lost.length} to ${election.node}.`,
      ],
      times: { 1: crash.at, 2: election.at },
      why: prose`The other brokers lag by ${problem.parameter("lag")} ms, and the leader does not wait for them. After an ack, the producer forgets the message.`,
      fix: prose`Acknowledge a message once a quorum (2 of 3 brokers) has it on disk. ${failoverOf(fix).lost.length} are lost: a producer without an ack retries.`,
      price: prose`Publishing takes ${fix.metric("publish p50")} ms instead of ${problem.metric("publish p50")} ms (p50).`,
    }
  },
  read: "Wang et al., Building a Replicated Logging System with Apache Kafka (2015)",
}

export const poisonMessage: CardSpec = {
  concept: "Poison message",
  hook: "retried forever without a dead-letter queue",
  headings: ["Retry without a limit", "Limit the attempts"],
  views: (run, { problem }) => {
    const failures = run.events(facts(AttemptFailed))
    const tries = run.parameter("tries")
    const steps = new Map([
      [1, 1],
      [tries + 1, 2],
    ])
    const attempts = failures.map(({ at, value: { attempt } }) => ({
      from: at,
      label: mark(attempt === 1 ? "fails" : "", "bad", steps.get(attempt)),
    }))
    const dead = run.events(facts(StateChanged).filter(({ to }) => to === "dead")).slice(0, 1)
    return [
      lanes(
        { title: "the first attempts at the poison message", from: 0.4, to: 2 },
        {
          workers: attempts,
          "dead letters": dead.map(({ at }) => ({ from: at, to: run.end, label: mark("set aside", "ok") })),
        },
      ),
      chart(
        { title: "failed attempts so far", to: problem.end, pins: { 3: problem.end - 0.5 } },
        { label: "wasted work", tone: "bad", level: run.events(countOf(facts(AttemptFailed))) },
      ),
    ]
  },
  text: (problem, fix) => ({
    answer: prose`Forever: ${problem.metric("failures")} times in the first ${problem.end} s.`,
    steps: [
      `${problem.first(facts(AttemptFailed)).node} fails, and returns the message.`,
      prose`After ${problem.parameter("tries")} failures, b1 still retries.`,
      prose`w1 and w2 have wasted ${(problem.metric("failures") * problem.parameter("work")) / 1000} s on it so far.`,
    ],
    why: "A retry helps only if the failure is transient. This one is caused by the message itself, so every attempt fails.",
    fix: prose`After ${fix.metric("failures")} failed attempts, move the message to a dead-letter queue, where it waits for an operator.`,
    price: prose`A valid message that fails ${fix.parameter("tries")} times in an outage is set aside too, and must be replayed.`,
  }),
  read: "Hohpe and Woolf, Enterprise Integration Patterns (2003), Dead Letter Channel",
}

export const duplicateDelivery: CardSpec = {
  concept: "At-least-once delivery",
  hook: "the job that runs twice",
  headings: ["Workers remember jobs in memory", "The database remembers jobs"],
  views: (run, { subjects }) => [
    sequence(
      run,
      {
        actors: { b1: "broker", w1: "worker 1", w2: "worker 2", db: "database" },
        about: subjects,
        bands: run.bands("link from worker 1 to broker is down"),
      },
      responses(BrokerApi, "receive").map((reply) =>
        reply.isOk && reply.response?.attempt === 1 ? "job" : mark("job, again", "plain", 2),
      ),
      sentRequests(DatabaseApi).map(() => "apply"),
      appended(Effects)
        .filter(({ op }) => subjects.includes(op))
        .mapAccum(
          () => false,
          (isRepeated) => [true, [isRepeated ? mark("applied twice", "bad", 3) : "applied"]],
        ),
      responses(DatabaseApi, "write").map(({ from }) =>
        run.uses("dedupe=with-effect") && from === "w2" ? mark("skipped", "ok") : undefined,
      ),
      sentRequests(BrokerApi, "ack").map(({ from }, { entry }) => {
        if (run.isLost(entry)) return mark("ack", "warn", 1)
        return from === "w2" ? "ack" : undefined
      }),
      facts(StateChanged).map(({ to }) => (to === "delayed" ? "timeout" : undefined)),
    ),
  ],
  text: () => ({
    answer: "Yes, by another worker.",
    steps: [
      "w1 applies the job, and its ack is lost.",
      "b1 times out, and redelivers the job to w2.",
      "w2 has not seen it, and applies it too.",
    ],
    why: "The broker cannot distinguish a lost ack from a lost job, so it must redeliver.",
    fix: "Store the job's id in the same transaction as its effect (an idempotent consumer). The job is still delivered twice, but applied once.",
    price: "The database keeps one id for each job.",
  }),
  read: "Helland, Idempotence Is Not a Medical Condition (2012)",
}

/** The updates of a key in the order of their publication, each with the times of that and of its effect. */
const updatesOf = (run: Recording, key: string) =>
  run
    .operations(ProducerApi)
    .filter(({ call }) => call.key === key)
    .map(({ id, from }, nth) => {
      const to = run.first(appended(Effects).filter(({ op }) => op === id)).at
      return { id, name: `${key} = ${nth + 1}`, from, to }
    })

/** The update of x that is retried, and those that are published after it. */
const retryOf = (run: Recording) => {
  const { id } = run.first(facts(AttemptStarted).filter(({ attempt }) => attempt > 1)).value
  const updates = updatesOf(run, "x")
  const [retried, next, ...others] = updates.slice(updates.findIndex((each) => each.id === id))
  if (retried === undefined || next === undefined) throw new Error("No update of x follows a retried one.")
  return { retried, next, later: [next, ...others] }
}

export const overtakenRetry: CardSpec = {
  concept: "Message ordering",
  hook: "the retry that arrives last",
  headings: ["Deliver any ready message", "One message of a key at a time"],
  views: (run) => {
    const { retried, next, later } = retryOf(run)
    const crash = run.first(exits).at
    const isOvertaken = next.to < retried.to
    const spansOf = ({ from, to }: typeof next) =>
      to < retried.to
        ? [{ from: to, label: mark("overtakes", "bad", to === next.to ? 2 : undefined) }]
        : [
            { from, to, label: mark("blocked", "warn") },
            { from: to, label: mark("", "ok") },
          ]
    return [
      lanes(
        { title: "when each update takes effect", from: 0.8, to: 2 },
        {
          [retried.name]: [
            { from: crash, to: retried.to, label: mark("awaits retry", "warn", 1) },
            { from: retried.to, label: isOvertaken ? mark("last", "bad", 3) : mark("", "ok") },
          ],
          ...Object.fromEntries(later.map((update) => [update.name, spansOf(update)])),
          "key y": updatesOf(run, "y").map(({ to }) => ({ from: to, label: mark("", "ok") })),
        },
      ),
    ]
  },
  text: (problem, fix) => {
    const { retried, next, later } = retryOf(problem)
    const millisOf = ({ from, to }: typeof next) => 1000 * (to - from)
    return {
      answer: prose`No. The update ${retried.name} takes effect after ${later.findLast(({ to }) => to < retried.to)?.name ?? ""}.`,
      steps: [
        prose`A worker crashes while it processes ${retried.name}.`,
        prose`The other worker applies ${next.name} meanwhile.`,
        prose`The retry applies the stale ${retried.name} last.`,
      ],
      why: "A lease hides only one message. The broker keeps delivering later ones until that lease expires.",
      fix: "Deliver a message only after all earlier ones with its key are finished (message groups). The key y does not wait.",
      price: prose`One failure blocks its key (head-of-line blocking): ${next.name} takes ${millisOf(retryOf(fix).next)} ms instead of ${millisOf(next)} ms.`,
    }
  },
  read: "Kleppmann, Designing Data-Intensive Applications (2017), chapter 11",
}

/** The service of each consumer group. */
const services = { g1: "inventory", g2: "payment", g3: "shipping", g4: "email" }

export const competingConsumers: CardSpec = {
  concept: "Publish-subscribe",
  hook: "a queue is not a broadcast",
  headings: ["All services share a queue", "One queue for each service"],
  views: (run) => {
    const orders = run.operations(ProducerApi).map(({ id }, nth) => ({ id, label: `order ${nth + 1}` }))
    const effects = run.events(appended(Effects)).map(({ value }) => value)
    const rows = Object.entries(services).map(([group, service], nth) => ({
      name: `w${nth + 1}`,
      role: mark(service, "plain", effects.find(({ op }) => op === orders[0]?.id)?.group === group ? 2 : undefined),
      entries: orders
        .slice(0, 4)
        .map(({ id, label }) =>
          effects.some((effect) => effect.op === id && effect.group === group)
            ? ({ label, tone: "ok", isCommitted: true } as const)
            : ({ label: "missed", tone: "bad", isCommitted: false } as const),
        ),
    }))
    const queues = mark(run.uses("fanout=queue-per-group") ? `${rows.length} queues` : "1 queue", "plain", 1)
    return [
      logs({ title: "the first orders, by service", columns: 4, legend: ["received", "never received"] }, [
        { name: "b1", role: queues, entries: orders.map(({ label }) => label) },
        ...rows,
      ]),
    ]
  },
  text: (problem, fix) => {
    const perOrder = (run: Recording) => run.events(appended(Effects)).length / run.metric("answered")
    return {
      answer: prose`Only ${perOrder(problem)}.`,
      steps: ["The broker b1 puts each order into one queue.", "Only one of w1, w2, w3 and w4 gets each order."],
      times: {
        1: required(problem.operations(ProducerApi)[0], "call").to,
        2: required(problem.events(appended(Effects))[3], "fourth effect").at,
      },
      why: "The consumers of a queue compete: each message goes to one of them. That shares work among the workers of one service, but cannot inform several services.",
      fix: prose`Copy each message into one queue for each service (fan-out). Every order reaches ${perOrder(fix)} services.`,
      price: prose`The broker makes ${fix.metric("tries")} deliveries instead of ${problem.metric("tries")}, and tracks an ack for each.`,
    }
  },
  read: "Eugster et al., The Many Faces of Publish/Subscribe (2003)",
}

/** The unfinished messages of the leader. */
const depth = facts(StateChanged).map(({ counts: [ready = 0, leased = 0, delayed = 0] }, { node }) =>
  node === "b1" ? ready + leased + delayed : undefined,
)

/** The messages per second that the workers can process. */
const capacityOf = (run: Recording) => (1000 * run.parameter("workers")) / run.parameter("work")

export const uploads: CardSpec = {
  concept: "Load leveling",
  hook: "a queue turns overload into delay",
  headings: ["A few workers", "Twice as many workers"],
  change: "workers=20",
  views: (run, { problem }) => {
    const axis = { to: 400, every: 10 }
    const limit = { value: capacityOf(run), label: "what the workers can process" }
    return [
      chart(
        { title: "images in the queue", ...axis, pins: { 2: run.recoveryAt, 3: Math.min(395, problem.end) } },
        { label: "waiting", tone: "info", level: run.events(depth) },
      ),
      chart(
        { title: "uploads per second", ...axis, pins: { 1: 30 }, limit },
        { label: "accepted", tone: "ok", rate: run.events(successes(ProducerApi).map(() => 1)) },
      ),
    ]
  },
  text: (problem, fix) => {
    const longestWait = (run: Recording) => run.last(appended(Effects)).at - run.last(calls(ProducerApi)).at
    return {
      answer: prose`Up to ${longestWait(problem)} s, but none is lost.`,
      steps: [
        prose`${problem.metric("answered") / problem.last(calls(ProducerApi)).at} uploads/s arrive, and ${capacityOf(problem)}/s are processed.`,
        prose`The queue grows to ${problem.metric("max depth")} images.`,
        prose`${problem.parameter("workers")} workers finish the last one at ${problem.last(appended(Effects)).at} s.`,
      ],
      why: "A queue stores work, but adds no capacity. An image waits for all those ahead of it.",
      fix: prose`With ${fix.parameter("workers")} workers, the longest wait is ${longestWait(fix)} s.`,
      price: prose`${fix.parameter("workers") - problem.parameter("workers")} more workers are idle between bursts.`,
    }
  },
  read: "Harchol-Balter, Performance Modeling and Design of Computer Systems (2013)",
}

/** The times of the first upload. */
const firstUpload = (run: Recording) => ({
  start: run.first(calls(ProducerApi)).at,
  uploaded: run.first(sentRequests(BrokerApi, "enqueue")).at,
  response: run.first(returns(ProducerApi)).at,
  taken: run.first(facts(AttemptStarted)).at,
  done: run.first(appended(Effects)).at,
})

export const slowUpload: CardSpec = {
  concept: "Transmission delay",
  hook: "a queue cannot hide the upload",
  headings: ["A home connection", "A fast connection"],
  change: "uplink=200",
  views: (run, { isFix }) => {
    const { start, uploaded, response, taken, done } = firstUpload(run)
    return [
      lanes(
        { title: prose`one image, at ${run.parameter("uplink")} Mbit/s`, to: 8 },
        {
          user: [{ from: start, to: response, label: mark(prose`waits ${response - start} s`, isFix ? "ok" : "bad") }],
          network: [{ from: start, to: uploaded, label: mark("upload", "info", 1) }],
          broker: [{ from: response, label: mark(prose`accepts it in ${(response - uploaded) * 1000} ms`, "ok", 2) }],
          worker: [{ from: taken, to: done, label: mark("processes it", "plain", 3) }],
        },
      ),
    ]
  },
  text: (usual, fast) => {
    const [{ start, uploaded, response, taken, done }, quick] = [firstUpload(usual), firstUpload(fast)]
    return {
      answer: prose`No, after ${(response - start) * 1000} ms.`,
      steps: [
        prose`${usual.parameter("picture") / 1000} MB take ${uploaded - start} s to upload at ${usual.parameter("uplink")} Mbit/s.`,
        prose`The broker accepts the message in ${(response - uploaded) * 1000} ms.`,
        prose`A worker then works for ${done - taken} s in the background.`,
      ],
      why: "A queue takes the processing out of the response time, but not the upload. That takes the size divided by the bandwidth.",
      fix: prose`At ${fast.parameter("uplink")} Mbit/s, the response comes after ${(quick.response - quick.start) * 1000} ms.`,
      price: prose`The user needs ${fast.parameter("uplink") / usual.parameter("uplink")}× the bandwidth, which the service does not control. Otherwise, the image must be smaller.`,
    }
  },
  read: "Grigorik, High Performance Browser Networking (2013)",
}

export const directCall: CardSpec = {
  concept: "Temporal coupling",
  hook: "a synchronous call shares the outage",
  headings: ["The upload waits for the work", "A queue holds the work"],
  views: (run, { subjects, problem }) => {
    const isSubject = (id: string) => subjects.includes(id)
    const worker = run.events(facts(AttemptStarted)).find(({ value }) => isSubject(value.id))?.node ?? "w1"
    const writes = sentRequests(DatabaseApi).filter(({ request }) => isSubject(request.op))
    const attempts = run.events(writes).length
    return [
      sequence(
        run,
        {
          actors: { c1: "uploader", b1: "broker", [worker]: "worker", db: "database" },
          about: subjects,
          bands: run.bands("the database is down"),
        },
        sentRequests(BrokerApi, "enqueue").map(() => "publish"),
        responses(BrokerApi, "enqueue").map(() => mark("accepted", "ok")),
        responses(BrokerApi, "receive").map((reply) =>
          reply.isOk && isSubject(reply.response?.message.id ?? "") ? "job" : undefined,
        ),
        countOf(writes).map((nth) => {
          if (nth === 1) return mark("store", "plain", 1)
          return nth === attempts ? mark(`try ${nth}`, "plain", 2) : undefined
        }),
        appended(Effects).map(({ op }) => (isSubject(op) ? mark("stored", "ok") : undefined)),
        returns(ProducerApi).map(({ outcome }) => (outcome._tag === "ok" ? undefined : mark("upload fails", "bad", 3))),
      ),
      chart(
        { title: "uploads accepted so far", to: problem.end, bands: run.bands("the database is down") },
        { label: "accepted", tone: "ok", level: run.events(countOf(successes(ProducerApi))) },
      ),
    ]
  },
  text: (problem, fix) => {
    const during = (run: Recording) => {
      const outage = firstFaultOf(run)
      return run.events(successes(ProducerApi)).filter(({ at }) => at > outage.from && at < outage.to).length
    }
    const failed = problem.operations(ProducerApi).filter(({ outcome }) => outcome._tag !== "ok")
    return {
      answer: prose`No: ${failed.length} time out, and the others have to wait.`,
      steps: [
        "The upload calls the database, which is down.",
        "Its retries get no response either.",
        prose`The upload times out after ${(failed[0]?.millis ?? 0) / 1000} s.`,
      ],
      why: "A synchronous call succeeds only if both sides are up at the same time.",
      fix: prose`Publish a message, and let a worker store it later. ${during(fix)} uploads are accepted during the outage, instead of ${during(problem)}.`,
      price: prose`The work is only deferred: a result takes up to ${fix.metric("end-to-end latency p99") / 1000} s.`,
    }
  },
  read: "Hohpe and Woolf, Enterprise Integration Patterns (2003)",
}
