/** Plain Node programs as nodes and clients. It is separate from the rest of the layer, because it loads a compiler. */
export {
  defineNodeSystem,
  type NodeOperation,
  type NodeSystemEvents,
  type NodeSystemSpec,
  type ProgramContext,
} from "./define.ts"
