/** The invariants that apply to every system. A result lists them only if they are violated. */
export const builtInInvariants = {
  defect: { name: "no-defects", kind: "always", description: "No node or client crashes with an unhandled error." },
  busy: {
    name: "no-busy-loops",
    kind: "always",
    description: "No node or client loops forever without letting simulated time advance.",
  },
} as const

export type BuiltInInvariant = (typeof builtInInvariants)[keyof typeof builtInInvariants]["name"]

export const builtInInvariantNames: readonly string[] = Object.values(builtInInvariants).map(({ name }) => name)

export const isBuiltInInvariant = (name: string): boolean => builtInInvariantNames.includes(name)
