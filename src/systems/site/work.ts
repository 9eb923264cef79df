/** The cost model of a region: the work for each page, search and order, and how each scaling technique reduces it. */
import { hashToUnit, type Station } from "#kit"
import { join } from "#world"
import { type Cause, causes, hourMillis, type Place, productOf, products, rateOf, releaseHour } from "./growth.ts"
import { type Design, pageTime, planOf } from "./plan.ts"
import type { Crowd, Lost, Worked } from "./protocol.ts"
import { type Hour, Picture, Request, Stop, type Then } from "./request.ts"

/** The requests of this many milliseconds are batched into one message. */
export const slice = 250
/** The latency above which a request counts as slow, in milliseconds. */
export const slow = 1000

/** Service times, in milliseconds. */
export const times = {
  /** 150 kB on one of 10 links of 100 Mbit/s. */
  picture: 12,
  read: 3,
  /** A full scan of the products on day 1. Their number doubles every day too. */
  scan: 100,
  indexed: 0.5,
  change: 0.5,
  commit: 0.7,
  /** One email, or a batch of 100. */
  mail: 70,
}
const mailsAtOnce = 100
const restartTime = 300
/** The number of groups in a rolling restart. */
const groups = 4
const keptInCache = 2000

const id = Object.fromEntries(causes.map((cause, nth) => [cause, nth])) as Readonly<Record<Cause, number>>

interface Region {
  readonly design: Design
  readonly seed: number
  readonly stations: Readonly<Record<"line" | "processes" | "cores" | "database" | "disk" | "mail", Station>>
  /** Until when a fault has delayed requests. Losses until then are attributed to `faults`. */
  readonly heldUntil: () => number
}

