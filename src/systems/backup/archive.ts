/**
 * The archive server: one checksummed file per backup. A corrupt file counts as missing, and the others remain
 * readable.
 */
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import { frame, serve, showState, syncDirectory, unframe } from "#kit"
import { Archive, type Backup, patiently } from "./protocol.ts"

const decoder = new TextDecoder()

/** The file name encodes the timeline and the log range, so they are known even if the contents are corrupt. */
const nameOf = ({ timeline, from, changes, begun }: Backup): string =>
  `${timeline}-${from}-${from + changes.length}-${begun === null ? "log" : "base"}`

export const archiveServer = serve(
  Archive,
  Effect.gen(function* () {
    const fs = yield* FileSystem.FileSystem
    const list = Effect.map(fs.readDirectory("/"), (names) => {
      const files = names.flatMap((name) => {
        const [timeline = 0, , end = 0] = name.split("-").map(Number)
        return name.endsWith("new") ? [] : { name, timeline, end }
      })
      const timeline = Math.max(0, ...files.map((file) => file.timeline))
      return { timeline, files: files.filter((file) => file.timeline === timeline) }
    })

    const put = Effect.fnUntraced(function* (backup: Backup) {
      const { timeline, files } = yield* list
      const name = nameOf(backup)
      // Ignore a backup from an earlier timeline, whose changes have since been lost, and a duplicate of an existing
      // file.
      if (backup.timeline < timeline || files.some((file) => file.name === name)) return
      const file = yield* fs.open(`/${name}-new`, { flag: "w" })
      yield* file.writeAll(frame(JSON.stringify(backup)))
      yield* file.sync
      yield* fs.rename(`/${name}-new`, `/${name}`)
      yield* syncDirectory(fs, "/")
      const end = backup.from + backup.changes.length
      yield* showState("archive", { [backup.begun === null ? "log" : "base backup"]: `up to ${end}` })
    }, Effect.scoped)

    const read = Effect.gen(function* () {
      const { timeline, files } = yield* list
      const contents = yield* Effect.forEach(files, ({ name }) => fs.readFile(`/${name}`))
      const backups = contents.flatMap((bytes) => {
        const read = unframe(bytes, 0)
        return read.kind === "whole" ? (JSON.parse(decoder.decode(read.body)) as Backup) : []
      })
      return { timeline, end: Math.max(0, ...files.map(({ end }) => end)), backups }
    })
    return { put: (backup) => patiently(put(backup)), read: () => patiently(read) }
  }),
  { concurrency: 1 },
)
