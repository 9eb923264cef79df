/** A simulated node runs Linux on any host. This file has the POSIX forms of the parts of Node that differ on Windows. */
import { posix } from "node:path"
import { fileURLToPath, pathToFileURL } from "node:url"

export const isWindowsHost = process.platform === "win32"

/** The conversions of `node:url`, for paths on the simulated disk. */
export const posixUrl = {
  fileURLToPath: (url: string | URL, options?: object) => fileURLToPath(url, { windows: false, ...options }),
  pathToFileURL: (path: string, options?: object) => pathToFileURL(path, { windows: false, ...options }),
}

/** A program that is a function has imported `node:path` on the host, so on Windows it joins names with backslashes. */
export const withSlashes = (path: string): string => (isWindowsHost ? path.replaceAll("\\", "/") : path)

/** The `node_modules` folders in which `require` looks for a package, the nearest one first. */
export const packageFoldersOf = (from: string): string[] => {
  const folder = posix.resolve(from)
  const own = posix.basename(folder) === "node_modules" ? [] : [posix.join(folder, "node_modules")]
  return folder === "/" ? own : [...own, ...packageFoldersOf(posix.dirname(folder))]
}
