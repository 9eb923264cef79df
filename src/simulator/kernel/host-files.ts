/** The files of the host that plain Node programs have read in this process. Their runs depend on these, as on the system's own module. */

export interface HostFile {
  readonly file: string
  /** Whether it belongs to the project, whose folder may be anywhere on another machine. */
  readonly isInProject: boolean
  /** The hash of the bytes that were read. The file may have changed since. */
  readonly hash: string
}

const read = new Map<string, HostFile>()

export const addHostFile = (each: HostFile): void => void read.set(`${each.hash} ${each.file}`, each)

/** The files in the order of their first use. A file that has changed between two reads occurs twice. */
export const hostFiles = (): readonly HostFile[] => [...read.values()]
