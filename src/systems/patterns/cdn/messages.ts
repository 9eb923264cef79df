/** The calls of users, the RPCs of edges and origins, and the content of each URL. */
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { Cohorts, Refused } from "#simulator/kit"

const between = (minimum: number, maximum: number) => Schema.Int.check(Schema.isBetween({ minimum, maximum }))

export const Site = RpcGroup.make(
  /** Publishes the next release and returns its number. */
  Rpc.make("publish", { success: Schema.Int }),
  /** Purges all cached content. */
  Rpc.make("purge"),
  /** Loads the home page. Returns its release, the URL of its logo, and the logo, or null if that is missing. */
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
const Content = Schema.Struct({ release: Schema.Int, text: Schema.String, cache: Schema.Literals(["hit", "miss"]) })
export type Content = typeof Content.Type

/** The two parts of a release. */
export const ReleasePart = Schema.Literals(["files", "pages"])

export class NotFound extends Schema.TaggedError<NotFound>()("NotFound", { url: Schema.String }) {}

export const Edge = RpcGroup.make(
  Rpc.make("get", {
    payload: { url: Schema.String, user: Schema.String },
    success: Content,
    error: Schema.Union([NotFound, Refused]),
  }),
  Rpc.make("purge"),
).merge(Cohorts)

export const Origin = RpcGroup.make(
  /** Returns the origin's latest release. */
  Rpc.make("latest", { success: Schema.Int }),
  /** Installs one part of a release, unless the origin has a newer one. */
  Rpc.make("put", { payload: { release: Schema.Int, part: ReleasePart } }),
).merge(Edge)

/** The requests that an origin received in 1 s, from edges and directly from users. */
export const OriginLoad = Schema.TaggedStruct("OriginLoad", {
  edges: Schema.Int,
  users: Schema.Int,
  /** The longest queueing delay among the requests that started, in milliseconds. */
  queueDelay: Schema.Int,
})

/** The file at a URL on an origin that has the releases up to `latest`. The query string is ignored. */
export const fileAt = (url: string, latest: number): Content | undefined => {
  // Images do not change with releases, so their URLs need no version.
  const [, image] = /^\/images\/(\d+)\./.exec(url) ?? []
  if (image !== undefined) return { release: 1, text: `image ${image}`, cache: "miss" }
  const [, name, version = latest] = /^\/([a-z]+)(?:-(\d+))?\./.exec(url) ?? []
  const release = Number(version)
  return release > latest ? undefined : { release, text: `${name} ${release}`, cache: "miss" }
}
