/**
 * Runs that are kept: counterexamples that storms found against the sound design, each as the line that plays it; and sessions
 * that somebody saved from the screen, with `--save properties/regressions/NAME.json`.
 */
import { readdirSync } from "node:fs"
import { fileURLToPath } from "node:url"
import * as Result from "effect/Result"
import { expect, test } from "vitest"
import { declarationOf, violatedBy } from "#kit"
import { decodeToken, inPart, type ResolvedPart, readSaved, resolve, run } from "#run"
import { scenarios } from "#scenarios"

/** By what must be so, the invariant that shows it and the run in which it was not. */
const found = {
  "a node whose disk never held a vote is not taken for one that lost its disk": [
    "converges",
    "sg1.i1YyjS-uKivMSSkKDlWCG4wSMqBQMSlW0lECo-hYHSVYhBs5mBroIGUXEwNLbUMDHVBeyDN0MLYwwx67xtjiESn6dJRyQO420FFKzYHEoZKVkakBKM2CU623qWNmRG5euVNYcrpSLAA2mXb",
  ],
  "two slow faults at once do not make a disk that is slow long after both have ended": [
    "converges",
    "sg1.i1YyTy72Nyk3LDMOd1WCG4wSMqBQMSlWMDY3NlKwtIQES1REoGVUUWkGKHjwBgZ-d4BzUJ6hrbFphYOpgbaliZEOTMjMpMLBxMxU29TIHJFWqrElC0MsKUBHKQdkpZGJhY5Sag4kIShZGZkagBI-OOn7ZGUF5JS5FijFAgAgYfV",
  ],
  "a primary in the middle of its log does not hand out what it knows to have failed": [
    "poison-is-parked",
    "sg1.vZTPSsQwEIdfZZijpjDJttL2tJcFPSjrgn9AliVpUxuMTWlSqj69pN1dFh_ASw6TIUy-fL-8oToUh0-VvIrnDTJcWJ2YiPyGCERcCJKi8hqSwn4XwIlmOmb7eJ-vvu466X627e4p0joTSi8J9aOyxrfIsHfGuw7LRlqvGdbayj_z_l9vGMbL1j3D0-dwtRZU0DXP6GhyrdYpzYV4dcVBCVArqBX41vVgjQ_QcGgETBwmEWU-y5oy7OUQTBTOzw_og4tpJIZKhqqd5Wjs6FssM2JoOq-HMO-HwehF81r3oT0eFozuKo0lJ2L4PrixXxJgtfQaS5HlDCc3fGDJecz6nPaHTdK97Pwt7n8BGQUb",
  ],
  "disks that take over what a clogged link lets go at once are not too slow": [
    "disks-keep-up-with-orders",
    "sg1.i1YKrggJMkx3LNLVtVDSUSrOLEmFB4mJpbGBgYKRsbGBgZKOEhhFx-oowTJTeWpxiXZyaXFJfm5qUbGDoWmxtnmxko4SKOcogCQVchMzcxTgKkDxm5IICggjUPIz0FFKMzRLNs1SigUADHR_",
  ],
  "a page that waits while its server is frozen is not too slow": [
    "static-pages-stay-fast",
    "sg1.rZPLCsIwFER_5XK3ppDctLG6ElEXVhRRdCEuUhtf2KpN6-PvJRYFdetmYGZ2h5kFHse9fjJZz6KwiwyvJn4TIT_gHKQT75ZmJ1BCQV0q8ASnM4FUAfgiBBIhPVnt01FZDHbbvSbtzaNOkdu2mJrNJBpeHEf5JChfHOUXxLisdvoHe9Ib8-uXDKtfWpNfTN4ialBAqrQ1QZyzjy7whVR1V1lkWIWQxFBak1u31MPRfU1xhjrTh3uxW1lsNpQ7lss4xByXDwtah7",
  ],
} as const

test.for(Object.entries(found))("%s", ([, [invariant, token]]) => {
  const { input } = Result.getOrThrow(decodeToken(token))
  const scenario = scenarios.find(({ name }) => name === input.scenario)
  if (scenario === undefined) throw new Error(`The catalogue has lost ${input.scenario}.`)
  const { invariants } = run(scenario, input)
  expect(invariants.filter(({ verdict }) => verdict === "violated").map(({ name }) => name)).toEqual([])
  expect(invariants.find(({ name }) => name === invariant)?.verdict).toBe("holds")
})

const folder = fileURLToPath(new URL("regressions/", import.meta.url))

/** The invariants that a part's design is known to violate. */
const declared = ({ as, system, design }: ResolvedPart): readonly string[] =>
  violatedBy(declarationOf(system, design)).map((name) => inPart(as, name))

test.for(readdirSync(folder))("%s breaks no invariant but those that its design says it breaks", (file) => {
  const { input } = Result.getOrThrow(readSaved(`${folder}${file}`))
  const scenario = scenarios.find(({ name }) => name === input.scenario)
  if (scenario === undefined) throw new Error(`The catalogue has lost ${input.scenario}.`)
  const { invariants, outcome } = run(scenario, input)
  const broken = invariants.filter(({ verdict }) => verdict === "violated").map(({ part, name }) => inPart(part, name))
  const may = resolve(scenario, input).flatMap(declared)
  expect(broken.filter((name) => !may.includes(name))).toEqual([])
  expect(outcome).toBe("done")
})
