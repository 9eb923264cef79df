/**
 * Masks the secrets of the shell and of env files: each becomes the name of its variable, such as `$API_KEY`.
 *
 * Only text for people is masked. A trace keeps the true values, so invariants and digests do not depend on what counts as secret. A
 * trace also has text that was encoded or shortened when it was recorded, so a secret is found in each of its spellings, and in part.
 */
import { namesOf, randomPartsOf, secretsOf, urlPassword } from "./secret-variables.ts"

/** One way to write the secret of a variable. */
interface Spelling {
  readonly variable: string
  readonly text: string
  readonly isWeak: boolean
}

const spellings = new Map<string, Spelling>()
const noted = new Set<string>()
/** A secret that is also one of these names is weak. */
const names = new Set<string>()

/** The characters of base64 that depend only on `text`, for each of its 3 positions in a longer value, such as a Basic header. */
const inBase64 = (text: string): readonly string[] => {
  const bytes = Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join("")
  return [0, 1, 2]
    .map((before) =>
      btoa("\0".repeat(before) + bytes).slice(Math.ceil((before * 4) / 3), ((before + bytes.length) * 4) / 3),
    )
    .flatMap((each) => [each, each.replaceAll("+", "-").replaceAll("/", "_")])
}

/** The bytes of a text in hex, and as `console.log`, JSON and labels show a `Buffer`. */
const asBytes = (text: string): readonly string[] => {
  const bytes = new TextEncoder().encode(text)
  const hex = Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0"))
  return [hex.join(""), hex.join(" "), bytes.join(), bytes.join(" ")]
}

const inJson = (text: string): string => JSON.stringify(text).slice(1, -1)

/** A value as it is written in URLs, JSON, SQL, the output of `console.log` and one-line labels. */
const escapedForms = (value: string): readonly string[] => [
  value,
  encodeURIComponent(value),
  encodeURIComponent(value).replaceAll("'", "%27"),
  encodeURI(value),
  String(new URLSearchParams({ "": value })).slice(1),
  inJson(value),
  inJson(inJson(value)),
  value.replaceAll("'", "''"),
  value.replaceAll("\\", "\\\\").replaceAll("'", "\\'"),
  value.replace(/\s+/g, " "),
]

/** A shorter text in base64 or hex would occur by chance. */
const minEncodedLength = 8

/** Masks the secrets among these variables from now on. */
export const noteVariables = (variables: Readonly<Record<string, string | undefined>>): void => {
  for (const [variable, text = ""] of Object.entries(variables)) {
    if (noted.has(`${variable}=${text}`)) continue
    noted.add(`${variable}=${text}`)
    for (const name of namesOf(variable, text)) names.add(name)
    const add = (text: string, isWeak: boolean) => {
      if (spellings.has(text) && (isWeak || !spellings.get(text)?.isWeak)) return
      spellings.set(text, { variable, text, isWeak })
      index = undefined
    }
    for (const { value, isWeak } of secretsOf(variable, text.replace(/\p{Cs}/gu, "\ufffd"))) {
      for (const each of escapedForms(value)) add(each, isWeak)
      for (const each of [...inBase64(value), ...(isWeak ? [] : asBytes(value))])
        if (each.length >= minEncodedLength) add(each, false)
    }
  }
}

/** Notes `process.env` again, to which the user's code may have added an env file. A browser has no `process`. */
export const noteEnvironment = (): void => noteVariables(globalThis.process?.env ?? {})

/** A search looks for seeds, which are short pieces of the spellings, and extends each hit in both directions. */
const seedLength = 4
const seedDistance = 8

interface Seed {
  readonly spelling: Spelling
  readonly offset: number
}

let index: { readonly pattern: RegExp; readonly seeds: ReadonlyMap<string, readonly Seed[]> } | undefined

const buildIndex = (): NonNullable<typeof index> => {
  const all = [...spellings.values()].flatMap((spelling) => {
    const last = spelling.text.length - seedLength
    const offsets = Array.from({ length: Math.ceil(last / seedDistance) }, (_, nth) => nth * seedDistance)
    return [...offsets, last].flatMap((offset) => (offset < 0 ? [] : { spelling, offset }))
  })
  const seeds = Map.groupBy(all, ({ spelling, offset }) => spelling.text.slice(offset, offset + seedLength))
  const escaped = [...seeds.keys()].map((seed) => seed.replace(/[$()*+.?[\\\]^{|}]/g, "\\$&"))
  return { pattern: new RegExp(escaped.join("|"), "g"), seeds }
}

/** The part of a text from `start` to `end` that gives away a variable. */
interface Leak {
  readonly variable: string
  readonly start: number
  readonly end: number
}

