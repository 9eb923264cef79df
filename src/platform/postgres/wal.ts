/**
 * Copies the WAL of a real primary to a real hot standby. The standby has no connection to the primary: it replays what appears in
 * its folder `pg_wal`, so the simulation decides how far it gets.
 */
import fs from "node:fs"
import { signal } from "../server/supervisor.ts"
import type { PostgresServer } from "./server.ts"
import { poll } from "./supervisor.ts"

/** The WAL up to the end of a transaction. */
export interface Shipment {
  /** The primary that has written it. After a promotion, the shipments of one history come from several. */
  readonly source: PrimaryWal
  /** The statements of the transaction if it has committed, and otherwise none. */
  readonly statements: readonly string[]
  /** The position that clients see, as a number of ended transactions. Real positions depend on real time. */
  readonly position: number
  /** The real position, in bytes. */
  readonly end: number
  /** When the transaction ended, in microseconds of the simulation, and on the primary's clock. */
  readonly at: number
  readonly clock: number
}

const segmentBytes = 2 ** 20

const walFile = (...parts: readonly number[]): string =>
  `pg_wal/${parts.map((part) => part.toString(16).toUpperCase().padStart(8, "0")).join("")}`

const segmentAt = (timeline: number, offset: number): string =>
  walFile(timeline, Math.floor(offset / 2 ** 32), Math.floor((offset % 2 ** 32) / segmentBytes))

const numberOf = (server: PostgresServer, expression: string): number => Number(server.query(`select ${expression}`)[0])

export const snapshotOf = (server: PostgresServer): string => server.query("select pg_current_snapshot()")[0] as string

/** Counts the transactions that have committed since a snapshot. */
export const committedSince = (snapshot: string): string => `count(*)
  from generate_series(pg_snapshot_xmin('${snapshot}')::text::bigint, pg_snapshot_xmax(pg_current_snapshot())::text::bigint - 1) id
  where not pg_visible_in_snapshot(id::text::xid8, '${snapshot}') and pg_xact_status(id::text::xid8) = 'committed'`

/** The WAL that a primary has written in a run. */
export class PrimaryWal {
  readonly server: PostgresServer
  readonly shipments: Shipment[]
  /** Each promotion starts a new timeline, which is part of the names of the files. */
  readonly timeline: number
  /** The snapshot at the end of the last shipment. */
  #snapshot: string

  /** A promoted server continues the shipments that it has `replayed`. Its first cut always adds one, which starts its timeline. */
  constructor(server: PostgresServer, replayed?: readonly Shipment[]) {
    this.server = server
    this.shipments = [...(replayed ?? [])]
    this.timeline = numberOf(server, "timeline_id from pg_control_checkpoint()")
    this.#snapshot = snapshotOf(server)
    if (replayed === undefined) server.positions.written = numberOf(server, "snowglobe_ended()")
  }

  /** Adds a shipment if a transaction has ended since the last one. If that has committed, it takes the statements out of `transaction`. */
  cut(at: number, clock: number, transaction: string[]): void {
    const { server } = this
    if (numberOf(server, "snowglobe_ended()") === server.positions.written) return
    const statements = numberOf(server, committedSince(this.#snapshot)) > 0 ? transaction.splice(0) : []
    // The commit of this message writes all earlier records to the files, and its position is the end of a record.
    const end = numberOf(server, "pg_logical_emit_message(true, '', '') - '0/0'")
    server.positions.written = numberOf(server, "snowglobe_ended()")
    this.#snapshot = snapshotOf(server)
    this.shipments.push({ source: this, statements, position: server.positions.written, end, at, clock })
  }
}

const replayedBytes = "real_pg_last_wal_replay_lsn() - '0/0'"

/** A pin that lasts this many real milliseconds belongs to a session, and not to a query of the node. */
const pinMillis = 20

/** The replay of a standby in a run. */
export class Standby {
  /** The shipments that are in its files. The replay of the last one may be blocked. */
  readonly shipments: Shipment[] = []
  /** The number of shipments that it has replayed. */
  replayed = 0
  readonly #server: PostgresServer
  /** The process that replays the WAL. */
  readonly #pid: number
  #copied: number

  constructor(server: PostgresServer) {
    this.#server = server
    this.#pid = numberOf(server, "pid from real_pg_stat_activity where backend_type = 'startup'")
    this.#copied = numberOf(server, replayedBytes)
    server.positions.replayed = numberOf(server, "snowglobe_ended()")
  }

  /** Replays the next shipment, and returns whether it could. If a session is in its way, the replay is stopped until the next call. */
  replay(shipment: Shipment): boolean {
    const [server, { position, end, clock }] = [this.#server, shipment]
    if (this.shipments.length === this.replayed) this.#add(shipment)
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

  #add(shipment: Shipment): void {
    const { server: primary, timeline } = shipment.source
    const isNewTimeline = timeline !== (this.shipments.at(-1)?.source.timeline ?? 1)
    this.shipments.push(shipment)
    // The first segment of a timeline starts with a copy of the old one.
    if (isNewTimeline) this.#copied -= this.#copied % segmentBytes
    this.#copy(shipment)
    if (!isNewTimeline) return
    // The standby switches to the timeline as soon as this file exists, so it must appear last, and complete.
    const history = `${walFile(timeline)}.history`
    this.#server.share("history", fs.readFileSync(primary.path(history), "utf8"))
    fs.renameSync(this.#server.path("history"), this.#server.path(history))
  }

  #copy({ source: { server: primary, timeline }, end }: Shipment): void {
    while (this.#copied < end) {
      const [name, offset] = [segmentAt(timeline, this.#copied), this.#copied % segmentBytes]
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

  /** Ends the recovery of a standby that has replayed all its shipments, and returns the WAL that it writes from now on. */
  promote(): PrimaryWal {
    const server = this.#server
    server.query("select real_pg_promote(false)")
    poll("the promotion", (waited) => {
      if (waited > 5) signal(this.#pid, "SIGHUP")
      return numberOf(server, `count(*) from real_pg_stat_activity where pid = ${this.#pid}`) === 0 || undefined
    })
    // The promotion has requested a checkpoint, whose real time would otherwise decide when sequences are logged.
    server.query("checkpoint")
    return new PrimaryWal(server, this.shipments)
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
