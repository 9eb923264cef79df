/** Gives an unsolved exercise a one-line error instead of a report. */

type Answer = (...args: never[]) => unknown

/** That line, if `answer` still has its TODO line. It reads the source, because a call outside a run could loop forever. */
export const whyUnsolved = (answer: Answer): string | undefined => {
  const [, task] = /Error\("TODO: ([^"]+)"/.exec(String(answer)) ?? []
  return task && `the exercise is not solved yet. Replace the TODO line in ${answer.name}: ${task}`
}

/** Throws if `answer` still has its TODO line. */
export const rejectUnsolved = (answer: Answer): void => {
  const why = whyUnsolved(answer)
  if (why === undefined) return
  const error = new Error(why)
  // Without a stack, the command line does not name this file as the place of the error.
  error.stack = ""
  throw error
}
