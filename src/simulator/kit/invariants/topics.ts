/**
 * Routes each entry of a trace to its readers, as publish/subscribe does. Most entries are messages and facts, and most invariants
 * need only a few of those, so a topic can name a tag besides the kind of entry.
 */
import type { Topic } from "#simulator/consistency"
import { type Entry, Kind, MessageKind } from "#simulator/world"

/** The tag of every response, because a response does not name its request. */
export const responseTag = "~response"

/** The topics of the facts or the messages with these tags. */
export const topicsOf = <K extends Kind>(kind: K, tags: Iterable<string>): readonly Topic<K>[] =>
  Array.from(tags, (tag) => ({ kind, tag }))

/** The tag of a fact or a message. It is undefined for any other entry. */
export const tagOfEntry = ({ kind, detail, value }: Entry): string | undefined => {
  if (kind === Kind.fact) return value._tag
  if (kind !== Kind.send && kind !== Kind.deliver) return undefined
  if (detail === MessageKind.answer) return responseTag
  const tag = (value as { readonly _tag?: unknown } | null | undefined)?._tag
  return typeof tag === "string" ? tag : undefined
}

const everything: readonly Topic[] = Object.values(Kind).map((kind) => ({ kind }))

/** The subscribers of one kind of entry. The list of a tag includes those that name no tag. */
interface Routes<A> {
  readonly untagged: A[]
  byTag: Map<string | undefined, A[]> | undefined
}

const listOf = <A>(routes: Routes<A>, tag: string): A[] => {
  const list = routes.byTag?.get(tag) ?? [...routes.untagged]
  routes.byTag = (routes.byTag ?? new Map()).set(tag, list)
  return list
}

/** The subscribers of one run, by their topics. */
export class Subscribers<A> {
  readonly #byKind: Routes<A>[] = []

  /** Without topics, a subscriber gets every entry. It gets an entry once, even if its topics overlap. */
  add(subscriber: A, topics = everything): void {
    for (const { kind, tag } of topics) {
      this.#byKind[kind] ??= { untagged: [], byTag: undefined }
      const routes = this.#byKind[kind]
      const lists = tag === undefined ? [routes.untagged, ...(routes.byTag?.values() ?? [])] : [listOf(routes, tag)]
      for (const list of lists) if (list.at(-1) !== subscriber) list.push(subscriber)
    }
  }

  /** The subscribers of an entry, in the order in which they were added. */
  of(kind: Kind, tag: string | undefined): readonly A[] {
    const routes = this.#byKind[kind]
    return routes?.byTag?.get(tag) ?? routes?.untagged ?? []
  }
}
