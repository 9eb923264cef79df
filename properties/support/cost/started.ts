import { channel } from "node:diagnostics_channel"

/** The tools and the tests load separate copies of this module, but a channel is found by its name. */
export const starts = channel("snowglobe:test-process")

/** Charges the running test for a process that `node:child_process` has not started. */
export const noteStart = (): void => starts.publish(undefined)
