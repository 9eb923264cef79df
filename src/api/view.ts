/** Describes a system to reports and the terminal UI, through the `board` and `labels` fields of `defineSystem`. */
export { type Board, type BoardSpec, type Box, labelFor, labels } from "#simulator/kit"
