/**
 * Describes a system to reports and the terminal UI, through the `board`, `labels`, `metrics` and `state` fields of `defineSystem`,
 * and a scenario through the `card` field of `defineScenario`.
 */
export {
  type Board,
  type BoardSpec,
  type Box,
  gauge,
  keyValueList,
  labelFor,
  labels,
} from "#kit"
export {
  type CardSpec,
  chart,
  lanes,
  logs,
  mark,
  prose,
  type Recording,
  sequence,
} from "#run"
