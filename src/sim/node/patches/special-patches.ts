import type { Trap } from "./patch.ts";
import { escaped, running, standIn, type AnyFunction } from "./calls.ts";
import { limited } from "./time-limit.ts";

/** `Date` itself: a time that is given is computed with, the present one or the machine's time zone is not. */
export function dateTraps(realm: typeof globalThis): Trap[] {
  const made = new WeakMap<object, object>();
  const dateOf = (Real: DateConstructor): object => {
    const nowTrap = (): number => {
      const own = standIn("Date.now");
      if (own !== undefined) return own([], Real.now, Real) as number;
      escaped({ api: "Date.now", kind: "read", trap: nowTrap });
      return Real.now();
    };
    const now = new Proxy(() => Real.now(), { apply: nowTrap });
    // A text without a zone means the machine's.
    const parse = new Proxy(Real.parse.bind(Real), {
      apply: (target, self, args: [string]) => {
        const own = standIn("Date.parse");
        return own === undefined ? target(...args) : own(args, target as AnyFunction, self);
      },
    });
    const handler = {
      apply: (target: DateConstructor): string => {
        const own = standIn("Date");
        if (own !== undefined) return own([], target, undefined) as string;
        escaped({ api: "Date()", kind: "read", trap: handler.apply });
        return target();
      },
      construct: (target: DateConstructor, args: unknown[], newTarget: DateConstructor): object => {
        const own = standIn("new Date");
        // For a class that extends it the runtime takes ten times as long.
        const make = (...given: unknown[]): unknown =>
          newTarget === proxy ? new target(...(given as [])) : Reflect.construct(target, given, newTarget);
        if (own !== undefined) return own(args, make, newTarget) as object;
        if (args.length === 0) escaped({ api: "new Date()", kind: "read", trap: handler.construct });
        if (args.length > 1) escaped({ api: "new Date(year, month, …)", kind: "read", trap: handler.construct });
        return Reflect.construct(target, args, newTarget) as object;
      },
      get: (target: DateConstructor, key: string | symbol): unknown => {
        if (key === "now") return now;
        return key === "parse" ? parse : (Reflect.get(target, key) as unknown);
      },
    };
    const proxy = new Proxy(Real, handler);
    return proxy;
  };
  const trap = (owner: object, key: string): Trap => ({
    api: "Date",
    kind: "read",
    owner,
    key,
    make({ value, enumerable = false }) {
      const real = value as DateConstructor;
      if (!made.has(real)) made.set(real, dateOf(real));
      return { configurable: true, writable: true, enumerable, value: made.get(real) };
    },
  });
  return [trap(realm, "Date"), trap(realm.Date.prototype, "constructor")];
}

/** `process.env`, each variable by its name. */
export function environmentTrap({ process }: typeof globalThis): Trap {
  return {
    api: "process.env",
    kind: "read",
    owner: process,
    key: "env",
    make({ value, enumerable = true }) {
      const touch = (what: string, trap: unknown): void => {
        if (running.node !== undefined) escaped({ api: `process.env${what}`, kind: "read", trap: trap as AnyFunction });
      };
      const own = (): object | undefined => standIn("process.env")?.([], () => value as unknown, process) as object;
      const handler = {
        get: (target: Record<string, string>, key: string | symbol): unknown => {
          const variables = own();
          if (variables !== undefined) return Reflect.get(variables, key);
          if (typeof key === "string") touch(`.${key}`, handler.get);
          return Reflect.get(target, key);
        },
        set: (target: Record<string, string>, key: string | symbol, value: unknown) =>
          Reflect.set(own() ?? target, key, value),
        deleteProperty: (target: Record<string, string>, key: string | symbol) =>
          Reflect.deleteProperty(own() ?? target, key),
        has: (target: Record<string, string>, key: string | symbol): boolean => {
          const variables = own();
          if (variables !== undefined) return Reflect.has(variables, key);
          if (typeof key === "string") touch(`.${key}`, handler.has);
          return Reflect.has(target, key);
        },
        getOwnPropertyDescriptor: (target: Record<string, string>, key: string | symbol) =>
          Reflect.getOwnPropertyDescriptor(own() ?? target, key),
        ownKeys: (target: Record<string, string>): (string | symbol)[] => {
          const variables = own();
          if (variables !== undefined) return Reflect.ownKeys(variables);
          touch("", handler.ownKeys);
          return Reflect.ownKeys(target);
        },
      };
      const env = new Proxy(value as Record<string, string>, handler);
      return { configurable: true, writable: true, enumerable, value: env };
    },
  };
}

export function hrtimeBigintTrap({ process }: typeof globalThis): Trap {
  return {
    api: "process.hrtime.bigint",
    kind: "read",
    owner: process.hrtime,
    key: "bigint",
    make(original) {
      const real = original.value as () => bigint;
      const trap = (): bigint => {
        const own = standIn("process.hrtime.bigint");
        if (own !== undefined) return own([], real, process) as bigint;
        escaped({ api: "process.hrtime.bigint", kind: "read", trap });
        return real();
      };
      return { ...original, value: trap };
    },
  };
}

/** Original functions behind guards. */
const guarded = new WeakMap<object, AnyFunction>();

/**
 * nextTick and queueMicrotask are drained with the event, so they are allowed. Errors in them belong to the node.
 *
 * A test runner assigns its own nextTick for each of its calls and removes it a tick later, perhaps in the middle of
 * a run. The guard stays, and the assigned value is installed afterwards.
 *
 * @param onAssigned  Receives that value.
 */
export function callbackGuard(owner: object, key: string, onAssigned: (value: unknown) => void): Trap {
  return {
    api: key === "nextTick" ? `process.${key}` : key,
    kind: "own",
    owner,
    key,
    make(descriptor) {
      const found = descriptor.value as AnyFunction;
      const original = guarded.get(found) ?? found;
      const guard = function (this: unknown, callback: AnyFunction, ...args: unknown[]): unknown {
        const onError = running.node === undefined ? undefined : running.onError;
        const { work } = limited;
        if (onError === undefined && work === undefined) return Reflect.apply(original, this, [callback, ...args]);
        const caught = (...given: unknown[]): void => {
          if (work?.isGivenUp === true) return;
          try {
            callback(...given);
          } catch (error) {
            if (onError === undefined) throw error;
            onError(error);
          }
        };
        return Reflect.apply(original, this, [caught, ...args]);
      };
      guarded.set(guard, original);
      const { enumerable = true } = descriptor;
      return {
        enumerable,
        configurable: true,
        get: () => guard,
        set: (value: AnyFunction) => {
          onAssigned(guarded.get(value) ?? value);
        },
      };
    },
  };
}
