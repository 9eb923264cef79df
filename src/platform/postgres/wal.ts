/**
 * Copies the WAL of a real primary to a real hot standby. The standby has no connection to the primary: it replays what appears in
 * its folder `pg_wal`, so the simulation decides how far it gets.
 */
import fs from "node:fs"
import { signal } from "../server/supervisor.ts"
import type { Server } from "./server.ts"
import { poll } from "./supervisor.ts"

/** The WAL up to the end of a transaction. */
interface Shipment {
  /** The position that clients see, as a number of ended transactions. Real positions depend on real time. */
  readonly position: number
  /** The real position, in bytes. */
  readonly end: number
  /** When the transaction ended, in microseconds of the simulation, and on the primary's clock. */
  readonly at: number
  readonly clock: number
}

const segmentBytes = 2 ** 20

const segmentAt = (offset: number): string => {
  const parts = [1, Math.floor(offset / 2 ** 32), Math.floor((offset % 2 ** 32) / segmentBytes)]
  return `pg_wal/${parts.map((part) => part.toString(16).toUpperCase().padStart(8, "0")).join("")}`
}

const numberOf = (server: Server, expression: string): number => Number(server.query(`select ${expression}`)[0])

/** The WAL that a primary has written in a run. */
export class Wal {
  readonly server: Server
  readonly shipments: Shipment[] = []

  constructor(server: Server) {
    this.server = server
    server.positions.written = numberOf(server, "snowglobe_ended()")
  }

  /** Adds a shipment if a transaction has ended since the last one. */
  cut(at: number, clock: number): void {
    const { server } = this
    if (numberOf(server, "snowglobe_ended()") === server.positions.written) return
    // The commit of this message writes all earlier records to the files, and its position is the end of a record.
    const end = numberOf(server, "pg_logical_emit_message(true, '', '') - '0/0'")
    server.positions.written = numberOf(server, "snowglobe_ended()")
    this.shipments.push({ position: server.positions.written, end, at, clock })
  }
}

const replayedBytes = "real_pg_last_wal_replay_lsn() - '0/0'"

/** A pin that lasts this many real milliseconds belongs to a session, and not to a query of the node. */
const pinMillis = 20

/** The replay of a standby in a run. */
export class Standby {
  /** The number of shipments that it has replayed. */
  replayed = 0
  readonly #server: Server
  /** The process that replays the WAL. */
  readonly #pid: number
  #copied: number

  constructor(server: Server) {
    this.#server = server
    this.#pid = numberOf(server, "pid from real_pg_stat_activity where backend_type = 'startup'")
    this.#copied = numberOf(server, replayedBytes)
    server.positions.replayed = numberOf(server, "snowglobe_ended()")
  }

  /** Replays the next shipment, and returns whether it could. If a session is in its way, the replay is stopped until the next call. */
  replay(primary: Server, { position, end, clock }: Shipment): boolean {
    const server = this.#server
    this.#copy(primary, end)
    signal(this.#pid, "SIGCONT")
    const isDone = poll("replaying the WAL", (waited) => {
      // The signal ends the process's wait for more WAL.
      if (waited === 0 || waited > 5) signal(this.#pid, "SIGHUP")
      if (numberOf(server, replayedBytes) >= end) return true
      return waited > 1 && this.blockers(waited > pinMillis).length > 0 ? false : undefined
    })
    if (isDone) {
      this.replayed++
      Object.assign(server.positions, { replayed: position, replayedAt: clock })
    } else signal(this.#pid, "SIGSTOP")
    return isDone
  }

  #copy(primary: Server, end: number): void {
    while (this.#copied < end) {
      const [name, offset] = [segmentAt(this.#copied), this.#copied % segmentBytes]
      const bytes = Buffer.alloc(Math.min(end - this.#copied, segmentBytes - offset))
      const from = fs.openSync(primary.path(name), "r")
      const to = fs.openSync(this.#server.path(name), fs.constants.O_WRONLY | fs.constants.O_CREAT)
      fs.fchmodSync(to, 0o666)
      fs.ftruncateSync(to, segmentBytes)
      fs.readSync(from, bytes, 0, bytes.length, offset)
      this.#copied += fs.writeSync(to, bytes, 0, bytes.length, offset)
      for (const file of [from, to]) fs.closeSync(file)
    }
  }

  /** The numbers of the sessions that the replay waits for. Postgres does not say who has pinned a page, so that is any open query. */
  blockers(withPins = true): readonly number[] {
    const isPinned = `exists (select from real_pg_stat_activity where pid = ${this.#pid} and wait_event = 'BufferPin')`
    // `pg_blocking_pids` knows only backends.
    const pids =
      this.#server.query(`select held.pid from real_pg_locks held join real_pg_locks wanted using (database, relation)
      where held.granted and wanted.pid = ${this.#pid} and not wanted.granted
      union select pid from real_pg_stat_activity where ${withPins} and backend_xmin is not null and ${isPinned}`)
    return pids.flatMap((pid) => this.#server.sessionOf(Number(pid)) || []).sort((a, b) => a - b)
  }
}
