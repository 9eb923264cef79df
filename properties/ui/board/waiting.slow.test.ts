/** A request that waits never looks like one that has succeeded. */
import { expect, it } from "vitest"
import { toSystem, User } from "../user.ts"

it("the strip has no bars while no request succeeds", () => {
  expect(new User(toSystem("replication")).does("t 4s x down x 5s").screen).toMatch(/!{3,} +2 overdue/)
})

it("a client waits for the user's request, also after an earlier success", () => {
  const user = new User(toSystem("replication")).does("w 10s")
  expect(user.screen).toContain("c1 ✔ ok")
  expect(user.does("w 0.3s").screen).toMatch(/c1 waits.*c1: .*waiting/s)
})
