/** How a command line is carried out: what becomes of it is an exit code, and one line where the invocation was wrong. */
import * as NodeChildProcessSpawner from "@effect/platform-node-shared/NodeChildProcessSpawner"
import * as NodeFileSystem from "@effect/platform-node-shared/NodeFileSystem"
import * as NodePath from "@effect/platform-node-shared/NodePath"
import * as NodeStdio from "@effect/platform-node-shared/NodeStdio"
import * as NodeTerminal from "@effect/platform-node-shared/NodeTerminal"
import * as Cause from "effect/Cause"
import * as Console from "effect/Console"
import * as CliConfig from "effect/cli/CliConfig"
import * as CliOutput from "effect/cli/CliOutput"
import * as Command from "effect/cli/Command"
import * as GlobalFlag from "effect/cli/GlobalFlag"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { Mistake } from "#kit"
import { versions } from "#run"
import { escaping } from "../output/console.ts"
import { defectCode } from "../output/json.ts"
import { complain, joinNegatives, note, sayCliError, type UsageError } from "../usage.ts"
import { Status } from "./exit-code.ts"

/** The exit code of what the user got wrong. */
const usageCode = 3

/** Help is our own text and has colours, so it goes to the console that escapes nothing. */
const presenter = (terminal: Console.Console): CliOutput.Presenter => ({
  present: (event) =>
    event._tag === "InvalidInvocation"
      ? complain(`${event.errors[0] === undefined ? "invalid command" : sayCliError(event.errors[0])} (try --help)`)
      : Effect.provideService(CliOutput.defaultPresenter.present(event), Console.Console, terminal),
})

/** `NodeServices` of @effect/platform-node is the same layer, but that package would install undici and redis in the user's project. */
const nodeServices = Layer.provideMerge(
  NodeChildProcessSpawner.layer,
  Layer.mergeAll(NodeFileSystem.layer, NodePath.layer, NodeStdio.layer, NodeTerminal.layer),
)

const settings = (terminal: Console.Console) =>
  Layer.mergeAll(
    Layer.succeed(Console.Console, escaping(terminal)),
    nodeServices,
    CliOutput.layerPresenter(presenter(terminal)),
    CliConfig.layer({ builtIns: [GlobalFlag.Help, GlobalFlag.Version, GlobalFlag.Completions] }),
  )

/** Runs command lines of a command; each succeeds with its exit code. */
export const invocationOf = <Name extends string, Input, Shared>(
  command: Command.Command<Name, Input, Shared, UsageError, Status | Command.Environment>,
) => {
  const carryOut = Command.runWith(command, { version: versions.snowglobe })
  return (args: readonly string[]) =>
    Console.consoleWith((terminal) =>
      Effect.gen(function* () {
        const status = { code: 0 }
        const ended = yield* carryOut(joinNegatives(args)).pipe(
          Effect.as(undefined),
          Effect.provideService(Status, status),
          Effect.catchTags({
            ShowHelp: (error) => Effect.succeed(error.errors.length > 0 ? usageCode : 0),
            UsageError: (error) => Effect.as(complain(error.line), usageCode),
          }),
          Effect.catchCause((cause) => {
            const error = Cause.squash(cause)
            return error instanceof Mistake
              ? Effect.as(complain(error.message), usageCode)
              : Effect.as(note(`internal error: ${Cause.pretty(cause)}`), defectCode)
          }),
        )
        return ended ?? status.code
      }).pipe(Effect.provide(settings(terminal))),
    )
}
