/** What must hold of a growing site: nine invariants of one form, for there are nine things that it can fail by. */
import { always, Course, type Events, ends, facts, merge, starts, type Unnamed } from "#kit"
import type { Cause } from "./growth.ts"
import { regionNames } from "./plan.ts"
import { Lost, Unserved, Worked } from "./protocol.ts"

/** The site has failed when one cause made so many requests of a day slow, or fail. */
export const limit = 100

interface Loss {
  readonly day: number
  readonly hour: number
  readonly cause: Cause
  readonly requests: number
}

/** A region goes dark, or comes back. */
const power: Events<{ readonly region: string; readonly isDark: boolean }> = merge(
  ends.map((_, { node }) => ({ region: node, isDark: true })),
  starts.map((_, { node }) => ({ region: node, isDark: false })),
).filter(({ region }) => regionNames.some((each) => each === region))

/** The requests that were slow or failed, and why. Whoever reached no region did so for its lack of power, if another one has some. */
export const losses: Events<Loss> = merge(facts(Lost, Unserved), power).mapAccum(
  () => new Set<string>(),
  (dark, told): readonly [Set<string>, readonly Loss[]] => {
    if ("isDark" in told) {
      if (told.isDark) dark.add(told.region)
      else dark.delete(told.region)
      return [dark, []]
    }
    if (told._tag === "Lost") return [dark, [told]]
    const isForPower = told.tried.every((each) => dark.has(each)) && dark.size < regionNames.length
    return [dark, [{ ...told, cause: isForPower ? "power" : "faults" }]]
  },
)

/** Few requests of a day are lost to a cause; `tested` are the events that put it to the test. */
const withstands = (cause: Cause, because: string, tested: Events<unknown> = facts(Worked)): Unnamed =>
  always(`Fewer than ${limit} requests a day are slow or fail because ${because}.`, ({ on, check }) => {
    let [today, lost] = [0, 0]
    const course = new Course<string>((words) => words)
    on(losses, ({ day, hour, cause: why, requests }, at) => {
      if (why !== cause) return
      if (day > today) [today, lost] = [day, 0]
      lost += requests
      course.add(`${lost} requests of day ${day} were slow or failed by ${hour}:00`, at)
      check(lost < limit, () => ({
        because: `${lost} requests of day ${day} are slow or fail by ${hour}:00, because ${because}`,
        steps: course.steps,
      }))
    })
    on(tested, () => check(lost < limit))
  })

export const invariants = {
  "searches-are-fast": withstands("searches", "searches take too long"),
  "pages-are-made-in-time": withstands("pages", "servers are busy rendering pages"),
  "releases-go-unnoticed": withstands("releases", "a release is being deployed"),
  "the-line-has-room": withstands("pictures", "images saturate the network link"),
  "nobody-waits-for-mails": withstands("mails", "orders wait for emails"),
  "databases-answer-in-time": withstands("queries", "databases are busy with queries"),
  "databases-accept-connections": withstands("connections", "a database accepts no more connections"),
  "disks-keep-up-with-orders": withstands("commits", "disks are busy committing orders"),
  "a-region-can-lose-power": withstands("power", "one region is down", power),
}
