/** A text as editors, shells and git save it. */

const crlf = (text: string): string => text.replaceAll("\n", "\r\n")
const utf16 = (text: string): Buffer => Buffer.from(`\uFEFF${text}`, "utf16le")

export const resaved = {
  "a byte order mark": (text) => Buffer.from(`\uFEFF${text}`),
  CRLF: (text) => Buffer.from(crlf(text)),
  "UTF-16 LE": (text) => utf16(crlf(text)),
  "UTF-16 BE": (text) => utf16(text).swap16(),
} satisfies Readonly<Record<string, (text: string) => Buffer>>
