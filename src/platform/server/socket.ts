/** A connection to a real server that is read and written without the event loop, because a run is synchronous. */
import fs from "node:fs"

export interface Pipe {
  readonly fd: number
  connect(request: object, path: string): void
  setBlocking(isBlocking: boolean): void
  unref(): void
  close(): void
}

interface PipeBinding {
  readonly Pipe: new (type: number) => Pipe
  readonly PipeConnectWrap: new () => object
  readonly constants: { readonly SOCKET: number }
}

/** Connects to a Unix socket, which completes at once. A `net.Socket` would schedule callbacks, which would run inside a simulation. */
const connect = (path: string): Pipe => {
  const { binding } = process as unknown as { binding(name: string): PipeBinding }
  const { Pipe, PipeConnectWrap, constants } = binding("pipe_wrap")
  const pipe = new Pipe(constants.SOCKET)
  pipe.connect(Object.assign(new PipeConnectWrap(), { oncomplete: () => {} }), path)
  pipe.unref()
  return pipe
}

const chunk = Buffer.alloc(2 ** 16)
const closedCodes = ["EPIPE", "ECONNRESET", "ENOTCONN", "EINVAL"]

/** The number of bytes that a call has transferred: undefined if it would block, and 0 if the connection is closed. */
export const unlessBusy = (transfer: () => number): number | undefined => {
  try {
    return transfer()
  } catch (error) {
    const { code = "" } = error as NodeJS.ErrnoException
    if (code === "EAGAIN" || code === "EINTR") return undefined
    if (closedCodes.includes(code)) return 0
    throw error
  }
}

export class SyncSocket {
  isOpen = true
  readonly #pipe: Pipe
  #isBlocking = false
  #unsent: Buffer = Buffer.alloc(0)

  constructor(path: string) {
    this.#pipe = connect(path)
  }

  /** Queues bytes. `transfer` sends them, so a large request cannot block on a large response. */
  write(...parts: readonly Buffer[]): void {
    this.#unsent = Buffer.concat([this.#unsent, ...parts])
  }

  /** Makes `transfer` wait for the server. That is safe only if the server reads all its input, however much output is unread. */
  setBlocking(isBlocking: boolean): void {
    if (this.isOpen && isBlocking !== this.#isBlocking) this.#pipe.setBlocking(isBlocking)
    this.#isBlocking = isBlocking
  }

  discardUnsent(): void {
    this.#unsent = Buffer.alloc(0)
  }

  /**
   * Transfers what the socket allows in both directions. Returns the bytes that have arrived, which the next call overwrites, or
   * undefined if there are none yet. They are empty if the server has closed the connection.
   */
  transfer(): Buffer | undefined {
    for (;;) {
      const sent = this.#unsent.length > 0 ? unlessBusy(() => fs.writeSync(this.#pipe.fd, this.#unsent)) : undefined
      this.#unsent = this.#unsent.subarray(sent ?? 0)
      if (this.#isBlocking && sent && this.#unsent.length > 0) continue
      const size = unlessBusy(() => fs.readSync(this.#pipe.fd, chunk))
      if (size === 0) this.close()
      if (size !== undefined) return chunk.subarray(0, size)
      if (!sent) return undefined
    }
  }

  close(): void {
    if (this.isOpen) this.#pipe.close()
    this.isOpen = false
  }
}
