/** Reads the files of the host as text. It imports no other layer, so every layer and thread can use it. */

export { isEnvFile, parseEnvFile, readEnvFiles } from "./env.ts"
export { ContentError, formatFileError } from "./errors.ts"
export { readJson } from "./json.ts"
export { inSources } from "./own-sources.ts"
export { decodeSource, decodeText, maxFileBytes, readBytes, readSource, readText } from "./text.ts"
