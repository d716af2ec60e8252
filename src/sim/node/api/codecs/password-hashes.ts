// Password hashes are slow on purpose, and programs compute the same ones again and again: at each login, and in each run.
//
// Models: the true results of scrypt, PBKDF2, argon2, bcrypt and bcryptjs, remembered in the memory of this process. A remembered
// result takes the same virtual time as a computed one, so no run can tell them apart.
// Omits: hashes that a package computes in other JavaScript or in WebAssembly, which run each time.

import { createHash } from "node:crypto";
import { outsideNodes as outside, sandbox } from "../../patches/sandbox.ts";
import type { Shim, Shims } from "../shim.ts";

/** Results that a process keeps. The largest, a state of bcryptjs, has 4 kB. */
export const HASHES_MAX = 4_096;
const KEY_BYTES_MAX = 1_024;
const SCRYPT_OPTIONS = ["N", "r", "p", "cost", "blockSize", "parallelization", "maxmem"];
/** Name of the global through which bcryptjs reaches {@link createBcryptRounds}. */
export const BCRYPT_ROUNDS = "$fbcrypt";

type Work = (...args: readonly unknown[]) => unknown;

/** Results by a hash of their inputs, least recently used first. */
const createHashCache = (): Map<string, unknown> => new Map();

/** @returns `undefined` if an input is of a kind that only the real function can judge. */
function createKey(inputs: readonly unknown[]): string | undefined {
  return outside(() => {
    const hash = createHash("sha256");
    for (const given of inputs) {
      const input = given instanceof ArrayBuffer ? new Uint8Array(given) : given;
      if (typeof input === "string") hash.update(`text ${input.length}:`).update(input, "utf16le");
      else if (input instanceof Uint8Array)
        hash.update(`${Buffer.isBuffer(input) ? "buffer" : "bytes"} ${input.length}:`).update(input);
      else if (typeof input === "number" || input === undefined)
        hash.update(`${Object.is(input, -0) ? "-" : ""}${input};`);
      else return undefined;
    }
    return hash.digest("base64");
  });
}

function recall(key: string | undefined): unknown {
  const result = key === undefined ? undefined : sandbox.cached(createHashCache).get(key);
  if (result !== undefined) keep(key, result);
  return result;
}

function keep<T>(key: string | undefined, result: T): T {
  if (key === undefined) return result;
  const results = sandbox.cached(createHashCache);
  results.delete(key);
  results.set(key, result);
  if (results.size > HASHES_MAX) results.delete(results.keys().next().value as string);
  return result;
}

/** `scryptSync` and `pbkdf2Sync`. The variants with callbacks and `crypto.subtle` call these. */
export function passwordHashes(): Shims {
  const derive =
    (listInputs: (args: readonly unknown[]) => readonly unknown[]): Shim =>
    (args, original, self) => {
      const key = createKey(listInputs(args));
      const known = recall(key) as Uint8Array | undefined;
      // Like the real result, a copy has an `ArrayBuffer` of its own.
      if (known !== undefined) return Buffer.from(known.slice().buffer);
      const result = Reflect.apply(original, self, args) as Buffer;
      if (result.length <= KEY_BYTES_MAX) keep(key, new Uint8Array(result));
      return result;
    };
  return {
    "node:crypto.pbkdf2Sync": derive((args) => ["pbkdf2", ...args]),
    "node:crypto.scryptSync": derive(([password, salt, length, options]) => [
      "scrypt",
      password,
      salt,
      length,
      ...(typeof options === "object" && options !== null
        ? SCRYPT_OPTIONS.map((name): unknown => Reflect.get(options, name))
        : [options]),
    ]),
  };
}

/** Replacements for `encrypt_sync` and `compare_sync` of the add-on bcrypt. */
export function rememberBcrypt(addon: Readonly<Record<string, Work>>): Record<string, Work> {
  const remember =
    (name: string): Work =>
    (...args) => {
      const key = createKey([name, ...args]);
      return recall(key) ?? keep(key, (addon[name] as Work)(...args));
    };
  const encrypt = remember("encrypt_sync");
  return {
    compare_sync: remember("compare_sync"),
    encrypt_sync: (...args) => {
      const hash = encrypt(...args);
      // A login follows most new hashes.
      if (/^\$2\w?\$\d\d\$.{53}$/.test(String(hash))) keep(createKey(["compare_sync", args[0], hash]), true);
      return hash;
    },
  };
}

const BCRYPTJS_FILE = /[\\/]node_modules[\\/]bcryptjs[\\/]/;
const BCRYPTJS_SETUP = "_ekskey(salt, b, P, S);";
const BCRYPTJS_ROUND = /_key\(b, P, S\);(\s+)_key\(salt, P, S\);/;

/** Lets bcryptjs 2 and 3 hand over each round. Its loop, its ticks and its lines stay as they are. */
export function adaptBcryptjs(path: string, text: string): string {
  if (!BCRYPTJS_FILE.test(path) || !text.includes(BCRYPTJS_SETUP) || !BCRYPTJS_ROUND.test(text)) return text;
  const create = `globalThis.${BCRYPT_ROUNDS}({ password: b, salt, rounds, P, S, expand: _key })`;
  return text
    .replace(BCRYPTJS_SETUP, (setup) => `${setup} var $fround = ${create};`)
    .replace(BCRYPTJS_ROUND, (_, space: string) => `$fround();${space}`);
}

/** One hash of bcryptjs. `P` and `S` are the state of Blowfish, which `expand` changes. */
interface BcryptWork {
  readonly password: number[];
  readonly salt: number[];
  readonly rounds: number;
  readonly P: Int32Array;
  readonly S: Int32Array;
  readonly expand: (key: number[], P: Int32Array, S: Int32Array) => void;
}

/** @returns a function that runs the next round. If the last state is known, it has nothing left to do. */
export function createBcryptRounds({ password, salt, rounds, P, S, expand }: BcryptWork): () => void {
  const key = createKey(["bcryptjs", password.join(), salt.join(), rounds]);
  const known = recall(key) as readonly [Int32Array, Int32Array] | undefined;
  if (known !== undefined) {
    P.set(known[0]);
    S.set(known[1]);
    return () => undefined;
  }
  let left = rounds;
  return () => {
    expand(password, P, S);
    expand(salt, P, S);
    if (--left === 0) keep(key, [P.slice(), S.slice()]);
  };
}

/** Returns a copy of the hash for this input, and computes it only once. */
export function rememberBytes(input: Uint8Array, compute: () => Uint8Array): Buffer {
  const key = createKey(["bytes", input]);
  return Buffer.from((recall(key) as Uint8Array | undefined) ?? keep(key, new Uint8Array(compute())));
}
