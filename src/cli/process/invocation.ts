/**
 * Runs a command line: provides the Node services, prints errors, and turns the outcome into an exit code. Commands store that code
 * in a service instead of `process.exitCode`, so that they can run inside a test.
 */

import * as NodeChildProcessSpawner from "@effect/platform-node-shared/NodeChildProcessSpawner"
import * as NodeFileSystem from "@effect/platform-node-shared/NodeFileSystem"
import * as NodePath from "@effect/platform-node-shared/NodePath"
import * as NodeStdio from "@effect/platform-node-shared/NodeStdio"
import * as NodeTerminal from "@effect/platform-node-shared/NodeTerminal"
import * as Cause from "effect/Cause"
import * as Console from "effect/Console"
import * as Context from "effect/Context"
import * as CliConfig from "effect/cli/CliConfig"
import * as CliOutput from "effect/cli/CliOutput"
import * as Command from "effect/cli/Command"
import * as GlobalFlag from "effect/cli/GlobalFlag"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { formatModuleState } from "#search"
import { assert, DefinitionError } from "#simulator/kit"
import { joinTokens, type RunResult, versions } from "#simulator/run"
import { wantsColour } from "#simulator/text"
import { escapingConsole, setAscii, wrappingConsole } from "../output/console.ts"
import { exitCodeOf, internalErrorCode } from "../output/json.ts"
import { note, printError, refuse, type UsageError } from "../usage.ts"
import { formatCliError, joinNegatives } from "./arguments.ts"

class ExitStatus extends Context.Service<ExitStatus, { code: number }>()("snowglobe/Status") {}

export const exitWith = (code: number) =>
  Effect.gen(function* () {
    const status = yield* ExitStatus
    status.code = code
  })

/** Reports a bug in Snowglobe and sets exit code 4. */
export const exitWithInternalError = (line: string) =>
  Effect.andThen(note(`internal error: ${line}`), exitWith(internalErrorCode))

/** Reports that a run ended in an error, in either Snowglobe or the system, and sets exit code 4. */
export const exitWithRunError = (line: string) =>
  Effect.andThen(note(`no verdict because of an error: ${line}`), exitWith(internalErrorCode))

/** Sets the exit code for a run's result, and warns about state outside the nodes, which simulated crashes do not erase. */
export const exitWithVerdict = Effect.fnUntraced(function* (result: RunResult) {
  const code = exitCodeOf(result)
  const outside = formatModuleState(result.scenario)
  if (outside !== undefined) yield* note(outside)
  yield* code === internalErrorCode ? exitWithRunError(result.defect ?? result.outcome) : exitWith(code)
})

/** The exit code for invalid input. */
const usageCode = 3

/** Prints help without escaping, which would break its colours. Help is trusted text. */
const presenter = (terminal: Console.Console, commands: readonly string[]): CliOutput.Presenter => ({
  present: (event) =>
    event._tag === "InvalidInvocation"
      ? printError(
          `${event.errors[0] === undefined ? "invalid command" : formatCliError(event.errors[0], commands)} (try --help)`,
        )
      : Effect.provideService(
          CliOutput.defaultPresenter.present(event),
          Console.Console,
          wrappingConsole(terminal, String),
        ),
})

/** `NodeServices` of @effect/platform-node is the same layer, but that package would install undici and redis in the user's project. */
const nodeServices = Layer.provideMerge(
  NodeChildProcessSpawner.layer,
  Layer.mergeAll(NodeFileSystem.layer, NodePath.layer, NodeStdio.layer, NodeTerminal.layer),
)

const settings = (terminal: Console.Console, commands: readonly string[]) =>
  Layer.mergeAll(
    Layer.succeed(Console.Console, escapingConsole(terminal)),
    nodeServices,
    CliOutput.layer(CliOutput.defaultFormatter({ colors: wantsColour() })),
    CliOutput.layerPresenter(presenter(terminal, commands)),
    CliConfig.layer({ builtIns: [GlobalFlag.Help, GlobalFlag.Version, GlobalFlag.Completions] }),
  )

/** Parses arguments with flags of the commands, for a line of a file that stands for a command. */
export const parseFlags = Effect.fnUntraced(function* <const Config extends Command.Command.Config>(
  config: Config,
  args: readonly string[],
) {
  const parsed: Command.Command.Config.Infer<Config>[] = []
  const command = Command.make("line", config, (typed) => Effect.sync(() => void parsed.push(typed)))
  const silently = Layer.mergeAll(
    nodeServices,
    CliOutput.layerPresenter({ present: () => Effect.void }),
    CliConfig.layer({ builtIns: [] }),
  )
  yield* Command.runWith(command, { version: versions.snowglobe })(joinNegatives(joinTokens(args))).pipe(
    Effect.catch((error) => refuse(formatCliError((error._tag === "ShowHelp" && error.errors[0]) || error, []))),
    Effect.provide(silently),
  )
  const [typed] = parsed
  assert(typed !== undefined, "a command without an error has called its handler")
  return typed
})

/** Returns a function that runs `command` with the given arguments and succeeds with the exit code. */
export const invocationOf = <Name extends string, Input, Shared>(
  command: Command.Command<Name, Input, Shared, UsageError, ExitStatus | Command.Environment>,
) => {
  const execute = Command.runWith(command, { version: versions.snowglobe })
  const commands = command.subcommands.flatMap((group) => group.commands.map(({ name }) => name))
  return (args: readonly string[]) =>
    Console.consoleWith((terminal) =>
      Effect.gen(function* () {
        const status = { code: 0 }
        setAscii(false)
        const ended = yield* execute(joinNegatives(joinTokens(args))).pipe(
          Effect.as(undefined),
          Effect.provideService(ExitStatus, status),
          Effect.catchTags({
            ShowHelp: (error) => Effect.succeed(error.errors.length > 0 ? usageCode : 0),
            UsageError: (error) => Effect.as(printError(error.line), usageCode),
          }),
          Effect.catchCause((cause) => {
            const error = Cause.squash(cause)
            return error instanceof DefinitionError
              ? Effect.as(printError(error.message), usageCode)
              : Effect.as(note(`internal error: ${Cause.pretty(cause)}`), internalErrorCode)
          }),
        )
        return ended ?? status.code
      }).pipe(Effect.provide(settings(terminal, commands))),
    )
}
