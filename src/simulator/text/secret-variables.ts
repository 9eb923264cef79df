/** Decides which parts of an environment variable are secret, from its name and the shape of its value. */

export interface Secret {
  readonly value: string
  /** A short value or a plain word also occurs by chance, so it is a secret only where a text calls it one. */
  readonly isWeak: boolean
}

const secretName =
  /(?:secret|password|passwd|passphrase|token|credential|apikey)s?\d*(?:_|$)|(?:^|_)(?:pass|pw|salt|pepper|pat|sk)\d*(?:_|$)|_pwd(?:_|$)|(?:^|_)(?:auth|authorization|cookie)(?:_header)?$|(?:api|access|private|signing|encryption)_?key/
/** A key may be a credential, or the name of something. */
const keyName = /(?:^|_)keys?\d*(?:_|$)/
const publicName =
  /(?:^|_)(?:cache|sort|partition|primary|routing|idempotency|lock|public|publishable)_key$|(?:^|_)(?:id|name|user|username|host|hostname|port|url|uri|endpoint|path|file|dir|prefix|type|mode|algorithm|issuer|audience|ttl|expiry|sha|commit|version)$/

/** Settings, well-known defaults, the path of a file, and Snowglobe's own tokens. */
const publicValue =
  /^(?:true|false|none|null|undefined|postgres|password|secret|changeme|localhost|(?:\.{0,2}|~)\/[\w./-]*\.\w+|sg\d+\..*)$/i

const minLength = 4
const minStrongLength = 8
const wordOrNumber = /^(?:[A-Za-z][a-z]{0,10}|\d{1,11})$/
const identifier = /^[a-z_:./-]{1,15}$/

/** The runs of 16 or more letters and digits that change between digits, lower case and upper case too often to be words. */
export const randomPartsOf = (text: string): readonly string[] =>
  (text.match(/[A-Za-z\d]{16,}/g) ?? []).filter((run) => (run.match(/\d[A-Za-z]|[a-z][A-Z\d]/g) ?? []).length >= 3)

const secretOf = (value: string, isWeak = false): readonly Secret[] =>
  value.length < minLength || publicValue.test(value)
    ? []
    : [{ value, isWeak: isWeak || value.length < minStrongLength || wordOrNumber.test(value) }]

/** The password of a URL, which may contain an unescaped `@`. */
export const urlPassword = /(?<=:\/\/[^\s:/@]*:)[^\s/]+(?=@)/g

/** A field of a query, of a connection string or of JSON. */
const field = /(\w+)"?(?:=|(?<="):\s*)(?:"((?:\\.|[^"\\])*)"|'([^']*)'|([^\s&;,]+))/g

const percentDecoded = (text: string): string =>
  new URLSearchParams(`=${text.replace(/[+&]/g, encodeURIComponent)}`).get("") ?? text

/** The secrets of a value that is public as a whole, such as the URL of a database. */
const secretsInside = (value: string): readonly Secret[] => {
  const [, afterHost = ""] = /^\w[\w+]*:\/\/(?:[^/@]*@)?[^/]*(.*)/.exec(value) ?? []
  const [, user = ""] = /:\/\/([^\s:/@]*)[^\s/]*@/.exec(value) ?? []
  const parts = [...(value.match(urlPassword) ?? []), ...randomPartsOf(`${user} ${afterHost}`)]
  const fields = [...value.matchAll(field)].flatMap(([, name = "", json, quoted, plain = ""]) =>
    secretsOf(name, json?.replaceAll("\\n", "\n") ?? quoted ?? percentDecoded(plain)),
  )
  return [...parts.flatMap((part) => [part, percentDecoded(part)]).flatMap((part) => secretOf(part)), ...fields]
}

/** A program may use one item of a secret alone, as of `Bearer TOKEN`, `USER:PASSWORD`, a list of keys, or the lines of a PEM file. */
const itemsOf = (value: string): readonly Secret[] =>
  /^\{|:\/\//.test(value)
    ? []
    : value
        .replace(/-----[A-Z ]+-----|^[^\s:,]*:/g, " ")
        .split(/[\s,;]+/)
        .flatMap((item) => secretOf(item))
        .filter(({ isWeak }) => !isWeak)

/**
 * The secrets in a variable.
 *
 * @example secretsOf("DATABASE_URL", "postgres://app:made-up-4711@db/shop") // [{ value: "made-up-4711", isWeak: false }]
 */
export const secretsOf = (variable: string, text: string): readonly Secret[] => {
  const name = variable.replace(/(?<=[a-z])(?=[A-Z])|\W/g, "_").toLowerCase()
  const value = text.trim()
  const inside = secretsInside(value)
  if (publicName.test(name) || publicValue.test(value)) return inside
  const isRandom = /^[\w+=-][\w+/=.-]*$/.test(value) && randomPartsOf(value).length > 0
  if (secretName.test(name) || isRandom) return [...secretOf(value), ...itemsOf(value), ...inside]
  if (!keyName.test(name)) return inside
  return identifier.test(value) ? secretOf(value, true) : [...secretOf(value), ...itemsOf(value), ...inside]
}

/** Whether the name of a file is like `.env`, `.env.local` or `production.env`. */
export const isEnvFile = (name: string): boolean => /^\.env|\.env(?:\.|$)/.test(name) && !/\.[cm]?[jt]s$/.test(name)
