/** An assignment lists the parts that a class hands in, with their points. */
import { Is } from "#simulator/kit"

/**
 * A part of an assignment. An `exercise` is the path of its folder, relative to the module of the assignment. A `lesson` is the name of a
 * built-in lesson, or of one that this module exports.
 */
export type AssignmentPart =
  { readonly exercise: string; readonly points: number } | { readonly lesson: string; readonly points: number }

const hasOneSubject = (part: unknown): boolean => "exercise" in Object(part) !== "lesson" in Object(part)

const partShape: Is.Shape = {
  ...Is.struct({ exercise: Is.string, lesson: Is.string, points: Is.positive }, "points"),
  name: "an object with points, and either an exercise or a lesson",
  test: hasOneSubject,
}

const assignments = new WeakSet<object>()

/**
 * Defines the parts that `snowglobe grade` grades. Make the result the default export of a module.
 *
 * @example
 * defineAssignment([{ exercise: "failover", points: 6 }, { lesson: "async-replication", points: 3 }])
 */
export const defineAssignment = Is.guard("defineAssignment", { parts: Is.list(partShape) })(
  (parts: readonly AssignmentPart[]): readonly AssignmentPart[] => {
    assignments.add(parts)
    return parts
  },
)

/** The parts of a result of `defineAssignment`. Any other value has none. */
export const partsOf = (value: unknown): readonly AssignmentPart[] =>
  assignments.has(Object(value)) ? (value as readonly AssignmentPart[]) : []
