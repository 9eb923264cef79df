/** The syllabus: the chapters in teaching order. A lesson's number is its position in the whole course. */
import type { Chapter, Lesson } from "../lesson.ts"
import { cachingChapter } from "./caching.ts"
import { clusterChapter } from "./cluster.ts"
import { cqrsChapter } from "./cqrs.ts"
import { leaderlessChapter } from "./leaderless.ts"
import { operationsChapter } from "./operations.ts"
import { overloadChapter } from "./overload.ts"
import { partitioningChapter } from "./partitioning.ts"
import { queuesChapter } from "./queues.ts"
import { regionsChapter } from "./regions.ts"
import { replicationChapter } from "./replication.ts"
import { testingChapter } from "./testing.ts"

// Each lesson is also exported by name, so that an exported page bundles only those that it needs.
export * from "./caching.ts"
export * from "./cluster.ts"
export * from "./cqrs.ts"
export * from "./leaderless.ts"
export * from "./operations.ts"
export * from "./overload.ts"
export * from "./partitioning.ts"
export * from "./queues.ts"
export * from "./regions.ts"
export * from "./replication.ts"
export * from "./testing.ts"

export const chapters: readonly Chapter[] = [
  testingChapter,
  replicationChapter,
  partitioningChapter,
  leaderlessChapter,
  queuesChapter,
  cqrsChapter,
  regionsChapter,
  cachingChapter,
  overloadChapter,
  operationsChapter,
  clusterChapter,
]

/** The built-in lessons, in the order of the course. */
export const lessons: readonly Lesson[] = /* @__PURE__ */ chapters.flatMap((chapter) => chapter.lessons)

/** Groups lessons by their chapter. Those that are not built in come last, under their own heading. */
export const byChapter = (all: readonly Lesson[]): ReadonlyMap<string, readonly Lesson[]> =>
  Map.groupBy(all, (lesson) => chapters.find((each) => each.lessons.includes(lesson))?.title ?? "Your lessons")
