/**
 * `npm run flaws` measures the strength of the search on hard bugs (measure-rates.ts). With `--mutants` or `--designs`, it prints the
 * run that first exposes each mutant or flawed design (score.ts).
 */
const isScore = process.argv.some((each) => each === "--mutants" || each === "--designs")
await import(isScore ? "./score.ts" : "./measure-rates.ts")
