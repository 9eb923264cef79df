/** Words for the parts of a screen, and labels that only a board defines. */
export const wordsOfBoard =
  /\b(board|screen|chart|diagram|picture|drawn|highlighted|press|click|row is the|at risk|eligible|other nodes play)\b/i
