import crypto, { KeyObject, type KeyLike, type webcrypto } from "node:crypto";
import { notSimulated } from "../net/handle.ts";
import type { NodeProcess } from "../node-process.ts";
import type { Shim, Shims } from "../shim.ts";
import { PBKDF2_ITERATION_US } from "./jobs.ts";

type CryptoKey = webcrypto.CryptoKey;
type Data = ArrayBuffer | NodeJS.ArrayBufferView;

/** An algorithm as `crypto.subtle` takes it, and as a key has it. */
interface Algorithm {
  readonly name: string;
  readonly hash?: string | { readonly name: string };
  readonly iv?: Data;
  readonly counter?: Data;
  readonly additionalData?: Data;
  readonly tagLength?: number;
  readonly length?: number;
  readonly salt?: Data;
  readonly info?: Data;
  readonly iterations?: number;
  readonly saltLength?: number;
  readonly public?: CryptoKey;
  readonly namedCurve?: string;
  readonly modulusLength?: number;
}

const AES = ["AES-GCM", "AES-CBC", "AES-CTR"];
const CIPHERS = [...AES, "ChaCha20-Poly1305", "RSA-OAEP"];
const SIGNATURES = ["HMAC", "ECDSA", "Ed25519", "Ed448", "RSASSA-PKCS1-v1_5", "RSA-PSS"];
const AGREEMENTS = ["ECDH", "X25519", "X448"];
const DERIVATIONS = [...AGREEMENTS, "PBKDF2", "HKDF"];
/** The algorithms that are simulated, by the call that takes them as its first argument. */
const ALGORITHMS: Readonly<Record<string, readonly string[]>> = {
  digest: ["SHA-1", "SHA-256", "SHA-384", "SHA-512", "SHA3-256", "SHA3-384", "SHA3-512"],
  sign: SIGNATURES,
  verify: SIGNATURES,
  encrypt: CIPHERS,
  decrypt: CIPHERS,
  deriveBits: DERIVATIONS,
  deriveKey: DERIVATIONS,
  generateKey: [...CIPHERS, ...SIGNATURES, ...AGREEMENTS, "AES-KW"],
};
/** The beginnings of the other names that Node.js has. */
const REFUSED = /^(?:AES-OCB|Argon2|ML-|KMAC|cSHAKE|TurboSHAKE|KT\d|MLKEM)/i;
const SPELLINGS = new Map(
  Object.values(ALGORITHMS).flatMap((names) => names.map((name) => [name.toLowerCase(), name])),
);

/** Names are matched without regard to case. */
function algorithmOf(given: unknown): Algorithm {
  const algorithm = (typeof given === "string" ? { name: given } : given) as Algorithm;
  return { ...algorithm, name: SPELLINGS.get(algorithm.name.toLowerCase()) ?? algorithm.name };
}
const toBytes = (data: unknown): Buffer =>
  ArrayBuffer.isView(data)
    ? Buffer.from(data.buffer, data.byteOffset, data.byteLength)
    : Buffer.from(data as ArrayBuffer);
const arrayOf = (bytes: Uint8Array): ArrayBuffer => new Uint8Array(bytes).buffer;
const hashOf = (algorithm: Algorithm): string => {
  const { hash = "SHA-256" } = algorithm;
  return (typeof hash === "string" ? hash : hash.name).toLowerCase().replace("sha-", "sha");
};
/** Combines the algorithm of a key with the parameters of a call. */
const joined = (given: unknown, key: CryptoKey): Algorithm => ({
  ...(key.algorithm as Algorithm),
  ...algorithmOf(given),
});

/** `crypto.subtle` on the synchronous functions of `node:crypto`. Each promise settles in a later event. */
export function subtleCrypto({ pool }: NodeProcess): Shims {
  const shims: Record<string, Shim> = {
    // These already settle in the same event.
    "crypto.subtle.importKey": (args, original, self) => Reflect.apply(original, self, args),
    "crypto.subtle.exportKey": (args, original, self) =>
      new Promise((resolve) =>
        pool.run("crypto.subtle.exportKey", 0, () => resolve(Reflect.apply(original, self, args))),
      ),
  };
  for (const [name, work] of Object.entries(CALLS))
    shims[`crypto.subtle.${name}`] = (args) =>
      new Promise((resolve, reject) => {
        checkCall(name, args);
        const { iterations } = Object(args[0]) as Algorithm;
        pool.run(`crypto.subtle.${name}`, (Number(iterations) || 0) * PBKDF2_ITERATION_US, () => {
          try {
            resolve(work(...args));
          } catch (error) {
            reject(new DOMException((error as Error).message, "OperationError"));
          }
        });
      });
  return shims;
}

