/** Where the notations that histories are written in mean different things by the same words. */
export interface Dialect {
  /** For people. */
  readonly name: string
  /**
   * What says which event came first. Jepsen logs through one queue and its clocks are not to be trusted beyond that, so
   * the order of the lines does; where clients write down the time of one clock, their logs can simply be put together.
   */
  readonly order: "lines" | "times"
  /** The unit of its times, where that is known. */
  readonly unit: "ns" | undefined
  /**
   * What a queue promises where nobody says it: Jepsen's tests demand that nothing is lost and nothing comes twice, in
   * whatever order.
   */
  readonly queue: "queue" | "unordered-queue"
  /**
   * What a failed compare-and-set says. To Knossos, that it did not happen. Porcupine's etcd answered it because the value
   * was another one, which is an observation.
   */
  readonly failedCas: "did not happen" | "saw another value"
  /** Whether `[key value]` may stand for the value, as jepsen.independent has it. */
  readonly pairs: boolean
  /** Whether a call and its return are written together, and these in whatever order. */
  readonly areWhole: boolean
  /** Whether a value may be something else than text, a number, a truth value or nothing; it is then known by its spelling. */
  readonly anyValue: boolean
}

export const jepsen: Dialect = {
  name: "Jepsen EDN",
  order: "lines",
  unit: "ns",
  queue: "unordered-queue",
  failedCas: "did not happen",
  pairs: true,
  areWhole: false,
  anyValue: true,
}

export const porcupine: Dialect = {
  name: "Porcupine log",
  order: "lines",
  unit: undefined,
  queue: "queue",
  failedCas: "saw another value",
  pairs: false,
  areWhole: false,
  anyValue: true,
}

export const jepsenLog: Dialect = { ...jepsen, name: "Jepsen log" }

export const jsonLines: Dialect = {
  name: "JSON Lines",
  order: "times",
  unit: undefined,
  queue: "queue",
  failedCas: "did not happen",
  pairs: true,
  areWhole: false,
  anyValue: false,
}

export const jsonArray: Dialect = { ...jsonLines, name: "JSON" }

export const porcupineOperations: Dialect = { ...jsonLines, name: "Porcupine operations", areWhole: true }
