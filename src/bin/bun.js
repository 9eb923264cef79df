/** The library's entry point under Bun. The first import throws before the library runs; without the exports Bun would report a missing name. */
import "./refuse-bun.js"

export * from "../../dist/index.js"
