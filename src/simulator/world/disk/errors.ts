/** The errors of the simulated disk. Effect has fewer error tags than a file system has errors, so the descriptions distinguish them. */
import { badArgument, type PlatformError, type SystemErrorTag, systemError } from "effect/PlatformError"

/** An error without its method and path. `error` adds them and returns a `PlatformError`. */
export class IoError {
  readonly tag: SystemErrorTag | "BadArgument"
  readonly description: string
  /** The POSIX error code, such as `ENOENT`. */
  readonly code: string

  constructor(tag: SystemErrorTag | "BadArgument", description: string, code = "EINVAL") {
    this.code = code
    this.tag = tag
    this.description = description
  }

  error(method: string, path: string): PlatformError {
    const { tag, description } = this
    return tag === "BadArgument"
      ? badArgument({ module: "FileSystem", method, description })
      : systemError({ _tag: tag, module: "FileSystem", method, description, pathOrDescriptor: path })
  }
}

export const notFound = new IoError("NotFound", "No such file or directory", "ENOENT")
export const exists = new IoError("AlreadyExists", "File exists", "EEXIST")
export const isDirectory = new IoError("BadResource", "Is a directory", "EISDIR")
export const notDirectory = new IoError("BadResource", "Not a directory", "ENOTDIR")
export const notEmpty = new IoError("AlreadyExists", "Directory not empty", "ENOTEMPTY")
export const isRoot = new IoError("Busy", "The root stays", "EBUSY")
export const inItself = new IoError("BadResource", "A directory cannot be inside itself")
export const noSpace = new IoError("Unknown", "No space left on device", "ENOSPC")
export const tooLarge = new IoError("Unknown", "File too large", "EFBIG")
export const notReadable = new IoError("PermissionDenied", "Not opened for reading", "EBADF")
export const notWritable = new IoError("PermissionDenied", "Not opened for writing", "EBADF")
export const closed = new IoError("BadResource", "The file is closed", "EBADF")
export const incarnationEnded = new IoError("BadResource", "The incarnation that used this disk is over", "EIO")
export const unsupported = new IoError("Unknown", "Not supported by this disk")
export const beforeStart = new IoError("BadArgument", "Before the start of the file")
export const notALength = new IoError("BadArgument", "A length is a whole number, not negative")
