/** Every operation of `node:crypto` and `crypto.subtle` either depends only on the seed and finishes in simulated time, or is refused by name. */
import nodeCrypto, { type webcrypto } from "node:crypto"
import { promisify } from "node:util"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { defineNodeSystem } from "#platform/node"
import { callOnce } from "../../../platform/network/simulate.ts"
import { runs } from "../../../support/thorough/scale.ts"

const { subtle } = nodeCrypto.webcrypto
type Key = webcrypto.CryptoKey

/** Makes any result comparable, also across JSON. */
const plain = (value: unknown): unknown => {
  if (value instanceof ArrayBuffer || value instanceof Uint8Array)
    return Buffer.from(value as Uint8Array).toString("hex")
  if (value instanceof CryptoKey) return [value.usages, plain(nodeCrypto.KeyObject.from(value).export())]
  return Array.isArray(value) ? value.map(plain) : JSON.parse(JSON.stringify(value ?? null))
}

const outcomeOf = async (operation: () => unknown): Promise<unknown> => {
  try {
    return plain(await operation())
  } catch (error) {
    if (Object(error).code === "ERR_NOT_SIMULATED") throw error
    return `throws ${(error as Error).name}`
  }
}

let current: () => unknown

const system = defineNodeSystem({
  name: "crypto",
  description: "A client calls one function.",
  nodes: { idle: () => {} },
  calls: { call: fc.constant(null) },
  client: () => ({ call: () => outcomeOf(current) }),
  invariants: () => ({}),
})

/** The result of an operation in a simulation, or the refusal. It checks that a second run has the same. */
const simulated = async (operation: () => unknown): Promise<unknown> => {
  current = operation
  const [first, second] = [await callOnce(system, "call", null), await callOnce(system, "call", null)]
  expect(first.response, "the operation has not finished").toBeDefined()
  expect(second.response).toEqual(first.response)
  return first.response
}

const bytes = (size: number) => Buffer.alloc(size, "snowglobe")
const rsa = nodeCrypto.generateKeyPairSync("rsa", { modulusLength: 2048 })
const ec = (namedCurve: string) => nodeCrypto.generateKeyPairSync("ec", { namedCurve })

const imported = (key: nodeCrypto.KeyObject, algorithm: object, ...usages: webcrypto.KeyUsage[]): Promise<Key> =>
  subtle.importKey("jwk", key.export({ format: "jwk" }), algorithm as never, true, usages)

const secret = (algorithm: unknown, ...usages: webcrypto.KeyUsage[]): Promise<Key> =>
  subtle.importKey("raw", bytes(32), algorithm as never, false, usages)

const hashes = fc.constantFrom("SHA-1", "SHA-256", "sha-384", "SHA-512")
const data = fc.uint8Array({ maxLength: 40 }).map((each) => new Uint8Array(each))

