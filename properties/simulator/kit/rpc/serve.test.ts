/** What a user provides to `serve`, or declares in an `RpcGroup`, is honoured or refused by name. */
import {
  Config,
  ConfigProvider,
  Context,
  Deferred,
  Effect,
  FileSystem,
  Layer,
  PrimaryKey,
  Schema,
  SchemaGetter,
  type Scope,
} from "effect"
import * as ClusterSchema from "effect/cluster/ClusterSchema"
import { Rpc, RpcGroup, RpcMiddleware } from "effect/rpc"
import * as fc from "fast-check"
import { Events } from "snowglobe"
import { describe, expect, expectTypeOf, it } from "vitest"
import { client, defineSystem, type NodeServices, notify, Refused, responses, serve, serveOthers } from "#simulator/kit"
import { Network } from "#simulator/world"
import { defectOf, outcomes, runScript } from "../helpers.ts"

const Calls = RpcGroup.make(Rpc.make("next", { success: Schema.Int, error: Refused }))
const { next } = client(Calls, "server")
type Program<A> = Effect.Effect<A, unknown, NodeServices>

/** Makes one call to a server. */
const runWith = (
  server: Effect.Effect<unknown, unknown, NodeServices | Scope.Scope> | Layer.Layer<never, unknown, NodeServices>,
  call: () => Program<number> = next,
  script: { readonly faults?: string } = {},
) =>
  runScript(
    defineSystem({
      name: "one",
      description: "A test.",
      nodes: { server },
      calls: Calls,
      client: { next: () => call() },
      invariants: {},
    }),
    { calls: [[10, { _tag: "next" }]], calmAt: 2000, ...script },
  )
const outcomeOf = (...given: Parameters<typeof runWith>) => outcomes(runWith(...given)).o1
const two = { _tag: "ok", value: 2 }

describe("a handler", () => {
  const setting = Config.Int("N").pipe(Config.withDefault(1), Effect.orDie)
  const config = ConfigProvider.layer(ConfigProvider.fromUnknown({ N: "2" }))
  class Amount extends Context.Service<Amount, number>()("Amount") {}

  it.each([
    ["serve", serve(Calls, { next: () => setting })],
    ["serveOthers", serveOthers(() => setting)],
    ["Network.serve", Network.use((network) => network.serve(() => setting))],
  ])("has the configuration of its %s", (_, server: Program<unknown>) => {
    expect(outcomeOf(Effect.provide(server, config))).toEqual(two)
  })

  it("has the services of a Layer, and still belongs to its request", () => {
    const handle = Effect.map(Effect.all([Effect.delay(setting, 1), setting], { concurrency: 2 }), ([n]) => n)
    const server = Layer.effectDiscard(Effect.forkScoped(serve(Calls, { next: () => handle })))
    const sent = responses(Calls).map((each, { operation }) => [each.isOk && each.response, operation])
    expect(Events.collect(sent, runWith(Layer.provide(server, config)))).toEqual([[2, "o1"]])
  })

  it("has the services of its own `serve`, which its type requires", () => {
    const Other = Calls.prefix("other.")
    const first = serve(Calls, { next: () => Amount.use(Effect.succeed) })
    const second = serve(Other, { "other.next": () => Amount.use(Effect.succeed) })
    expectTypeOf<Exclude<Effect.Services<typeof first>, NodeServices>>().toEqualTypeOf<Amount>()
    const both = Effect.race(Effect.provideService(first, Amount, 5), Effect.provideService(second, Amount, 3))
    const difference = () => Effect.zipWith(next(), client(Other, "server")["other.next"](), (a, b) => a - b)
    expect(outcomeOf(both, difference)).toEqual(two)
  })

  it.each([
    ["wrap the handler in Effect.scoped", () => Effect.acquireRelease(Effect.succeed(1), () => Effect.void)],
    ["Rpc.fork", () => Rpc.fork(Effect.succeed(1))],
    ["Deferred.await", () => Deferred.make<number>()],
  ])("that is written for Effect's own server gets the advice: %s", (advice, handler) => {
    expect(defectOf(runWith(serve(Calls, { next: handler as () => Effect.Effect<number> })))).toContain(advice)
  })

  it("that forks work for after its response gets advice that keeps the work, until the node ends", () => {
    type Fork = (work: Effect.Effect<void>) => Effect.Effect<unknown, never, Scope.Scope>
    const runForking = (fork: Fork, script = {}) => {
      let isDone = false
      const work = Effect.map(Effect.sleep(100), () => {
        isDone = true
      })
      const handler = () => Effect.as(fork(work), 1) as Effect.Effect<number>
      return { defect: defectOf(runWith(serve(Calls, { next: handler }), next, script)), isDone }
    }
    expect(runForking(Effect.forkScoped).defect).toContain("use Effect.forkDetach")
    expect(runForking(Effect.forkDetach)).toEqual({ defect: undefined, isDone: true })
    expect(runForking(Effect.forkChild).isDone).toBe(false)
    for (const kind of ["crash", "stop"])
      expect(runForking(Effect.forkDetach, { faults: `${kind}:server@50+10` }).isDone).toBe(false)
  })

  it("of `toLayer` is refused", () => {
    expect(defectOf(runWith(Calls.toLayer({ next: () => Effect.succeed(1) })))).toContain("use serve(group, handlers)")
  })
})

