/** A worker that executes its tasks in the test's process. It copies every message, as the channel to a real worker does. */
import { taskExecutor as answerExecutor } from "../../src/cli/grading/answer-executor.ts"
import type { WorkerLimits } from "../../src/cli/pool/limits.ts"
import { taskExecutor } from "../../src/cli/pool/tasks.ts"
import type { FromWorker, Listener, Worker, WorkerEvent, WorkerSetup } from "../../src/cli/pool/worker-process.ts"

/** The workers load their files one after another, because imports of a user's files must not overlap. */
let loading: Promise<unknown> = Promise.resolve()

const { exit } = process

/** An answer's worker has a working folder of its own, and replaces `process.exit`. Returns the function that undoes both. */
const enterWorkerOf = ({ answer }: WorkerSetup): (() => void) => {
  if (answer === undefined) return () => {}
  const home = process.cwd()
  process.chdir(answer.copy?.cwd ?? home)
  return () => {
    process.chdir(home)
    process.exit = exit
  }
}

export const startInlineWorker = (setup: WorkerSetup, _: WorkerLimits, listener: Listener): Worker => {
  const leave = enterWorkerOf(setup)
  const executorOf = setup.answer === undefined ? taskExecutor : answerExecutor
  let isKilled = false
  const lose = (why: string): void => {
    if (isKilled) return
    worker.kill()
    listener.onLost(worker, { cause: "code", why })
  }
  const deliver = (message: FromWorker): void => {
    if (isKilled) return
    if (message._tag === "alive") worker.run = message.run
    if (message._tag === "mistaken") lose(message.line)
    else listener.onMessage(worker, message)
  }
  const respond = (message: FromWorker): boolean => {
    setImmediate(deliver, structuredClone(message))
    return true
  }
  const alive = (run: number, event?: WorkerEvent) => respond({ _tag: "alive", run, event })
  const executor = loading.then(() => executorOf(structuredClone(setup), alive))
  loading = executor.catch((error: unknown) => lose(String(error)))
  const worker: Worker = {
    task: undefined,
    run: undefined,
    send: (task) => {
      worker.task = task
      // A task starts in a macrotask of its own, where simulated programs can await promises.
      void executor.then((execute) => setImmediate(() => isKilled || respond(execute(structuredClone(task)))))
    },
    kill: () => {
      isKilled = true
      leave()
    },
  }
  return worker
}
