/** A wrong attempt: every node has every acknowledged write. */
import { check } from "./system.ts"

export default check(({ logs, acknowledged }) =>
  Object.values(logs).every((log) => acknowledged.every((write) => log.includes(write))),
)