describe("an interrupted `serve`", () => {
  const returning = (value: number, millis = 0) =>
    serve(Calls, { next: () => Effect.delay(Effect.succeed(value), millis) }, { concurrency: 1 })
  const stopAfter = (millis: number, server: Program<never>, successor: Program<never> = Effect.never) =>
    Effect.andThen(Effect.timeoutOption(server, millis), successor)

  it("accepts no more requests", () => {
    expect(outcomeOf(stopAfter(5, returning(2)))).toMatchObject({ _tag: "unknown" })
  })

  it.each([
    ["nothing", Effect.never],
    ["another `serve`", returning(7)],
  ])("completes its running and its queued requests, if %s follows it", (_, successor) => {
    const sumOfTwoCalls = () => Effect.zipWith(next(), next(), (a, b) => a + b, { concurrent: true })
    expect(outcomeOf(stopAfter(20, returning(1, 30), successor), sumOfTwoCalls)).toEqual(two)
  })

  it("leaves its requests to the latest `serve` that still runs", () => {
    const property = fc.property(fc.array(fc.boolean(), { maxLength: 4 }), (others) => {
      const keepsRunning = [true, ...others]
      const servers = keepsRunning.map((isKept, nth) =>
        Effect.delay(isKept ? returning(nth) : stopAfter(3, returning(nth)), nth),
      )
      const outcome = outcomeOf(Effect.all(servers, { concurrency: "unbounded" }))
      expect(outcome).toEqual({ _tag: "ok", value: keepsRunning.lastIndexOf(true) })
    })
    return fc.assert(property, { numRuns: 20 })
  })
})

describe.each([
  ["serve", (handler: Effect.Effect<number>) => serve(Calls, { next: () => handler })],
  ["serveOthers", (handler: Effect.Effect<number>) => serveOthers(() => handler)],
])("a handler of %s, while its node stops", (_, serving) => {
  /** The node closes its file, and then needs time for another finalizer. */
  const defectAt = (stopAt: number, ending: Effect.Effect<number>) => {
    const server = Effect.gen(function* () {
      yield* Effect.addFinalizer(() => Effect.sleep(200))
      const file = yield* (yield* FileSystem.FileSystem).open("/data", { flag: "w" })
      yield* serving(file.sync.pipe(Effect.orDie, Effect.delay(50), Effect.andThen(ending)))
    })
    return defectOf(runWith(server, () => Effect.delay(next(), 90), { faults: `stop:server@${stopAt}+500` }))
  }

  it("is not blamed for a file that the node has closed", () =>
    fc.assert(fc.property(fc.integer({ min: 90, max: 200 }), (at) => defectAt(at, Effect.succeed(2)) === undefined)))

  it("is still blamed for a defect before that", () => {
    expect(defectAt(500, Effect.die("a bug"))).toContain("a bug")
  })
})

it("an ordered connection skips no request while its receiver starts", () => {
  const Log = RpcGroup.make(Rpc.make("add", { payload: { nth: Schema.Int }, success: Schema.Array(Schema.Int) }))
  const { add } = client(Log, "server", { ordered: true, timeout: "10 seconds" })
  const faults = fc.constantFrom("", "pause:server@0+700", "cut:c1->server@0+700", "pause:server@300+700")
  const property = fc.property(fc.nat(1500), faults, (startup, fault) => {
    let log: readonly number[] = []
    const handle = ({ nth }: { readonly nth: number }) => {
      log = [...log, nth]
      return Effect.succeed(log)
    }
    const server = serve(Log, Effect.as(Effect.sleep(startup), { add: handle }))
    const sends = [0, 1, 2].map((nth) => Effect.delay(add({ nth }), 400 * nth))
    runWith(server, () => Effect.as(Effect.all(sends, { concurrency: "unbounded" }), 0), fault ? { faults: fault } : {})
    expect(log).toEqual([0, 1, 2])
  })
  return fc.assert(property, { numRuns: 20, examples: [[300, ""]] })
})

