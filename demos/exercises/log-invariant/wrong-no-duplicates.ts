/** A wrong attempt: no log has a write twice. */
import { check } from "./system.ts"

export default check(({ logs }) => Object.values(logs).every((log) => new Set(log).size === log.length))
