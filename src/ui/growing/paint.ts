/** Paints the growing-site game: the grid of days and hours, the site's components, the remedies and the status text. */
import type { KeyHint } from "#lessons"
import {
  type Cause,
  type DayStats,
  type HourStats,
  hourlyTraffic,
  lastDay,
  machinesOf,
  planOf,
  type Resource,
  rateOf,
} from "#systems/site"
import { plural, wrapHard } from "#text"
import { faultKeys } from "../controls/menus.ts"
import { paintHints } from "../panels/bars.ts"
import { formatInteger } from "../panels/format.ts"
import type {} from "../scene.ts"
import type { Canvas } from "../terminal/canvas.ts"
import { glyphs, heights } from "../terminal/glyphs.ts"
import { type Style, style } from "../terminal/theme.ts"
import { type Attempt, type Game, type GameTime, gameFaults, minRemedies, type PlanChange, startOf } from "./game.ts"
import { canBuild, designOf, remedies } from "./remedies.ts"
import { type DayReport, percent, remedyText, symptomText } from "./text.ts"

/** The page of the game that is shown. */
export type GamePage = "site" | "faults" | "attempts" | "explained"

export interface GameScene {
  readonly game: Game
  readonly view: GamePage
  /** The cursor for injecting the next fault. */
  readonly moment: GameTime
  readonly hints: readonly KeyHint[]
  /** Whether the terminal lacks colour or Unicode. */
  readonly isPlain: boolean
}

const capitalize = (words: string): string => words.charAt(0).toUpperCase() + words.slice(1)
const lostIn = ({ lost }: HourStats): number => Object.values(lost).reduce((sum, each) => sum + each, 0)

/** Computes the layout. There are two: for 80×24 and for 120×40. */
const layoutOf = ({ width, height }: Canvas) => {
  const isWide = width >= 118 && height >= 38
  const [hour, line, top] = isWide ? [3, 2, 4] : [2, 1, 2]
  const site = top + lastDay * line + (isWide ? 1 : 0)
  return { isWide, hour, line, top, left: 11, list: 13 + 24 * hour, site, words: site + (isWide ? 5 : 4) }
}
type GameLayout = ReturnType<typeof layoutOf>

const healthyColours = ["calm1", "calm2", "calm3", "calm4"] as const
const peakLoad = Math.max(...hourlyTraffic)

/** Paints one hour as a bar whose height grows with the share of slow or failed requests. */
const paintHour = (
  canvas: Canvas,
  layout: GameLayout,
  y: number,
  report: DayReport,
  nth: number,
  isPlain: boolean,
): void => {
  const hour = report.hours[nth] as HourStats
  const share = lostIn(hour) / Math.max(1, hour.requests)
  const healthy = healthyColours[Math.min(3, Math.floor((4 * (hourlyTraffic[nth] as number)) / peakLoad))] ?? "calm4"
  const isWorst = report.isFailed && (hour.lost[report.worst.cause] ?? 0) > 0
  const height = share < 0.0005 ? 0 : Math.min(1, Math.max(0.25, 1.4 * Math.sqrt(share))) * 8 * layout.line
  for (let line = 0; line < layout.line; line++) {
    const eighths = Math.round(Math.min(8, Math.max(0, height - 8 * (layout.line - 1 - line))))
    const still = isPlain ? (line === layout.line - 1 ? glyphs.between : " ") : "█"
    const glyph = eighths === 0 ? still : (heights[eighths - 1] as string)
    const look = eighths === 0 ? healthy : isWorst ? "bad" : "warn"
    canvas.text(layout.left + nth * layout.hour, y + line, glyph.repeat(layout.hour), look)
  }
}

/** Paints a future day as a bar whose length is proportional to its load. */
const paintFuture = (canvas: Canvas, layout: GameLayout, y: number, day: number, isFirst: boolean): void => {
  const long = (rateOf(day) / rateOf(lastDay)) * 24 * layout.hour
  const whole = "█".repeat(long) + ["", "▏", "▎", "▍", "▌", "▋", "▊", "▉"][Math.ceil((long % 1) * 7)]
  const look = !isFirst ? "faint" : day > 10 ? "bad" : day > 8 ? "warn" : "accent"
  for (let line = 0; line < layout.line; line++)
    canvas.text(layout.left, y + line, isFirst ? whole : "░".repeat(Math.max(1, long)), look)
}

const withPlan = (game: Game, day: DayStats | undefined): DayReport | undefined =>
  day && { ...day, plan: planOf(designOf(game.built)) }

