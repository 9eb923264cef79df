/** The built-in modules that a plain program gets in a simulated version. */
import { createHook, type HookCallbacks } from "node:async_hooks"
import { type NodeRuntime, runningRuntime } from "#simulator/world"
import { interfacesOf } from "../addresses.ts"
import { simulatedDgram, simulatedDns, simulatedDnsPromises } from "./dgram.ts"
import { simulatedFs } from "./fs.ts"
import { simulatedHttp, simulatedHttps } from "./http.ts"
import { simulatedNet } from "./net.ts"
import type { OperatingSystem } from "./os.ts"
import { isWindowsHost, posixUrl } from "./posix.ts"
import { simulatedSqlite } from "./sqlite/module.ts"
import { standIns } from "./stand-ins.ts"
import { simulatedTls } from "./tls.ts"

/** The process that loads a module. */
interface LoadingProcess extends NodeRuntime {
  readonly os: OperatingSystem
  readonly env: Record<string, string | undefined>
  readonly require: (specifier: string) => unknown
}

/** The exports that each simulated module replaces. */
export const replacements: Readonly<Record<string, (runtime: LoadingProcess) => object>> = {
  net: () => simulatedNet,
  http: ({ require }) => simulatedHttp(() => require("node:http") as never),
  https: ({ require }) => simulatedHttps(() => require("node:https") as never),
  tls: () => simulatedTls,
  dgram: () => simulatedDgram,
  dns: ({ require }) => ({ ...simulatedDns, promises: require("node:dns/promises") }),
  "dns/promises": () => simulatedDnsPromises,
  fs: ({ os, require }) => ({ ...os.state(simulatedFs).module, promises: require("node:fs/promises") }),
  "fs/promises": ({ os }) => os.state(simulatedFs).promises,
  sqlite: () => simulatedSqlite,
  async_hooks: (runtime) => ({ createHook: (callbacks: HookCallbacks) => hookOf(runtime, callbacks) }),
  ...standIns,
  os: ({ os, env }) => ({
    EOL: "\n",
    devNull: "/dev/null",
    homedir: () => env.HOME || "/",
    tmpdir: () => (env.TMPDIR || env.TMP || env.TEMP || "/tmp").replace(/(?<=.)\/$/, ""),
    networkInterfaces: () => interfacesOf(os.address),
  }),
  ...(isWindowsHost && { url: () => posixUrl }),
}

/** The simulated modules whose classes all processes share. */
export const sharedClasses = [
  "net",
  "http",
  "https",
  "tls",
  "dgram",
  "sqlite",
  "dns",
  "dns/promises",
  ...Object.keys(standIns),
]

/** An async hook that sees only its own process, and ends with the run. */
const hookOf = (runtime: LoadingProcess, callbacks: HookCallbacks) => {
  const own = (name: keyof HookCallbacks) =>
    callbacks[name] &&
    ((...args: unknown[]) => {
      if (runningRuntime() === runtime) Reflect.apply(callbacks[name] as () => void, hook, args)
    })
  // The garbage collector decides when `destroy` is called, and its timing depends on the host.
  const names = ["init", "before", "after", "promiseResolve"] as const
  const hook = createHook(Object.fromEntries(names.map((name) => [name, own(name)])))
  runtime.os.incarnation.simulation.disposers.push(() => hook.disable())
  return hook
}
