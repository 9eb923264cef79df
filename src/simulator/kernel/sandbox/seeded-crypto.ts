/**
 * The operations of `node:crypto` that take random numbers from OpenSSL, which no seed controls. The common ones are computed from
 * deterministic operations and seeded bytes, and any library accepts their results. The others are refused.
 *
 * This code is for simulations only: its numbers are predictable, and it does not run in constant time.
 */
import type { DiffieHellman, ECDH, Hash, KeyObject, SignKeyObjectInput } from "node:crypto"
import type { BuiltinReplacement, MethodReplacement, SandboxState } from "./node-builtins.ts"
import { asBytes, nodeCrypto } from "./thread-pool.ts"
import { fill } from "./virtual-globals.ts"

const unseededHint = "the seed does not control its randomness, so use a fixed value or another algorithm in the test"

const seededBytes = (size: number): Buffer => fill(Buffer.alloc(size))
const numberOf = (bytes: Uint8Array): bigint => BigInt(`0x0${Buffer.from(bytes).toString("hex")}`)
const bytesOf = (number: bigint, size: number): Buffer =>
  Buffer.from(number.toString(16).padStart(2 * size, "0"), "hex")

const digestOf = (hash: string, ...parts: readonly Uint8Array[]): Buffer =>
  nodeCrypto().createHash(hash).update(Buffer.concat(parts)).digest()

/** The key and the options of an operation, which Node accepts in one argument. */
const optionsOf = (given: unknown, create: "createPrivateKey" | "createPublicKey") => {
  const { KeyObject } = nodeCrypto()
  const options = (Object(given).key === undefined ? { key: given } : given) as Omit<SignKeyObjectInput, "key"> & {
    readonly key: unknown
    readonly oaepHash?: string
    readonly oaepLabel?: Uint8Array
    readonly passphrase?: string
  }
  const { key, passphrase } = options
  const object = key instanceof CryptoKey ? KeyObject.from(key) : key
  // Only a private key can be encrypted.
  const parse = nodeCrypto()[passphrase === undefined ? create : "createPrivateKey"]
  return { ...options, key: object instanceof KeyObject ? object : parse(options as never) }
}

// ECDSA (FIPS 186-5, section 6.4.1)

/** The order of each curve's base point. */
const orders: Readonly<Record<string, bigint>> = {
  prime256v1: 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n,
  secp256k1: 0xfffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141n,
  secp384r1: 0xffffffffffffffffffffffffffffffffffffffffffffffffc7634d81f4372ddf581a0db248b0a77aecec196accc52973n,
  secp521r1:
    0x1fffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffa51868783bf2f966b7fcc0148f709a5d03bb5c9b8899c47aebb6fb71e91386409n,
}

const inverse = (number: bigint, modulus: bigint): bigint => {
  let [a, b, x, y] = [number, modulus, 1n, 0n]
  while (b > 0n) [a, b, x, y] = [b, a % b, y, x - (a / b) * y]
  return (x + modulus) % modulus
}

const der = (tag: number, content: Buffer): Buffer =>
  Buffer.from([tag, ...(content.length < 128 ? [] : [0x81]), content.length, ...content])

/** A DER integer is signed, so it needs one bit more than the number has. */
const derInteger = (number: bigint): Buffer => der(2, bytesOf(number, (number.toString(2).length >> 3) + 1))

const signEcdsa = (digest: Buffer, key: KeyObject, curve: string, order: bigint, encoding = "der"): Buffer => {
  const bits = order.toString(2).length
  const size = Math.ceil(bits / 8)
  const nonce = (numberOf(seededBytes(size + 8)) % (order - 1n)) + 1n
  const point = nodeCrypto().createECDH(curve)
  point.setPrivateKey(bytesOf(nonce, size))
  const r = numberOf(point.getPublicKey().subarray(1, 1 + size)) % order
  const message = numberOf(digest) >> BigInt(Math.max(0, 8 * digest.length - bits))
  const secret = numberOf(Buffer.from(key.export({ format: "jwk" }).d ?? "", "base64url"))
  const s = (inverse(nonce, order) * (message + r * secret)) % order
  return encoding === "der"
    ? der(0x30, Buffer.concat([r, s].map(derInteger)))
    : Buffer.concat([bytesOf(r, size), bytesOf(s, size)])
}