/** @throws what Node.js rejects a call with before it begins the work. */
function checkCall(call: string, [given, key]: readonly unknown[]): void {
  const { name } = algorithmOf(given);
  if (REFUSED.test(name))
    throw notSimulated(`crypto.subtle.${call}`, name, "Use the synchronous function of node:crypto.");
  if (ALGORITHMS[call]?.includes(name) !== true)
    throw new DOMException("Unrecognized algorithm name", "NotSupportedError");
  if (call === "digest" || call === "generateKey") return;
  const { algorithm, usages } = key as CryptoKey;
  if (algorithm.name !== name) throw new DOMException("Key algorithm mismatch", "InvalidAccessError");
  if (!usages.includes(call as webcrypto.KeyUsage))
    throw new DOMException(`Unable to use this key to ${call}`, "InvalidAccessError");
}

const CALLS: Readonly<Record<string, (...args: readonly unknown[]) => unknown>> = {
  digest: (given, data) =>
    arrayOf(
      crypto
        .createHash(hashOf({ name: "", hash: algorithmOf(given).name }))
        .update(toBytes(data))
        .digest(),
    ),
  sign: (given, key, data) =>
    arrayOf(sign(joined(given, key as CryptoKey), KeyObject.from(key as CryptoKey), toBytes(data))),
  verify: (given, key, signature, data) =>
    verify(joined(given, key as CryptoKey), KeyObject.from(key as CryptoKey), toBytes(signature), toBytes(data)),
  encrypt: (given, key, data) =>
    arrayOf(encrypt(joined(given, key as CryptoKey), KeyObject.from(key as CryptoKey), toBytes(data))),
  decrypt: (given, key, data) =>
    arrayOf(decrypt(joined(given, key as CryptoKey), KeyObject.from(key as CryptoKey), toBytes(data))),
  deriveBits: (given, key, length) =>
    arrayOf(derive(algorithmOf(given), KeyObject.from(key as CryptoKey), length as number | null | undefined)),
  deriveKey: (given, key, wanted, isExtractable, uses) => {
    const algorithm = algorithmOf(wanted);
    const bits = findKeyBits(algorithm);
    const secret = arrayOf(derive(algorithmOf(given), KeyObject.from(key as CryptoKey), bits));
    return importSecret(secret, algorithm, isExtractable, uses);
  },
  generateKey: (given, isExtractable, uses) => {
    const algorithm = algorithmOf(given);
    if (!/^(?:AES|HMAC|ChaCha)/.test(algorithm.name))
      return keyPair(algorithm, isExtractable === true, uses as readonly webcrypto.KeyUsage[]);
    const bits = findKeyBits(algorithm);
    // Uses the node's random stream.
    return importSecret(
      globalThis.crypto.getRandomValues(new Uint8Array(bits / 8)).buffer,
      algorithm,
      isExtractable,
      uses,
    );
  },
};

/** The default length of a key for HMAC is the block size of its hash. */
function findKeyBits(algorithm: Algorithm): number {
  if (algorithm.name === "ChaCha20-Poly1305") return 256;
  return algorithm.length ?? (/^sha(?:384|512)$/.test(hashOf(algorithm)) ? 1_024 : 512);
}

function importSecret(secret: ArrayBuffer, algorithm: Algorithm, isExtractable: unknown, uses: unknown): unknown {
  const { subtle } = globalThis.crypto;
  return subtle.importKey("raw-secret", secret, algorithm, isExtractable === true, uses as webcrypto.KeyUsage[]);
}

/** Uses of a public key; the private one has the others. */
const PUBLIC_USES: ReadonlySet<string> = new Set(["verify", "encrypt", "wrapKey"]);

/** Generates a key pair from the node's random stream. */
async function keyPair(
  algorithm: Algorithm,
  isExtractable: boolean,
  uses: readonly webcrypto.KeyUsage[],
): Promise<object> {
  const { name, namedCurve = "P-256", modulusLength = 2_048 } = algorithm;
  const pair = name.startsWith("RSA")
    ? crypto.generateKeyPairSync("rsa", { modulusLength })
    : name.startsWith("EC")
      ? crypto.generateKeyPairSync("ec", { namedCurve })
      : crypto.generateKeyPairSync(name.toLowerCase() as "ed25519");
  const half = (key: KeyObject, isPublic: boolean): Promise<CryptoKey> => {
    const own = uses.filter((use) => PUBLIC_USES.has(use) === isPublic);
    const { subtle } = crypto.webcrypto;
    const jwk = key.export({ format: "jwk" });
    return subtle.importKey("jwk", jwk, algorithm, isPublic || isExtractable, own);
  };
  return { publicKey: await half(pair.publicKey, true), privateKey: await half(pair.privateKey, false) };
}

