export { defineNodeSystem, type NodeSystemSpec } from "./define.ts"
export type { NodeOperation, NodeSystemEvents } from "./event-streams.ts"
export type { ProgramContext } from "./programs.ts"
