/** Runs one node of the replicated log as a process: `node.ts BOOT PORTS FOLDER`. It prints a line when it starts. */
import * as Effect from "effect/Effect"
import type { BootContext } from "#simulator/kit"
import { replication } from "#systems/replication"
import { machine, type Ports } from "./machine.ts"

const [boot = "", ports = "", folder = ""] = process.argv.slice(2)
const place = JSON.parse(boot) as BootContext
const program = Effect.andThen(
  Effect.sync(() => process.stdout.write("begins\n")),
  replication.boot(place),
)
await Effect.runPromise(Effect.provide(program, machine(place.id, JSON.parse(ports) as Ports, folder)))
