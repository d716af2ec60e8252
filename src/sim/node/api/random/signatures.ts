import {
  constants,
  createECDH,
  createHash,
  createPrivateKey,
  createPublicKey,
  type Hash,
  KeyObject,
  privateEncrypt,
  publicEncrypt,
} from "node:crypto";
import type { NodeProcess } from "../node-process.ts";
import { UNSUPPORTED, type Shims } from "../shim.ts";
import { bigintOf, toBytes, generateScalar, inverse } from "./key-pairs.ts";
import { RandomSource } from "./random-source.ts";

const { RSA_NO_PADDING, RSA_PKCS1_OAEP_PADDING, RSA_PKCS1_PSS_PADDING } = constants;

/** Options beside a key in an object. */
interface KeyOptions {
  readonly key?: unknown;
  readonly padding?: number;
  readonly saltLength?: number;
  readonly dsaEncoding?: "der" | "ieee-p1363";
  readonly oaepHash?: string;
  readonly oaepLabel?: Uint8Array;
}

const optionsOf = (given: unknown): KeyOptions =>
  typeof given === "object" && given !== null && !(given instanceof KeyObject) ? given : {};
const objectOf = (given: unknown, read: (key: never) => KeyObject): KeyObject => {
  const { key = given } = optionsOf(given);
  return key instanceof KeyObject ? key : read(given as never);
};
const bitsOf = (key: KeyObject): number => key.asymmetricKeyDetails?.modulusLength ?? 0;

/** Randomised signatures and encryption, with random numbers from the seed. */
export function signatures({ env, pool, outside }: NodeProcess): Shims {
  const source = new RandomSource(env.random);
  /** Data that a `Sign` has received so far. */
  const hashes = new WeakMap<object, { readonly name: string; readonly hash: Hash }>();

  /** @param byRuntime  The real call, for key types with deterministic signatures. */
  const signed = (name: string, given: unknown, digest: () => Buffer, byRuntime: () => unknown): unknown =>
    outside(() => {
      const key = objectOf(given, createPrivateKey);
      const { dsaEncoding = "der", padding, saltLength = constants.RSA_PSS_SALTLEN_MAX_SIGN } = optionsOf(given);
      const type = key.asymmetricKeyType ?? "";
      if (type === "ec") return signEcdsa(source, key, digest(), dsaEncoding) ?? UNSUPPORTED;
      if (type.startsWith("ed") || (type === "rsa" && padding !== RSA_PKCS1_PSS_PADDING)) return byRuntime();
      if (type !== "rsa") return UNSUPPORTED;
      const padded = encodePss(source, digest(), { name, bits: bitsOf(key), saltLength });
      return privateEncrypt({ key, padding: RSA_NO_PADDING }, padded);
    });

  return {
    "node:crypto.sign": ([algorithm, data, key, callback], original) => {
      const name = (algorithm ?? "sha256") as string;
      const digest = (): Buffer =>
        createHash(name)
          .update(data as Buffer)
          .digest();
      const value = signed(name, key, digest, () => original(algorithm, data, key));
      if (value === UNSUPPORTED || typeof callback !== "function") return value;
      pool.run("crypto.sign", 0, () => void Reflect.apply(callback, undefined, [null, value]));
      return undefined;
    },
    "node:crypto.createSign": (args, original) => {
      const signer = original(...args) as object;
      const name = String(args[0]);
      hashes.set(signer, { name, hash: createHash(name) });
      return signer;
    },
    "node:crypto.Sign.update": (args, original, self) => {
      hashes.get(self as object)?.hash.update(...(args as [string, "utf8"]));
      return Reflect.apply(original, self, args);
    },
    "node:crypto.Sign.sign": ([key, encoding], original, self) => {
      const known = hashes.get(self as object);
      if (known === undefined) return UNSUPPORTED;
      const byRuntime = (): unknown => Reflect.apply(original, self, [key]);
      const value = signed(known.name, key, () => known.hash.digest(), byRuntime);
      const isText = typeof encoding === "string" && encoding !== "buffer";
      return isText && Buffer.isBuffer(value) ? value.toString(encoding as "hex") : value;
    },
    "node:crypto.publicEncrypt": ([given, text]) =>
      outside(() => {
        const key = objectOf(given, createPublicKey);
        const { padding, oaepHash: name = "sha1", oaepLabel: label } = optionsOf(given);
        if ((padding ?? RSA_PKCS1_OAEP_PADDING) !== RSA_PKCS1_OAEP_PADDING) return UNSUPPORTED;
        const bytes = Math.ceil(bitsOf(key) / 8);
        const padded = encodeOaep(source, Buffer.from(text as Uint8Array), {
          name,
          bytes,
          label: label ?? new Uint8Array(),
        });
        return publicEncrypt({ key, padding: RSA_NO_PADDING }, padded);
      }),
  };
}

