/** Invariants over requests and responses alone: those of operators, of users, and of the servers that convert images. */
import { illegal, type Model } from "#consistency"
import {
  type At,
  always,
  answers,
  available,
  calls,
  type Events,
  eventually,
  faults,
  linearizable,
  merge,
  requests,
  responses,
  starts,
  undisturbed,
  type Watch,
} from "#kit"
import { first, imageTime, requestsOf } from "./plan.ts"
import { Fleet, imageLease, Machine, Queue, Users } from "./protocol.ts"

/** Responses to the cohorts of users that a server accepted. */
export const accepted = responses(Machine, "answer").map((each) => (each.isOk ? each : undefined))

const isNode = (role: string, { node }: At): boolean => node === role || node.endsWith(`.${role}`)

/** The request rate that clients have set. The load generator returns to its initial rate when it restarts. */
export const demanded = ({ demand = 0, machines = 1 }: Watch["parameters"]): Events<number> =>
  merge(
    starts.map((_, at) => (isNode("users", at) ? demand : undefined)),
    responses(Users, "demand").map(({ request }) => request.percent),
  ).map((percent) => requestsOf(percent, { machines }))

const releaseCounter: Model<number, null, number> = {
  name: "release-counter",
  initial: first.number,
  step: (last, _, number) => (number === last + 1 ? number : illegal),
  stepUnknown: (last) => last + 1,
  format: (_, outcome) => (outcome._tag === "ok" ? `release → ${outcome.value}` : "release"),
}

const metrics = always(
  "The reported request rate is the one that clients set, and the backlog is the uploaded images minus the converted ones.",
  ({ on, check, parameters }) => {
    let rate = 0
    on(demanded(parameters), (value) => {
      rate = value
    })
    on(responses(Users, "measure"), (each) => {
      if (each.isOk)
        check(each.response === rate, () => `the request rate is ${rate}, but ${each.response} is reported`)
    })
    // A request without a response may or may not have taken effect, so the model is a range.
    let [least, most] = [0, 0]
    /** The machines that have an image, and since when. The queue forgets them when it restarts. */
    const holders = new Map<string, number>()
    on(starts, (_, at) => void (isNode("queue", at) && holders.clear()))
    on(requests(Queue, "upload", "take"), ({ request }) => {
      if (request._tag === "upload") most += request.images
      else if (request.isDone) least--
    })
    on(responses(Queue, "upload", "length", "take"), (each, { time }) => {
      if (!each.isOk) return
      if (each._tag === "upload") least += each.request.images
      const { from } = each
      const range = () => (least === most ? most : `${Math.max(0, least)} to ${most}`)
      if (each._tag !== "take") {
        const isRight = Math.max(0, least) <= each.response && each.response <= most
        return check(isRight, () => `${from} reads a backlog of ${each.response} images, but ${range()} are waiting`)
      }
      // Half of the lease leaves room for clock drift.
      const wasLeased = time - (holders.get(from) ?? Number.NEGATIVE_INFINITY) < imageLease / 2
      if (each.request.isDone && wasLeased) most--
      if (each.request.isDone && !holders.has(from)) least++
      holders.delete(from)
      const isRight = each.response ? most > 0 : least <= holders.size
      check(isRight, () => `${from} gets ${each.response ? "an" : "no"} image, but the backlog is ${range()}`)
      if (each.response) holders.set(from, time)
    })
  },
)

/** A server converts an image in this many milliseconds, and polls for the next one, with time to spare. */
const imageDeadline = 5 * imageTime * 1000

const progress = eventually(
  "After the faults end, servers convert images as long as there is a backlog.",
  answers(Fleet, "upload"),
  ({ on, now }) => {
    /** Since when images have waited without one being converted. */
    let since: At | undefined
    on(responses(Queue, "upload", "length"), (each, at) => {
      since = each.isOk && each.response > 0 ? (since ?? at) : undefined
    })
    on(requests(Queue, "take"), ({ request }) => {
      if (request.isDone) since = undefined
    })
    return () =>
      since === undefined || now() - since.time < imageDeadline
        ? undefined
        : { because: "no server converts an image", steps: [[since, "images are waiting"]] }
  },
)

/** A server responds to a cohort within this many milliseconds, with time to spare. */
const responseDeadline = 10_000

const served = eventually(
  "After the faults end, users are served by a good release: the last one, unless it is faulty or a fault hit its rollout.",
  requests(Machine, "answer"),
  (watch) => {
    const { on, now } = watch
    const faultless = undisturbed(watch)
    let declared = first.number
    const faulty = new Set<number>()
    /** The release that must be live in the end. A fault can make a good canary fail, and then it is rolled back. */
    let wanted: number | undefined
    let [newest, lastFault] = [first.number, Number.NEGATIVE_INFINITY]
    on(faults, (_, { time }) => {
      lastFault = time
      wanted = undefined
    })
    on(calls(Fleet, "release"), () => void declared++)
    on(answers(Fleet, "release"), ({ call, answer }) => {
      if (call.failsPercent > 0) faulty.add(answer)
      if (answer < newest) return
      newest = answer
      const isQuiet = lastFault < 0 || faultless() > responseDeadline
      wanted = isQuiet && call.failsPercent === 0 ? answer : undefined
    })
    let last: { readonly release: number; readonly at: At } | undefined
    /** The first request since users were last served. */
    let waiting: At | undefined
    on(requests(Machine, "answer"), (_, at) => {
      waiting ??= at
    })
    on(accepted, ({ request: { size }, response: { inTime, release } }, at) => {
      // An overloaded server fails a part of a large cohort.
      if (inTime > size || inTime < Math.min(size, 10)) return
      last = { release, at }
      waiting = undefined
    })
    return () => {
      if (waiting !== undefined && now() - waiting.time > responseDeadline)
        return { because: "no server serves the requests of users", steps: [[waiting, "users send requests"]] }
      if (last === undefined) return undefined
      const { release, at } = last
      const serves = `${at.node} serves release ${release}`
      const but = (why: string) => ({ because: `${serves}, ${why}`, steps: [[at, serves] as const] })
      if (release < first.number || release > declared) return but("which no client created")
      if (faulty.has(release)) return but("which is faulty")
      return wanted === undefined || wanted === release ? undefined : but(`but the last release is ${wanted}`)
    }
  },
)

export const observations = {
  "release-numbers-are-linearizable": linearizable(releaseCounter, Fleet, (operation) =>
    operation.call._tag === "release" ? { input: null, outcome: operation.outcome as never } : undefined,
  ),
  "load-metrics-are-accurate": metrics,
  "backlogs-make-progress": progress,
  "users-get-a-good-release": served,
  available: available("Without faults, every release, upload and change of demand succeeds.", Fleet),
}
