/**
 * `crypto.subtle` computes on Node's thread pool, and would finish after the run. These replacements use the synchronous functions of
 * `node:crypto`, whose randomness comes from the seed. All other methods and algorithms are refused.
 */
import type { CipherGCM, DecipherGCM, KeyObject, webcrypto } from "node:crypto"
import type { BuiltinReplacement } from "./node-builtins.ts"
import { asBytes, nodeCrypto } from "./thread-pool.ts"

type Key = webcrypto.CryptoKey

/** The parameters of all algorithms. Each has only some of them. */
interface Algorithm {
  readonly name: string
  readonly hash?: unknown
  readonly length?: number
  readonly saltLength?: number
  readonly tagLength?: number
  readonly iterations: number
  readonly iv: unknown
  readonly additionalData?: unknown
  readonly salt: unknown
  readonly info: unknown
}

/** Names of algorithms are not case-sensitive. */
const algorithmOf = (given: unknown): Algorithm => {
  const algorithm = (typeof given === "string" ? { name: given } : given) as Algorithm
  return { ...algorithm, name: algorithm.name.toUpperCase() }
}

const hashOf = (given: unknown): string => {
  const { name } = algorithmOf(given)
  if (!/^SHA(?:-1|3?-(?:256|384|512))$/.test(name))
    throw new DOMException("Unrecognized algorithm name", "NotSupportedError")
  return name.replace("SHA-", "SHA")
}

const arrayBufferOf = (bytes: unknown): ArrayBuffer => asBytes(bytes).slice().buffer

export const subtleHint = "it is not simulated, so use a fixed key or another algorithm in the test"

/** An algorithm's part of a method. `own` has the key's parameters, and `rest` the arguments after the key. */
type Operation = (algorithm: Algorithm, key: KeyObject, own: Algorithm, ...rest: readonly unknown[]) => unknown

/** A method whose arguments start with an algorithm and a key. It checks that the key is meant for this use, as the real one does. */
const withKey =
  (usage: webcrypto.KeyUsage, operations: Readonly<Record<string, Operation>>): BuiltinReplacement =>
  async (_, [given, cryptoKey, ...rest], { refuse }) => {
    const key = cryptoKey as Key
    const [algorithm, own] = [algorithmOf(given), algorithmOf(key.algorithm)]
    if (own.name !== algorithm.name || !key.usages.includes(usage))
      throw new DOMException(`Unable to use this key to ${usage}`, "InvalidAccessError")
    const operation = operations[own.name] ?? refuse(`crypto.subtle.${usage} with ${key.algorithm.name}`, subtleHint)
    try {
      const result = operation(algorithm, nodeCrypto().KeyObject.from(key), own, ...rest)
      return typeof result === "boolean" ? result : arrayBufferOf(result)
    } catch (cause) {
      throw Object.assign(new DOMException("The operation failed", "OperationError"), { cause })
    }
  }

const each = (names: readonly string[], operation: Operation) =>
  Object.fromEntries(names.map((name) => [name, operation]))

// Signatures

const signatures = ["RSASSA-PKCS1-V1_5", "RSA-PSS", "ECDSA", "ED25519", "ED448"]

/** The options of `sign` and `verify` of `node:crypto`. Each type of key ignores those of the others. */
const optionsOf = ({ name, saltLength = 0 }: Algorithm, key: KeyObject) => ({
  key,
  dsaEncoding: "ieee-p1363" as const,
  ...(name === "RSA-PSS" && { padding: nodeCrypto().constants.RSA_PKCS1_PSS_PADDING, saltLength }),
})

/** An RSA key has its hash, ECDSA takes it with each call, and EdDSA has none to choose. */
const signedHashOf = ({ name, hash }: Algorithm, own: Algorithm): string | null =>
  name.startsWith("ED") ? null : hashOf(own.hash ?? hash)

const hmac = (_: Algorithm, key: KeyObject, { hash }: Algorithm, data: unknown): Buffer =>
  nodeCrypto().createHmac(hashOf(hash), key).update(asBytes(data)).digest()

const sign: Operation = (algorithm, key, own, data) =>
  nodeCrypto().sign(signedHashOf(algorithm, own), asBytes(data), optionsOf(algorithm, key))

