/** Returns the first visible row of a scrolling list, so that the selected row is centred where possible. */
export const firstVisible = (rows: number, chosen: number, height: number): number =>
  Math.max(0, Math.min(rows - height, chosen - Math.floor(height / 2)))