describe("crypto.subtle", () => {
  const hmacKey = nodeCrypto.createSecretKey(bytes(32))

  it.each([
    [{ name: "HMAC" }, { privateKey: hmacKey, publicKey: hmacKey }],
    [{ name: "RSASSA-PKCS1-v1_5" }, rsa],
    [{ name: "RSA-PSS", saltLength: 20 }, rsa],
    [{ name: "RSA-PSS", saltLength: 0 }, rsa],
    [{ name: "ecdsa", namedCurve: "P-256" }, ec("P-256")],
    [{ name: "ECDSA", namedCurve: "P-384" }, ec("P-384")],
    [{ name: "ECDSA", namedCurve: "P-521" }, ec("P-521")],
    [{ name: "Ed25519" }, nodeCrypto.generateKeyPairSync("ed25519")],
  ])("makes signatures that Node accepts, and accepts only Node's valid ones: %j", (options, keys) =>
    fc.assert(
      fc.asyncProperty(hashes, data, async (hash, message) => {
        const algorithm = { ...options, hash }
        const signing = await imported(keys.privateKey, algorithm, "sign")
        const verifying = await imported(keys.publicKey, algorithm, "verify")
        const real = await subtle.sign(algorithm, signing, message)
        const [signature, ...verdicts] = (await simulated(() =>
          Promise.all([
            subtle.sign(algorithm, signing, message),
            subtle.verify(algorithm, verifying, real, message),
            subtle.verify(algorithm, verifying, real, bytes(41)),
            // Without its first byte, 1 in 256 RSA signatures is the same number, and still valid.
            subtle.verify(algorithm, verifying, real.slice(0, -1), message),
          ]),
        )) as [string, ...boolean[]]
        expect(verdicts).toEqual([true, false, false])
        expect(await subtle.verify(algorithm, verifying, Buffer.from(signature, "hex"), message)).toBe(true)
      }),
      { numRuns: runs(2) },
    ),
  )

  it("has the results and the errors of Node in all other operations", () =>
    fc.assert(
      fc.asyncProperty(hashes, data, data, fc.constantFrom(96, 128), async (hash, message, salt, tagLength) => {
        const ciphers = [
          { name: "AES-CBC", iv: bytes(16) },
          { name: "AES-GCM", iv: bytes(12) },
          { name: "AES-GCM", iv: bytes(16), additionalData: salt, tagLength },
        ].flatMap((cipher) =>
          [0, 1].map((lost) => async () => {
            const key = await secret(cipher.name, "encrypt", "decrypt")
            const encrypted = await subtle.encrypt(cipher, key, message)
            return [encrypted, await subtle.decrypt(cipher, key, encrypted.slice(lost))]
          }),
        )
        const derivations = [
          { name: "HKDF", hash, salt, info: message },
          { name: "PBKDF2", hash, salt, iterations: 2 },
        ].flatMap((method) => [
          async () => subtle.deriveBits(method, await secret(method.name, "deriveBits"), 128),
          async () => subtle.deriveBits(method, await secret(method.name, "deriveBits"), 7),
          async () =>
            subtle.deriveKey(method, await secret(method.name, "deriveKey"), { name: "HMAC", hash }, true, ["sign"]),
        ])
        const rsaKey = (key: nodeCrypto.KeyObject, usage: webcrypto.KeyUsage) =>
          imported(key, { name: "RSA-PSS", hash }, usage)
        const operations = [
          ...ciphers,
          ...derivations,
          () => subtle.digest(hash, message),
          () => subtle.digest("MD5", message),
          async () => subtle.sign("HMAC", await secret({ name: "HMAC", hash }, "verify"), message),
          async () => subtle.sign("Ed25519", await secret({ name: "HMAC", hash }, "sign"), message),
          async () => subtle.exportKey("raw", await secret({ name: "HMAC", hash }, "sign")),
          async () => subtle.exportKey("jwk", await rsaKey(rsa.publicKey, "verify")),
          async () => subtle.exportKey("spki", await rsaKey(rsa.publicKey, "verify")),
          async () => subtle.exportKey("pkcs8", await rsaKey(rsa.privateKey, "sign")),
          async () => subtle.exportKey("pkcs8", await rsaKey(rsa.publicKey, "verify")).catch(() => "rejected"),
          async () => (await subtle.generateKey({ name: "HMAC", hash }, true, ["sign"])).algorithm,
        ]
        const all = () => Promise.all(operations.map(outcomeOf))
        expect(await simulated(all)).toEqual(await all())
      }),
      { numRuns: runs(3) },
    ))

  it("generates secret keys from the seed", async () => {
    const key = await simulated(() => subtle.generateKey({ name: "AES-GCM", length: 128 }, true, ["encrypt"]))
    expect(key).toEqual([["encrypt"], expect.stringMatching(/^[\da-f]{32}$/)])
  })

  const supported =
    "constructor digest sign verify encrypt decrypt deriveBits deriveKey generateKey importKey exportKey"
  const others = Object.getOwnPropertyNames(Object.getPrototypeOf(subtle)).filter(
    (name) => !supported.split(" ").includes(name),
  )

  it.each<readonly [string, () => unknown]>([
    ...others.map((name) => [name, () => Reflect.get(subtle, name).call(subtle)] as const),
    ["generateKey with ED25519", () => subtle.generateKey("Ed25519", true, ["sign"])],
    [
      "encrypt with RSA-OAEP",
      async () =>
        subtle.encrypt(
          "RSA-OAEP",
          await imported(rsa.publicKey, { name: "RSA-OAEP", hash: "SHA-1" }, "encrypt"),
          bytes(1),
        ),
    ],
  ])("refuses the rest by name: %s", async (name, operation) => {
    expect(await simulated(operation)).toContain(`c1 used crypto.subtle.${name}`)
  })
})

