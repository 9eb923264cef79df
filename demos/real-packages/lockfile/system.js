/** Three processes on one machine take turns with proper-lockfile. After a crash, two of them can take over the same stale lock. */
import { rmSync } from "node:fs"
import { always, Events, Invariant } from "snowglobe"
import { defineNodeSystem } from "snowglobe/node"

const cleanUp = ({ design }) =>
  design.stale === "removed-at-boot" && rmSync("/job.lock", { recursive: true, force: true })

export const lockfile = defineNodeSystem({
  name: "lockfile",
  description: "Three processes on one machine share a lock from proper-lockfile.",
  designs: {
    stale: {
      values: {
        "removed-at-boot": "Workers never take over a lock. The machine removes it when it boots.",
        "taken-over": {
          description:
            "A worker removes a lock that is 2 s old, and then creates its own. This is how the package works.",
          breaks: ["one-holder"],
        },
      },
    },
  },
  nodes: { host: ["./worker.js", "./worker.js", "./worker.js", cleanUp] },
  invariants: ({ facts }) => ({
    "one-holder": always(
      "No process acquires the lock while another holds it, unless it is stale.",
      ({ on, check }) => {
        const holders = new Map()
        on(Events.starts, () => holders.clear())
        on(facts("lock released by process"), (pid) => holders.delete(pid))
        on(facts("lock acquired by process"), (pid, at) => {
          const [other, since] = [...holders].find(([, { time }]) => at.time - time < 1000) ?? []
          check(other === undefined, () => ({
            because: `processes ${other} and ${pid} both hold the lock`,
            steps: [
              [since, `process ${other} acquires the lock`],
              [at, `process ${pid} acquires it too`],
            ],
          }))
          holders.set(pid, at)
        })
      },
    ),
    progress: Invariant.progresses(
      "After the faults, the workers acquire the lock again.",
      facts("lock acquired by process"),
      { after: "200 millis" },
    ),
  }),
})
