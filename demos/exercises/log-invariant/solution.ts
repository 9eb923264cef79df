/** A solution: a majority has every acknowledged write. Any 2 majorities share a node, so every election has a voter with that write. */
import { check } from "./system.ts"

export default check(({ logs, acknowledged }) => {
  const all = Object.values(logs)
  return acknowledged.every((write) => all.filter((log) => log.includes(write)).length > all.length / 2)
})
