/** Nothing of the real machine gets into a run through a Redis command, whether a client, a script or a transaction sends it. */
import assert from "node:assert"
import { connect } from "node:net"
import { describe, expect, it } from "vitest"
import { outsidePromises } from "#simulator/kernel"
import { firstViolated, run } from "#simulator/run"
import { treatmentOf } from "../../../src/platform/redis/commands.ts"
import { RedisServer } from "../../../src/platform/redis/server.ts"
import { encode } from "../../../src/platform/redis/wire.ts"
import {
  converse,
  hasRedis,
  open,
  repliesTo,
  scenarioOf,
  sleep,
  type Words,
} from "../../support/fixtures/redis/conversation.ts"

/** The commands of Redis 7 and 8 and of Valkey that are refused on purpose. A name also stands for its remaining subcommands. */
const refused = new Set(
  `acl bgrewriteaof bgsave client cluster clusterscan command commandlog config debug dump failover fcall fcall_ro function hotkeys
  lastsave latency lolwut memory migrate module monitor object pfdebug pfselftest psync pubsub replconf replicaof restore
  restore-asking role save script shutdown slaveof slowlog swapdb sync trimslots waitaof xgroup xinfo
  hexpire hexpireat hexpiretime hgetex hpersist hpexpire hpexpireat hpexpiretime hpttl hsetex httl increx msetex
  xcfgset xidmprecord xnack vadd vcard vdim vemb vgetattr vinfo vismember vlinks vrandmember vrange vrem vsetattr vsim
  arcount ardel ardelrange arget argetrange argrep arinfo arinsert arlastitems arlen armget armset arnext arop arring arscan arseek arset`.split(
    /\s+/,
  ),
)

const borrowing = <A>(use: (server: RedisServer) => A): A => {
  const server = RedisServer.borrow()
  try {
    return use(server)
  } finally {
    server.release()
  }
}

/** Each command of the server, with as many arguments as it needs. */
const allCommands = () =>
  borrowing(({ control, commands }) =>
    (control.query("COMMAND", "LIST") as string[]).sort().map((listed) => {
      const name = listed.toLowerCase()
      const { arity = 0, isNoScript = false, isContainer = false } = commands.get(name) ?? {}
      const words = name.split("|")
      while (words.length < Math.abs(arity)) words.push("1")
      return { name, words, isNoScript, isRefused: treatmentOf(name) === "refused" && !(isContainer && arity < -1) }
    }),
  )

const inScript = (words: Words): Words => ["EVAL", "return redis.pcall(unpack(ARGV))", 0, ...words]

const errorFor = (what: string) => `-ERR ${what} cannot be used in a simulation`
const warningFor = (what: string) => expect.stringContaining(`not simulated: ${what} in Redis.`)

const members = Array.from({ length: 200 }, (_, nth) => `m${nth}`)
const setup = [
  ["SADD", "set", ...members],
  ["MSET", ...members],
  ["HSET", "hash", ...members.flatMap((each) => [each, each.repeat(30)])],
  ["ZADD", "zset", ...members.flatMap((each) => [1, each])],
  ["RPUSH", "list", ...members],
  ["SET", "string", 1, "EX", 100],
  ["XADD", "stream", "*", "f", 1],
  ["XGROUP", "CREATE", "stream", "g", 0],
]

/** Commands that succeed, and whose real replies depend on the clock, on random numbers or on the hash seed. */
const revealing =
  `TIME; PTTL string; PEXPIRETIME string; KEYS *; SCAN 0; RANDOMKEY; SMEMBERS set; SINTER set set; SUNION set; SDIFF set
  SSCAN set 0; SRANDMEMBER set -5; SPOP set 3; SORT zset ALPHA; ZSCAN zset 0; ZRANDMEMBER zset 3 WITHSCORES; ZUNION 2 set zset
  HGETALL hash; HSCAN hash 0; HRANDFIELD hash 3 WITHVALUES; XADD stream * f 1; XREADGROUP GROUP g c STREAMS stream >
  XREADGROUP GROUP g c STREAMS stream 0; XPENDING stream g - + 9; XAUTOCLAIM stream g d 1 0; XINFO STREAM stream; PUBSUB CHANNELS`
    .split(/;|\n/)
    .map((line) => line.trim().split(" "))

