/** Runs plain Node programs as nodes and clients, on simulated versions of `node:net`, `node:http`, `node:fs` and `fetch`. */
import { wrapPlatform } from "#simulator/kernel"

wrapPlatform()

export {
  defineNodeSystem,
  type NodeOperation,
  type NodeSystemEvents,
  type NodeSystemSpec,
  type ProgramContext,
} from "#platform/node"
