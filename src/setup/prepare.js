/** After an install: compiles the command, and lets `npx snowglobe` find it in a clone. .npmrc has npx look there. */
import { rmSync, symlinkSync } from "node:fs"
import { build } from "./build.js"

const link = new URL("../../node_modules/.bin/snowglobe", import.meta.url)
rmSync(link, { force: true })
symlinkSync("../../src/bin/snowglobe", link)
build()