const paintDays = (canvas: Canvas, layout: GameLayout, { game, isPlain }: GameScene): void => {
  for (const hour of [0, 6, 12, 18]) canvas.text(layout.left + hour * layout.hour, layout.top - 1, `${hour}:00`, "dim")
  canvas.right(layout.left - 1, layout.top - 1, "req/s", "dim")
  const isEnd = game.step === "end"
  for (let nth = 1; nth <= lastDay; nth++) {
    const y = layout.top + (nth - 1) * layout.line
    const failed = isEnd ? game.failedDays.get(nth) : undefined
    const day = withPlan(game, failed?.day ?? game.days[nth - 1])
    const isNow = nth === game.days.length && !isEnd
    canvas.right(2, y, String(nth), isNow ? "strong" : "dim")
    canvas.right(layout.left - 1, y, formatInteger(rateOf(nth)), isNow ? "strong" : day ? "plain" : "faint")
    if (day === undefined) {
      paintFuture(canvas, layout, y, nth, game.step === "begin")
      continue
    }
    for (let hour = 0; hour < (isNow ? game.hours : 24) && hour < 24; hour++)
      paintHour(canvas, layout, y, day, hour, isPlain)
    if (failed !== undefined) canvas.text(layout.left + 1, y, ` ${nameOf(failed.day.worst.cause)} `, "strong")
  }
}

/** Paints the player's faults and the fault cursor. */
const paintFaults = (canvas: Canvas, layout: GameLayout, { game, moment, view }: GameScene): void => {
  const mark = ({ day, hour }: GameTime, glyph: string, look: Style) =>
    canvas.text(layout.left + hour * layout.hour, layout.top + day * layout.line - 1, glyph, look)
  for (const fault of game.injectedFaults) mark(startOf(fault), glyphs.fault, "mark")
  if (view !== "faults") return
  mark(moment, glyphs.fault.repeat(layout.hour), style("mark", "inverse"))
  canvas.text(layout.list, layout.top - 1, `day ${moment.day}, ${moment.hour}:00`, style("accent", "bold"))
  for (const [nth, { name, fault }] of gameFaults.entries()) {
    const y = layout.top + 3 * nth
    canvas.text(layout.list, y, faultKeys[fault.kind], "mark")
    for (const [line, words] of wrapHard(name, canvas.width - layout.list - 3).entries())
      canvas.text(layout.list + 2, y + line, words, "strong")
  }
}

const nameOf = (cause: Cause): string => (cause === "faults" ? "faults" : symptomText[cause].name)

/** Paints the list of remedies. At the end, paints the remedy that fixed each failed day, and its growth stage. */
const paintRemedies = (canvas: Canvas, layout: GameLayout, { game, view }: GameScene): void => {
  if (view === "faults") return
  if (game.step === "end") {
    for (const [day, { ended }] of game.failedDays) {
      const y = layout.top + (day - 1) * layout.line
      if (ended === undefined) continue
      canvas.text(layout.list, y, remedyText[ended].name, "strong")
      canvas.right(canvas.width - 1, y, remedyText[ended].stage, "accent")
    }
    return
  }
  const isChoosing = game.step === "choose"
  const shown = remedies.filter((each) => isChoosing || game.built.includes(each))
  if (isChoosing) canvas.text(layout.list, layout.top - 1, "choose an upgrade", style("accent", "bold"))
  else if (shown.length > 0) canvas.text(layout.list, layout.top - 1, "built", "dim")
  for (const [nth, remedy] of shown.entries()) {
    const y = layout.top + nth * layout.line
    const { key, name, description } = remedyText[remedy]
    const times = game.built.filter((each) => each === remedy).length
    const isOpen = game.canBuild(remedy)
    canvas.text(layout.list, y, isOpen ? key : glyphs.holds, isOpen ? "mark" : "ok")
    canvas.text(layout.list + 2, y, times > 1 ? `${name} ×${times}` : name, isOpen ? "strong" : "dim")
    if (layout.isWide && isChoosing) canvas.text(layout.list + 2, y + 1, description, "dim")
  }
}

interface Part {
  readonly resource: Resource
  readonly name: string
  readonly is: string
}

/**
 * Paints the components on a request's path with their utilization. On a one-machine site, three share a box.
 */
