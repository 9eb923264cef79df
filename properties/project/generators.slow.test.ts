/** A method that waits or fails is a generator, and none is called without `yield*`. The check starts TypeScript's compiler. */
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync } from "node:fs"
import { tmpdir } from "node:os"
import { join, relative } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { writeFiles } from "../support/folders.ts"
import { filesMatching } from "../support/glob.ts"
import { forgottenYieldsIn } from "./generators.fixtures.ts"

const root = join(import.meta.dirname, "../..")
const tsconfig = join(root, "tsconfig.json")

it("the systems and the kit run every generator that they create", () => {
  const files = filesMatching("{systems,simulator/kit}/**/*.ts", new URL("../../src/", import.meta.url))
  expect(files).toContain("systems/replication/algorithm/raft.ts")
  const mistakes = forgottenYieldsIn(
    files.map((file) => join(root, "src", file)),
    tsconfig,
  )
  expect(mistakes.map(({ file, line, problem }) => `${relative(root, file)}:${line}: ${problem}`)).toEqual([])
})

it("no method of the cluster or a main system has the form Effect.gen({ self: this }, …)", () => {
  const src = new URL("../../src/systems/", import.meta.url)
  const files = filesMatching("{cluster,dynamo,geodns,projection,queue,replication,ring}/**/*.ts", src)
  expect(files).toContain("ring/algorithm/shard.ts")
  expect(files.filter((file) => readFileSync(new URL(file, src), "utf8").includes("self: this"))).toEqual([])
})

const declarations = `import * as Effect from "effect/Effect"
class Store {
  *save(): Effect.gen.Return<void> { yield* Effect.sleep(1) }
  *isEmpty() { return yield* Effect.succeed(true) }
  *skip() {}
  *keys() { yield "key" }
  close(): void {}
}
function* save() { yield* Effect.sleep(1) }
declare const store: Store, stores: Store[], maybe: Store | undefined, host: { readonly store: Store }, flag: boolean
declare const listener: { onSaved?(): Effect.gen.Return<void> }
declare const later: (callback: () => void) => void, anything: (callback: () => unknown) => void
declare const register: (options: { readonly save: () => void }) => void
declare const start: (body: () => Effect.gen.Return<void>) => void, take: (steps: Effect.gen.Return<void>) => void`

/** Each is the body of a generator method in a subclass of `Store`. */
const forgotten = [
  ...["this.save()", "super.save()", "this.#own()", "store.save()", "host.store.save()", "stores[0]!.save()"],
  ...["new Store().save()", "save()", "store.skip()", "save.call(undefined)", "store['save']()"],
  ...["maybe?.save()", "listener.onSaved?.()", "flag && store.save()", "flag ? store.save() : undefined"],
  ...["yield store.save()", "void store.save()", "return store.save()", "return flag ? store.save() : undefined"],
  "if (store.isEmpty()) return",
  "if (!store.isEmpty()) return",
  "yield* (store.isEmpty() ? Effect.void : Effect.void)",
  "const isEmpty = store.isEmpty()",
  "for (const step of store.save());",
  "take(store.save())",
  "yield* Effect.succeed(store.save())",
  "later(() => store.save())",
  "later(() => { return store.save() })",
  "later(() => { store.save() })",
  "later(function* () { yield* store.save() })",
  "later(save)",
  "later(store.save.bind(store))",
  "anything(() => store.save())",
  "const callback: () => void = () => store.save()",
  "const step = () => store.save(); step()",
  "const step = () => store.save(); later(step)",
  "register({ save: () => store.save() })",
  "register({ *save() {} })",
  "register({ save })",
  "register({ save: save })",
  "register(store)",
  "register(this)",
  "stores.forEach((each) => each.save())",
  "stores.map((each) => each.save())",
  "yield* Effect.sync(() => store.save())",
  "yield* Effect.map(Effect.void, () => store.save())",
  "yield* Effect.gen(function* () { return store.save() })",
  "class Closing extends Store { override *close() { yield* this.save() } }",
  ...["Effect.sleep(1)", "yield Effect.sleep(1)", "void Effect.sleep(1)", "return Effect.sleep(1)"],
]

const correct = [
  ...["yield* this.save()", "yield* super.save()", "yield* save()", "return yield* store.isEmpty()"],
  "if (!(yield* store.isEmpty())) return",
  "yield* flag ? store.save() : (Effect.void)",
  "yield* maybe?.save() ?? save()",
  "yield* Effect.gen(() => store.save())",
  "yield* Effect.all(stores.map((each) => Effect.gen(() => each.save())))",
  "start(() => store.save())",
  "start(() => { return store.save() })",
  "start(save)",
  "const step = () => store.save(); yield* step()",
  "const pause = Effect.sleep(1); yield* pause",
  "later(() => store.close())",
  "register({ save() { store.close() } })",
  "for (const key of store.keys()) store.close()",
  "class Skipping extends Store { override *save() {} override close() {} }",
]

it("the check finds each way to forget a yield*, and accepts each way to run a generator", () => {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), "snowglobe-generators-")))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  mkdirSync(join(cwd, "node_modules"))
  symlinkSync(join(root, "node_modules/effect"), join(cwd, "node_modules/effect"), "junction")
  const bodies = [...forgotten, ...correct]
  const cases = bodies.map((body, nth) => `class Case${nth} extends Store { *#own() {} *run() { ${body} } }`)
  writeFiles(cwd, { "planted.mts": [...cases, declarations].join("\n") })

  const lines = new Set(forgottenYieldsIn([join(cwd, "planted.mts")], tsconfig).map(({ line }) => line))
  expect([...lines].map((line) => bodies[line - 1])).toEqual(forgotten)
})
