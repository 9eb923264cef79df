/** Judges claims by playing their runs; each run is played once, however many claims ask for it. */
import { Mistake } from "#kit"
import type { Reading } from "../lesson.ts"
import type { Playable, Played } from "../played.ts"
import type { Article, Claim, Experiment, Sum, Unmeasured, Verdict } from "./claim.ts"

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
  const find = (setting: Experiment | Sum, when?: string): Finding => {
    const found = (reading: Reading): Finding => ({
      ...reading,
      ...(when !== undefined && { when }),
      isSo: claim.expects.isMet(reading.value),
    })
    if ("workOut" in setting) return found(setting.workOut())
    const measure = setting.measure ?? claim.measure
    if (measure === undefined) throw new Mistake(`${claim.at}: nothing is measured`)
    const run = played.input({ title: claim.at, scenario: setting.scenario }, setting)
    return { ...found(measure(played.play(run))), run }
  }
  const so = find(claim.so)
  const but = claim.but && find(claim.but, claim.but.when)
  const verdict = !so.isSo ? "wrong" : but?.isSo === false ? "imprecise" : "right"
  return { claim, verdict, findings: but === undefined ? [so] : [so, but] }
}

/** The claims that somebody asks for: all, those of an article (`003`), or those of a line of it (`003:78`). */
export const claimsAt = (articles: readonly Article[], place: string | undefined): readonly Article[] =>
  articles.flatMap((article) => {
    const claims = article.claims.filter(({ at }) => place === undefined || at === place || article.number === place)
    return claims.length === 0 ? [] : [{ ...article, claims }]
  })
