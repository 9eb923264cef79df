/** The articles, and what each of them claims. */

import { Mistake } from "#kit"
import { beside, plural, type RunResult, replayCommand } from "#run"
import type { Reading } from "../lesson.ts"
import type { Playable, Played } from "../runner.ts"
import { article as first } from "./article-000.ts"
import { article as outage } from "./article-001.ts"
import { article as data } from "./article-002.ts"
import { article as database } from "./article-003.ts"
import { article as regions } from "./article-004.ts"
import type { Article, Claim, Experiment, Calculation, Unmeasured, Verdict } from "./claim.ts"

export const articles: readonly Article[] = [first, outage, data, database, regions]

/** What was measured in one run of a claim, and the run. */
export interface Finding extends Reading {
  readonly isSo: boolean
  /** What the article leaves out, if anything is different there. */
  readonly when?: string
  readonly run?: Playable
}

export interface JudgedClaim {
  readonly claim: Claim
  readonly verdict: Verdict
  readonly findings: readonly Finding[]
}

export const isMeasured = (claim: Claim | Unmeasured): claim is Claim => "expects" in claim

export const judge = (played: Played, claim: Claim): JudgedClaim => {
  const find = (setting: Experiment | Calculation, when?: string): Finding => {
    const found = (reading: Reading): Finding => ({
      ...reading,
      ...(when !== undefined && { when }),
      isSo: claim.expects.isMet(reading.value),
    })
    if ("workOut" in setting) return found(setting.compute())
    const measure = setting.measure ?? claim.measure
    if (measure === undefined) throw new Mistake(`${claim.at}: nothing is measured`)
    const run = played.input({ title: claim.at, scenario: setting.scenario }, setting)
    return { ...found(measure(played.play(run))), run }
  }
  const so = find(claim.asStated)
  const but = claim.variation && find(claim.variation, claim.variation.when)
  const verdict = !so.isSo ? "wrong" : but?.isSo === false ? "imprecise" : "right"
  return { claim, verdict, findings: but === undefined ? [so] : [so, but] }
}

/** The claims that somebody asks for: all, those of an article (`003`), or those of a line of it (`003:78`). */
export const claimsAt = (articles: readonly Article[], place: string | undefined): readonly Article[] =>
  articles.flatMap((article) => {
    const claims = article.claims.filter(({ at }) => place === undefined || at === place || article.number === place)
    return claims.length === 0 ? [] : [{ ...article, claims }]
  })

type Lines = readonly string[]

const width = 80
const indent = 24

const signs = { right: "✔", imprecise: "~", wrong: "✗" } as const satisfies Readonly<Record<Verdict, string>>

const heading = (at: string, verdict: string): string => `  ${at.padEnd(9)}${verdict}`

const formatFinding = ({ when, says }: Finding): string => (when === undefined ? says : `${says}, if ${when}`)

export const tellArticle = ({ number, title }: Article): Lines => ["", `${number}  ${title}`]

export const tellClaim = ({ claim, verdict, findings }: JudgedClaim): Lines => [
  ...beside(heading(claim.at, `${signs[verdict]} ${verdict}`), claim.claims, width, indent),
  ...findings.flatMap((finding) => beside("", formatFinding(finding), width, indent)),
  ...(verdict === claim.verdict ? [] : beside("", `This has changed: it was ${claim.verdict}.`, width, indent)),
]

export const tellUnmeasured = ({ at, claims, because }: Unmeasured): Lines => [
  ...beside(heading(at, "? unmeasured"), claims, width, indent),
  ...beside("", because, width, indent),
]

/** What had to be measured, and the commands that play the runs. */
export const tellEvidence = ({ claim, findings }: JudgedClaim, play: (run: Playable) => RunResult): Lines => [
  ...beside("", `Expected: ${claim.expects.says}`, width, indent),
  ...findings.flatMap(({ run }) => {
    const command = run && replayCommand(play(run))
    return command === undefined ? [] : [`    ${command}`]
  }),
]

export const tellSummary = (articles: readonly Article[], judged: readonly JudgedClaim[]): Lines => {
  const count = (verdict: Verdict) => judged.filter((each) => each.verdict === verdict).length
  const others = articles.flatMap(({ claims }) => claims).filter((claim) => !isMeasured(claim)).length
  return [
    "",
    `${plural(judged.length, "claim")}: ${count("right")} right, ${count("imprecise")} imprecise, ${count("wrong")} wrong; ${others} cannot be measured here`,
  ]
}
