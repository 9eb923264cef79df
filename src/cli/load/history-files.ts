/**
 * Where recorded histories are: in files, in what a pipe brings, and in the folders that Jepsen and Maelstrom leave behind,
 * `store/TEST/TIME`, or any folder above. Whatever they are packed in, they are read piece by piece.
 */
import { createReadStream, readdirSync, realpathSync, statSync } from "node:fs"
import { basename, dirname, join, resolve } from "node:path"
import { Readable } from "node:stream"
import { pipeline } from "node:stream/promises"
import { createGunzip } from "node:zlib"
import * as Result from "effect/Result"
import { type ModelChoice, type Reading, RecordingReader } from "#check"
import { quote, trouble } from "#run"
import { heapSize, heapUsed } from "../process/heap.ts"

/** What standard input is called. */
const standardInput = "-"

export const nameOf = (file: string): string => (file === standardInput ? "standard input" : quote(file))

/** What a run leaves behind, the best first. */
const histories = ["history.edn", "history.edn.gz", "history.jsonl", "history.json", "history.txt", "jepsen.log"]

const isRecording = (name: string): boolean => /\.(?:edn|jsonl?|ndjson|log|txt)(?:\.gz)?$/i.test(name)

const isFolder = (path: string): boolean => {
  try {
    return statSync(path).isDirectory()
  } catch {
    return false
  }
}

/** What each client of etcd's robustness tests leaves behind, `client-1/operations.json`; together they are one history. */
const clientFile = "operations.json"
const isClient = (folder: string): boolean => /^client-\d+$/.test(basename(folder))

/** The files of all clients in a folder. */
const clientsIn = (folder: string): readonly string[] =>
  readdirSync(folder)
    .filter(isClient)
    .map((client) => join(folder, client, clientFile))
    .filter(isFile)

/** The files that are meant by a path: itself, the history of a run, or all recordings of a folder. */
export const filesOf = (path: string): Result.Result<readonly string[], string> => {
  // What one client did can only be judged beside what the others did.
  const folder = dirname(resolve(path))
  if (basename(path) === clientFile && isClient(folder)) return Result.succeed([dirname(folder)])
  if (path === standardInput || !isFolder(path)) return Result.succeed([path])
  const refuse = (what: string) => Result.fail(`cannot read ${quote(path)}: ${what}`)
  let names: readonly string[]
  try {
    names = readdirSync(path).sort()
  } catch (error) {
    return refuse(trouble(error))
  }
  const history = histories.find((name) => names.includes(name))
  if (history !== undefined) return Result.succeed([join(path, history)])
  if (clientsIn(path).length > 0) return Result.succeed([path])
  if (names.includes("latest")) return filesOf(join(path, "latest"))
  const runs = names.filter((name) => histories.some((each) => isFile(join(path, name, each))))
  const last = runs.at(-1)
  if (last !== undefined) return filesOf(join(path, last))
  const recordings = names.filter((name) => isRecording(name) && !isFolder(join(path, name)))
  if (recordings.length > 0) return Result.succeed(recordings.map((name) => join(path, name)))
  return refuse(
    names.includes("test.jepsen")
      ? "it has no history.edn, and only Jepsen can read test.jepsen"
      : "the directory contains no history; expected history.edn, or files that end in .edn, .jsonl, .json, .txt or .log",
  )
}

const isFile = (path: string): boolean => {
  try {
    return statSync(path).isFile()
  } catch {
    return false
  }
}

/** What Maelstrom calls its workloads, by which it names the folder of a test. */
const workloads: Readonly<Record<string, ModelChoice["name"]>> = {
  "lin-kv": "cas-register",
  broadcast: "set",
  "g-set": "set",
  "g-counter": "counter",
  "pn-counter": "counter",
  "unique-ids": "unique-ids",
  echo: "echo",
  kafka: "kafka",
  "txn-list-append": "list-append",
  "txn-rw-register": "rw-register",
}

/** The model of a file's workload, where its folder is called after one. */
const likelyModel = (file: string): ModelChoice | undefined => {
  if (file === standardInput) return undefined
  try {
    const name = workloads[basename(dirname(dirname(realpathSync(file))))]
    return name === undefined ? undefined : { name }
  } catch {
    return undefined
  }
}

/** So much of the heap may be full of a history that is still to be judged. */
const share = 0.6

/** A history of which so much is in the heap, in bytes, is a large one. */
const large = 100e6

/** Pieces of this size, in bytes, are read at a time. */
const pieceSize = 1024 * 1024

const isGzip = ([one, two]: Uint8Array): boolean => one === 0x1f && two === 0x8b

async function* oneAfterTheOther(files: readonly string[]): AsyncGenerator<Uint8Array> {
  for (const file of files) yield* createReadStream(file)
}

const sourceOf = (file: string): Readable => {
  if (file === standardInput) return process.stdin
  if (isFolder(file)) return Readable.from(oneAfterTheOther(clientsIn(file)))
  return createReadStream(file, { highWaterMark: pieceSize })
}

/** The pieces of something, of which the first has been taken off already. */
async function* whole(first: Uint8Array, rest: AsyncIterator<Uint8Array>): AsyncGenerator<Uint8Array> {
  yield first
  for (let next = await rest.next(); next.done !== true; next = await rest.next()) yield next.value
}

const said: Readonly<Record<string, string>> = {
  Z_BUF_ERROR: "the gzip data is truncated",
  Z_DATA_ERROR: "the gzip data is corrupt",
}

const say = (error: unknown): string => {
  if (!(error instanceof Error && "code" in error)) throw error
  return said[String(error.code)] ?? trouble(error)
}

/**
 * Reads the history of a file, or says what is wrong in one line.
 *
 * @param tell is told now and then how many bytes have been read.
 */
export const readRecording = async (
  file: string,
  choice: ModelChoice | undefined,
  tell: (bytes: number) => void,
): Promise<Result.Result<Reading, string>> => {
  const reader = new RecordingReader()
  const most = heapSize() * share
  let read = 0
  const readAll = async (pieces: AsyncIterable<Uint8Array>): Promise<void> => {
    for await (const piece of pieces) {
      reader.push(piece)
      read += piece.length
      tell(read)
      if (reader.refusal !== undefined) return
      if (heapUsed(most) > most) {
        reader.refuse(
          `it needs more than the ${Math.round(most / 1e6)} MB of available heap; raise the limit with NODE_OPTIONS=--max-old-space-size=16000`,
        )
      }
    }
  }
  const source = sourceOf(file)
  try {
    const pieces: AsyncIterator<Uint8Array> = source[Symbol.asyncIterator]()
    const first = await pieces.next()
    if (first.done !== true) {
      const bytes = whole(first.value, pieces)
      if (isGzip(first.value)) await pipeline(Readable.from(bytes), createGunzip({ chunkSize: pieceSize }), readAll)
      else await readAll(bytes)
    }
  } catch (error) {
    if (reader.refusal === undefined) return Result.fail(`cannot read ${nameOf(file)}: ${say(error)}`)
  } finally {
    source.destroy()
  }
  // What reading left behind need not wait until there is as much again; nor what the history was made of.
  heapUsed(large)
  const reading = reader.end(choice, likelyModel(file))
  heapUsed(large)
  return Result.mapError(reading, (line) => `${nameOf(file)}: ${line}`)
}