/** The text before a value that calls it a credential. */
const credentialLabel =
  /(?:(?:password|passwd|pwd|pass|secret|token|api[_-]?key)\\?["']? ?[=: ] ?\\?["']?|Bearer |\bAUTH (?:\S+ )?|:\/\/[^\s:/@]*:)$/i
const maxLabelLength = 80

/** Whether a part of a secret is one of its words, such as `order` in `order-4711`. Prose has such words beside an ellipsis too. */
const isWordOf = (secret: string, part: string): boolean =>
  part !== secret && /^[A-Za-z][a-z]{0,10}$/.test(part) && secret.split(/[-_. ]/).includes(part)

/** Extends a seed that occurs in a text at `at`. The result is a leak if it is the whole secret, a part between ellipses, or a random part. */
const leakAt = (text: string, at: number, { spelling, offset }: Seed): Leak | undefined => {
  const { variable, text: secret, isWeak } = spelling
  const origin = at - offset
  let [start, end] = [at, at + seedLength]
  while (start > Math.max(0, origin) && text[start - 1] === secret[start - 1 - origin]) start--
  while (end < text.length && text[end] === secret[end - origin]) end++
  const [hasStart, hasEnd] = [start === origin, end === origin + secret.length]
  const [before, after] = [text.slice(Math.max(0, start - maxLabelLength), start), text.slice(end, end + 3)]
  const isWholeOrCut = (hasStart || /(?:…|\.\.\.)$/.test(before)) && (hasEnd || /^(?:…|\.\.\.)/.test(after))
  const part = text.slice(start, end)
  const isLeak =
    isWeak || names.has(secret)
      ? hasStart && hasEnd && credentialLabel.test(before) && !/^[\w-]/.test(after)
      : (isWholeOrCut && !isWordOf(secret, part)) || randomPartsOf(part).length > 0
  return isLeak ? { variable, start, end } : undefined
}

/** The leaks of a text in order. Of those that start at one place, the longest comes first. */
const leaksIn = (text: string): readonly Leak[] => {
  if (spellings.size === 0) return []
  index ??= buildIndex()
  const { pattern, seeds } = index
  const leaks: Leak[] = []
  for (let hit = pattern.exec(text); hit !== null; hit = pattern.exec(text)) {
    for (const seed of seeds.get(hit[0]) ?? []) {
      const leak = leakAt(text, hit.index, seed)
      if (leak !== undefined) leaks.push(leak)
    }
    // Seeds may overlap.
    pattern.lastIndex = hit.index + 1
  }
  return leaks.sort((a, b) => a.start - b.start || b.end - a.end)
}

/**
 * Replaces each secret in a text by the name of its variable. Call it before the text is shortened or wrapped.
 *
 * @example mask("client_secret=made-up-4711") // "client_secret=$CLIENT_SECRET"
 */
export const mask = (text: string): string => {
  let [masked, done] = ["", 0]
  for (const { variable, start, end } of leaksIn(text)) {
    if (start >= done) masked += `${text.slice(done, start)}$${variable}`
    done = Math.max(done, end)
  }
  return done === 0 ? text : masked + text.slice(done)
}

/** `ancestors` are the objects that contain `data`. The fields of a user's error may form a cycle. */
const maskWithin = (data: unknown, ancestors: readonly unknown[]): unknown => {
  if (typeof data === "string") return mask(data)
  const isList = Array.isArray(data)
  if ((!isList && data?.constructor !== Object) || ancestors.includes(data)) return data
  const [items, path] = [isList ? data : Object.entries(data as object), [...ancestors, data]]
  const masked = items.map((item) => maskWithin(item, path))
  if (masked.every((item, nth) => Object.is(item, items[nth]))) return data
  return isList ? masked : Object.fromEntries(masked as [string, unknown][])
}

/** Masks the strings and keys of arrays and plain objects. Data without a secret is returned itself, and not copied. */
export const maskData = <A>(data: A): A => (spellings.size === 0 ? data : (maskWithin(data, []) as A))

/** A variable whose secret is in plain data, such as `$API_KEY`. Such data cannot be stored, because its masked form would not replay. */
export const secretIn = (data: unknown): string | undefined => {
  const [leak] = spellings.size === 0 ? [] : leaksIn(JSON.stringify(data) ?? "")
  return leak && `$${leak.variable}`
}

/** A password that `mask` has named stays, and so does the placeholder in an example. */
const hidden = (password: string): string => (/^(?:\$[A-Z_\d]+|password)$/.test(password) ? password : "***")

/** Like `mask`, and also hides a password that only its place gives away: in a URL, and in Redis's `AUTH` and `HELLO`. */
export const maskPasswords = (text: string): string =>
  mask(text)
    .replace(urlPassword, hidden)
    .replace(/(?<=[?&]password=)[^\s&']+|(?<=^(?:AUTH (?:\S+ )?(?=\S+$)|HELLO \d AUTH \S+ ))\S+/gi, hidden)

// The user's code may delete a variable after it has read it.
noteEnvironment()