describe("the options of `serve`", () => {
  it("with `concurrency: 1`, each response leaves before the next request starts", () => {
    const Log = RpcGroup.make(
      Rpc.make("add", { payload: { isSlow: Schema.Boolean }, success: Schema.Array(Schema.Boolean) }),
    )
    const { add } = client(Log, "server", { ordered: true })
    const property = fc.property(fc.array(fc.boolean(), { maxLength: 6 }), (requests) => {
      const log: boolean[] = []
      const handle = ({ isSlow }: { readonly isSlow: boolean }) => {
        log.push(isSlow)
        return Effect.as(isSlow ? Effect.sleep(10) : Effect.void, log)
      }
      const sendAll = Effect.forEach(requests, (isSlow) => add({ isSlow }), { concurrency: "unbounded" })
      const result = runWith(serve(Log, { add: handle }, { concurrency: 1 }), () => Effect.as(sendAll, 0))
      const sent = Events.collect(responses(Log), result).map((each) => each.isOk && each.response)
      expect(sent).toEqual(requests.map((_, nth) => requests.slice(0, nth + 1)))
    })
    return fc.assert(property, { numRuns: 20, examples: [[[true, false, false]]] })
  })

  it("`refuses` fails a request before its handler runs", () => {
    const server = serve(
      Calls,
      { next: () => Effect.die("it runs") },
      { refuses: () => new Refused({ reason: "closed" }) },
    )
    expect(outcomeOf(server)).toEqual({ _tag: "refused", reason: "closed" })
  })
})

describe("a declaration", () => {
  class Auth extends RpcMiddleware.Service<Auth>()("Auth") {}

  it.each([
    ["the middleware Auth", Calls.middleware(Auth)],
    ["a stream", RpcGroup.make(Rpc.make("next", { success: Schema.Int, stream: true }))],
    ["a Schema for defects", RpcGroup.make(Rpc.make("next", { defect: Schema.Unknown }))],
    ["the annotation effect/rpc/Rpc/ParseOptions", Calls.annotateRpcs(Rpc.ParseOptions, { onExcessProperty: "error" })],
    ["the annotation effect/cluster/ClusterSchema/Persisted", Calls.annotate(ClusterSchema.Persisted, true)],
  ])("of %s is refused wherever the group is used", (what, declared: unknown) => {
    const group = declared as typeof Calls
    const spec = { name: "one", description: "A test.", nodes: { server: Effect.void }, invariants: {} }
    const uses = [
      () => serve(group, { next: () => Effect.succeed(1) }),
      () => client(group, "server"),
      () => notify(group, "server"),
      () => defineSystem({ ...spec, calls: group, client: { next } }),
    ]
    for (const use of uses) expect(use).toThrow(`the RPC "next" declares ${what}, which`)
  })

  it.each(["encode", "decode"])(
    "of a Schema that needs a service to %s fails with the name of that service",
    (step) => {
      class Cipher extends Context.Service<Cipher, number>()("Cipher") {}
      const getterOf = (name: string) =>
        SchemaGetter.transformEffect((n: number) => (name === step ? Cipher.use(Effect.succeed) : Effect.succeed(n)))
      const Secret = Schema.Int.pipe(Schema.decode({ encode: getterOf("encode"), decode: getterOf("decode") }))
      const Secrets = RpcGroup.make(Rpc.make("next", { success: Secret }))
      const server = Effect.provideService(serve(Secrets, { next: () => Effect.succeed(1) }), Cipher, 1)
      const result = runWith(server, client(Secrets, "server").next)
      expect(defectOf(result)).toContain('the Schema of the response to "next" needs the service Cipher')
    },
  )

  it("of the user's own annotation is accepted", () => {
    class Owner extends Context.Service<Owner, string>()("Owner") {}
    expect(outcomeOf(serve(Calls.annotateRpcs(Owner, "billing"), { next: () => Effect.succeed(2) }))).toEqual(two)
  })

  it("of a primary key reaches the handler", () => {
    const Keyed = RpcGroup.make(
      Rpc.make("get", { payload: { n: Schema.Int }, success: Schema.Int, primaryKey: ({ n }) => `${n + 1}` }),
    )
    const server = serve(Keyed, {
      get: (payload) => Effect.succeed(PrimaryKey.isPrimaryKey(payload) ? Number(PrimaryKey.value(payload)) : 0),
    })
    expect(outcomeOf(server, () => client(Keyed, "server").get({ n: 1 }))).toEqual(two)
  })

  it("of a default fills in the payload", () => {
    const n = Schema.Int.pipe(Schema.withConstructorDefault(Effect.succeed(2)))
    const Echo = RpcGroup.make(Rpc.make("echo", { payload: { n }, success: Schema.Int }))
    expect(
      outcomeOf(serve(Echo, { echo: ({ n }) => Effect.succeed(n) }), () => client(Echo, "server").echo({})),
    ).toEqual(two)
  })
})