const verify: Operation = (algorithm, key, own, signature, data) =>
  nodeCrypto().verify(signedHashOf(algorithm, own), asBytes(data), optionsOf(algorithm, key), asBytes(signature))

// Encryption, which session cookies use

const ciphers = ["AES-CBC", "AES-GCM"]

/** In GCM, the encrypted data ends with its authentication tag. */
const crypt =
  (create: "createCipheriv" | "createDecipheriv"): Operation =>
  ({ name, iv, additionalData, tagLength = 128 }, key, { length }, data) => {
    const [isGcm, bytes] = [name === "AES-GCM", asBytes(data)]
    const authTagLength = tagLength / 8
    const mode = `aes-${length}-${name.slice(4)}` as "aes-128-gcm"
    const cipher = nodeCrypto()[create](mode, key, asBytes(iv), { authTagLength }) as CipherGCM & DecipherGCM
    const end = isGcm && create === "createDecipheriv" ? -authTagLength : undefined
    if (end !== undefined) cipher.setAuthTag(bytes.subarray(end))
    if (isGcm && additionalData !== undefined) cipher.setAAD(asBytes(additionalData))
    const parts = [cipher.update(bytes.subarray(0, end)), cipher.final()]
    return Buffer.concat(isGcm && end === undefined ? [...parts, cipher.getAuthTag()] : parts)
  }

// Keys

const derivations: Readonly<Record<string, Operation>> = {
  HKDF: ({ hash, salt, info }, key, _, bits) =>
    nodeCrypto().hkdfSync(hashOf(hash), key, asBytes(salt), asBytes(info), Number(bits) / 8),
  PBKDF2: ({ hash, salt, iterations }, key, _, bits) =>
    nodeCrypto().pbkdf2Sync(key.export(), asBytes(salt), iterations, Number(bits) / 8, hashOf(hash)),
}

/** The length of a secret key in bits. For HMAC, the default is the block size of its hash. */
const bitsOf = ({ length, hash }: Algorithm): number => length ?? (/384|512/.test(hashOf(hash)) ? 1024 : 512)

const importSecret = (bytes: unknown, ...rest: readonly unknown[]): unknown =>
  Reflect.apply(crypto.subtle.importKey, crypto.subtle, ["raw", bytes, ...rest])

/** The methods of `crypto.subtle` that tokens, signed requests and session cookies need. */
export const subtle: Readonly<Record<string, BuiltinReplacement>> = {
  digest: async (_, [hash, data]) => arrayBufferOf(nodeCrypto().hash(hashOf(hash), asBytes(data), "buffer")),
  sign: withKey("sign", { ...each(signatures, sign), HMAC: hmac }),
  verify: withKey("verify", {
    ...each(signatures, verify),
    HMAC: (algorithm, key, own, signature, data) => hmac(algorithm, key, own, data).equals(asBytes(signature)),
  }),
  encrypt: withKey("encrypt", each(ciphers, crypt("createCipheriv"))),
  decrypt: withKey("decrypt", each(ciphers, crypt("createDecipheriv"))),
  deriveBits: withKey("deriveBits", derivations),
  deriveKey: async (real, [algorithm, key, derived, ...rest], sandbox) => {
    const bytes = await withKey("deriveKey", derivations)(real, [algorithm, key, bitsOf(algorithmOf(derived))], sandbox)
    return importSecret(bytes, derived, ...rest)
  },
  generateKey: async (_, args, { refuse }) => {
    const algorithm = algorithmOf(args[0])
    if (!/^(?:HMAC|AES-)/.test(algorithm.name)) refuse(`crypto.subtle.generateKey with ${algorithm.name}`, subtleHint)
    return importSecret(nodeCrypto().randomBytes(bitsOf(algorithm) / 8), ...args)
  },
  // Node imports keys on the calling thread. In some versions, it exports them there only as JWK.
  importKey: (real, args) => real(...(args as never[])),
  exportKey: async (real, [format, key], { refuse }) => {
    const { type, extractable } = key as Key
    if (format === "jwk" || type === "secret" || !extractable) return real(format as never, key as never)
    if (format !== "spki" && format !== "pkcs8") refuse(`crypto.subtle.exportKey as ${format}`, "export it as jwk")
    const object = nodeCrypto().KeyObject.from(key as Key)
    return arrayBufferOf(object.export({ type: format as "spki", format: "der" }))
  },
}
