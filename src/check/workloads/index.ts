/** Services that promise something of all their answers together: sets, counters, banks, ids, echoes and logs. */
export { type EchoInput, echoes, type GenerateInput, uniqueIds } from "./answers.ts"
export { type Balances, type BankInput, type BankOptions, banks } from "./banks.ts"
export { type CounterInput, counters } from "./counters.ts"
export { explainTally } from "./explain.ts"
export { type LogAnswer, type LogInput, logs, type Message } from "./logs.ts"
export { linearizableSets, type SetInput, sets } from "./sets.ts"
export { type Breach, checkTally, type Tallied, type Tally } from "./tally.ts"
