/** The explanation cards of the `balancer` scenarios. */
import {
  type Events,
  exits,
  facts,
  memoryChanges,
  merge,
  responses,
  sentRequests,
  starts,
  stored,
  successes,
} from "#simulator/kit"
import { type CardSpec, chart, lanes, mark, prose, type Recording, sequence, spansOf } from "#simulator/run"
import { missingItems } from "./invariants.ts"
import { Ejected, ejectionThreshold, Responded, Restored, TimedOut } from "./load-balancer.ts"
import { Carts, LocalCarts, Sessions, Site } from "./servers.ts"

const detectionSeconds = (run: Recording) => run.metric("milliseconds to eject a dead server") / 1000

export const deadServer: CardSpec = {
  concept: "Health checks",
  hook: "probes notice a crash late",
  headings: ["Only failed probes count", "Failed requests count too"],
  prefer: "health=passive",
  views: (run) => {
    const health = merge(
      starts.map(() => "up"),
      exits.map(() => mark("down", "warn", 1)),
    )
    const rotation = merge(
      merge(starts, facts(Restored)).map(() => "in use"),
      facts(Ejected).map(() => mark("ejected", "ok", 3)),
    )
    const probes = facts(TimedOut).filter(({ purpose }, { node }) => purpose === "probe" && node === "balancer1")
    const firstAttempts = (outcomes: Events<{ readonly purpose: string }>) =>
      run.events(outcomes.map(({ purpose }) => Number(purpose === "first")))
    return [
      lanes(
        { title: "server1, and how the balancer treats it", to: 25 },
        {
          server1: spansOf(run.events(health.filter((_, { node }) => node === "server1"))),
          probes: run.events(probes).map(({ at }) => ({ from: at, label: mark("fails", "warn") })),
          balancer: spansOf(run.events(rotation.filter((_, { node }) => node === "balancer1"))),
        },
      ),
      chart(
        { title: "first attempts per second", to: 25, every: 0.5, pins: { 2: 8 } },
        { label: "succeed", tone: "ok", rate: firstAttempts(facts(Responded)) },
        { label: "time out", tone: "bad", rate: firstAttempts(facts(TimedOut)) },
      ),
    ]
  },
  text: (problem, fix) => ({
    answer: prose`For ${detectionSeconds(problem)} s.`,
    steps: [
      "One of two servers crashes.",
      prose`Requests time out on it: ${problem.metric("requests that timed out")} before it is ejected.`,
      prose`The balancer ejects it after ${ejectionThreshold} failed probes.`,
    ],
    why: prose`The balancer probes only every ${problem.parameter("probe") / 1000} s, and ignores the timeouts of real requests.`,
    fix: prose`Also count failed requests (passive checks). The server is ejected after ${detectionSeconds(fix)} s and ${fix.metric("requests that timed out")} timeouts.`,
    price: "A short burst of timeouts ejects a healthy server until its next probe.",
  }),
  read: "Beyer et al., Site Reliability Engineering (2016), Load Balancing in the Datacenter",
}

/** The last read of a cart, the additions to that cart, and a formatter that names their items A, B, C and so on. */
const cartOf = (run: Recording) => {
  const read = run.last(successes(Site, "cart"))
  const adds = run
    .operations(Site, "add")
    .filter(({ call }) => call.user === read.value.call.user)
    .toSorted((a, b) => a.from - b.from || a.client.localeCompare(b.client))
  const letterOf = (item: string) => String.fromCharCode(65 + adds.findIndex(({ id }) => id === item))
  return { read, adds, format: (items: readonly string[]) => `[${items.map(letterOf).join(" ")}]` }
}

/** The last 2 additions to the cart, which are concurrent, and the read after them. */
const race = (run: Recording, isFix: boolean) => {
  const { read, adds, format } = cartOf(run)
  const racing = adds.slice(-2).map(({ id }) => id)
  const lastSave = run.last(stored(Carts)).operation
  const isVersioned = run.uses("cart=versioned")
  const version = (cart: { readonly version: number }) => (isVersioned ? ` v${cart.version}` : "")
  return sequence(
    run,
    {
      actors: { c1: "tab 1", sessions: "session store", c2: "tab 2" },
      through: run.result.world.nodes.filter(({ role }) => role === "server").map(({ id }) => id),
      from: adds.at(-2)?.from ?? 0,
      about: [...racing, read.operation],
    },
    responses(Sessions, "get").map((reply, { operation }) =>
      reply.isOk && racing.includes(operation) ? mark(`read ${format(reply.response.items)}`, "plain", 1) : undefined,
    ),
    sentRequests(Sessions, "put").map(({ request: { cart } }, { operation }) =>
      mark(
        `${isVersioned ? "" : "save "}${format(cart.items)}${version(cart)}`,
        "plain",
        operation === lastSave ? 2 : undefined,
      ),
    ),
    stored(Carts).map(({ value: cart }) => `cart = ${format(cart.items)}${version(cart)}`),
    responses(Sessions, "put").map(({ isOk }) => (isOk ? undefined : mark("conflict", "ok"))),
    successes(Site, "cart").map(({ response }) => mark(`sees ${format(response)}`, isFix ? "ok" : "bad", 3)),
  )
}

