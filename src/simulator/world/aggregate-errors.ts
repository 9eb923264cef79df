/** Gives an `AggregateError` without a message those of its errors. Node throws one if every address of a host fails. */
export const withMessage = (error: unknown): unknown => {
  if (!(error instanceof AggregateError) || error.message !== "") return error
  const message = error.errors.map((each) => (each instanceof Error ? each.message : String(each))).join(", ")
  return Object.assign(new AggregateError(error.errors, message), { stack: error.stack })
}
