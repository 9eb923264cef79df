/** What the board of a system that includes the queue reads of its nodes. */
import { facts, itemSet, keyValueList, merge, starts } from "#simulator/kit"
import {
  AttemptFailed,
  AttemptStarted,
  type MessageState,
  QueueRestored,
  StateChanged,
  TopicReset,
} from "../algorithm/messages.ts"

/** Emits the state of a message in the queue of a group, when a broker changes it or loads it from a snapshot. */
export const messageUpdates = merge(
  facts(StateChanged).map(({ id, group, to }) => ({ id, group, state: to })),
  facts(QueueRestored).flatMap(({ group, messages }) => messages.map(({ id, state }) => ({ id, group, state }))),
)

/** Emits when a broker empties its queues. */
export const queueResets = merge(starts, facts(TopicReset))

/** The messages of a snapshot that are in one of some states. */
const restored = (as: "here" | "wrong", ...states: readonly MessageState[]) =>
  facts(QueueRestored).map(({ messages }) =>
    Object.fromEntries(messages.filter(({ state }) => states.includes(state)).map(({ id }) => [id, as])),
  )

/** The pending messages and dead letters of a broker, and the current message of a worker. */
export const queueState = {
  waiting: itemSet(
    facts(StateChanged).map(({ id, to }) => {
      if (to === "done" || to === "dead") return { [id]: null }
      return { [id]: to === "leased" ? "held" : "here" }
    }),
    facts(TopicReset).map(() => []),
    restored("here", "ready", "delayed"),
  ),
  dead: itemSet(
    facts(StateChanged).map(({ id, to }) => ({ [id]: to === "dead" ? "wrong" : null })),
    restored("wrong", "dead"),
  ),
  job: keyValueList(
    facts(AttemptStarted).map(({ id, attempt }) => ({ message: attempt === 1 ? id : `${id}, try ${attempt}` })),
    facts(AttemptFailed).map(({ id }) => ({ message: { value: `${id} failed`, is: "wrong" } })),
  ),
}
