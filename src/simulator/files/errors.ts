/** Why a file cannot be read or written, in words that follow its name and a colon. */

/** A file exists, but its contents cannot be used. */
export class ContentError extends Error {}

const fileErrors: Readonly<Record<string, string>> = {
  EACCES: "permission denied",
  EDQUOT: "the disk quota is used up",
  EEXIST: "a file is in the place of its directory",
  EFBIG: "it exceeds the limit on the size of a file",
  EISDIR: "it is a directory",
  ELOOP: "its symbolic links form a loop",
  ENOENT: "there is no such file",
  ENOSPC: "the disk is full",
  ENOTDIR: "part of its path is not a directory",
  EROFS: "the file system is read-only",
}

/** A short description of a file system error, or of a `ContentError`. */
export const formatFileError = (error: unknown): string => {
  if (error instanceof ContentError) return error.message
  const code = (error as NodeJS.ErrnoException | undefined)?.code ?? "unknown error"
  return fileErrors[code] ?? code
}
