/** Invariants of the shards' state while a key moves. They fail when a rule of resharding is broken, before a client reads the key. */
import { isBefore } from "#simulator/consistency"
import { always, type EventOrigin, facts, latest, requests, type ViolationStep, type Watch } from "#simulator/kit"
import { shardOf } from "../algorithm/config.ts"
import { Adopted, Published, Served, Stored } from "../algorithm/facts.ts"
import { type Layout, ShardRpcs, unwritten, type Version } from "../algorithm/messages.ts"
import { formatRow, withUserNames } from "../view/labels.ts"
import { requiredOwner } from "./layouts.ts"
import { formatVersion, learn, type Newest, type StoredRow, storedRows } from "./observations.ts"

type OwnerIn = (layout: Layout, key: string) => string

/** Returns the run's placement function. */
const watchPlacement = ({ on }: Watch): OwnerIn => {
  const published = latest(on, facts(Published))
  return (layout, key) => requiredOwner(published()?.value.placement ?? "ring", layout, key)
}

/** Calls `verify` for each stored key that a shard takes over, when the first node of that shard opens the new map. */
export const onCutover = (
  watch: Watch,
  verify: (key: string, donor: string, epoch: number, at: EventOrigin) => void,
): void => {
  const owner = watchPlacement(watch)
  const [keys, opened] = [new Set<string>(), new Map<string, number>()]
  watch.on(facts(Stored), ({ key }) => void keys.add(key))
  watch.on(facts(Adopted), ({ map: { epoch, phase, before, after } }, at) => {
    const shard = shardOf(at.node)
    if (phase !== "open" || epoch <= (opened.get(shard) ?? 0)) return
    opened.set(shard, epoch)
    for (const key of keys)
      if (owner(after, key) === shard && owner(before, key) !== shard) verify(key, owner(before, key), epoch, at)
  })
}

/** Returns the step, if any, at which an `old` version of a key reached a new shard, in the epoch of a `newer` one or later. */
export const watchCopies = ({ on, parameters }: Omit<Watch, "check">) => {
  const copies = new Map<string, StoredRow & { readonly epoch: number }>()
  on(requests(ShardRpcs, "handOver"), ({ request: { epoch, rows } }, at) => {
    for (const { key, row } of rows) copies.set(`${key} ${formatVersion(row.version)}`, { ...row, epoch, at })
  })
  return (key: string, old: Version, newer: Version): readonly ViolationStep[] => {
    const copy = copies.get(`${key} ${formatVersion(old)}`)
    if (copy === undefined || copy.epoch < newer.epoch) return []
    const row = withUserNames(formatRow(key, copy.content), parameters)
    return [[copy.at, `the next owner ${copy.at.node} receives a copy with the older value: ${row}`]]
  }
}

export const oneOwnerAtATime = always(
  "A key's new shard begins to serve it only after the old shard has adopted the new shard map.",
  (watch) => {
    const epochs = new Map<string, number>()
    watch.on(facts(Adopted), ({ map }, { node }) => {
      epochs.set(shardOf(node), Math.max(map.epoch, epochs.get(shardOf(node)) ?? 0))
    })
    onCutover(watch, (key, donor, epoch, { node }) =>
      watch.check(
        (epochs.get(donor) ?? 1) >= epoch,
        () => `${node} owns ${key} in epoch ${epoch}, while ${donor} still owns it in epoch ${epochs.get(donor) ?? 1}`,
      ),
    )
  },
)

export const recipientsHaveServedVersions = always(
  "The recipient of a key has each version before the donor serves it, and has every served version at the cutover.",
  (watch) => {
    const { on, check } = watch
    const [owner, rows] = [watchPlacement(watch), storedRows(watch)]
    /** The newest version that was served, by key, and the newest that any node of a shard has stored, by shard and key. */
    const [served, received] = [new Map<string, Newest>(), new Map<string, Newest>()]
    /** The next layout of each epoch in which keys move. */
    const next = new Map<number, Layout>()
    const verify = (key: string, { version, at }: Newest, recipient: string, has: Version | undefined, when: string) =>
      check(!isBefore(has ?? unwritten, version), () => ({
        because: `${at.node} has served ${formatVersion(version)} of ${key}, but its recipient ${recipient} has ${formatVersion(has ?? unwritten)} ${when}`,
        steps: [[at, `${at.node} serves ${formatVersion(version)} of ${key}`]],
      }))
    on(facts(Adopted), ({ map }) => void (map.phase === "announced" && next.set(map.epoch, map.after)))
    on(facts(Stored), ({ key, version }, at) => {
      learn(received, `${shardOf(at.node)} ${key}`, { version, id: at.operation, at })
    })
    on(facts(Served), ({ key, epoch, version }, at) => {
      const response = { version, id: at.operation, at }
      learn(served, key, response)
      const layout = next.get(epoch)
      const recipient = layout && owner(layout, key)
      if (recipient === undefined || recipient === shardOf(at.node)) return
      verify(key, response, recipient, received.get(`${recipient} ${key}`)?.version, "so far")
    })
    onCutover(watch, (key, _donor, _epoch, { node }) => {
      const response = served.get(key)
      if (response !== undefined) verify(key, response, node, rows.get(node)?.get(key)?.version, "at the cutover")
    })
  },
)

export const versionsNeverGoBack = always("A shard never replaces a row by an older version.", (watch) => {
  // This handler sees a row before `rows` changes.
  watch.on(facts(Stored), ({ key, version }, { node }) => {
    const before = rows.get(node)?.get(key)?.version
    if (before === undefined) return
    watch.check(
      !isBefore(version, before),
      () => `${node} replaces ${formatVersion(before)} of ${key} by ${formatVersion(version)}`,
    )
  })
  const rows = storedRows(watch)
})

export const putsApplyOnce = always(
  "Once a shard has acknowledged a put, no shard stores that put as a later version, even if the client retries it.",
  ({ on, check }) => {
    /** The value of each version of each key, and the acknowledgement of each value. Values are unique. */
    const [texts, acknowledged] = [new Map<string, string>(), new Map<string, Newest>()]
    on(facts(Stored), ({ key, version, content }, at) => {
      if (content._tag !== "text") return
      texts.set(`${key} ${formatVersion(version)}`, content.text)
      const first = acknowledged.get(content.text) ?? { version, at }
      check(!isBefore(first.version, version), () => ({
        because: `put ${content.text} must apply once, but ${at.node} applies it again, as ${formatVersion(version)} of ${key}`,
        steps: [[first.at, `${first.at.node} acknowledges ${content.text} as ${formatVersion(first.version)}`]],
      }))
    })
    on(facts(Served), ({ key, version, wrote }, at) => {
      const text = wrote ? texts.get(`${key} ${formatVersion(version)}`) : undefined
      if (text !== undefined) acknowledged.set(text, { version, id: text, at })
    })
  },
)