/** OpenSSL's name of a curve, and its order (SEC 2, FIPS 186-5). */
const CURVES: Readonly<Record<string, readonly [string, bigint]>> = {
  "P-256": ["prime256v1", 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n],
  "P-384": [
    "secp384r1",
    0xffffffffffffffffffffffffffffffffffffffffffffffffc7634d81f4372ddf581a0db248b0a77aecec196accc52973n,
  ],
  "P-521": [
    "secp521r1",
    0x1fffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffa51868783bf2f966b7fcc0148f709a5d03bb5c9b8899c47aebb6fb71e91386409n,
  ],
  secp256k1: ["secp256k1", 0xfffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141n],
};

/** Signs a digest with a nonce from the seed. @returns `undefined` for an unknown curve. */
function signEcdsa(
  source: RandomSource,
  key: KeyObject,
  digest: Buffer,
  encoding: "der" | "ieee-p1363",
): Buffer | undefined {
  const { crv = "", d = "" } = key.export({ format: "jwk" });
  const curve = CURVES[crv];
  if (curve === undefined) return undefined;
  const [name, order] = curve;
  const size = order.toString(2).length;
  // FIPS 186-5, 6.4.1: of a longer digest the leftmost bits count.
  const message = bigintOf(digest) >> BigInt(Math.max(0, digest.length * 8 - size));
  const once = createECDH(name);
  generateScalar(source, once);
  const point = once.getPublicKey().subarray(1);
  const r = bigintOf(point.subarray(0, point.length / 2)) % order;
  const secret = bigintOf(Buffer.from(d, "base64url"));
  const s = (inverse(bigintOf(once.getPrivateKey()), order) * (message + r * secret)) % order;
  const length = Math.ceil(size / 8);
  return encoding === "der" ? encodeDer(r, s) : Buffer.concat([toBytes(r, length), toBytes(s, length)]);
}

/** A sequence of two integers. */
function encodeDer(...numbers: readonly bigint[]): Buffer {
  const tagged = (tag: number, content: Buffer): Buffer => {
    const { length } = content;
    return Buffer.concat([Buffer.from(length < 128 ? [tag, length] : [tag, 0x81, length]), content]);
  };
  const integers = numbers.map((number) => {
    const bytes = toBytes(number);
    // The first bit is the sign.
    return tagged(0x02, (bytes[0] as number) < 128 ? bytes : Buffer.concat([Buffer.from([0]), bytes]));
  });
  return tagged(0x30, Buffer.concat(integers));
}

const hash = (name: string, ...parts: readonly Uint8Array[]): Buffer =>
  createHash(name).update(Buffer.concat(parts)).digest();
const xor = (a: Buffer, b: Buffer): Buffer => Buffer.from(a.map((byte, i) => byte ^ (b[i] as number)));

/** RFC 8017, B.2.1. */
function mask(name: string, seed: Buffer, length: number): Buffer {
  const parts: Buffer[] = [];
  for (let i = 0; parts.length * 20 < length + 64; i++) {
    const counter = Buffer.alloc(4);
    counter.writeUInt32BE(i);
    parts.push(hash(name, seed, counter));
  }
  return Buffer.concat(parts).subarray(0, length);
}

/** RFC 8017, 9.1.1: a digest as RSA-PSS signs it. @param saltLength  −1 for that of the digest, −2 for the longest. */
function encodePss(
  source: RandomSource,
  digest: Buffer,
  { name, bits, saltLength }: { readonly name: string; readonly bits: number; readonly saltLength: number },
): Buffer {
  const length = Math.ceil((bits - 1) / 8);
  const longest = length - digest.length - 2;
  const salt = source.bytes(saltLength === -1 ? digest.length : saltLength === -2 ? longest : saltLength);
  const seed = hash(name, Buffer.alloc(8), digest, salt);
  const data = Buffer.concat([Buffer.alloc(longest - salt.length), Buffer.from([1]), salt]);
  const masked = xor(data, mask(name, seed, data.length));
  masked[0] = (masked[0] as number) & (0xff >> (8 * length - (bits - 1)));
  const whole = Buffer.concat([masked, seed, Buffer.from([0xbc])]);
  return Buffer.concat([Buffer.alloc(Math.ceil(bits / 8) - length), whole]);
}

/** RFC 8017, 7.1.1: a text as RSA-OAEP encrypts it. */
function encodeOaep(
  source: RandomSource,
  text: Buffer,
  { name, bytes, label }: { readonly name: string; readonly bytes: number; readonly label: Uint8Array },
): Buffer {
  const head = hash(name, label);
  const gap = bytes - text.length - 2 * head.length - 2;
  const seed = source.bytes(head.length);
  const data = Buffer.concat([head, Buffer.alloc(gap), Buffer.from([1]), text]);
  const masked = xor(data, mask(name, seed, data.length));
  return Buffer.concat([Buffer.alloc(1), xor(seed, mask(name, masked, seed.length)), masked]);
}
