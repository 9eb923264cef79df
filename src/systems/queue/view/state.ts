/** What the default board of a system that includes the queue shows of its nodes. */
import { facts, itemSet, keyValueList } from "#simulator/kit"
import {
  AttemptFailed,
  AttemptStarted,
  type MessageState,
  QueueRestored,
  StateChanged,
  TopicReset,
} from "../algorithm/messages.ts"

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
