/** Sends random commands to a Redis node, and then to a plain server whose clock is set to the same times. The replies must be equal. */
import { execFileSync, spawn, spawnSync } from "node:child_process"
import { existsSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs"
import { connect } from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { findRedis } from "../../../src/platform/redis/server.ts"
import { eventually } from "../../support/eventually.ts"
import {
  clientOf,
  converse,
  hasRedis,
  type Send,
  sleep,
  type Words,
} from "../../support/fixtures/redis/conversation.ts"
import { seed } from "../../support/thorough/scale.ts"

const pick = <A>(...values: readonly A[]): A => values[Math.floor(Math.random() * values.length)] as A

const onKeys = (): Words => {
  const [key, other] = [pick("a", "b", "c"), pick("a", "b", "c")]
  const seconds = pick<string | number>(-1, 0, 1, 1, 2, "x", "1.5", "01", "9223372036854775807")
  const millis = pick<string | number>(-1, 0, 1, 20, 100, 499, 500, 1500, "1e3")
  const [at, flags] = [Date.now() + Number(millis), pick([], [], ["NX"], ["XX"], ["GT"], ["LT"])]
  // biome-ignore format: a list of commands
  return pick<Words>(
    ["SET", key, 1], ["SET", key, 1, "PX", millis], ["SET", key, 1, "NX", "EX", seconds], ["SET", key, 1, "KEEPTTL", "GET"],
    ["SET", key, 1, "PXAT", at], ["SET", key, 1, "EX", 1, "PX", 1], ["SETEX", key, seconds, 1], ["PSETEX", key, millis, 1],
    ["GETEX", key, "PX", millis], ["EXPIRE", key, seconds, ...flags], ["PEXPIRE", key, millis, ...flags], ["PEXPIREAT", key, at, ...flags],
    ["EXPIREAT", key, Math.floor(Date.now() / 1000) + 1], ["TTL", key], ["PTTL", key], ["EXPIRETIME", key], ["PEXPIRETIME", key],
    ["PERSIST", key], ["GET", key], ["INCR", key], ["DEL", key], ["RENAME", key, other], ["COPY", key, other], ["KEYS", "*"],
    ["SADD", key, other], ["SMEMBERS", key], ["SPOP", key, pick<string | number>(0, 9, -1, "x")], ["SRANDMEMBER", key, 9],
    ["SSCAN", key, 0, "MATCH", other], ["SCAN", 0, "COUNT", pick(0, 99), "TYPE", "set"], ["SORT", key, "ALPHA"], ["XADD", key, "*", "f", "*"],
    ["HSET", "h", other, 1], ["HRANDFIELD", "h", 9, "WITHVALUES"], ["HSCAN", "h", 0],
    ["ZADD", "z", 1.5, other], ["ZRANDMEMBER", "z", 9, "WITHSCORES"], ["ZSCAN", "z", 0, "MATCH", other],
  )
}

const onStreams = (ids: readonly string[]): Words => {
  const [id, consumer, idle] = [() => pick("1", ...ids.slice(-12)), pick("p", "q"), pick(0, 30, 300, 2000)]
  const claim = pick<Words>([], ["JUSTID"], ["IDLE", 200], ["TIME", Date.now() - 900], ["FORCE"], ["RETRYCOUNT", 7])
  // biome-ignore format: a list of commands
  return pick<Words>(
    ["XADD", "s", "*", "f", 1], ["XADD", "s", "MAXLEN", "=", 20, "*", "f", 1], ["XADD", "s", `${Date.now() + 50}-1`, "f", 1],
    ["XADD", "none", "NOMKSTREAM", "*", "f", 1], ["XGROUP", "CREATE", "s", "g", 0, "MKSTREAM"], ["XACK", "s", "g", id()], ["XDEL", "s", id()],
    ["XREADGROUP", "GROUP", "g", consumer, "COUNT", 3, "STREAMS", "s", pick(">", ">", "0")],
    ["XPENDING", "s", "g", "-", "+", 9], ["XPENDING", "s", "g", "IDLE", idle, "-", "+", 2, consumer], ["XPENDING", "s", "g"],
    ["XCLAIM", "s", pick("g", "g", "other"), consumer, idle, id(), id(), ...claim],
    ["XAUTOCLAIM", "s", pick("g", "g", "other"), consumer, idle, pick("0", "-", id()), ...pick<Words>([], ["COUNT", 1], ["COUNT", 0], ["JUSTID"])],
  )
}

/** A transaction makes the command see the time that TIME returns. */
const timed = async (send: Send, words: Words) => {
  for (const each of [["MULTI"], ["TIME"], words]) await send(...each)
  const [[seconds, micros], reply] = (await send("EXEC")) as [string[], unknown]
  const isUnordered = /KEYS|MEMBER|SCAN|SPOP|RANDFIELD/.test(String(words)) && Array.isArray(reply)
  return {
    millis: Number(seconds) * 1000 + Math.floor(Number(micros) / 1000),
    reply: isUnordered ? reply.flat(3).sort() : reply,
  }
}

const canPreload = process.platform === "linux" && spawnSync("cc", ["--version"]).status === 0

it.runIf(hasRedis && canPreload).each([2, 3])("replies like a plain server, in RESP %i", async (protocol) => {
  const { returned: steps } = await converse(
    async (send) => {
      const [steps, ids] = [[], []] as [{ words: Words; millis: number; reply: unknown }[], string[]]
      await send("HELLO", protocol)
      while (steps.length < 1500) {
        const own = pick(onKeys(), onStreams(ids))
        const words = pick(own, own, ["EVAL", "return redis.pcall(unpack(ARGV))", 0, ...own])
        const { millis, reply } = await timed(send, words)
        if (own[0] === "XADD" && /^\d+-\d+$/.test(String(reply))) ids.push(String(reply))
        steps.push({ words, millis, reply })
      }
      return steps
    },
    { seed, calmAt: 200_000 },
  )

  const folder = mkdtempSync(join(tmpdir(), "fidelity-"))
  const [library, clock, socket] = [join(folder, "clock.so"), join(folder, "clock"), join(folder, "socket")]
  execFileSync("cc", [
    "-shared",
    "-fPIC",
    "-o",
    library,
    join(import.meta.dirname, "../../support/fixtures/redis/clock.c"),
  ])
  const setClock = (millis = 0) => {
    writeFileSync(`${clock}.next`, String(millis))
    renameSync(`${clock}.next`, clock)
  }
  setClock(steps[0]?.millis)
  // The allocator's thread would spin, because its timeouts are in the past of the real clock.
  const options = ["--port", "0", "--unixsocket", socket, "--save", "", "--jemalloc-bg-thread", "no"]
  const server = spawn(String(findRedis()), options, {
    env: { ...process.env, LD_PRELOAD: library, CLOCK: clock },
    stdio: "ignore",
  })
  onTestFinished(() => {
    server.kill("SIGKILL")
    rmSync(folder, { recursive: true })
  })
  await eventually(() => expect(existsSync(socket)).toBe(true))
  await sleep(100)
  const send = clientOf(connect(socket))
  await send("HELLO", protocol)
  for (const { words, millis, reply } of steps) {
    setClock(millis)
    // Valkey reads the wall clock only now and then, and extrapolates in between.
    await sleep(2)
    expect({ millis, reply }, words.join(" ")).toEqual(await timed(send, words))
  }
})
