import { refuse } from "../patches/sandbox.ts";

export interface OpaqueOptions {
  readonly advice: string;
  /** While this is true, a call returns another opaque value. */
  readonly allowsCalls?: () => boolean;
  /** Learns that the program got an invented result: that of such a call, or a number. It may throw. */
  readonly onGuess?: () => void;
}

/**
 * Creates a placeholder for native code. A program may read, assign and extend its members. A call ends the run with
 * exit 4.
 */
export function createOpaque(name: string, options: OpaqueOptions): object {
  const call = (): object => {
    if (options.allowsCalls?.() !== true) throw refuse(name, options.advice);
    options.onGuess?.();
    return createOpaque(`${name}()`, options);
  };
  const toPrimitive = (hint: string): string => {
    if (hint === "number") options.onGuess?.();
    return "";
  };
  const target = Object.assign(function () {}, { [Symbol.toPrimitive]: toPrimitive });
  return new Proxy(target, {
    get(members, key) {
      if (typeof key === "string" && !(key in members) && !ABSENT.has(key))
        Reflect.set(members, key, createOpaque(`${name}.${key}`, options));
      return Reflect.get(members, key) as unknown;
    },
    apply: call,
    construct: call,
  });
}

/** Members whose presence changes how promises and loaders treat a value. */
const ABSENT: ReadonlySet<string> = new Set(["then", "__esModule", "default", "toJSON"]);
