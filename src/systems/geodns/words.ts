/** Messages in a few words, where their names and what they hold would be too many. */
import { operationName } from "#consistency"
import { type Labels, labelFor, labels } from "#kit"
import { sayLog } from "#systems/replication"
import { Entry } from "./documents/store.ts"
import {
  Admission,
  Arrived,
  Documents,
  Holds,
  Made,
  Marked,
  Named,
  NameServer,
  Published,
  Resolver,
  Router,
  Shows,
  Site,
  Took,
  Visited,
} from "./protocol.ts"

/** What a document shows: a number, or the changes that can be seen. */
export const sayDocument = ({
  count,
  ops,
}: {
  readonly count: number
  readonly ops: Readonly<Record<string, readonly string[]>>
}) =>
  Object.keys(ops).length === 0
    ? String(count)
    : Object.entries(ops)
        .map(([slot, all]) => `${slot} ${all.map(operationName).join(" and ")}`.trim())
        .join(", ")

const where = ({ subnet }: { readonly subnet: string }) => `which region for ${subnet}?`
const change = (what: string, undo: boolean) => `${undo ? "remove from" : "change"} ${what}`

export const words: readonly Labels[] = [
  labels(
    Site,
    {
      change: ({ what, nth, undo }) => change(`${what}/${nth}`, undo),
      look: ({ what, nth }) => `look at ${what}/${nth}`,
    },
    {
      visit: ({ region }) => `a page from ${region}`,
      change: ({ region }) => `saved by ${region}`,
      look: ({ region, shown: its }) => `${sayDocument(its)}, from ${region}`,
      buy: ({ region }) => `ordered in ${region}`,
    },
  ),
  labels(Resolver, { resolve: where }),
  labels(Router, { announce: ({ region }) => `${region} has the address`, route: () => "where does it lead?" }),
  labels(NameServer, {
    query: where,
    report: ({ seen }) => {
      const silent = Object.entries(seen).flatMap(([region, micros]) => (micros < 0 ? region : []))
      return silent.length === 0 ? "all regions answer" : `no answer from ${silent.join(", ")}`
    },
  }),
  labels(Documents, {
    edit: ({ key, undo, op }) => `${change(key, undo)}, ${operationName(op)}`,
    read: ({ key }) => `read ${key}`,
    sync: ({ documents }) => `new changes of ${Object.keys(documents).join(", ")}`,
  }),
  labelFor(Entry, ({ documents }) => Object.keys(documents).join(", ")),
  labelFor(Published, ({ policy }) => `uses the policy ${policy}`),
  labelFor(Marked, ({ region, as }) => `marks ${region} as ${as}`),
  labelFor(Named, ({ subnet, region }) =>
    region === "" ? `has no region for ${subnet}` : `sends ${subnet} to ${region}`,
  ),
  labelFor(Arrived, ({ subnet }) => `a user arrives from ${subnet}`),
  labelFor(Visited, ({ region, got }) => (region === "" ? "the name does not resolve" : `${got} from ${region}`)),
  labelFor(Admission, ({ pages, user }) => `a user is ${user} while ${pages} requests wait`),
  labelFor(
    Made,
    ({ region, nth, key, op, undo }) => `${change(key, undo)}: ${operationName(op)}, change ${nth} of ${region}`,
  ),
  labelFor(Holds, ({ known }) => {
    const each = Object.entries(known).map(([region, nth]) => `${nth} of ${region}`)
    return each.length === 0 ? "has no changes" : `has changes up to ${each.join(", ")}`
  }),
  labelFor(Shows, ({ key, shown: its }) => `${key} is ${sayDocument(its)}`),
  labelFor(Took, ({ order }) => `accepts ${order}`),
  sayLog,
]