// RSA (RFC 8017)

/** Combines data with the mask that MGF1 derives from `seed`. */
const masked = (data: Buffer, seed: Buffer, hash: string): Buffer => {
  let mask = Buffer.alloc(0)
  for (let nth = 0n; mask.length < data.length; nth++)
    mask = Buffer.concat([mask, digestOf(hash, seed, bytesOf(nth, 4))])
  return Buffer.from(data.map((byte, nth) => byte ^ (mask[nth] ?? 0)))
}

const bitsOf = (key: KeyObject): number => key.asymmetricKeyDetails?.modulusLength ?? 0

/** A `saltLength` of -1 stands for the length of the digest, and other negative ones for the maximum. */
const signPss = (digest: Buffer, hash: string, key: KeyObject, saltLength = -2): Buffer => {
  const { privateEncrypt, constants } = nodeCrypto()
  const bits = bitsOf(key) - 1
  const room = Math.ceil(bits / 8) - digest.length - 2
  // A negative length is a constant: -1 means that of the digest, and the others mean the most that fits.
  const impliedLength = saltLength === -1 ? digest.length : room
  const salt = seededBytes(saltLength >= 0 ? saltLength : impliedLength)
  const salted = digestOf(hash, Buffer.alloc(8), digest, salt)
  const block = masked(Buffer.concat([Buffer.alloc(room - salt.length), Buffer.of(1), salt]), salted, hash)
  const encoded = BigInt.asUintN(bits, numberOf(Buffer.concat([block, salted, Buffer.of(0xbc)])))
  return privateEncrypt({ key, padding: constants.RSA_NO_PADDING }, bytesOf(encoded, Math.ceil(bitsOf(key) / 8)))
}

const publicEncrypt: BuiltinReplacement = (real, args) => {
  const { RSA_NO_PADDING, RSA_PKCS1_PADDING } = nodeCrypto().constants
  // The real function rejects invalid arguments, such as a message that is too long.
  const { length } = real(...(args as never[])) as Buffer
  const { key, padding, oaepHash = "sha1", oaepLabel = Buffer.alloc(0) } = optionsOf(args[0], "createPublicKey")
  const message = typeof args[1] === "string" ? Buffer.from(args[1], Object(args[0]).encoding) : asBytes(args[1])
  const encrypt = (...parts: readonly Uint8Array[]) =>
    real({ key, padding: RSA_NO_PADDING } as never, Buffer.concat(parts) as never)
  if (padding === RSA_NO_PADDING) return encrypt(message)
  if (padding === RSA_PKCS1_PADDING) {
    const filler = seededBytes(length - message.length - 3).map((byte) => byte || 1)
    return encrypt(Buffer.of(0, 2), filler, Buffer.of(0), message)
  }
  const label = digestOf(oaepHash, Buffer.from(oaepLabel))
  const seed = seededBytes(label.length)
  const zeros = Buffer.alloc(length - message.length - 2 * label.length - 2)
  const block = masked(Buffer.concat([label, zeros, Buffer.of(1), message]), seed, oaepHash)
  return encrypt(Buffer.of(0), masked(seed, block, oaepHash), block)
}

// Signatures

/** Returns a seeded signature, or undefined if the algorithm has no randomness. */
const seededSignature = (hash: string, digest: () => Buffer, given: unknown, { refuse }: SandboxState) => {
  const { key, padding, saltLength, dsaEncoding } = optionsOf(given, "createPrivateKey")
  const { asymmetricKeyType: type = "", asymmetricKeyDetails: { namedCurve: curve = "" } = {} } = key
  const isPss = padding === nodeCrypto().constants.RSA_PKCS1_PSS_PADDING
  if (type === "rsa") return isPss ? signPss(digest(), hash, key, saltLength) : undefined
  if (type === "ed25519" || type === "ed448") return undefined
  const order = orders[curve] ?? refuse(`sign of node:crypto with a key of the type ${curve || type}`, unseededHint)
  return signEcdsa(digest(), key, curve, order, dsaEncoding)
}

/** The digest of the data that each `Sign` object has received. */
const digests = new WeakMap<object, { readonly name: string; readonly hash: Hash }>()

const tracked = (signer: object, name: unknown): object => {
  digests.set(signer, { name: String(name), hash: nodeCrypto().createHash(String(name)) })
  return signer
}

