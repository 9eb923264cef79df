/** Tests that common Effect features run deterministically in a node, or are rejected with the source line. */
import {
  Cache,
  Clock,
  Config,
  ConfigProvider,
  Console,
  DateTime,
  Effect,
  Fiber,
  Layer,
  Logger,
  Metric,
  PubSub,
  Queue,
  Random,
  Schedule,
  Schema,
  Semaphore,
  Stream,
  SubscriptionRef,
} from "effect"
import { SecureRandom } from "effect/crypto"
import { FetchHttpClient, HttpClient } from "effect/http"
import { KeyValueStore, RateLimiter } from "effect/persistence"
import { Rpc, RpcGroup } from "effect/rpc"
import { describe, expect, it, vi } from "vitest"
import { Kind } from "#simulator/kernel"
import { client, defineSystem, type NodeServices, serve, sometimes } from "#simulator/kit"
import type { RunResult } from "#simulator/run"
import { defectOf, outcomes, runScript } from "../helpers.ts"

const Ask = RpcGroup.make(Rpc.make("ask", { success: Schema.Json }))

/** Runs a node that responds with the result of `program`. */
const answering = (program: Effect.Effect<unknown, unknown, NodeServices>): RunResult =>
  runScript(
    defineSystem({
      name: "ordinary",
      description: "Responds with the result of a program.",
      nodes: {
        server: serve(Ask, { ask: () => Effect.orDie(program) as Effect.Effect<Schema.Json, never, NodeServices> }),
      },
      calls: Ask,
      client: client(Ask, "server", { timeout: "30 seconds" }),
      invariants: { asked: sometimes("A client sends a request.", () => {}) },
    }),
    { calls: [[0, { _tag: "ask" }]], settles: 40_000 },
  )

const counted = (use: (count: Effect.Effect<number>) => Effect.Effect<unknown, unknown>) =>
  Effect.suspend(() => {
    let n = 0
    return use(Effect.sync(() => ++n))
  })
/** The duration of a program, rounded to seconds. */
const seconds = (program: Effect.Effect<unknown, unknown>) =>
  Effect.gen(function* () {
    const before = yield* Clock.currentTimeMillis
    yield* program
    return Math.round(((yield* Clock.currentTimeMillis) - before) / 1000)
  })
const thrice = { times: 2 }

