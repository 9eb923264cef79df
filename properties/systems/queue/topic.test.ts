/** A broker's topic and its queues against the sequential model, without a network or a disk. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { withVariants } from "#simulator/kit"
import type { Topic } from "../../../src/systems/queue/algorithm/queue.ts"
import { designs } from "../../../src/systems/queue/designs/choices.ts"
import { BoundedTopic, type BoundedTopicConfig } from "../../../src/systems/queue/extensions/overflow.ts"
import { QueueModel } from "./model.ts"

const topicClass = withVariants(BoundedTopic, designs)

const makeTopic = (config: Partial<BoundedTopicConfig> = {}, design = {}) => {
  const moves: { readonly id: string; readonly group: string; readonly to: string }[] = []
  const topic = new (topicClass(design))({ groups: ["g1"], maxDepth: 1000, maxAttempts: 4, ...config }, (_, fields) => {
    if ("to" in fields) moves.push(fields as never)
  })
  return { moves, topic, queue: topic.queues.get("g1") }
}

const publish = (topic: Topic, id: string, due = 0, request = id) =>
  topic.apply({ _tag: "publish", message: { id, op: id, body: "" }, due, at: 0 }, request)

const fail = (topic: Topic, attempt: number, due: number, expired = false) =>
  topic.apply({ _tag: "nack", group: "g1", id: "m1", attempt, due, expired }, `failed ${attempt}`)

type Step = "publish" | "take" | "finish" | "fail"
const steps = fc.array(
  fc.record({ step: fc.constantFrom<Step>("publish", "publish", "take", "take", "finish", "fail"), which: fc.nat(20) }),
  { maxLength: 60 },
)

/** Leases the next message of g1, as a broker does, and returns its id. */
const lease = (topic: Parameters<typeof publish>[0], consumer: string, expiresAt: number) => {
  const [id] = topic.deliverable("g1")
  if (id !== undefined) topic.queues.get("g1")?.lease(id, consumer, expiresAt)
  return id
}

describe("the messages of a queue", () => {
  it("match the model after any sequence of commands", async () => {
    await fc.assert(
      fc.property(steps, fc.integer({ min: 1, max: 4 }), (sequence, tries) => {
        const { topic, queue } = makeTopic({ maxAttempts: tries })
        const model = new QueueModel(tries)
        let now = 0
        for (const [nth, { step, which }] of sequence.entries()) {
          const leased = [...model.taken]
          const id = leased[which % Math.max(1, leased.length)]
          now++
          if (step === "publish") {
            publish(topic, `m${nth}`)
            model.publish(`m${nth}`)
          } else if (step === "take") {
            expect(lease(topic, "w1", now + 1000)).toBe(model.take())
          } else if (id !== undefined && step === "finish") {
            topic.apply({ _tag: "ack", group: "g1", id }, `d${nth}`)
            model.finish(id)
          } else if (id !== undefined) {
            const attempt = queue?.pending.get(id)?.attempt ?? 1
            topic.apply({ _tag: "nack", group: "g1", id, attempt, due: now, expired: false }, `f${nth}`)
            model.fail(id)
          }
          queue?.releaseDue(now)
          const { waiting, taken, done, dead } = model
          expect(queue?.counts).toEqual([waiting.length, taken.size, 0, done.length, dead.length, 0])
        }
      }),
      { numRuns: 300 },
    )
  })

  it("are all accounted for after any sequence of commands", async () => {
    const command = fc.record({
      action: fc.constantFrom("publish", "ack", "nack", "lease"),
      which: fc.nat(9),
      due: fc.nat(9),
      attempt: fc.integer({ min: 1, max: 4 }),
    })
    await fc.assert(
      fc.property(fc.array(command, { maxLength: 60 }), fc.integer({ min: 1, max: 5 }), (commands, depth) => {
        const groups = ["g1", "g2"]
        const { topic, moves } = makeTopic({ groups, maxDepth: depth, maxAttempts: 3 }, { full: "drop-oldest" })
        for (const [nth, { action, which, due, attempt }] of commands.entries()) {
          const target = { group: "g1", id: `m${which}` }
          if (action === "publish") publish(topic, target.id, due)
          else if (action === "lease") lease(topic, "w1", 9)
          else if (action === "ack") topic.apply({ _tag: "ack", ...target }, `${nth}`)
          else topic.apply({ _tag: "nack", ...target, attempt, due: 5, expired: false }, `${nth}`)
          topic.queues.get("g1")?.releaseDue(nth)
          for (const { counts } of topic.queues.values()) {
            expect(counts.reduce((sum, count) => sum + count, 0)).toBe(topic.messages.size)
            expect(counts.slice(0, 3).reduce((sum, count) => sum + count, 0)).toBeLessThanOrEqual(depth)
          }
        }
        const finished = new Set<string>()
        for (const { id, group, to } of moves) {
          expect(finished).not.toContain(`${group} ${id}`)
          if (["done", "dead", "dropped"].includes(to)) finished.add(`${group} ${id}`)
        }
      }),
      { numRuns: 300 },
    )
  })

  it("are accepted once, however often they are sent", () => {
    const { topic, queue } = makeTopic()
    publish(topic, "m1")
    publish(topic, "m1", 0, "again")
    expect(queue?.counts).toEqual([1, 0, 0, 0, 0, 0])
    expect(topic.results.get("again")).toEqual({ dropped: [] })
  })

  it("count a failed attempt once, whether by a nack or an expired lease", () => {
    const { topic, queue } = makeTopic()
    publish(topic, "m1")
    for (const expired of [true, false]) fail(topic, 1, 9, expired)
    expect(queue?.pending.get("m1")?.attempt).toBe(2)
    // A late failure of an earlier attempt does not lower the count.
    for (const attempt of [2, 1]) fail(topic, attempt, 9)
    expect(queue?.pending.get("m1")?.attempt).toBe(3)
  })

  it("are withheld until they are due, and after a failure", () => {
    const { topic, queue } = makeTopic()
    publish(topic, "m1", 50)
    expect([lease(topic, "w1", 9), queue?.releaseDue(49), lease(topic, "w1", 9)]).toEqual([undefined, false, undefined])
    expect([queue?.releaseDue(50), lease(topic, "w1", 99)]).toEqual([true, "m1"])
    fail(topic, 1, 80)
    expect([queue?.releaseDue(79), queue?.releaseDue(80), lease(topic, "w1", 99)]).toEqual([false, true, "m1"])
  })

  it("are redelivered by the next leader if they were leased", () => {
    const { topic, queue } = makeTopic()
    publish(topic, "m1")
    expect([lease(topic, "w1", 9), lease(topic, "w2", 9)]).toEqual(["m1", undefined])
    queue?.revokeLeases()
    expect(lease(topic, "w2", 9)).toBe("m1")
  })

  it("are dropped or permanently rejected when the queue is full", () => {
    const dropping = makeTopic({ maxDepth: 1 }, { full: "drop-oldest" }).topic
    const rejecting = makeTopic({ maxDepth: 1 }).topic
    for (const topic of [dropping, rejecting]) for (const id of ["m1", "m2"]) publish(topic, id)
    expect(dropping.results.get("m2")).toEqual({ dropped: ["m1"] })
    expect(rejecting.results.get("m2")).toBe("full")
  })
})
