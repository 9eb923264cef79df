/** Fixtures for cluster.slow.test.ts and cluster.thorough.test.ts. */
import { Kind, outsidePromises } from "#simulator/kernel"
import { run, type Scenario } from "#simulator/run"

export const runScript = async (scenario: Scenario, fence: string) => {
  const { digest, verdict, invariants, trace } = await outsidePromises(() =>
    run(scenario, { ...scenario.script(1), design: { fence } }),
  )
  const messages = [...trace].flatMap(({ kind, value }) => (kind === Kind.deliver ? scenario.system.format(value) : []))
  return { digest, verdict, messages, violations: invariants.flatMap(({ violation }) => violation?.because ?? []) }
}
