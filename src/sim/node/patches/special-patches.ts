import type { Patch } from "./patch.ts";
import type { AnyFunction, Interceptor } from "./calls.ts";

/**
 * Patches `Date`. Arithmetic on a given time is allowed; the current time and the machine's time zone are intercepted.
 */
export function createDatePatches(sandbox: Interceptor, realm: typeof globalThis): Patch[] {
  const made = new WeakMap<object, object>();
  const wrapDate = (Real: DateConstructor): object => {
    // Captured, because a polyfill may assign the patches themselves: `Date.now = Date.now || …`.
    // eslint-disable-next-line @typescript-eslint/unbound-method -- Neither uses `this`.
    const { now: realNow, parse: realParse } = Real;
    const patchedNow = (): number => {
      const own = sandbox.findShim("Date.now");
      if (own !== undefined) return own([], realNow, Real) as number;
      sandbox.report({ api: "Date.now", kind: "read", patch: patchedNow });
      return realNow();
    };
    const now = new Proxy(() => realNow(), { apply: patchedNow });
    // A string without a zone is parsed in the machine's zone.
    const parse = new Proxy(realParse.bind(Real), {
      apply: (target, self, args: [string]) => {
        const own = sandbox.findShim("Date.parse");
        return own === undefined ? target(...args) : own(args, target as AnyFunction, self);
      },
    });
    const handler = {
      apply: (target: DateConstructor): string => {
        const own = sandbox.findShim("Date");
        if (own !== undefined) return own([], target, undefined) as string;
        sandbox.report({ api: "Date()", kind: "read", patch: handler.apply });
        return target();
      },
      construct: (target: DateConstructor, args: unknown[], newTarget: DateConstructor): object => {
        const own = sandbox.findShim("new Date");
        // `Reflect.construct` with another `new.target` takes ten times as long.
        const make = (...given: unknown[]): unknown =>
          newTarget === proxy ? new target(...(given as [])) : Reflect.construct(target, given, newTarget);
        if (own !== undefined) return own(args, make, newTarget) as object;
        if (args.length === 0) sandbox.report({ api: "new Date()", kind: "read", patch: handler.construct });
        if (args.length > 1)
          sandbox.report({ api: "new Date(year, month, …)", kind: "read", patch: handler.construct });
        return Reflect.construct(target, args, newTarget) as object;
      },
      get: (target: DateConstructor, key: string | symbol): unknown => {
        const value: unknown = Reflect.get(target, key);
        if (value === realNow) return now;
        return value === realParse ? parse : value;
      },
    };
    const proxy = new Proxy(Real, handler);
    return proxy;
  };
  const patch = (owner: object, key: string): Patch => ({
    api: "Date",
    kind: "read",
    owner,
    key,
    make({ value, enumerable = false }) {
      const real = value as DateConstructor;
      if (!made.has(real)) made.set(real, wrapDate(real));
      return { configurable: true, writable: true, enumerable, value: made.get(real) };
    },
  });
  return [patch(realm, "Date"), patch(realm.Date.prototype, "constructor")];
}

/** Patches `process.env`, and reports each variable by name. */
export function createEnvPatch(sandbox: Interceptor, { process }: typeof globalThis): Patch {
  return {
    api: "process.env",
    kind: "read",
    owner: process,
    key: "env",
    make({ value, enumerable = true }) {
      const touch = (what: string, patch: unknown): void => {
        if (sandbox.node !== undefined)
          sandbox.report({ api: `process.env${what}`, kind: "read", patch: patch as AnyFunction });
      };
      const own = (): object | undefined =>
        sandbox.findShim("process.env")?.([], () => value as unknown, process) as object;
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

export function createHrtimePatch(sandbox: Interceptor, { process }: typeof globalThis): Patch {
  return {
    api: "process.hrtime.bigint",
    kind: "read",
    owner: process.hrtime,
    key: "bigint",
    make(original) {
      const real = original.value as () => bigint;
      const patch = (): bigint => {
        const own = sandbox.findShim("process.hrtime.bigint");
        if (own !== undefined) return own([], real, process) as bigint;
        sandbox.report({ api: "process.hrtime.bigint", kind: "read", patch });
        return real();
      };
      return { ...original, value: patch };
    },
  };
}

/** Wraps a function that schedules a callback, so that the callback's errors go to the running node. */
function guardCallbacks(sandbox: Interceptor, schedule: AnyFunction): AnyFunction {
  return function (this: unknown, ...args: unknown[]): unknown {
    const callback = args[0];
    const onError = sandbox.node === undefined ? undefined : sandbox.onError;
    const work = sandbox.limitedWork;
    // Node.js rejects a callback that is no function.
    if ((onError === undefined && work === undefined) || typeof callback !== "function")
      return Reflect.apply(schedule, this, args);
    const caught = (...given: unknown[]): void => {
      if (work?.isAbandoned === true) return;
      try {
        (callback as AnyFunction)(...given);
      } catch (error) {
        if (onError === undefined) throw error;
        onError(error);
      }
    };
    args[0] = sandbox.bindTick?.(caught) ?? caught;
    return Reflect.apply(schedule, this, args);
  };
}

/**
 * nextTick and queueMicrotask are drained with the event, so they are allowed. Errors in them belong to the node.
 *
 * A test runner assigns its own nextTick for each of its calls and restores the one it found a tick later, perhaps in
 * the middle of a run. Calls stay guarded, and the assigned value is installed afterwards. Each assigned value is read
 * back as a guard of its own, so that assigning that guard restores that value.
 */
export function createCallbackGuard(sandbox: Interceptor, owner: object, key: string): Patch {
  /** The function that each guard stands for. */
  const guarded = new WeakMap<object, AnyFunction>();
  const unwrap = (value: AnyFunction): AnyFunction => guarded.get(value) ?? value;
  const patch: Patch = {
    api: key === "nextTick" ? `process.${key}` : key,
    kind: "own",
    owner,
    key,
    make({ value: found, enumerable = true }) {
      const original = unwrap(found as AnyFunction);
      let current: { readonly assigned: unknown; readonly guard: AnyFunction } | undefined;
      return {
        enumerable,
        configurable: true,
        get: () => {
          const assigned = patch.original?.value as AnyFunction;
          if (current === undefined || current.assigned !== assigned) {
            current = { assigned, guard: guardCallbacks(sandbox, original) };
            guarded.set(current.guard, unwrap(assigned));
          }
          return current.guard;
        },
        set: (value: AnyFunction) => {
          patch.original = { ...patch.original, value: unwrap(value) };
        },
      };
    },
  };
  return patch;
}
