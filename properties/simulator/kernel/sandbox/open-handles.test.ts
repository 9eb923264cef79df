/** A run cannot use a socket, a file or another handle that was opened before it. Each case watches the real other end. */
import { spawn } from "node:child_process"
import { createSocket } from "node:dgram"
import { once } from "node:events"
import { createWriteStream, mkdtempSync, openSync, readFileSync, rmSync, writeSync } from "node:fs"
import { open } from "node:fs/promises"
import * as http2 from "node:http2"
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { DatabaseSync } from "node:sqlite"
import { text } from "node:stream/consumers"
import { MessageChannel } from "node:worker_threads"
import * as Effect from "effect/Effect"
import { afterAll, describe, expect, it, onTestFinished } from "vitest"
import { holds } from "#search/testing"
import { Simulation } from "#simulator/kernel"
import { defineSystem } from "#simulator/kit"
import { eventBudget } from "../test-node.ts"

const folder = mkdtempSync(join(tmpdir(), "snowglobe-handles-"))
afterAll(() => rmSync(folder, { recursive: true }))

/** Runs a call inside the sandbox, and returns its first escape. */
const escapeOf = (use: () => unknown) => {
  const simulation = new Simulation({ seed: 1 })
  simulation.at(1000, use)
  // Without a node, the error of a refusal reaches the caller.
  try {
    simulation.advance(1_000_000, eventBudget)
  } catch {}
  return simulation.sandbox.firstEscape
}

const refusalOf = (noun: string) => ({
  global: `${noun} that was opened before the run`,
  site: expect.stringContaining("open-handles.test.ts:"),
})

const listen = async (server: Server): Promise<number> => {
  onTestFinished(() => void server.close())
  await once(server.listen(0, "127.0.0.1"), "listening")
  return (server.address() as AddressInfo).port
}

/** A real socket that is still connecting, and all that its server will receive. */
const connecting = async () => {
  const server = createServer()
  const port = await listen(server)
  const received = once(server, "connection").then(([peer]) => text(peer as Socket))
  return { socket: connect(port, "127.0.0.1"), received }
}

/** An open handle. `send` writes a word, and `received` gives all that the other end has got. */
interface Opened {
  readonly send: (word: string) => unknown
  readonly received: () => unknown
}

const child = () => {
  const echo = `process.once("message", (word) => process.send(word, () => process.disconnect()))`
  return spawn(process.execPath, ["-e", echo], { stdio: ["ignore", "ignore", "inherit", "ipc"] })
}

const http2Session = async () => {
  const server = http2.createServer()
  const session = http2.connect(`http://127.0.0.1:${await listen(server)}`)
  onTestFinished(() => session.destroy())
  const request = once(server, "stream")
  await once(session, "connect")
  return { session, request }
}

