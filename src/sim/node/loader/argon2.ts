// The add-ons of argon2 and @node-rs/argon2. They compute the true hashes, and take the time of a job of the thread pool.
import { spawnSync } from "node:child_process";
import crypto from "node:crypto";
import { deserialize, serialize } from "node:v8";
import { rememberBytes } from "../api/codecs/password-hashes.ts";
import type { NodeProcess } from "../api/node-process.ts";
import { mainProcess } from "../patches/main-realm.ts";
import { outsideNodes as outside, refuse } from "../patches/sandbox.ts";

export type AddonExports = Record<string, (...args: readonly unknown[]) => unknown>;

/** Processor time of one pass over a KiB on a usual server, µs. */
const PASS_US = 0.4;
const SALT_BYTES = 16;
const BROKEN_ADVICE =
  "Install a version of argon2 that is built for this Node.js, because this one fails outside the simulator too.";

/** Calls `hash` of an add-on. Up to version 0.31 it takes a callback, and since then it returns a promise. */
const HASH_PROGRAM = `const { deserialize, serialize } = require("node:v8");
const [file, args] = deserialize(require("node:fs").readFileSync(0));
const { hash } = require(file);
new Promise((resolve, reject) => args.length === 1 ? resolve(hash(...args)) : hash(...args, (error, bytes) => error ? reject(error) : resolve(bytes)))
  .then((bytes) => ({ bytes }), (error) => ({ error: error.message }))
  .then((result) => process.stdout.write(serialize(result)));`;

/** The add-on of argon2 has only a function for the real thread pool, so a process of its own runs it while the run waits. */
export function loadArgon2(node: NodeProcess, file: string): AddonExports {
  const compute = (args: readonly unknown[]): Buffer => {
    const input = outside(() => serialize([file, args]));
    return rememberBytes(input, () => {
      const { status, stdout } = outside(() =>
        spawnSync(mainProcess.execPath, ["-e", HASH_PROGRAM], { input, env: {} }),
      );
      if (status !== 0) throw refuse("native add-on argon2", BROKEN_ADVICE);
      const { bytes, error } = deserialize(stdout) as { readonly bytes?: Uint8Array; readonly error?: string };
      if (bytes === undefined) throw new Error(error);
      return bytes;
    });
  };
  return {
    hash(...given) {
      const callback = given.find((arg) => typeof arg === "function") as ((...args: unknown[]) => void) | undefined;
      const args = given.filter((arg) => arg !== callback);
      const { m, t, memoryCost = m, timeCost = t } = args.at(-1) as Readonly<Record<string, number | undefined>>;
      const result = runJob(node, Number(memoryCost) * Number(timeCost), () => compute(args));
      return callback === undefined ? result : void result.then((bytes) => callback(undefined, bytes), callback);
    },
  };
}

/** This add-on has synchronous functions too, but would draw its salts from the real machine. */
export function adaptRustArgon2(node: NodeProcess, addon: AddonExports): AddonExports {
  const withSalt =
    (name: string): AddonExports[string] =>
    (password, options) => {
      const { salt = crypto.randomBytes(SALT_BYTES) } = (options ?? {}) as { readonly salt?: Uint8Array };
      return addon[name]?.(password, { ...(options as object), salt });
    };
  const own: AddonExports = { ...addon, hashSync: withSalt("hashSync"), hashRawSync: withSalt("hashRawSync") };
  for (const name of ["hash", "hashRaw", "verify"])
    own[name] = (...args) => {
      const [, m, t] = /\$m=(\d+),t=(\d+)/.exec(name === "verify" ? String(args[0]) : "") ?? [];
      const { memoryCost = m ?? 19_456, timeCost = t ?? 2 } = (args[name === "verify" ? 2 : 1] ?? {}) as Record<
        string,
        number | undefined
      >;
      return runJob(node, Number(memoryCost) * Number(timeCost), () => own[`${name}Sync`]?.(...args.slice(0, 3)));
    };
  return own;
}

/** @param passes  Memory in KiB times iterations. */
function runJob<Result>({ pool }: NodeProcess, passes: number, work: () => Result): Promise<Result> {
  return new Promise((resolve) => {
    const result = work();
    pool.run("argon2.hash", Math.ceil(passes * PASS_US) || 0, () => resolve(result));
  });
}
