import {
  checkPrimeSync,
  createECDH,
  createPrivateKey,
  createPublicKey,
  createSecretKey,
  type DiffieHellman,
  type ECDH,
  generateKeySync,
  type webcrypto,
  type KeyObject,
} from "node:crypto";
import { parseInteger, parseObject, parseString } from "../argument-errors.ts";
import type { NodeProcess, Outside } from "../node-process.ts";
import { UNSUPPORTED, type Shim, type Shims } from "../shim.ts";
import { RandomSource } from "./random-source.ts";

/** Prefix of the key's bytes, and their number. */
const EDWARDS: Readonly<Record<string, readonly [string, number]>> = {
  ed25519: ["302e020100300506032b657004220420", 32],
  x25519: ["302e020100300506032b656e04220420", 32],
  ed448: ["3047020100300506032b6571043b0439", 57],
  x448: ["3046020100300506032b656f043a0438", 56],
};
/** Curves whose keys can be imported from the private scalar alone. */
const CURVES: Readonly<Record<string, string>> = {
  "P-256": "prime256v1",
  "P-384": "secp384r1",
  "P-521": "secp521r1",
  prime256v1: "prime256v1",
  secp384r1: "secp384r1",
  secp521r1: "secp521r1",
  secp256k1: "secp256k1",
};
const CURVE_IDS: Readonly<Record<string, string>> = {
  prime256v1: "P-256",
  secp384r1: "P-384",
  secp521r1: "P-521",
  secp256k1: "secp256k1",
};

export interface KeyPairOptions {
  readonly namedCurve?: string;
  readonly modulusLength?: number;
  readonly publicExponent?: number | null;
}

/** Generates a private key. @returns `undefined` for an unsupported type. */
export function generatePrivateKey(
  source: RandomSource,
  type: string,
  { namedCurve = "", modulusLength = 0, publicExponent }: KeyPairOptions,
): KeyObject | undefined {
  const edwards = EDWARDS[type];
  if (edwards !== undefined) {
    const [head, length] = edwards;
    const key = Buffer.concat([Buffer.from(head, "hex"), source.bytes(length)]);
    return createPrivateKey({ key, format: "der", type: "pkcs8" });
  }
  const curve = CURVES[namedCurve];
  if (type === "ec" && curve !== undefined) return fromJwk(ellipticKey(source, curve));
  return type === "rsa" ? fromJwk(rsaKey(source, modulusLength, BigInt(publicExponent ?? 65_537))) : undefined;
}

/** Sets a random private scalar of a key exchange, and retries while it exceeds the curve's order. */
export function generateScalar(source: RandomSource, ecdh: ECDH): void {
  const length = (ecdh.generateKeys().length - 1) / 2;
  for (;;) {
    try {
      ecdh.setPrivateKey(source.bytes(length));
      return;
    } catch {
      // Outside of the curve's order.
    }
  }
}

function ellipticKey(source: RandomSource, curve: string): webcrypto.JsonWebKey {
  const ecdh = createECDH(curve);
  generateScalar(source, ecdh);
  const point = ecdh.getPublicKey().subarray(1);
  const half = point.length / 2;
  const text = (bytes: Buffer): string => bytes.toString("base64url");
  return {
    kty: "EC",
    crv: CURVE_IDS[curve] as string,
    d: text(toBytes(bigintOf(ecdh.getPrivateKey()), half)),
    x: text(point.subarray(0, half)),
    y: text(point.subarray(half)),
  };
}

function rsaKey(source: RandomSource, bits: number, e: bigint): webcrypto.JsonWebKey {
  for (;;) {
    const p = generateSeededPrime(source, Math.ceil(bits / 2));
    const q = generateSeededPrime(source, Math.floor(bits / 2));
    const phi = (p - 1n) * (q - 1n);
    if (p === q || phi % e === 0n) continue;
    const d = inverse(e, phi);
    const parts = { n: p * q, e, d, p, q, dp: d % (p - 1n), dq: d % (q - 1n), qi: inverse(q, p) };
    const texts = Object.entries(parts).map(([name, value]) => [name, toBytes(value).toString("base64url")]);
    return { kty: "RSA", ...(Object.fromEntries(texts) as webcrypto.JsonWebKey) };
  }
}

function fromJwk(key: webcrypto.JsonWebKey): KeyObject {
  return createPrivateKey({ key, format: "jwk" });
}

export interface PrimeOptions {
  readonly add?: bigint | undefined;
  readonly rem?: bigint | undefined;
  readonly safe?: boolean | undefined;
}

/** Generates a prime of exactly `bits` bits, with the options of `crypto.generatePrime`. */
export function generateSeededPrime(
  source: RandomSource,
  bits: number,
  { add, rem, safe = false }: PrimeOptions = {},
): bigint {
  const top = 1n << BigInt(bits - 1);
  // Below this size no room is left for a second bit.
  const high = bits > 2 ? top | (top >> 1n) : top;
  for (;;) {
    let candidate = (bigintOf(source.bytes(Math.ceil(bits / 8))) % top) | high;
    if (add === undefined) candidate |= bits > 2 ? (safe ? 3n : 1n) : 0n;
    else candidate += (rem ?? (safe ? 3n : 1n)) - (candidate % add);
    if (candidate >> BigInt(bits) !== 0n || !checkPrimeSync(candidate)) continue;
    if (!safe || checkPrimeSync(candidate >> 1n)) return candidate;
  }
}

