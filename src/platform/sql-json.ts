/** Serializes to JSON, with tags for the two SQL value types that JSON lacks: big integers and blobs. */
export const toJson = (value: unknown): string =>
  JSON.stringify(value, (_, each: unknown) => {
    if (typeof each === "bigint") return { "~int": String(each) }
    return each instanceof Uint8Array ? { "~blob": Buffer.from(each).toString("base64") } : each
  })

export const fromJson = (text: string): unknown =>
  JSON.parse(text, (_, each: { readonly "~int"?: string; readonly "~blob"?: string } | null) => {
    if (each?.["~int"] !== undefined) return BigInt(each["~int"])
    return each?.["~blob"] === undefined ? each : Buffer.from(each["~blob"], "base64")
  })