export const workOf = ({ design, seed, stations, heldUntil }: Region) => {
  const plan = planOf(design)
  const { cores, copies, isApart, shards } = plan
  const line = new Stop(stations.line)
  /** A server process is occupied by one request until it responds. */
  const processes = new Stop(stations.processes)
  const servers = new Stop(stations.cores)
  const database = isApart ? new Stop(stations.database) : servers
  const disk = new Stop(stations.disk)
  const mail = new Stop(stations.mail)

  /** When each product's cached page expires. */
  const cache = new Float64Array(products)
  const unwritten = new Set<Hour>()
  let now: Hour = { day: 0, hour: 0, seen: new Set(), lost: [] }
  let [turn, unsent, serving] = [0, 0, 1]
  /** Each kind of request has its own PRNG stream, so that fewer image requests do not affect the other kinds. */
  const drawn = [0, 0, 0, 0, 0]
  const die = (of: number) => {
    const nth = drawn[of] as number
    drawn[of] = nth + 1
    return join(join(seed, of), nth)
  }
  const nothing = { pages: 0, cached: 0, making: 0, searches: 0, searching: 0 }
  let told = { ...nothing }
  /** Whether any request has arrived in this hour. */
  let isOpen = false
  /** The database's busy time in this hour, in milliseconds. */
  let asked = 0

  const fail = ({ came, hour }: Pick<Request, "came" | "hour">, cause: number) => {
    const because = heldUntil() >= came ? id.faults : cause
    hour.lost[because] = (hour.lost[because] ?? 0) + 1
    unwritten.add(hour)
  }
  const finish: Then = (request, at) => {
    if (at - request.came > slow) fail(request, request.blamed)
  }
  /** Images use only the network link, and nothing else uses it. */
  const sent = (picture: Picture, at: number) => {
    line.spend(times.picture, id.pictures)
    if (at - picture.came > slow) fail(picture, id.pictures)
  }
  const answer: Then = (request, at) => {
    stations.processes.leave(at)
    processes.spend(at - request.begun, request.blamed)
    finish(request, at)
  }
  const keep: Then = (request, at) => {
    cache[productOf(request.chance)] = at + keptInCache
    answer(request, at)
  }

  /** Renders a page and queries the database. On a single machine, both share the cores and form one job. */
  const make = (request: Request, at: number, asking: number, cause: number, then: Then) => {
    const making = makingOf(request)
    asked += asking
    if (isApart)
      request.pass(servers, at, making, id.pages, (_, made) => request.pass(database, made, asking, cause, then))
    else request.pass(servers, at, making + asking, asking > making ? cause : id.pages, then)
  }
  const page: Then = (request, at) => {
    told.pages++
    told.making += makingOf(request)
    if (design.cache === "no" || (cache[productOf(request.chance)] as number) <= at)
      return make(request, at, times.read, id.queries, keep)
    told.cached++
    request.pass(servers, at, makingOf(request), id.pages, answer)
  }
  const search: Then = (request, at) => {
    // Each shard scans its own products.
    const scanning = ((times.scan * rateOf(request.hour.day)) / rateOf(1) / shards) * around(join(request.chance, 1))
    const looking = design.index === "yes" ? times.indexed : scanning
    told.searches++
    told.searching += looking
    database.owe(at, (shards - 1) * looking, id.searches)
    make(request, at, looking, id.searches, answer)
  }
  const send: Then = (request, at) => {
    if (design.queue === "no") return request.pass(mail, at, times.mail, id.mails, answer)
    if (++unsent === mailsAtOnce) {
      mail.owe(at, times.mail, id.mails)
      unsent = 0
    }
    answer(request, at)
  }
  const order: Then = (request, at) => {
    // Each replica applies the write too.
    database.owe(at, (copies - 1) * times.change, id.queries)
    make(request, at, times.change, id.queries, (_, changed) =>
      request.pass(disk, changed, times.commit, id.commits, send),
    )
  }
  const begin =
    (kind: Then): Then =>
    (request, at) => {
      request.begun = at
      kind(request, at)
    }
  const kinds = [page, search, order].map(begin)

  const isInTurn = design.rolling === "yes" && design.servers === "yes"
  const release = releaseHour * hourMillis
  /** Whether all servers are restarting for a release. */
  const isReleased = (timeOfDay: number) => !isInTurn && timeOfDay >= release && timeOfDay < release + restartTime
  /** Sets the number of servers to what the hour needs, minus those that are restarting. */
  const staff = ({ day, hour, at }: Crowd) => {
    serving = plan.serversAt(day, hour)
    const isRestarting = isInTurn && at >= release && at < release + groups * restartTime
    const there = serving - (isRestarting ? Math.ceil(serving / groups) : 0)
    stations.processes.workers = 4 * cores * there
    stations.cores.workers = cores * there
  }

  return {
    /** Starts the requests of a batch, spread evenly over the slice that begins at `from`. */
    serve: (crowd: Crowd, from: number): void => {
      const { day, hour, at: timeOfDay, late, pictures, pages, searches, orders } = crowd
      if (now.day !== day || now.hour !== hour) now = { day, hour, seen: new Set(), lost: [] }
      if (now.seen.has(`${timeOfDay} ${late}`)) return
      now.seen.add(`${timeOfDay} ${late}`)
      staff(crowd)
      isOpen = true
      const left = [pictures, pages, searches, orders]
      const size = pictures + pages + searches + orders
      for (let nth = 0; nth < size; nth++) {
        const at = from + ((nth + 0.5) * slice) / size
        let kind = 0
        // Pick the kind at random from the remaining requests.
        for (let among = hashToUnit(die(4)) * (size - nth); among >= (left[kind] as number); kind++)
          among -= left[kind] as number
        left[kind] = (left[kind] as number) - 1
        const request =
          kind === 0 ? new Picture(at, late, times.picture, now, sent) : new Request(at - late, now, die(kind))
        if (isReleased(timeOfDay + at - from)) fail(request, id.releases)
        else if (request instanceof Picture) stations.line.join(request)
        else if (plan.connectionsOf((turn++ % serving) + 1) > plan.maxConnections) fail(request, id.connections)
        else request.pass(processes, at, undefined, id.pages, kinds[kind - 1] as Then, fail)
      }
    },
    /** Applies orders from another region to every replica. */
    copy: (orders: number, at: number): void => {
      database.owe(at, orders * copies * times.change, id.queries)
      disk.owe(at, orders * times.commit, id.commits)
    },
    /** Returns and clears the losses since the last call. */
    takeLost: (): readonly Omit<typeof Lost.Type, "_tag">[] => {
      const all = [...unwritten].flatMap(({ day, hour, lost }) =>
        causes.map((cause, nth) => ({ day, hour, cause, requests: lost[nth] ?? 0 })),
      )
      for (const hour of unwritten) hour.lost = []
      unwritten.clear()
      return all.filter(({ requests }) => requests > 0)
    },
    /** Ends the hour and returns its statistics, or undefined if no request arrived. */
    endHour: (): Omit<typeof Worked.Type, "_tag"> | undefined => {
      processes.endHour()
      const together = servers.endHour()
      const querying = isApart ? database.endHour() : Math.min(together, asked / (hourMillis * cores))
      const busy: Record<Place, number> = {
        line: line.endHour(),
        servers: isApart ? together : together - querying,
        database: querying,
        disk: disk.endHour(),
        mail: mail.endHour(),
      }
      const all = isOpen ? { day: now.day, hour: now.hour, busy, ...told } : undefined
      told = { ...nothing }
      asked = 0
      isOpen = false
      return all
    },
  }
}

/** Maps a hash to a factor from 0.5 to 1.5. */
const around = (hash: number): number => 0.5 + (hash & 0xffff) / 0x1_0000
const makingOf = ({ chance }: Request): number => pageTime * around(chance)