describe("a handle that was opened before a run", () => {
  it.each<readonly [title: string, noun: string, open: () => Promise<Opened> | Opened]>([
    [
      "a connected socket",
      "a socket",
      async () => {
        const { socket, received } = await connecting()
        await once(socket, "connect")
        return { send: (word) => socket.end(word), received: () => received }
      },
    ],
    [
      "a socket that would buffer the data until it has connected",
      "a socket",
      async () => {
        const { socket, received } = await connecting()
        return { send: (word) => socket.write(word), received: () => socket.end() && received }
      },
    ],
    [
      "a UDP socket",
      "send of node:dgram",
      async () => {
        const socket = createSocket("udp4")
        onTestFinished(() => void socket.close())
        await once(socket.bind(0, "127.0.0.1"), "listening")
        const [{ port }, first] = [socket.address(), once(socket, "message")]
        return { send: (word) => socket.send(word, port, "127.0.0.1"), received: async () => String((await first)[0]) }
      },
    ],
    [
      "an HTTP/2 session",
      "an HTTP/2 session",
      async () => {
        const { session, request } = await http2Session()
        const send = (word: string) => session.request({ word }).on("error", () => {})
        return { send, received: async () => (await request)[1].word }
      },
    ],
    [
      "a file stream",
      "a file",
      () => {
        const stream = createWriteStream(join(folder, "stream"))
        const received = () => once(stream.end(), "close").then(() => readFileSync(stream.path, "utf8"))
        return { send: (word) => stream.write(word), received }
      },
    ],
    [
      "a FileHandle",
      "a file",
      async () => {
        const file = await open(join(folder, "handle"), "a")
        const received = () => file.close().then(() => readFileSync(join(folder, "handle"), "utf8"))
        return { send: (word) => file.write(word).catch(() => {}), received }
      },
    ],
    [
      "a file descriptor",
      "writeSync of node:fs",
      () => {
        const file = openSync(join(folder, "descriptor"), "a")
        return {
          send: (word) => writeSync(file, word),
          received: () => readFileSync(join(folder, "descriptor"), "utf8"),
        }
      },
    ],
    [
      "a prepared statement of SQLite",
      "a database",
      () => {
        const database = new DatabaseSync(":memory:")
        database.exec("CREATE TABLE words (word)")
        const insert = database.prepare("INSERT INTO words VALUES (?)")
        const received = () => database.prepare("SELECT group_concat(word) AS words FROM words").get()?.words
        return { send: (word) => insert.run(word), received }
      },
    ],
    [
      "the channel to a child process",
      "a channel",
      () => {
        const echo = child()
        return { send: (word) => echo.send(word), received: async () => (await once(echo, "message"))[0] }
      },
    ],
    [
      "a MessagePort",
      "a channel",
      () => {
        const { port1, port2 } = new MessageChannel()
        onTestFinished(() => port1.close())
        return { send: (word) => port1.postMessage(word), received: async () => (await once(port2, "message"))[0] }
      },
    ],
  ])("gets no data from the run, and still works after it: %s", async (_, noun, open) => {
    const { send, received } = await open()
    const refused = escapeOf(() => send("inside"))
    await send("outside")
    expect(await received()).toBe("outside")
    expect(refused).toMatchObject({ ...refusalOf(noun), global: expect.stringContaining(noun) })
  })

  it("refuses every public method of a socket", async () => {
    const { socket, received } = await connecting()
    await once(socket, "connect")
    const names = new Set<string>()
    for (let from = socket; from !== Object.prototype; from = Object.getPrototypeOf(from))
      for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(from)))
        if (typeof value === "function" && !/^(_|constructor$|emit$|connect$)/.test(name)) names.add(name)
    expect([...names]).toEqual(expect.arrayContaining(["write", "destroy", "pipe", "on"]))
    for (const name of names)
      expect(
        escapeOf(() => Reflect.get(socket, name).call(socket, "inside")),
        name,
      ).toMatchObject(refusalOf("a socket"))
    socket.end("outside")
    expect(await received).toBe("outside")
  })

  it("stops a client that would queue its command until the socket is ready", async () => {
    const { socket, received } = await connecting()
    expect(escapeOf(() => socket.writable)).toMatchObject(refusalOf("a socket"))
    socket.end()
    await received
  })

  it("names the line that has scheduled a library's write", async () => {
    const { socket, received } = await connecting()
    expect(escapeOf(() => setImmediate(socket.write.bind(socket, "inside")))).toMatchObject(refusalOf("a socket"))
    socket.end()
    expect(await received).toBe("")
  })

  it("is refused by `holds` also if its client is still waiting for the server's greeting", async () => {
    const server = createServer((peer) => peer.write("ready"))
    const [port, accepted] = [await listen(server), once(server, "connection")]
    const socket = connect(port, "127.0.0.1")
    let [isReady, isFlushing] = [false, false]
    const queue: string[] = []
    const flush = () => {
      isFlushing = true
      for (const command of queue.splice(0)) socket.write(command)
      isFlushing = false
    }
    socket.once("data", () => {
      isReady = true
      flush()
    })
    // As in real clients, an error leaves a flag set, so only the first run uses the socket.
    const send = Effect.sync(() => queue.push("inside") && isReady && !isFlushing && flush())
    const nodes = { node: Effect.andThen(send, Effect.never) }
    const system = defineSystem({ name: "leaky", description: "It uses a real client.", nodes, invariants: {} })
    await expect(holds(system, { numRuns: 1 })).rejects.toThrow(
      /used a socket that was opened before the run at \S+open-handles/,
    )
    socket.end()
    expect(await text((await accepted)[0])).toBe("")
  })

  it("refuses a write to an open stream of an HTTP/2 session", async () => {
    const { session, request } = await http2Session()
    const stream = session.request({ ":method": "POST" }).on("error", () => {})
    await request
    expect(escapeOf(() => stream.write("inside"))).toMatchObject(refusalOf("an HTTP/2 session"))
  })

  it("cannot be closed by the run", async () => {
    const [server, echo] = [createServer(), child()]
    await listen(server)
    expect(escapeOf(() => server.close())).toMatchObject(refusalOf("a server"))
    expect(escapeOf(() => echo.kill())).toMatchObject(refusalOf("a child process"))
    expect([server.listening, echo.killed]).toEqual([true, false])
    echo.kill()
  })

  it("is allowed if it is the console", () => {
    expect(escapeOf(() => process.stdout.writable && process.stderr.listenerCount("drain"))).toBeUndefined()
  })
})
