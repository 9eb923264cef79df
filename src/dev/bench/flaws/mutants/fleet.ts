/** Mutants of the `fleet` system: small bugs that its invariants must catch. */
import type { Mutant } from "../mutant.ts"

export const mutants: readonly Mutant[] = [
  {
    description: "the orchestrator acknowledges a release without storing it",
    kind: "blatant",
    violates: "release-numbers-are-linearizable",
    file: "systems/fleet/nodes.ts",
    original: "declared.update(({ number }) => ({ number: number + 1, failsPercent }))",
    mutated: "Effect.succeed({ number: declared.value.number + 1, failsPercent })",
  },
  {
    description: "the queue acknowledges an upload without storing it",
    kind: "blatant",
    violates: "load-metrics-are-accurate",
    file: "systems/fleet/nodes.ts",
    original: "images.update((left) => left + more)",
    mutated: "Effect.succeed(images.value + more)",
  },
  {
    description: "a server fails every request",
    kind: "blatant",
    violates: "users-get-a-good-release",
    file: "systems/fleet/machine.ts",
    original: "served(done)",
    mutated: "void done",
  },
  {
    description: "a server never reports an image as converted",
    kind: "blatant",
    violates: "backlogs-make-progress",
    file: "systems/fleet/machine.ts",
    original: "isDone = server === mine",
    mutated: "isDone = false",
  },
  {
    description: "the load generator never responds to a change of demand",
    kind: "blatant",
    violates: "available",
    file: "systems/fleet/nodes.ts",
    original: `Effect.sync(() => {
            rate = requestsOf(percent, parameters)
          })`,
    mutated: "Effect.never",
  },
  {
    description: "the orchestrator assumes that a silent machine has carried out its order",
    kind: "subtle",
    file: "systems/fleet/plan.ts",
    original: "machines[id]?.generation === orderOf(id).generation",
    mutated: "(machines[id] ?? orderOf(id)).generation === orderOf(id).generation",
  },
  {
    description: "a draining server does not count its open requests",
    kind: "subtle",
    file: "systems/fleet/machine.ts",
    original: `mine.unanswered += cohort.size
          const leave = () => void mine.unanswered--`,
    mutated: "const leave = () => {}",
  },
  {
    description: "the database drops old columns once the canary passes, while old servers still run",
    kind: "subtle",
    file: "systems/fleet/nodes.ts",
    original: "else if (isDone) yield* contract({ release: stable.number })",
    mutated: "else yield* contract({ release: (plan.isTrusted && next !== null ? next : stable).number })",
  },
  {
    description: "the disruption budget ignores the servers that are still restarting",
    kind: "subtle",
    file: "systems/fleet/plan.ts",
    original: " - (ids.length - done.length)",
    mutated: "",
  },
]
