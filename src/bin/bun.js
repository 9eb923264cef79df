/** Every entry point of the library under Bun. The first import throws before the library runs; without the exports Bun would report a missing name. */
import "./refuse-bun.js"

export * from "../../dist/api/check.js"
export * from "../../dist/api/lessons.js"
export * from "../../dist/api/node.js"
export * from "../../dist/api/postgres.js"
export * from "../../dist/api/protocol.js"
export * from "../../dist/api/redis.js"
export * from "../../dist/api/report.js"
export * from "../../dist/api/systems.js"
export * from "../../dist/index.js"