describe.skipIf(!hasRedis)("the commands of a Redis node", () => {
  it("are each classified as safe, simulated or refused", () => {
    const isListed = (name: string) => treatmentOf(name) !== "refused" || refused.has(name.replace(/\|.*/, ""))
    expect(allCommands().length).toBeGreaterThan(350)
    expect(allCommands().filter(({ name }) => !isListed(name))).toEqual([])
    expect(treatmentOf("a-future-command")).toBe("refused")
  })

  it("fail if they are refused, and the run names them: alone, in a transaction, and in a script that catches errors", async () => {
    const all = allCommands().filter(({ isRefused }) => isRefused)
    const nameOf = (name: string) => name.toUpperCase().replace("|", " ")
    const alone = await converse(async (send) => {
      for (const { name, words } of all) {
        expect(await send(...words)).toBe(errorFor(nameOf(name)))
        const replies = [await send("MULTI"), await send("SET", "a", 1), await send(...words), await send("EXEC")]
        expect(replies).toEqual(["OK", "QUEUED", errorFor(nameOf(name)), expect.stringMatching(/^-EXECABORT/)])
      }
      return send("EXISTS", "a")
    })
    expect(Number(alone.returned)).toBe(0)
    expect(alone.result.warnings).toEqual(all.map(({ name }) => warningFor(nameOf(name))))

    const scripted = await converse(async (send) => {
      for (const { name, words, isNoScript } of all)
        expect(String(await send("EVAL", "return {pcall(redis.call, unpack(ARGV))}", 0, ...words))).toContain(
          isNoScript ? "not allowed from script" : errorFor(nameOf(name)),
        )
      return true
    })
    expect(scripted.result.warnings).toEqual(
      all.flatMap((each) => (each.isNoScript ? [] : warningFor(nameOf(each.name)))),
    )
  })

  it.each<[Words, string]>([
    [["CONFIG", "SET", "notify-keyspace-events", "KA", "dir", "/"], "CONFIG SET DIR"],
    [["CLIENT", "LIST", "ID", 1], "CLIENT LIST ID"],
    [["XINFO", "STREAM", "stream", "FULL"], "XINFO STREAM FULL"],
    [["XREADGROUP", "GROUP", "g", "c", "CLAIM", 1, "STREAMS", "stream", ">"], "XREADGROUP CLAIM"],
    [["SORT", "set", "BY", "nosort"], "SORT BY on a set"],
    [["BLPOP", "empty", "0x10"], "a timeout in an unusual notation"],
  ])("fail with a refused option, and the connection stays usable: %j", async (words, what) => {
    const { returned, result } = await converse(async (send) => [await send(...words), await send("PING")], { setup })
    expect(returned).toEqual([expect.stringContaining(errorFor(what)), "PONG"])
    expect(result.warnings).toEqual([warningFor(what)])
  })

  it.each<[string, (reply: unknown) => unknown, string]>([
    [
      "throws",
      (reply) => sleep(50).then(() => assert.fail(`${reply}`)),
      "failed with “-ERR SAVE cannot be .*”, because",
    ],
    ["exits", () => process.exit(1), "exited with code 1, possibly because"],
  ])("are no defect of a program that %s because one is refused", async (_, react, failure) => {
    const scenario = scenarioOf(async () => {
      let reply = ""
      // The small buffer splits the reply.
      const callback = (size: number, buffer: Uint8Array) => {
        reply += Buffer.from(buffer).toString("latin1", 0, size)
        if (reply.endsWith("\n")) react(reply.trim())
        return true
      }
      connect({ host: "db", port: 6379, onread: { buffer: Buffer.alloc(8), callback } }).write(encode(["SAVE"]))
    })
    const result = await outsidePromises(() => run(scenario, scenario.script(1)))
    expect(firstViolated(result)).toBeUndefined()
    expect(result.defect).toMatch(new RegExp(`^app ${failure} it used SAVE in Redis`))
  })

  it.each([
    ["redis.pcall('Last' .. 'Save')", "LASTSAVE"],
    ["_G['redis']['call']('OBJECT', 'idleTime', 'a')", "OBJECT IDLETIME"],
    ["rawget(_G, 'redis').call('info')", "INFO"],
    ["server.call('xinfo', 'consumers', 'a', 'b')", "XINFO CONSUMERS"],
    ["loadstring('return redis.call([[time]])')()", "loadstring"],
    ["getfenv(0).redis.call('time')", "getfenv"],
    ["collectgarbage('count')", "collectgarbage"],
    ["os.clock()", "os.clock"],
    ["redis.call('sadd', 's', 1) and redis.call('sort', 's', 'by', 'nosort')", "SORT BY on a set"],
  ])("refuse the script %s", async (code, what) => {
    const catchers = ["pcall(f)", "xpcall(f, tostring)", "coroutine.resume(coroutine.create(f))", "_G.pcall(pcall, f)"]
    const scripts = catchers.map((each) => ["EVAL", `local function f() return ${code} end ${each} return 1`, 0])
    expect(await repliesTo(scripts)).toEqual(catchers.map(() => expect.stringContaining(errorFor(what))))
  })

  it("get the server's own error if it does not know them", async () => {
    const replies = await repliesTo([
      ["NOPE"],
      ["CLIENT", "NOPE"],
      inScript(["nope"]),
      ["EVAL", "(", 0],
      ["EVAL", "return 1", 1],
    ])
    expect(replies).toEqual(Array.from({ length: 5 }, () => expect.stringMatching(/^-ERR/)))
  })

  it("have the same replies on two server processes, alone, in a script and in a transaction", async () => {
    const accepted = allCommands().filter(
      ({ name, isRefused }) => !isRefused && !/subscr|^(config.set|quit|multi|reset|flush|b.*(pop|move))/.test(name),
    )
    const generic = accepted.flatMap(({ name, words }) =>
      ["set", "hash"].map((key) => (words.length > 1 && !name.includes("|") ? words.with(1, key) : words)),
    )
    const program = async (send: ReturnType<typeof open>) => {
      const listener = open()
      for (const each of members.slice(0, 9)) await listener("SUBSCRIBE", each)
      for (const each of members.slice(0, 9)) await listener("PSUBSCRIBE", `[n${each}]*`)
      await send("PUBLISH", "news", 1)
      const replies = [await listener("UNSUBSCRIBE")]
      for (let nth = 1; nth < 18; nth++) replies.push(await listener())
      for (const protocol of [2, 3]) {
        replies.push(await send("HELLO", protocol), await send("INFO", "everything"), await send("CONFIG", "GET", "*"))
        for (const words of revealing) replies.push(await send(...words), await send(...inScript(words)))
        for (const words of [["MULTI"], ...revealing, ["XINFO", "CONSUMERS", "stream", "g"], ["CLIENT", "LIST"]])
          await send(...words)
        replies.push(await send("EXEC"), await send("EVAL", "return {math.random(1e9), tostring({})}", 0))
      }
      const errors = replies.flat().filter((reply) => /^-[A-Z]/.test(String(reply)))
      for (const words of generic) replies.push(await send(...words))
      return { errors, replies }
    }
    const options = { setup, calmAt: 100_000 }
    const first = await converse(program, options)
    // The next run gets another process, because this one is taken.
    const taken = RedisServer.borrow()
    const second = await converse(program, options).finally(() => taken.release())
    expect(first.returned.errors).toEqual([])
    expect(second.returned).toEqual(first.returned)
    expect(second.result.digest).toBe(first.result.digest)
  })

  it("order a set differently with each seed, and scan every member once", async () => {
    const scan = async (send: ReturnType<typeof open>) => {
      const found: string[] = []
      for (let cursor = "0"; found.length === 0 || cursor !== "0"; ) {
        const [next, page] = (await send("SSCAN", "set", cursor, "COUNT", 30)) as [string, string[]]
        found.push(...page)
        cursor = next
      }
      return found
    }
    const [one, other] = [await converse(scan, { setup }), await converse(scan, { setup, seed: 2 })]
    expect(one.returned).not.toEqual(other.returned)
    expect(one.returned.toSorted()).toEqual(members.toSorted())
  })
})
