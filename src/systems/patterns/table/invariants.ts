/** The invariants of the table: limits on the cost of lookups and writes, and the correctness of lookups. */
import {
  always,
  available,
  calls,
  type EventOrigin,
  facts,
  returns,
  successes,
  timeSinceFault,
  type ViolationStep,
} from "#simulator/kit"
import { PagesRead, PagesWritten, UserActions } from "./secondary-index.ts"

/** The maximum latency of a lookup in milliseconds, and the maximum number of pages that an action may write. */
const maxLookupMillis = 50
const maxPagesWritten = 4

export const pagesRead = facts(PagesRead).map(({ pages }) => pages)

export const invariants = {
  "lookups-are-quick": always("Without faults, a lookup of a user's actions completes within 50 ms.", (watch) => {
    const faultFreeFor = timeSinceFault(watch)
    const started = new Map<string, { readonly since: EventOrigin; readonly lastCompleted: number }>()
    let pages = 0
    watch.on(pagesRead, (count) => {
      pages = count
    })
    /**
     * The start time of the latest call that completed. It shows when the database was responsive again after a fault,
     * which can leave it restarting or finishing a slow write.
     */
    let lastCompleted = 0
    for (const call of ["act", "find"] as const) {
      watch.on(calls(UserActions, call), ({ id }, at) => void started.set(id, { since: at, lastCompleted }))
      watch.on(successes(UserActions, call), ({ id }) => {
        lastCompleted = Math.max(lastCompleted, started.get(id)?.since.time ?? 0)
      })
    }
    watch.on(returns(UserActions, "find"), ({ id }, at) => {
      const lookup = started.get(id)
      if (lookup === undefined || at.time - lookup.lastCompleted > faultFreeFor()) return
      const { since } = lookup
      const millis = at.time - since.time
      watch.check(millis <= maxLookupMillis, () => ({
        because: `lookup ${id} took ${Math.round(millis)} ms, because the database read ${pages} pages`,
        reason: "a lookup is slow",
        required: `a response within ${maxLookupMillis} ms`,
        seen: `${Math.round(millis)} ms`,
        steps: [
          [since, `${since.node} looks up a user's actions (${id})`],
          [at, `db reads ${pages} pages, and ${at.node} gets the response after ${Math.round(millis)} ms`],
        ],
      }))
    })
  }),
  "actions-write-few-pages": always("The database writes at most 4 pages for each user action.", ({ on, check }) =>
    on(facts(PagesWritten), ({ id, pages }, at) =>
      check(pages <= maxPagesWritten, () => ({
        because: `the database writes ${pages} pages for action ${id}`,
        required: `at most ${maxPagesWritten} pages`,
        seen: `${pages}`,
        steps: [[at, `db writes ${pages} pages for action ${id}`]],
      })),
    ),
  ),
  "acknowledged-actions-are-found": always(
    "A lookup returns only the user's actions, each once, including all that were acknowledged or found before it began.",
    ({ on, check }) => {
      /** The model is a set of actions for each user. An action is in it once a response has shown it. */
      const visible = new Map<number, Map<string, ViolationStep>>()
      const owners = new Map<string, number>()
      const visibleAtStart = new Map<string, readonly (readonly [action: string, shown: ViolationStep])[]>()
      const markVisible = (person: number, action: string, step: ViolationStep): void => {
        const actions = visible.get(person) ?? new Map<string, ViolationStep>()
        if (!actions.has(action)) visible.set(person, actions.set(action, step))
      }
      on(calls(UserActions, "act"), ({ id, call: { person } }) => void owners.set(id, person))
      on(successes(UserActions, "act"), ({ id, call: { person } }, at) =>
        markVisible(person, id, [at, `${at.node} receives the acknowledgement of action ${id}`]),
      )
      on(
        calls(UserActions, "find"),
        ({ id, call: { person } }) => void visibleAtStart.set(id, [...(visible.get(person) ?? [])]),
      )
      on(successes(UserActions, "find"), ({ id, call: { person }, response: answer }, at) => {
        const lookup = `${at.node}'s lookup of user ${person}`
        for (const [action, shown] of visibleAtStart.get(id) ?? []) {
          check(answer.includes(action), () => ({
            because: `${lookup} misses action ${action}, which was acknowledged or found before the lookup began`,
            steps: [shown, [at, `${at.node} does not find the action (lookup ${id})`]],
          }))
        }
        for (const [nth, action] of answer.entries()) {
          check(
            owners.get(action) === person,
            () => `${lookup} returns "${action}", which is not an action of that user`,
          )
          check(answer.indexOf(action) === nth, () => `${lookup} returns action ${action} twice`)
          markVisible(person, action, [at, `${at.node} finds action ${action}`])
        }
      })
    },
  ),
  available: available("Without faults, every action and lookup succeeds.", UserActions),
}
