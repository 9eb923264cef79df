/** Text for a terminal: free of control characters, and measured in columns. */
export { escapeControls, printable } from "./controls.ts"
export { beside, fillLines, firstFew, listed, plural, wrap, wrapHard } from "./layout.ts"
export { cellsOf, cut, padEnd, widthOf, writeCells } from "./width.ts"