const paintSite = (canvas: Canvas, layout: GameLayout, { game }: GameScene): void => {
  const day = withPlan(game, game.today)
  const at = game.step === "choose" ? (day?.worst.hour ?? 0) : Math.max(0, Math.ceil(game.hours) - 1)
  const hour = day?.hours[Math.min(23, at)]
  const isWorst = day?.isFailed === true && (hour?.lost[day.worst.cause] ?? 0) > 0
  const cause = isWorst && day.worst.cause !== "faults" ? day.worst.cause : undefined
  const plan = planOf(designOf(game.built))
  const { databases } = machinesOf(plan, day?.day ?? 1)
  const named = (count: number, one: string): string => (count === 1 ? one : `${formatInteger(count)} ${one}s`)
  const servers = plan.serversAt(day?.day ?? 1, at)
  const parts: readonly Part[] = [
    { resource: "link", name: named(plan.regions.length, "uplink"), is: "1 Gbit/s" },
    {
      resource: "servers",
      name: named(plan.regions.length * servers, "server"),
      is: cause === "releases" ? "restarting" : `${plan.cores} cores`,
    },
    {
      resource: "database",
      name: named(databases, "database"),
      is: plan.hasDatabaseMachines
        ? `${layout.isWide ? "connections " : ""}${plan.connectionsOf(servers)}/${plan.maxConnections}`
        : "",
    },
    { resource: "disk", name: named(databases, "disk"), is: `orders ${formatInteger(hour?.orders ?? 0)}` },
    { resource: "mail", name: "email", is: "third party" },
  ]
  const width = layout.isWide ? 22 : 14
  const y = layout.site
  for (const [nth, { resource, name, is }] of parts.entries()) {
    const x = 1 + nth * (width + 2)
    const [joinsLast, joinsNext] = plan.hasDatabaseMachines
      ? [false, false]
      : [nth === 2 || nth === 3, nth === 1 || nth === 2]
    const isBad =
      cause === "power" ? resource !== "mail" : cause !== undefined && symptomText[cause].resource === resource
    const border: Style = isBad && !joinsLast && !joinsNext ? "bad" : "border"
    const inner = joinsNext ? width + 1 : width - 2
    const sides = joinsNext ? "" : "│"
    canvas.text(x, y, `${joinsLast ? "┬" : "╭"}${"─".repeat(inner)}${joinsNext ? "" : "╮"}`, border)
    for (const row of [1, 2]) canvas.text(x, y + row, `│${" ".repeat(inner)}${sides}`, border)
    canvas.text(x, y + 3, `${joinsLast ? "┴" : "╰"}${"─".repeat(inner)}${joinsNext ? "" : "╯"}`, border)
    if (nth < 4 && !joinsNext) canvas.text(x + width, y + 1, "─▸", "dim")
    canvas.text(x + 1, y, name.length + 2 > inner ? name : ` ${name} `, isBad ? style("bad", "bold") : "plain", inner)
    canvas.text(x + 1, y + 2, is, isBad ? "bad" : "dim", inner)
    if (isBad && cause === "power") {
      canvas.text(x + 1, y + 1, "down", "bad")
      continue
    }
    const busy = hour?.utilization[resource] ?? 0
    const look = isBad ? "bad" : busy > 0.8 ? "warn" : "ok"
    canvas.bar(x + 1, y + 1, inner - 6, [{ share: busy, style: style(look, "bold") }])
    canvas.right(x + 1 + inner, y + 1, percent(busy), look)
  }
}

/** Describes the failure with its metrics. If the last remedy did not fix it, also describes that remedy's effect. */
const describeFailure = (game: Game, day: DayReport): readonly [headline: string, why: string] => {
  const { cause, lost, hour } = day.worst
  if (cause === "faults") return ["", ""]
  const symptom = symptomText[cause]
  const before = game.attempts.at(-2)?.end
  const built = game.change?.is === "built" ? remedyText[game.change.remedy] : undefined
  const when = `✗ Day ${day.day}, ${hour}:00:`
  const is = symptom.describe(day, game.days.at(-2))
  if (built === undefined || before?.worst.cause !== cause)
    return [`${when} ${plural(lost, "request", formatInteger)} slow or failed.`, is]
  const lasted = day.day - before.day
  if (lasted > 0)
    return [
      `${when} ${plural(lost, "request", formatInteger)} slow or failed, again.`,
      `${capitalize(built.name)} lasted ${lasted === 1 ? "a day" : plural(lasted, "day", formatInteger)}. ${is}`,
    ]
  return [
    `${when} still ${plural(lost, "request", formatInteger)} slow or failed (was ${formatInteger(before.worst.lost)}).`,
    `${built.effect(day)} ${symptom.describePersisting(day)}`,
  ]
}

const stages =
  "The letters are growth stages: A one server, B replicas and a pooler, C workers, D services, E shards, queues and caches, F regions."

