/** The errors of the simulated disk. Effect has fewer error tags than a file system has errors, so the descriptions distinguish them. */
import { badArgument, type PlatformError, type SystemErrorTag, systemError } from "effect/PlatformError"

/** An error without its method and path. `error` adds them and returns a `PlatformError`. */
export class IoError {
  readonly tag: SystemErrorTag | "BadArgument"
  readonly description: string

  constructor(tag: SystemErrorTag | "BadArgument", description: string) {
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

export const notFound = new IoError("NotFound", "No such file or directory")
export const exists = new IoError("AlreadyExists", "File exists")
export const isDirectory = new IoError("BadResource", "Is a directory")
export const notDirectory = new IoError("BadResource", "Not a directory")
export const notEmpty = new IoError("AlreadyExists", "Directory not empty")
export const isRoot = new IoError("Busy", "The root stays")
export const inItself = new IoError("BadResource", "A directory cannot be inside itself")
export const noSpace = new IoError("Unknown", "No space left on device")
export const tooLarge = new IoError("Unknown", "File too large")
export const notReadable = new IoError("PermissionDenied", "Not opened for reading")
export const notWritable = new IoError("PermissionDenied", "Not opened for writing")
export const closed = new IoError("BadResource", "The file is closed")
export const incarnationEnded = new IoError("BadResource", "The incarnation that used this disk is over")
export const unsupported = new IoError("Unknown", "Not supported by this disk")
export const beforeStart = new IoError("BadArgument", "Before the start of the file")
export const notALength = new IoError("BadArgument", "A length is a whole number, not negative")
