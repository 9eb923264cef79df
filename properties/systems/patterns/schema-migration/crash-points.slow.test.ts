/** Crash points of a schema migration: it completes and loses nothing, whichever node crashes when. */
import { describe } from "vitest"
import { testCrashPoints } from "../../crash-points.ts"
import { withoutStacks } from "../../play.ts"
import { procedures } from "./crash-points.fixtures.ts"

withoutStacks()

describe.each(Object.entries(procedures))("%s", (_, procedure) => testCrashPoints(procedure))
