/** Runs common setups of Node services with their real packages. */
import { join } from "node:path"
import { beforeAll, describe, expect, it } from "vitest"
import { responseOf, systemIn } from "../simulator/platform/programs.ts"
import { installSetups, setupsFolder } from "./install.ts"

describe("real packages", { tags: "thorough" }, () => {
  beforeAll(installSetups)

  it("msgpackr works without its addon", async () => {
    expect(await responseOf(systemIn(join(setupsFolder, "services"), "msgpackr.js"))).toEqual([false, { id: 1 }])
  })
})
