/** What users do, what edges and origins may be asked, and what is at a URL. */
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { Cohorts, Refused } from "#kit"

const between = (minimum: number, maximum: number) => Schema.Int.check(Schema.isBetween({ minimum, maximum }))

export const Site = RpcGroup.make(
  /** Somebody publishes the next release, and is told its number. */
  Rpc.make("publish", { success: Schema.Int }),
  /** Somebody has everything deleted that is cached. */
  Rpc.make("purge"),
  /** A user sees the start page: its release, the URL of its logo, and the logo; null if there is none. */
  Rpc.make("page", {
    success: Schema.Struct({ release: Schema.Int, url: Schema.String, logo: Schema.NullOr(Schema.String) }),
  }),
  /** A user loads a personal page. The response names its owner and its release. */
  Rpc.make("account", { success: Schema.Struct({ user: Schema.String, release: Schema.Int }) }),
  /** A user loads images. The response has their contents, the number of cache hits, and the time in milliseconds. */
  Rpc.make("images", {
    payload: { count: between(1, 50), connections: between(1, 6), from: Schema.Literals(["edge", "origin"]) },
    success: Schema.Struct({ contents: Schema.Array(Schema.String), hits: Schema.Int, millis: Schema.Int }),
  }),
)

/** A file or a page, and the release that it is from. */
const Answer = Schema.Struct({ release: Schema.Int, text: Schema.String, cache: Schema.Literals(["hit", "miss"]) })
export type Answer = typeof Answer.Type

/** What a release consists of. */
export const What = Schema.Literals(["files", "pages"])

export class NotFound extends Schema.TaggedError<NotFound>()("NotFound", { url: Schema.String }) {}

export const Edge = RpcGroup.make(
  Rpc.make("get", {
    payload: { url: Schema.String, user: Schema.String },
    success: Answer,
    error: Schema.Union([NotFound, Refused]),
  }),
  Rpc.make("purge"),
).merge(Cohorts)

export const Origin = RpcGroup.make(
  /** The latest release that it has. */
  Rpc.make("latest", { success: Schema.Int }),
  /** Replaces what it has, if that is older. */
  Rpc.make("put", { payload: { release: Schema.Int, what: What } }),
).merge(Edge)

/** What came to an origin within a second, from edges and past them. */
export const Load = Schema.TaggedStruct("Load", {
  edges: Schema.Int,
  users: Schema.Int,
  /** For how many milliseconds those had waited, at most, that it began with. */
  waited: Schema.Int,
})

/**
 * The URL of a release's logo. A name that is made of the content would be a hash; here the content is short enough to be read.
 */
export const logoUrl = (assets: "content-hash" | "hash-only" | "query-version", release: number): string =>
  assets === "query-version" ? `/logo.png?v=${release}` : `/logo-${release}.png`

/** The file at a URL, where there are those up to a release. What follows a question mark is nothing to a file server. */
export const fileAt = (url: string, latest: number): Answer | undefined => {
  // Images do not change with releases, so their URLs need no version.
  const [, image] = /^\/images\/(\d+)\./.exec(url) ?? []
  if (image !== undefined) return { release: 1, text: `image ${image}`, cache: "miss" }
  const [, name, version = latest] = /^\/([a-z]+)(?:-(\d+))?\./.exec(url) ?? []
  const release = Number(version)
  return release > latest ? undefined : { release, text: `${name} ${release}`, cache: "miss" }
}
