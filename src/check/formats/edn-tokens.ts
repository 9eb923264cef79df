// Token parsing. Like Clojure's reader, it also accepts octal and hexadecimal numbers.
import { type Edn, Word } from "./edn.ts"
import { Malformed, quote } from "./malformed.ts"

const numberOf = (text: string): Edn | undefined => {
  if (/^-?(?:0|[1-9]\d{0,14})$/.test(text)) return Number(text) + 0
  if (/^[-+]?(?:0|[1-9]\d*)N?$/.test(text)) {
    const digits = text.replace(/^\+|N$/g, "")
    const number = Number(digits)
    return Number.isSafeInteger(number) ? number + 0 : new Word(digits)
  }
  if (/^[-+]?(?:0|[1-9]\d*)(?:\.\d*)?(?:[eE][-+]?\d+)?M?$/.test(text)) {
    const number = Number(text.replace(/M$/, ""))
    return Number.isFinite(number) ? number + 0 : new Word(text)
  }
  if (/^[-+]?0[0-7]+N?$/.test(text)) return Number.parseInt(text, 8) + 0
  if (/^[-+]?0[xX][\da-fA-F]{1,13}N?$/.test(text)) return Number.parseInt(text, 16) + 0
  return /^[-+]?\d+\/\d+$/.test(text) ? new Word(text) : undefined
}

const characterName = /^\\(?:.|newline|return|space|tab|backspace|formfeed|u[\da-fA-F]{4}|o[0-3]?[0-7]{1,2})$/su

const escapes: Readonly<Record<string, string>> = {
  '"': '"',
  "\\": "\\",
  "/": "/",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
}

/** Resolves the escapes in a string. Throws `Malformed`. */
export const unescapeText = (raw: string, line: number): string =>
  raw.replace(/\\(?:u([\da-fA-F]{4})|([0-3]?[0-7]{1,2})|(.))/gsu, (whole, unicode, octal, single) => {
    if (unicode !== undefined) return String.fromCharCode(Number.parseInt(unicode, 16))
    if (octal !== undefined) return String.fromCharCode(Number.parseInt(octal, 8))
    const char = escapes[single]
    if (char === undefined) throw new Malformed(line, `${quote(whole)} is no escape in a string`)
    return char
  })

/** Parses one token. Throws `Malformed`. */
export const formOf = (token: string, line: number): Edn => {
  if (token === "nil") return null
  if (token === "true") return true
  if (token === "false") return false
  if (/^[-+]?\d/.test(token)) {
    const number = numberOf(token)
    if (number === undefined) throw new Malformed(line, `${quote(token)} is no number`)
    return number
  }
  if (token.startsWith("\\")) {
    if (!characterName.test(token)) throw new Malformed(line, `${quote(token)} is no character`)
    return new Word(token)
  }
  const isWord = token.startsWith(":") ? token.length > 1 : /^(?:##|[\p{L}.*+!\-_?$%&=<>/|])[^\\@~`]*$/u.test(token)
  if (!isWord) throw new Malformed(line, `${quote(token)} is no EDN`)
  return new Word(token)
}