/** Passes the result of a function to its optional callback, instead of using the thread pool. */
const withoutThreadPool =
  (call: BuiltinReplacement = (real, args) => real(...(args as never[]))): BuiltinReplacement =>
  (real, args, sandbox) => {
    const callback = args.at(-1)
    if (typeof callback !== "function") return call(real, args, sandbox)
    try {
      const result = call(real, args.slice(0, -1), sandbox)
      setImmediate(() => callback(null, result))
    } catch (error) {
      setImmediate(() => callback(error))
    }
  }

/** Refuses functions if their first argument makes them draw random numbers. */
const refusedIf = (names: readonly string[], what: string, isRandom: (first: unknown) => boolean) =>
  Object.fromEntries(
    names.map((name): [string, BuiltinReplacement] => [
      name,
      (real, args, { refuse }) =>
        isRandom(args[0]) ? refuse(`${name} of node:crypto with ${what}`, unseededHint) : Reflect.construct(real, args),
    ]),
  )

/** Replacements for functions of `node:crypto`. Each first calls the real one, which validates the arguments. */
export const cryptoFunctions: Readonly<Record<string, BuiltinReplacement>> = {
  publicEncrypt,
  createSign: (real, args) => tracked(real(...(args as never[])) as object, args[0]),
  Sign: (real, args) => tracked(Reflect.construct(real, args), args[0]),
  sign: withoutThreadPool((real, args, sandbox) => {
    const signature = real(...(args as never[]))
    const [hash, data] = [String(args[0] ?? "sha256"), args[1]]
    const digest = () => digestOf(hash, typeof data === "string" ? Buffer.from(data) : asBytes(data))
    return seededSignature(hash, digest, args[2], sandbox) ?? signature
  }),
  verify: withoutThreadPool(),
  diffieHellman: withoutThreadPool(),
  encapsulate: (_real, _args, { refuse }) => refuse("encapsulate of node:crypto", unseededHint),
  decapsulate: withoutThreadPool(),
  ...refusedIf(["createDiffieHellman", "DiffieHellman"], "the length of a prime", (prime) => typeof prime === "number"),
  // This cipher draws its own initialization vector (RFC 3217).
  ...refusedIf(["createCipheriv", "Cipheriv"], "des3-wrap", (cipher) => /des.*wrap/i.test(String(cipher))),
}

/** Replaces `export` of a private key. */
export const exportKey: MethodReplacement = (_, real, args, { refuse }) =>
  Object(args[0]).cipher ? refuse("export of a KeyObject with a cipher", unseededHint) : real(...(args as never[]))

/** Replacements for methods, by class. */
export const cryptoMethods: Readonly<Record<string, Readonly<Record<string, MethodReplacement>>>> = {
  Sign: {
    update: (self: object, real, args) => {
      const result = real(...(args as never[]))
      digests.get(self)?.hash.update(...(args as [string]))
      return result
    },
    sign: (self: object, real, [key, encoding], sandbox) => {
      const unseeded = real(key as never) as Buffer
      const { name, hash } = digests.get(self) ?? {}
      const digest = () =>
        hash?.digest() ?? sandbox.refuse("a Sign object from outside the node", "create it in the node")
      const signature = seededSignature(name ?? "", digest, key, sandbox) ?? unseeded
      return encoding && encoding !== "buffer" ? signature.toString(encoding as BufferEncoding) : signature
    },
  },
  ECDH: {
    generateKeys: (self: ECDH, real, args) => {
      // The real key shows the size of the curve. With 2 bytes less than a coordinate, a number is below its order.
      self.setPrivateKey(seededBytes(((real() as Buffer).length - 1) / 2 - 2))
      return self.getPublicKey(...(args as []))
    },
  },
  DiffieHellman: {
    generateKeys: (self: DiffieHellman, real, args) => {
      try {
        self.getPrivateKey()
      } catch {
        self.setPrivateKey(seededBytes(Math.min(32, self.getPrime().length - 1)))
      }
      return real(...(args as never[]))
    },
  },
  DiffieHellmanGroup: {
    generateKeys: (_, _real, _args, { refuse }) =>
      refuse("generateKeys of a DiffieHellmanGroup", "pass the group's prime and generator to createDiffieHellman"),
  },
}