describe("node:crypto", () => {
  const x25519 = nodeCrypto.generateKeyPairSync("x25519")
  const argon2 = { message: bytes(8), nonce: bytes(8), parallelism: 1, tagLength: 4, memory: 8, passes: 1 }
  const signature = nodeCrypto.sign("sha256", bytes(1), rsa.privateKey)

  /** Arguments for each function that takes a callback. Its synchronous form takes the same. */
  const withCallback: Readonly<Record<string, readonly unknown[]>> = {
    argon2: ["argon2id", argon2],
    checkPrime: [97n],
    diffieHellman: [x25519],
    encapsulate: [x25519.publicKey],
    decapsulate: [x25519.privateKey, bytes(32)],
    generateKey: ["hmac", { length: 64 }],
    generateKeyPair: ["ed25519", {}],
    generatePrime: [32],
    hkdf: ["sha256", bytes(8), "salt", "info", 8],
    pbkdf2: ["password", "salt", 1, 8, "sha256"],
    ...Object.fromEntries(["randomBytes", "pseudoRandomBytes", "prng", "rng"].map((name) => [name, [8]])),
    randomFill: [bytes(8)],
    randomInt: [2 ** 30],
    scrypt: ["password", "salt", 8, { N: 2 }],
    sign: ["sha256", bytes(1), ec("P-256").privateKey],
    verify: ["sha256", bytes(1), rsa.publicKey, signature],
  }

  const functions = nodeCrypto as unknown as Readonly<Record<string, (...args: unknown[]) => unknown>>
  const call = (name: string, ...args: unknown[]) => functions[name]?.(...args)

  const operations: readonly (readonly [name: string, operation: () => unknown])[] = [
    ...Object.entries(withCallback).flatMap(([name, args]) => {
      const synchronous = `${name}Sync` in nodeCrypto ? `${name}Sync` : name
      return [
        [name, () => promisify(functions[name] as () => void)(...(args as []))],
        [synchronous, () => call(synchronous, ...args)],
      ] as const
    }),
    ["randomUUID", () => nodeCrypto.randomUUID()],
    ["randomUUIDv7", () => call("randomUUIDv7")],
    ["getRandomValues", () => nodeCrypto.getRandomValues(bytes(8))],
    ["publicEncrypt", () => nodeCrypto.publicEncrypt(rsa.publicKey, bytes(1))],
    ["getDiffieHellman", () => nodeCrypto.getDiffieHellman("modp1").generateKeys()],
    ...(
      [
        [
          "Sign",
          ["sha256"],
          (it: nodeCrypto.Sign) => it.update("a").sign(withCallback.sign?.[2] as nodeCrypto.KeyObject),
        ],
        ["ECDH", ["prime256v1"], (it: nodeCrypto.ECDH) => it.generateKeys()],
        ["DiffieHellman", [512], (it: nodeCrypto.DiffieHellman) => it.getPrime()],
        ["DiffieHellmanGroup", ["modp1"], (it: nodeCrypto.DiffieHellmanGroup) => it.generateKeys()],
        ["Cipheriv", ["des3-wrap", bytes(24), null], (it: nodeCrypto.Cipheriv) => it.update(bytes(8))],
        ["Cipheriv", ["aes-128-ctr", bytes(16), bytes(16)], (it: nodeCrypto.Cipheriv) => it.update(bytes(8))],
      ] as const
    ).flatMap(
      ([name, args, use]) =>
        [
          [name, () => use(Reflect.construct(functions[name] as () => void, args))],
          [`create${name}`, () => use(call(`create${name}`, ...args) as never)],
        ] as const,
    ),
  ]

  it.each(operations.filter(([name]) => name in nodeCrypto))(
    "is deterministic or refused by name: %s",
    async (name, operation) => {
      const result = String(await simulated(operation))
      expect(result).not.toMatch(/^throws/)
      // A group has two names.
      if (result.includes(" used ")) expect(result).toContain(name.replace(/^(?:get|create)(?=DiffieHellman)/, ""))
    },
  )

  /** These functions are synchronous and draw no random numbers. */
  const pure =
    /^(?:(?:create)?(?:Hash|Hmac|Mac|Verify|Decipheriv)|create\w+Key|get(?:Ciphers|CipherInfo|Curves|Hashes|Macs|Fips)|parsePKCS12|private(?:En|De)crypt|publicDecrypt|hash|timingSafeEqual|setEngine|setFips|secureHeapUsed|KeyObject|(?:X509)?Certificate)$/

  it("has no function that this file does not know", () => {
    const known = (name: string) => pure.test(name) || operations.some(([each]) => each === name)
    const names = Object.getOwnPropertyNames(nodeCrypto).filter((name) => name !== "fips" && !known(name))
    expect(names.filter((name) => typeof functions[name] === "function")).toEqual([])
  })
})
