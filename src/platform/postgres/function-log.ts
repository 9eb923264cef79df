/**
 * Finds the PL/pgSQL functions that have written. With `log_planner_stats`, the server logs each statement that it plans, with the
 * functions that are executing it. Unlike triggers, that changes no table of the user, and it also covers dynamic SQL.
 */

/** Matches the call stack of a log entry. Its further lines start with a tab. */
const contexts = /^.*? CONTEXT: {2}(.*(?:\n\t.*)*)/gm

const plpgsqlFrames = /^\t?PL\/pgSQL function ((?:"[^"]*"|[^"(\n])+)(?:\(.*\))? line \d+ at /gm
const sqlFrames = /^\t?SQL function "(.*)" (?:statement \d+|during startup)$/gm

const commentsAndStrings = /--.*|\/\*[\s\S]*?\*\/|'[^']*'/g

/** Matches a writing statement, but not `FOR UPDATE`. A body in standard SQL is stored as a tree, in which 1 stands for SELECT. */
const writingStatement =
  /\b(?:insert\s+into|delete\s+from|merge\s+into|update\s+(?:\S+\s+){1,4}set)\b|:commandType [2-5]\b/i

export const isWriting = (sql: string): boolean => writingStatement.test(sql.replace(commentsAndStrings, " "))

/**
 * The functions that were on the stack of a writing statement, in alphabetical order. The log omits the statements of a function in
 * the language SQL, so `bodiesOf` looks them up by its name.
 */
export const writingFunctionsIn = (log: string, bodiesOf: (name: string) => readonly string[]): readonly string[] => {
  const stacks = new Set(Array.from(log.matchAll(contexts), ([, stack = ""]) => stack))
  const names = [...stacks].flatMap((stack) => {
    const frames = [...stack.matchAll(plpgsqlFrames)].filter(([, name]) => !name?.startsWith("snowglobe_"))
    const [innermost] = frames
    if (innermost === undefined) return []
    // A function that only reads may be called by a writing statement, which is then further out in the stack.
    const called = stack.slice(0, innermost.index)
    const hasWritten =
      isWriting(called) || [...called.matchAll(sqlFrames)].some(([, name = ""]) => bodiesOf(name).some(isWriting))
    return hasWritten ? frames.map(([, name = ""]) => (name === "inline_code_block" ? "a DO block" : name)) : []
  })
  return [...new Set(names)].sort()
}
