/** Real implementations of a simulated machine's services: UDP on loopback as its network, and a folder as its disk. */

import { createSocket } from "node:dgram"
import { join } from "node:path"
import * as NodeFileSystem from "@effect/platform-node/NodeFileSystem"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as FileSystem from "effect/FileSystem"
import * as Layer from "effect/Layer"
import type { NodeServices } from "#simulator/kit"
import {
  CallTimeout,
  CurrentCause,
  Facts,
  type MessageHandler,
  Network,
  Processor,
  type Router,
} from "#simulator/world"

/** The local UDP port of each machine. */
export type Ports = Readonly<Record<string, number>>

/** A datagram. A response has its request's number in `responseTo`. A one-way message has no number. */
interface Packet {
  readonly from: string
  readonly request?: number
  readonly responseTo?: number
  readonly message: unknown
}

const network = (self: string, ports: Ports): Layer.Layer<Network> =>
  Layer.effect(
    Network,
    Effect.gen(function* () {
      const services = yield* Effect.context<never>()
      const socket = yield* Effect.acquireRelease(
        Effect.sync(() => createSocket("udp4")),
        (open) => Effect.sync(() => open.close()),
      )
      const waiting = new Map<number, (response: unknown) => void>()
      let nextRequest = 0
      let handler: MessageHandler<unknown> | undefined
      let router: Router | undefined
      const post = (to: string, packet: Omit<Packet, "from">): void =>
        socket.send(JSON.stringify({ from: self, ...packet } satisfies Packet), ports[to], "127.0.0.1")
      const handle = ({ from, request, message }: Packet): void => {
        if (handler === undefined) return
        const dispatch = router?.(message)
        const handled = handler(message, from, "") as Effect.Effect<unknown, unknown>
        Effect.runForkWith(dispatch?.services ?? services)(handled).addObserver((ended) => {
          const exit = dispatch?.responseOf(ended) ?? ended
          if (Exit.isFailure(exit)) throw new Error(`${self} cannot handle ${JSON.stringify(message)}: ${exit.cause}`)
          if (request !== undefined && exit.value !== undefined)
            post(from, { responseTo: request, message: exit.value })
          dispatch?.onHandled?.()
        })
      }
      socket.on("message", (bytes) => {
        const packet = JSON.parse(bytes.toString()) as Packet
        if (packet.responseTo === undefined) handle(packet)
        else waiting.get(packet.responseTo)?.(packet.message)
      })
      yield* Effect.callback<void>((resume) => void socket.bind(ports[self], "127.0.0.1", () => resume(Effect.void)))
      const sendUnsafe = (to: string, message: unknown) => post(to, { message })
      const ask: Network["Service"]["ask"] = (to, message, { timeout: millis }, resume) => {
        const request = nextRequest++
        const end = (exit: Exit.Exit<unknown, CallTimeout>) => {
          clearTimeout(timer)
          waiting.delete(request)
          resume(exit)
        }
        const timer = setTimeout(() => end(Exit.fail(new CallTimeout({ to, millis }))), millis)
        waiting.set(request, (response) => end(Exit.succeed(response)))
        post(to, { request, message })
      }
      return {
        self,
        memory: new Map(),
        sendUnsafe,
        send: (to, message) => Effect.sync(() => sendUnsafe(to, message)),
        ask,
        call: (to, message, options) =>
          Effect.callback((resume) => ask(to, message, { ...options, ordered: false }, resume)),
        open: (to) => ({
          send: (message) => sendUnsafe(to, message),
          // Always true, because a real connection detects lost messages by itself.
          hasArrived: () => true,
        }),
        lookup: (host) => [host],
        addressOf: (id) => id,
        claim: () => {},
        installTcp: () => {},
        trace: () => {},
        isServing: () => handler !== undefined,
        serve: (serving: MessageHandler<unknown>, routing?: Router) =>
          Effect.sync(() => {
            handler = serving
            router = routing
          }),
      }
    }),
  )

/** The file system methods that take two paths. All others take one, as their first argument. */
const withTwoPaths = new Set<string | symbol>(["copy", "copyFile", "link", "rename", "symlink"])

/** A file system whose root is `folder`. */
const disk = (folder: string): Layer.Layer<FileSystem.FileSystem> =>
  Layer.effect(
    FileSystem.FileSystem,
    Effect.map(
      FileSystem.FileSystem,
      (real) =>
        new Proxy(real, {
          get: (target, name) => {
            const method: unknown = Reflect.get(target, name)
            if (typeof method !== "function") return method
            const paths = withTwoPaths.has(name) ? 2 : 1
            return (...given: readonly unknown[]) =>
              method(...given.map((each, nth) => (nth < paths ? join(folder, String(each)) : each)))
          },
        }),
    ),
  ).pipe(Layer.provide(NodeFileSystem.layer))

export const machine = (self: string, ports: Ports, folder: string): Layer.Layer<NodeServices> =>
  Layer.mergeAll(
    network(self, ports),
    disk(folder),
    Layer.succeed(Facts, { record: () => {}, cause: CurrentCause.defaultValue }),
    Layer.succeed(Processor, { speed: () => 1 }),
  )
