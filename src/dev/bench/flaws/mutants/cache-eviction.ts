/** Mutants of the `cache-eviction` system: small bugs that its invariants must catch. */
import type { Mutant } from "../mutant.ts"

export const mutants: readonly Mutant[] = [
  {
    description: "the cache stores a value under the wrong key",
    kind: "blatant",
    violates: "reads-return-origin-values",
    file: "systems/cache-eviction/index.ts",
    original: "slots.fill(key, originOf(key))",
    mutated: "slots.fill(key, originOf(key + 1))",
  },
  {
    description: "the cache never admits an entry",
    kind: "blatant",
    violates: "hit-counts-are-plausible",
    file: "systems/cache-eviction/index.ts",
    original: "slots.fill(key, originOf(key))",
    mutated: "void 0",
  },
  {
    description: "the cache rejects every pin",
    kind: "blatant",
    violates: "pins-are-accepted",
    file: "systems/cache-eviction/index.ts",
    original: "groups.length * its.length > room / 2",
    mutated: "true",
  },
  {
    description: "the cache never responds to a read",
    kind: "blatant",
    violates: "available",
    file: "systems/cache-eviction/index.ts",
    original: "const found = read(keys)",
    mutated: "const found = yield* Effect.never",
  },
  {
    description: "a restarted cache forgets its pins",
    kind: "subtle",
    file: "systems/cache-eviction/index.ts",
    original: "pinned.value.forEach(stay)",
    mutated: "",
  },
  {
    description: "pinning a key in a full cache evicts no entry",
    kind: "subtle",
    file: "systems/cache-eviction/slots.ts",
    original: "this.size > this.#room ?",
    mutated: "false ?",
  },
  {
    description: "an evicted entry keeps its memory",
    kind: "subtle",
    file: "systems/cache-eviction/slots.ts",
    original: "this.#values[key] = undefined",
    mutated: "",
  },
]
