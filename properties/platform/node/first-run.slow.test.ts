/** A process loads Node's modules and the sandbox only once, so each of these tests needs a new process. */
import { spawnSync } from "node:child_process"
import { expect, it } from "vitest"
import { nodeFlags } from "../../support/node-flags.ts"

/** Runs a script whose console is a pipe. It may call `isRepeatable(server)`, which loads Snowglobe and compares two runs of a server. */
const inNewProcess = (script: string) => {
  const prelude = `
    const digestOf = async (server) => {
      const { simulate, sleep } = await import("${new URL("../network/simulate.ts", import.meta.url)}")
      return (await simulate({ server }, () => sleep(1))).digest
    }
    const isRepeatable = async (server) => (await digestOf(server)) === (await digestOf(server))`
  const args = [...nodeFlags, "--input-type=module", "--eval", `${prelude}\n${script}`]
  const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" })
  return { stdout, stderr }
}

it("the first run that loads a built-in module equals the second, also if Node warns about that module", () => {
  const script = `
    for (const name of process.getBuiltinModule("module").builtinModules)
      if (!(await isRepeatable(() => void process.getBuiltinModule(name)))) console.log(name)
    console.log("done")`
  expect(inNewProcess(script)).toEqual({ stdout: "done\n", stderr: "" })
})

it.each(["stdout", "stderr"] as const)("a logger that has saved the write method of %s does not block it", (name) => {
  const script = `
    const write = process.${name}.write.bind(process.${name})
    write(String(await isRepeatable(() => void write("logged "))))`
  expect(inNewProcess(script)[name]).toBe("logged logged true")
})
