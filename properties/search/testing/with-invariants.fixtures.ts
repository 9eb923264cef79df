/** Rules about a built-in system, in a module that a command can load. */
import { always, withInvariants } from "snowglobe"
import { elections, replication } from "snowglobe/systems/replication"

export const oneEpoch = always("The primary never changes.", ({ on, check }) =>
  on(elections, ({ node, epoch }) => check(epoch === 1, `${node} is the primary of epoch ${epoch}`)),
)

export const stable = withInvariants(replication, { "one-epoch": oneEpoch })

/** A replay must distinguish the two copies. */
export const silent = withInvariants(replication, { "never-checked": always("It checks nothing.", () => {}) })
