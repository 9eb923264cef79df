/** The results of the real servers that this process has set up, by scenario. Workers receive them, so that each setup runs once. */
export const setupResults = new Map<string, readonly (string | undefined)[]>()
