/**
 * Describes a system to reports and the terminal UI, through the `board`, `labels`, `metrics` and `state` fields of `defineSystem`,
 * and a scenario through the `card` field of `defineScenario`.
 */
export {
  type Board,
  type BoardSpec,
  type Box,
  bars,
  cells,
  gauge,
  itemSet,
  keyValueList,
  labelFor,
  labels,
  percentage,
  showState,
  waitsFor,
} from "#kit"
export {
  type CardSpec,
  chart,
  formatNumber,
  lanes,
  logs,
  mark,
  prose,
  type Recording,
  requestLayers,
  ring,
  sequence,
  spansOf,
} from "#run"