export function bigintOf(bytes: Uint8Array): bigint {
  return BigInt(`0x${Buffer.from(bytes).toString("hex") || "0"}`);
}

/** Big-endian bytes, padded to `length`. */
export function toBytes(value: bigint, length = 0): Buffer {
  const hex = value.toString(16);
  return Buffer.from(hex.padStart(Math.max(2 * length, hex.length + (hex.length % 2)), "0"), "hex");
}

/** The number x with `value · x ≡ 1` modulo `modulus`. */
export function inverse(value: bigint, modulus: bigint): bigint {
  let a = ((value % modulus) + modulus) % modulus;
  let b = modulus;
  let x = 1n;
  let y = 0n;
  while (a > 1n) {
    const quotient = a / b;
    [a, b, x, y] = [b, a % b, y, x - quotient * y];
  }
  return ((x % modulus) + modulus) % modulus;
}

type Encoding = Parameters<KeyObject["export"]>[0];
type Callback = (error: null, ...values: readonly unknown[]) => void;

interface PairOptions extends KeyPairOptions {
  readonly publicKeyEncoding?: Encoding;
  readonly privateKeyEncoding?: Encoding;
}

/** Keys and primes from the seed. Unsupported key types are reported as non-deterministic calls. */
export function keys({ env, pool, outside }: NodeProcess): Shims {
  const source = new RandomSource(env.random);

  const pair = (type: unknown, options: PairOptions = {}): readonly [unknown, unknown] | undefined => {
    parseObject("options", options);
    if (type === "rsa") parseInteger("options.modulusLength", options.modulusLength);
    if (type === "ec") parseString("options.namedCurve", options.namedCurve);
    const privateKey = outside(() => generatePrivateKey(source, String(type), options));
    if (privateKey === undefined) return undefined;
    const told = (key: KeyObject, encoding?: Encoding | null): unknown =>
      encoding == null ? key : key.export(encoding);
    return [told(createPublicKey(privateKey), options.publicKeyEncoding), told(privateKey, options.privateKeyEncoding)];
  };
  const secret = (args: readonly unknown[]): KeyObject => {
    // Node.js validates the arguments.
    const { symmetricKeySize = 0 } = outside(() => generateKeySync(...(args as ["hmac", { length: number }])));
    return createSecretKey(source.bytes(symmetricKeySize));
  };
  const prime = ([bits, options = {}]: readonly unknown[]): unknown => {
    const { add, rem, safe, bigint } = options as PrimeOptions & { readonly bigint?: boolean };
    const value = outside(() => generateSeededPrime(source, bits as number, { add, rem, safe }));
    return bigint === true ? value : new Uint8Array(toBytes(value)).buffer;
  };
  /** The callback runs in a later event. */
  const later =
    (work: (args: readonly unknown[]) => readonly unknown[] | undefined): Shim =>
    (args, original) => {
      const callback = args.at(-1);
      if (typeof callback !== "function") return original(...args);
      const values = work(args.slice(0, -1));
      if (values === undefined) return UNSUPPORTED;
      pool.run("crypto.generate", 0, () => (callback as Callback)(null, ...values));
      return undefined;
    };

  return {
    "node:crypto.generateKeySync": secret,
    "node:crypto.generateKey": later((args) => [secret(args)]),
    "node:crypto.generatePrimeSync": prime,
    "node:crypto.generatePrime": later((args) => [prime(args)]),
    "node:crypto.generateKeyPairSync": ([type, options]) => {
      const made = pair(type, options as PairOptions);
      return made === undefined ? UNSUPPORTED : { publicKey: made[0], privateKey: made[1] };
    },
    "node:crypto.generateKeyPair": later(([type, options]) => pair(type, options as PairOptions)),
    ...exchanges(source, outside),
  };
}

/** `generateKeys` of key exchanges. The private key comes from the seed, and Node.js computes the public one. */
function exchanges(source: RandomSource, outside: Outside): Shims {
  const group: Shim = ([encoding], original, self) => {
    const exchange = self as DiffieHellman;
    const size = exchange.getPrime().length;
    exchange.setPrivateKey(source.bytes(Math.min(size - 1, 32)));
    return Reflect.apply(original, self, encoding === undefined ? [] : [encoding]);
  };
  return {
    "node:crypto.DiffieHellman.generateKeys": group,
    "node:crypto.DiffieHellmanGroup.generateKeys": () => UNSUPPORTED,
    "node:crypto.ECDH.generateKeys": ([encoding, format], _original, self) => {
      const ecdh = self as ECDH;
      outside(() => {
        generateScalar(source, ecdh);
      });
      return ecdh.getPublicKey(encoding as "hex", format as "compressed");
    },
  };
}
