import * as Context from "effect/Context"

export class Processor extends Context.Service<
  Processor,
  {
    readonly speed: () => number
    /** Functions that each report a CPU utilization from 0 to 1. Code that simulates work adds one, and monitoring shows their sum. */
    readonly usage: (() => number)[]
  }
>()("snowglobe/Processor") {}
