// Delta debugging to a 1-minimal history (Zeller & Hildebrandt, 2002). A write is removed only together with all reads
// that may have seen it, because removing it alone would invent a violation.
import { type Access, type AccessHistory, keyOf } from "./access.ts"

type Part = AccessHistory[number]

const maySee = ({ input, outcome }: Part, write: Access & { _tag: "write" }): boolean =>
  input._tag === "read" && keyOf(input) === keyOf(write) && outcome._tag === "ok" && outcome.value === write.value

const without = (history: AccessHistory, removed: ReadonlySet<Part>): AccessHistory => {
  const writes = [...removed].flatMap(({ input }) => (input._tag === "write" ? [input] : []))
  return history.filter((each) => !removed.has(each) && !writes.some((write) => maySee(each, write)))
}

/**
 * Shrinks a history while `breaks` stays true. Throws if it is false for the whole history, which is a bug in the
 * caller.
 */
export const minimize = (history: AccessHistory, breaks: (part: AccessHistory) => boolean): AccessHistory => {
  if (!breaks(history)) throw new Error("What was taken for evidence breaks nothing.")
  let kept = history
  for (let size = Math.ceil(kept.length / 2); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let end = kept.length; end > 0; end -= size) {
      const candidate = without(kept, new Set(kept.slice(Math.max(0, end - size), end)))
      if (candidate.length < kept.length && breaks(candidate)) {
        kept = candidate
        end = Math.min(end, kept.length + size)
      }
    }
  }
  return kept
}
