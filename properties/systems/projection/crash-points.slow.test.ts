/** Crash points of a rebuild and of a replay after disk loss: both complete and lose nothing, whichever node crashes when. */
import { describe } from "vitest"
import { testCrashPoints } from "../crash-points.ts"
import { withoutStacks } from "../play.ts"
import { procedures } from "./crash-points.fixtures.ts"

withoutStacks()

describe.each(Object.entries(procedures))("%s", (_, procedure) => testCrashPoints(procedure))