const paintStatus = (canvas: Canvas, layout: GameLayout, { game }: GameScene): void => {
  const y = layout.words
  const day = withPlan(game, game.today)
  const print = (headline: string, look: Style, words = "", then: Style = "plain"): void => {
    canvas.text(1, y, headline, look)
    for (const [nth, line] of wrapHard(words, canvas.width - 2).entries()) canvas.text(1, y + 1 + nth, line, then)
  }
  if (game.step === "begin")
    print(
      `One server handles ${rateOf(1)} requests/s. Traffic doubles every day.`,
      "strong",
      "How many days will the site last?",
    )
  else if (game.step === "end") {
    const { built, wastedRemedies } = game
    const par = built.length > minRemedies ? ` (minimum ${minRemedies})` : ""
    const score = wastedRemedies === 0 ? "all helped" : `${wastedRemedies} did not help`
    const all = `You serve ${formatInteger(rateOf(lastDay))} requests/s with ${built.length} upgrades${par}, ${score}.`
    print(`✔ ${all}`, style("ok", "bold"), stages, "dim")
  } else if (game.step === "choose" && day !== undefined) {
    const [headline, why] = describeFailure(game, day)
    print(headline, style("bad", "bold"), why)
    const hint = game.symptom === undefined || game.symptom === "faults" ? [] : symptomText[game.symptom].hints
    if (game.hints > 0) canvas.text(1, y + 3, hint[game.hints - 1] ?? "", "warn")
  } else {
    const { improvement } = game
    const after = withPlan(game, improvement?.after)
    if (improvement !== undefined && after !== undefined) {
      const { name, effect } = remedyText[improvement.remedy]
      const [now, before] = [after.worst.lost, improvement.before.worst.lost].map(formatInteger)
      print(`✔ ${capitalize(name)}: ${now} slow or failed (was ${before}).`, style("ok", "bold"), effect(after))
    }
    if (day === undefined) return
    const hours = day.hours.slice(0, Math.floor(game.hours))
    const requests = hours.reduce((sum, hour) => sum + hour.requests, 0)
    const lost = hours.reduce((sum, hour) => sum + lostIn(hour), 0)
    const words = `Day ${day.day}: ${plural(requests, "request", formatInteger)}, ${formatInteger(lost)} slow or failed`
    canvas.text(1, y + 3, words, "dim")
  }
}

const formatChange = (change: PlanChange | undefined): string => {
  if (change === undefined) return "one server"
  if (change.is === "healed") return "all faults healed"
  if (change.is === "injected") return `${glyphs.fault} day ${change.moment.day}: ${change.by}`
  return `${change.is === "built" ? "+" : "−"} ${remedyText[change.remedy].name}`
}

const paintAttempts = (canvas: Canvas, { top }: GameLayout, attempts: readonly Attempt[]): void => {
  canvas.text(1, top - 1, "days survived per attempt", style("accent", "bold"))
  for (let day = 1; day <= lastDay; day++) canvas.right(28 + 3 * day, top - 1, String(day), "dim")
  for (const [line, { change, end }] of attempts.slice(top + 2 - canvas.height).entries()) {
    const y = top + line
    canvas.text(1, y, formatChange(change), "plain", 26)
    const x = 28 + canvas.text(28, y, "━".repeat(end.day * 3 - 1), end.isFailed ? "dim" : "ok")
    if (!end.isFailed) canvas.text(x, y, "✔", "ok")
    else canvas.text(x + canvas.text(x, y, "✗ ", "bad"), y, nameOf(end.worst.cause), "dim")
  }
}

const simplified =
  "This is a cost model. It simulates 1 s of each hour at the true request rate, so hours pass in seconds and a restart takes 0.3 s. Replicas never lag. Other scenarios cover what the model omits."

const paintExplained = (canvas: Canvas, { top }: GameLayout, { built }: Game): void => {
  canvas.text(1, top - 1, "available upgrades", style("accent", "bold"))
  for (const [line, remedy] of remedies.entries()) {
    const { key, name, description } = remedyText[remedy]
    const isOpen = canBuild(built, remedy)
    canvas.text(1, top + line, isOpen ? key : glyphs.holds, isOpen ? "mark" : "ok")
    canvas.text(3, top + line, name, isOpen ? "strong" : "dim")
    canvas.text(22, top + line, description)
  }
  for (const [line, words] of wrapHard(simplified, canvas.width - 2).entries())
    canvas.text(1, top + remedies.length + 1 + line, words, "dim")
}

export const paintGrowing = (canvas: Canvas, scene: GameScene): void => {
  const { game, view, hints } = scene
  const layout = layoutOf(canvas)
  const { machines } = machinesOf(planOf(designOf(game.built)), game.days.length || 1)
  canvas.text(1, layout.top - 2, "From one server to many regions", "strong")
  canvas.right(canvas.width - 1, layout.top - 2, plural(machines, "machine", formatInteger))
  if (view === "attempts") paintAttempts(canvas, layout, game.attempts)
  else if (view === "explained") paintExplained(canvas, layout, game)
  else for (const part of [paintDays, paintFaults, paintRemedies, paintSite, paintStatus]) part(canvas, layout, scene)
  paintHints(canvas.within({ x: 0, y: canvas.height - 1, width: canvas.width, height: 1 }), hints)
}
