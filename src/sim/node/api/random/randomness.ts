import { randomFillSync } from "node:crypto";
import { getCallSites } from "node:util";
import { outsideNodes } from "../../patches/sandbox.ts";
import type { NodeProcess } from "../node-process.ts";
import type { Original, Shim, Shims } from "../shim.ts";
import { RandomSource } from "./random-source.ts";

type Callback = (error: null, value: unknown) => void;

const MASK_POOL_BYTES = 8_192;

/** Node's `WebSocket` refills its shared pool at a moment that depends on earlier runs. No frame keeps such a mask. */
function isMaskPool(args: readonly unknown[]): boolean {
  if (args[2] !== MASK_POOL_BYTES) return false;
  const frames = outsideNodes(() => getCallSites(10));
  return frames.some(
    ({ functionName, scriptName }) => functionName === "generateMask" && scriptName.startsWith("node:"),
  );
}

/** `Math.random` and the random functions of `crypto`. Node's own functions check the arguments. */
export function randomness({ env, pool, outside }: NodeProcess): Shims {
  const source = new RandomSource(env.random);

  /** A call that returns its result, or passes it to a callback in a later event. */
  const answers =
    (work: (args: readonly unknown[], check: Original) => unknown): Shim =>
    (args, original, self) => {
      const check: Original = (...given) => Reflect.apply(original, self, given);
      const callback = args.at(-1);
      if (typeof callback !== "function") return work(args, check);
      const value = work(args.slice(0, -1), check);
      pool.run("crypto.random", 0, () => (callback as Callback)(null, value));
      return undefined;
    };

  const uuid: Shim = (args, original, self) => {
    Reflect.apply(original, self, args);
    return source.uuid(4);
  };
  const fillValues: Shim = (args, original, self) => {
    Reflect.apply(original, self, args);
    return source.fill(args[0] as ArrayBufferView);
  };
  // A byte is a valid size. Node's check would first fill the buffer from OpenSSL.
  const bytes = answers(([size], check) =>
    typeof size === "number" && size === (size & 255) ? source.bytes(size) : source.fill(check(size) as Buffer),
  );
  const fill = answers((args) => {
    // The real `randomFill` requires a callback.
    const view = outside(() => randomFillSync(...(args as [NodeJS.ArrayBufferView])));
    const { BYTES_PER_ELEMENT: width = 1 } = view as { BYTES_PER_ELEMENT?: number };
    const [, from = 0, count] = args as readonly [unknown, number?, number?];
    return source.fill(view, from * width, count === undefined ? undefined : count * width);
  });

  return {
    "Math.random": () => source.float(),
    "crypto.randomUUID": uuid,
    "crypto.getRandomValues": fillValues,
    "node:crypto.randomUUID": uuid,
    "node:crypto.randomUUIDv7": (args, original) => {
      original(...args);
      const time = Buffer.alloc(6);
      time.writeUIntBE(env.clock.wall(), 0, 6);
      return source.uuid(7, [...time]);
    },
    "node:crypto.getRandomValues": fillValues,
    "node:crypto.randomBytes": bytes,
    "node:crypto.pseudoRandomBytes": bytes,
    "node:crypto.rng": bytes,
    "node:crypto.prng": bytes,
    "node:crypto.randomFillSync": (args, original, self) =>
      isMaskPool(args) ? outside(() => original(...args)) : fill(args, original, self),
    "node:crypto.randomFill": fill,
    "node:crypto.randomInt": answers((args, check) => {
      check(...args);
      const [low, high] = (args.length === 1 ? [0, args[0]] : args) as readonly [number, number];
      return low + Math.floor(source.float() * (high - low));
    }),
  };
}
