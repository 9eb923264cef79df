/**
 * The time zone and the locale of simulated nodes: always UTC and en-US, whatever the host uses.
 *
 * Setting `TZ` would not be enough. It has no effect in worker threads or browsers, and the default locale cannot be changed at all.
 */

type Method = (this: never, ...args: never[]) => unknown
type Args = readonly unknown[]

const locale = "en-US"
const timeZone = "UTC"

/** Adds the defaults to the arguments `(locales, options)`. The fixed locale is last, as the fallback for unsupported ones. */
const withDefaults = ([locales = [], options]: Args): Args => [
  [locales, locale].flat(),
  { ...(options as object), timeZone: (options as Intl.DateTimeFormatOptions | undefined)?.timeZone ?? timeZone },
]

const isoDate = /^[+-]?\d{4,6}(?:-\d\d){0,2}$/
const isoDateTime = /^[+-]?\d{4,6}-\d\d-\d\dT[\d:.]+$/i
const hasZone = /\d:\d\d.*(?:z|[+-]\d)|\b(?:UTC?|GMT|[ECMP][SD]T)\b/i

/** Adds UTC to a date string that JavaScript would parse as local time. */
const zoned = (text: string): string => {
  if (isoDateTime.test(text)) return `${text}Z`
  return isoDate.test(text) || hasZone.test(text) ? text : `${text} UTC`
}

const { parse, UTC } = Date

/** `Date.parse` in the time zone UTC. */
export const parseDate = (text: unknown): number => parse(zoned(String(text)))

/** The value that `new Date(...args)` has in the time zone UTC, for one or more arguments. */
export const dateValue = (args: Args): unknown => {
  if (args.length > 1) return UTC(...(args as [number, number]))
  return typeof args[0] === "string" ? parseDate(args[0]) : args[0]
}

/** The two halves of `Date.prototype.toString`, in UTC. */
const dateAndTime = (date: Date): readonly string[] => {
  if (Number.isNaN(date.getTime())) return ["Invalid Date"]
  const [weekday, day, month, year, time] = date.toUTCString().replace(",", "").split(" ")
  return [`${weekday} ${month} ${day} ${year}`, `${time} GMT+0000 (Coordinated Universal Time)`]
}

const dateFields = ["FullYear", "Month", "Date", "Day", "Hours", "Minutes", "Seconds", "Milliseconds"]

const intlClasses = [
  "Collator",
  "DateTimeFormat",
  "DisplayNames",
  "DurationFormat",
  "ListFormat",
  "NumberFormat",
  "PluralRules",
  "RelativeTimeFormat",
  "Segmenter",
]

