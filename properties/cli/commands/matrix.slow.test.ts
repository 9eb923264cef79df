/** `snowglobe matrix` in a terminal. */
import { fileURLToPath } from "node:url"
import { expect, it } from "vitest"
import { openPty } from "../../tools/pty.ts"

const bin = fileURLToPath(new URL("../../../src/bin/snowglobe", import.meta.url))

it("shows its progress before the first design has finished", async () => {
  using pty = openPty([
    process.execPath,
    bin,
    "matrix",
    "register",
    "--load",
    "demos/register.ts",
    "--runs",
    "30",
    "--jobs",
    "1",
  ])
  expect(await pty.ended).toMatchObject({ code: 0 })
  expect(pty.output()).toMatch(/^\r0 of 2 designs.*MATRIX/ms)
})