describe("a program in a node", () => {
  it.each<readonly [what: string, program: Effect.Effect<unknown, unknown, NodeServices>, answer: unknown]>([
    ["a schedule", seconds(Effect.repeat(Effect.void, { ...thrice, schedule: Schedule.spaced("1 second") })), 2],
    ["a cron", seconds(Effect.repeat(Effect.void, { ...thrice, schedule: Schedule.cron("* * * * * *") })), 2],
    [
      "retries",
      seconds(Effect.ignore(Effect.retry(Effect.fail(""), { ...thrice, schedule: Schedule.exponential("1 second") }))),
      3,
    ],
    ["a timeout", seconds(Effect.ignore(Effect.timeout(Effect.never, "2 seconds"))), 2],
    [
      "a cached effect",
      counted((n) => Effect.flatMap(Effect.cached(n), (cached) => Effect.all([cached, cached]))),
      [1, 1],
    ],
    [
      "a cache that forgets",
      counted((n) =>
        Effect.gen(function* () {
          const cache = yield* Cache.make({ capacity: 2, timeToLive: "1 second", lookup: () => n })
          return [yield* Cache.get(cache, "a"), yield* Effect.delay(Cache.get(cache, "a"), "2 seconds")]
        }),
      ),
      [1, 2],
    ],
    [
      "a queue that is full",
      Effect.gen(function* () {
        const queue = yield* Queue.bounded<number>(1)
        yield* Effect.forkChild(Effect.forEach([1, 2, 3], (n) => Queue.offer(queue, n)))
        return yield* Effect.all([Queue.take(queue), Queue.take(queue), Queue.take(queue)])
      }),
      [1, 2, 3],
    ],
    [
      "publishing",
      Effect.scoped(
        Effect.gen(function* () {
          const hub = yield* PubSub.unbounded<number>()
          const subscription = yield* PubSub.subscribe(hub)
          yield* PubSub.publish(hub, 1)
          return yield* PubSub.take(subscription)
        }),
      ),
      1,
    ],
    ["a semaphore", Effect.flatMap(Semaphore.make(1), (one) => one.withPermit(Effect.succeed(1))), 1],
    [
      "changes of a reference",
      Effect.gen(function* () {
        const ref = yield* SubscriptionRef.make(1)
        const seen = yield* Effect.forkChild(Stream.runCollect(Stream.take(SubscriptionRef.changes(ref), 2)))
        yield* Effect.delay(SubscriptionRef.set(ref, 2), 1)
        return yield* Fiber.join(seen)
      }),
      [1, 2],
    ],
    ["a stream", Stream.runCollect(Stream.groupedWithin(Stream.range(1, 3), 2, "1 second")), [[1, 2], [3]]],
    [
      "a rate limiter",
      Effect.gen(function* () {
        const limiter = yield* RateLimiter.RateLimiter
        const { remaining } = yield* limiter.consume({
          key: "a",
          limit: 2,
          window: "1 second",
          algorithm: "fixed-window",
        })
        return remaining
      }).pipe(Effect.provide(RateLimiter.layer.pipe(Layer.provide(RateLimiter.layerStoreMemory)))),
      1,
    ],
    [
      "a store in memory",
      Effect.flatMap(KeyValueStore.KeyValueStore, (store) => Effect.andThen(store.set("a", "b"), store.get("a"))).pipe(
        Effect.provide(KeyValueStore.layerMemory),
      ),
      "b",
    ],
    ["no environment", Config.withDefault(Config.String("PATH"), "none"), "none"],
    [
      "one of its own",
      Effect.provide(Config.String("PORT"), ConfigProvider.layer(ConfigProvider.fromUnknown({ PORT: "80" }))),
      "80",
    ],
    [
      "metrics",
      Effect.suspend(() =>
        Effect.andThen(
          Metric.update(Metric.counter("a"), 1),
          Effect.map(Metric.value(Metric.counter("a")), ({ count }) => count),
        ),
      ),
      1,
    ],
    ["the date", Effect.map(DateTime.now, (date) => DateTime.formatIso(date).slice(0, 19)), "2026-01-01T00:00:00"],
    ["random numbers", Effect.all([Random.next, Random.nextInt, Random.shuffle([1, 2, 3])]), expect.anything()],
    [
      "ids",
      Effect.provide(
        Effect.flatMap(SecureRandom.SecureRandom, (random) => random.uuidV7()),
        SecureRandom.layerWebCrypto,
      ),
      expect.any(String),
    ],
    ["a program within it", Effect.sync(() => Effect.runSync(Clock.currentTimeMillis) - Date.now()), 0],
    [
      "one beside it",
      Effect.callback<string>((resume) => {
        Effect.runCallback(Effect.sleep("1 second"), { onExit: () => resume(Effect.succeed("over")) })
      }),
      "over",
    ],
  ])("can use %s", (_, program, answer) => {
    const result = answering(program)
    expect(outcomes(result)).toEqual({ o1: { _tag: "ok", value: answer } })
    expect(answering(program).digest).toBe(result.digest)
  })

  const Hidden = Effect.runSync(Queue.unbounded<number>())
  it.each<readonly [what: string, program: Effect.Effect<unknown, unknown, NodeServices>, line: RegExp]>([
    ["async functions", Effect.tryPromise(async () => 1), /a promise at .+effect-features\.test\.ts/],
    ["runPromise", Effect.sync(() => void Effect.runPromise(Effect.void)), /a promise at .+effect-features\.test\.ts/],
    [
      "fetch",
      Effect.provide(HttpClient.get("http://localhost"), FetchHttpClient.layer),
      /fetch, after “ask”: use serve and client/,
    ],
    [
      "queues from the top of a module",
      Effect.andThen(Effect.forkChild(Effect.delay(Queue.offer(Hidden, 1), 1)), Queue.take(Hidden)),
      /a queue from another Effect runtime, after “ask”: create it when the node starts/,
    ],
  ])("cannot use %s", (_, program, line) => {
    expect(answering(program)).toMatchObject({ outcome: "escape", defect: expect.stringMatching(line) })
  })

  const logs = (program: Effect.Effect<unknown, unknown, NodeServices>) =>
    [...answering(program).trace].flatMap(({ kind, value }) =>
      kind === Kind.log ? (value as { readonly words: readonly string[] }).words.join(" ") : [],
    )

  it("can log any value with any logger, and logs the defects of its fibers", () => {
    // Use Effect's Console outside the simulation first, as a host program might.
    Effect.runSync(Console.consoleWith(Effect.succeed))
    const keys = [{ a: 1n }, new Map([["a", Number.NaN]]), undefined]
    expect(logs(Effect.annotateLogs(Effect.log("it", ...keys), "by", "ann"))).toEqual([
      "it { a: 1n } Map(1) { 'a' => NaN } undefined by=ann",
    ])
    expect(logs(Console.log("it", ...keys))).toEqual(["it { a: 1n } Map(1) { 'a' => NaN } undefined"])
    expect(logs(Effect.provide(Effect.log("it"), Logger.layer([Logger.consolePretty()])))).toEqual([
      expect.stringMatching(/INFO.*it/),
    ])
    const beside = Effect.andThen(
      Effect.sync(() => {
        Effect.runSync(Effect.log("now"))
        Effect.runFork(Effect.delay(Effect.log("later"), 10))
      }),
      Effect.sleep(20),
    )
    expect(logs(beside)).toEqual([expect.stringMatching(/INFO.* now$/), expect.stringMatching(/INFO.* later$/)])
    const dies = Effect.die(new Error("gone", { cause: new Error("the disk") }))
    expect(logs(Effect.andThen(Effect.forkDetach(dies), Effect.sleep(1)))).toEqual([
      expect.stringMatching(
        /^a fiber died: Error: gone (?:.|\n)*the disk(?:.|\n)* at .+effect-features\.test\.ts:\d+:\d+$/,
      ),
    ])
    expect(logs(Effect.exit(dies))).toEqual([])
  })

  it("restores console output after the run", () => {
    const kept: Console.Console[] = []
    answering(Effect.sync(() => void kept.push(console)))
    const written = vi.spyOn(process.stdout, "write").mockReturnValue(true)
    kept[0]?.log("after")
    expect(written.mock.calls).toEqual([["after\n"]])
    written.mockRestore()
  })

  it("reports a configuration error or a missing service in one line", () => {
    expect(defectOf(answering(Config.String("PORT")))).toMatch(/^server: ConfigError: .*Expected string at \["PORT"\]/)
    expect(
      defectOf(answering(Effect.flatMap(KeyValueStore.KeyValueStore, Effect.succeed) as Effect.Effect<unknown>)),
    ).toMatch(/Service not found: \S+KeyValueStore; provide it to the node's program/)
  })
})