/** Wraps the methods of `Date`, `Intl` and the primitives that depend on the host. They are unchanged while `isInside` is false. */
export const wrapLocale = (isInside: () => boolean): void => {
  /** Replaces the method or getter `key` of `owner`, if the runtime has it. */
  const replace = <Self>(
    owner: object,
    key: string,
    inside: (real: Method, self: Self, args: Args) => unknown,
  ): void => {
    const descriptor = Object.getOwnPropertyDescriptor(owner, key)
    const slot = descriptor?.get === undefined ? "value" : "get"
    if (typeof descriptor?.[slot] !== "function") return
    const apply = (real: Method, self: Self, args: Args) =>
      isInside() ? inside(real, self, args) : Reflect.apply(real, self, args)
    Object.defineProperty(owner, key, { ...descriptor, [slot]: new Proxy(descriptor[slot], { apply }) })
  }

  const dates = Date.prototype
  for (const field of dateFields) {
    for (const access of ["get", "set"]) {
      const utc = Reflect.get(dates, `${access}UTC${field}`) as Method
      replace(dates, `${access}${field}`, (_, date, args) => Reflect.apply(utc, date, args))
    }
  }
  replace<Date>(dates, "getYear", (_, date) => date.getUTCFullYear() - 1900)
  replace<Date>(dates, "getTimezoneOffset", (_, date) => (Number.isNaN(date.getTime()) ? Number.NaN : 0))
  replace<Date>(dates, "toString", (_, date) => dateAndTime(date).join(" "))
  replace<Date>(dates, "toDateString", (_, date) => dateAndTime(date).at(0))
  replace<Date>(dates, "toTimeString", (_, date) => dateAndTime(date).at(-1))

  for (const { prototype } of [Date, Number, BigInt, String]) {
    for (const key of Object.getOwnPropertyNames(prototype).filter((name) => name.startsWith("toLocale")))
      replace(prototype, key, (real, self, args) => Reflect.apply(real, self, withDefaults(args)))
  }
  replace(String.prototype, "localeCompare", (real, self, [other, ...rest]) =>
    Reflect.apply(real, self, [other, ...withDefaults(rest)]),
  )

  // A formatter that was created at module load has the host's locale and time zone. During a run, a copy with en-US and UTC is used
  // instead.
  const twins = new WeakMap<object, () => object>()
  for (const name of intlClasses) {
    const real = Reflect.get(Intl, name) as (new (...args: Args) => object) | undefined
    if (real === undefined) continue
    const construct = (_: unknown, args: Args, subclass: NewableFunction = real): object => {
      if (isInside()) return Reflect.construct(real, withDefaults(args), subclass)
      const formatter: object = Reflect.construct(real, args, subclass)
      let twin: object | undefined
      twins.set(formatter, () => (twin ??= new real(...withDefaults(args))))
      return formatter
    }
    Reflect.set(Intl, name, new Proxy(real, { construct, apply: (_, _self, args) => construct(real, args) }))
    real.prototype.constructor = Reflect.get(Intl, name)
    for (const key of Object.getOwnPropertyNames(real.prototype).filter((each) => each !== "constructor"))
      replace<object>(real.prototype, key, (method, self, args) =>
        Reflect.apply(method, twins.get(self)?.() ?? self, args),
      )
  }

  wrapTemporal(replace)
}

/** The parts of `Temporal` (Node 26) that `Temporal.Now` needs. */
interface Temporal {
  readonly Now: object
  readonly Instant: { fromEpochMilliseconds(millis: number): { toZonedDateTimeISO(zone: unknown): object } }
}

type Replace = (owner: object, key: string, inside: (real: Method, self: unknown, args: Args) => unknown) => void

/** Makes `Temporal.Now` read the node's clock, and gives `Temporal` the fixed defaults. */
const wrapTemporal = (replace: Replace): void => {
  const temporal = Reflect.get(globalThis, "Temporal") as Temporal | undefined
  if (temporal === undefined) return
  for (const name of [
    "Instant",
    "PlainDate",
    "PlainDateTime",
    "PlainTime",
    "PlainMonthDay",
    "PlainYearMonth",
    "Duration",
    "ZonedDateTime",
  ]) {
    replace(Reflect.get(temporal, name).prototype, "toLocaleString", (real, self, args) => {
      const [locales, options] = withDefaults(args)
      // `Temporal.Instant` is the only type that needs the default time zone. The others have their own zone or wall-clock time.
      return Reflect.apply(real, self, [locales, name === "Instant" ? options : args[1]])
    })
  }
  const instant = () => temporal.Instant.fromEpochMilliseconds(Date.now())
  const now = ([zone = timeZone]: Args) => instant().toZonedDateTimeISO(zone) as Record<string, () => unknown>
  replace(temporal.Now, "instant", instant)
  replace(temporal.Now, "timeZoneId", () => timeZone)
  replace(temporal.Now, "zonedDateTimeISO", (_real, _self, args) => now(args))
  for (const part of ["DateTime", "Date", "Time"])
    replace(temporal.Now, `plain${part}ISO`, (_real, _self, args) => now(args)[`toPlain${part}`]?.())
}
