/**
 * Gives the tests React's production build, which the command uses too. The development build captures a stack trace for each element,
 * which doubles the cost of a frame.
 */
import { createRequire } from "node:module"

const requireAsInk = createRequire(import.meta.resolve("ink"))
// React chooses its build when it first loads. The variable is restored, because npm and the programs under test read it too.
const { NODE_ENV } = process.env
process.env.NODE_ENV = "production"
for (const name of ["react", "react/jsx-runtime", "react-reconciler"]) requireAsInk(name)
process.env.NODE_ENV = NODE_ENV