export const lostCartUpdate: CardSpec = {
  concept: "Lost update",
  hook: "two tabs, one cart",
  headings: ["The last write wins", "A write checks the version"],
  prefer: "cart=versioned",
  views: (run, { isFix }) => {
    const racing = cartOf(run)
      .adds.slice(-2)
      .map(({ id }) => id)
    const addsOf = (tab: string) =>
      run
        .operations(Site, "add")
        .filter(({ client }) => client === tab)
        .map(({ id, from, call }) => ({
          from,
          label: mark(`cart ${call.user}`, racing.includes(id) ? "warn" : "plain"),
        }))
    return [
      race(run, isFix),
      lanes({ title: "when each tab adds to which cart", to: 4 }, { "tab 1": addsOf("c1"), "tab 2": addsOf("c2") }),
    ]
  },
  text: (problem, fix) => {
    const lost = cartOf(problem)
      .format(problem.last(missingItems).value.map(([item]) => item))
      .slice(1, -1)
    const slowest = (run: Recording) =>
      Math.max(
        ...cartOf(run)
          .adds.slice(-2)
          .map(({ millis }) => millis),
      )
    return {
      answer: prose`Yes, item ${lost}, in the only race.`,
      steps: [
        "Both tabs read the same cart.",
        "Each adds its item, and saves the whole cart.",
        prose`The later save has erased item ${lost}.`,
      ],
      why: "Read, modify and write are separate steps, and the store does not notice a write between them.",
      fix: "The store accepts only the next version (v) of a cart. The other tab reads again and retries (optimistic locking).",
      price: prose`The retried add takes ${slowest(fix)} ms instead of ${slowest(problem)} ms.`,
    }
  },
  read: "Kung and Robinson, On Optimistic Methods for Concurrency Control (1981)",
}

export const lostSession: CardSpec = {
  concept: "Stateless servers",
  hook: "the cart is on the other server",
  headings: ["Carts in a server's memory", "Carts in a shared store"],
  prefer: "cart=versioned",
  views: (run) => {
    const { format } = cartOf(run)
    return [
      sequence(
        run,
        {
          actors: { c1: "browser", server1: "server", server2: "server", sessions: "store" },
          through: ["balancer1", "balancer2"],
          to: run.first(successes(Site, "cart")).at,
        },
        sentRequests(Site, "add").map(() => "add A"),
        memoryChanges(LocalCarts).map(({ value: items = [] }) => mark(`cart = ${format(items)}`, "plain", 1)),
        sentRequests(Sessions, "put").map(({ request }) => `save ${format(request.cart.items)}`),
        responses(Site, "add").map(() => "ok"),
        sentRequests(Site, "cart").map(() => mark("show my cart", "plain", 2)),
        responses(Sessions, "get").map((reply) =>
          reply.isOk && reply.response.items.length > 0 ? format(reply.response.items) : undefined,
        ),
        responses(Site, "cart").map((reply) =>
          reply.isOk && reply.response.length > 0
            ? mark(`cart = ${format(reply.response)}`, "ok")
            : mark("empty cart", "bad", 3),
        ),
      ),
    ]
  },
  text: (problem, fix) => ({
    answer: prose`No: ${problem.metric("carts that lack an item")} of ${problem.metric("carts shown")} reads find it empty.`,
    steps: [
      "server1 keeps the cart in its own memory.",
      "The balancer sends the next request to server2.",
      "server2 has never seen the cart.",
    ],
    why: "The balancer treats servers as interchangeable, but each has its own state.",
    fix: prose`Keep carts in a session store that all servers share. ${fix.metric("carts that lack an item")} reads find the cart empty.`,
    price: prose`An add takes ${fix.metric("add p50")} ms instead of ${problem.metric("add p50")} ms, and every cart depends on the store.`,
  }),
  read: "Ling, Kiciman and Fox, Session State: Beyond Soft State (2004)",
}