/** Converts an algorithm into the options of `node:crypto` signatures. */
function signing({ name, saltLength = 0 }: Algorithm, key: KeyObject): KeyLike {
  const { RSA_PKCS1_PSS_PADDING: padding } = crypto.constants;
  if (name === "ECDSA") return { key, dsaEncoding: "ieee-p1363" } as unknown as KeyLike;
  return name === "RSA-PSS" ? ({ key, padding, saltLength } as unknown as KeyLike) : key;
}
function digestFor(algorithm: Algorithm): string | null {
  return algorithm.name.startsWith("Ed") ? null : hashOf(algorithm);
}
function sign(algorithm: Algorithm, key: KeyObject, data: Buffer): Buffer {
  if (algorithm.name === "HMAC") return crypto.createHmac(hashOf(algorithm), key).update(data).digest();
  return crypto.sign(digestFor(algorithm), data, signing(algorithm, key));
}
function verify(algorithm: Algorithm, key: KeyObject, signature: Buffer, data: Buffer): boolean {
  if (algorithm.name !== "HMAC") return crypto.verify(digestFor(algorithm), data, signing(algorithm, key), signature);
  const right = sign(algorithm, key, data);
  return right.length === signature.length && crypto.timingSafeEqual(right, signature);
}

function cipherOf({ name, iv, counter }: Algorithm, key: KeyObject): readonly [string, KeyObject, Buffer] {
  if (name === "ChaCha20-Poly1305") return [name.toLowerCase(), key, toBytes(iv)];
  const mode = name.replace("AES-", "").toLowerCase();
  return [`aes-${(key.symmetricKeySize ?? 0) * 8}-${mode}`, key, toBytes(iv ?? counter ?? new Uint8Array(16))];
}
function encrypt(algorithm: Algorithm, key: KeyObject, data: Buffer): Buffer {
  if (algorithm.name === "RSA-OAEP") return crypto.publicEncrypt({ key, oaepHash: hashOf(algorithm) }, data);
  const [name, secret, iv] = cipherOf(algorithm, key);
  if (!hasTag(algorithm)) {
    const cipher = crypto.createCipheriv(name, secret, iv);
    return Buffer.concat([cipher.update(data), cipher.final()]);
  }
  const cipher = crypto.createCipheriv(name as "aes-256-gcm", secret, iv, { authTagLength: tagBytes(algorithm) });
  if (algorithm.additionalData !== undefined) cipher.setAAD(toBytes(algorithm.additionalData));
  return Buffer.concat([cipher.update(data), cipher.final(), cipher.getAuthTag()]);
}
function decrypt(algorithm: Algorithm, key: KeyObject, data: Buffer): Buffer {
  if (algorithm.name === "RSA-OAEP") return crypto.privateDecrypt({ key, oaepHash: hashOf(algorithm) }, data);
  const [name, secret, iv] = cipherOf(algorithm, key);
  if (!hasTag(algorithm)) {
    const cipher = crypto.createDecipheriv(name, secret, iv);
    return Buffer.concat([cipher.update(data), cipher.final()]);
  }
  const end = data.length - tagBytes(algorithm);
  const cipher = crypto.createDecipheriv(name as "aes-256-gcm", secret, iv, { authTagLength: tagBytes(algorithm) });
  if (algorithm.additionalData !== undefined) cipher.setAAD(toBytes(algorithm.additionalData));
  cipher.setAuthTag(data.subarray(end));
  return Buffer.concat([cipher.update(data.subarray(0, end)), cipher.final()]);
}
function hasTag({ name }: Algorithm): boolean {
  return name === "AES-GCM" || name === "ChaCha20-Poly1305";
}
function tagBytes({ tagLength = 128 }: Algorithm): number {
  return tagLength / 8;
}

function derive(algorithm: Algorithm, key: KeyObject, bits: number | null | undefined): Buffer {
  const { name, salt = new Uint8Array(0), info = new Uint8Array(0), iterations = 1 } = algorithm;
  if (name === "PBKDF2")
    return crypto.pbkdf2Sync(key.export(), toBytes(salt), iterations, Number(bits) / 8, hashOf(algorithm));
  if (name === "HKDF")
    return Buffer.from(crypto.hkdfSync(hashOf(algorithm), key, toBytes(salt), toBytes(info), Number(bits) / 8));
  const publicKey = KeyObject.from(algorithm.public as CryptoKey);
  const secret = crypto.diffieHellman({ privateKey: key, publicKey });
  return bits == null ? secret : secret.subarray(0, Math.ceil(bits / 8));
}
