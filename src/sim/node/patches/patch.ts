import type { PatchKind, PatchRow } from "./patch-row.ts";
import { UNSUPPORTED, type AnyFunction, type Call, type Interceptor, type Shim } from "./calls.ts";

/** Replacement for one property of one object, installed while runs are active. */
export interface Patch {
  /** Name of the call, as errors and shims have it. */
  readonly api: string;
  readonly kind: PatchKind;
  readonly owner: object;
  readonly key: string;
  /** Creates the replacement; `undefined` if there is nothing to patch. */
  readonly make: (original: PropertyDescriptor) => PropertyDescriptor | undefined;
  /**
   * The replacement and its original. If another tool, such as fake timers, replaced the member since, a new
   * replacement is made.
   */
  made?: { readonly of: unknown; readonly replacement: PropertyDescriptor | undefined };
  /** The descriptor to restore, while the patch is installed. */
  original?: PropertyDescriptor;
}

interface FunctionOptions extends Pick<PatchRow, "when"> {
  readonly api: string;
  readonly kind: PatchKind;
}

/** V8 keeps one copy of each property name, and so finds the name of a shim without comparing its characters. */
function intern(name: string): string {
  return Object.keys({ [name]: true })[0] as string;
}

function wrapFunction(
  sandbox: Interceptor,
  original: AnyFunction,
  { api: name, kind, when }: FunctionOptions,
): unknown {
  let api: string | undefined;
  let newApi: string | undefined;
  // A call with a callback starts asynchronous work.
  const classify = (args: readonly unknown[]): PatchKind =>
    kind === "read" && typeof args.at(-1) === "function" ? "act" : kind;
  const isIntercepted = (args: readonly unknown[]): boolean => sandbox.node !== undefined && (when?.(args) ?? true);
  const report = (call: Omit<Call, "kind">, its: PatchKind): Shim | undefined =>
    its === "own" ? undefined : sandbox.report({ ...call, kind: its });
  const handler = {
    apply: (target: AnyFunction, self: unknown, args: unknown[]): unknown => {
      if (!isIntercepted(args)) return Reflect.apply(target, self, args);
      api ??= intern(name);
      const own = sandbox.findShim(api);
      const given = own === undefined ? UNSUPPORTED : own(args, target, self);
      if (given !== UNSUPPORTED) return given;
      const instead = report({ api, patch: handler.apply }, classify(args));
      return instead === undefined ? Reflect.apply(target, self, args) : instead(args, target, self);
    },
    construct: (target: AnyFunction, args: unknown[], newTarget: AnyFunction): object => {
      // Both have the same prototype, but V8 caches the shape of instances only for a real function.
      const Class = newTarget === proxy ? target : newTarget;
      if (!isIntercepted(args)) return Reflect.construct(target, args, Class) as object;
      newApi ??= intern(`new ${name}`);
      const own = sandbox.findShim(newApi);
      const make = (...given: unknown[]): unknown => Reflect.construct(target, given, Class);
      if (own !== undefined) return own(args, make, newTarget) as object;
      const instead = report({ api: newApi, patch: handler.construct }, kind);
      return (instead === undefined ? make(...args) : instead(args, make, newTarget)) as object;
    },
  };
  const proxy: AnyFunction = new Proxy(original, handler);
  return proxy;
}

/** Creates the patch for one member. It intercepts calls of a function, and reads of any other value. */
function createMemberPatch(sandbox: Interceptor, row: PatchRow, key: string): Patch {
  const api = row.name === "" ? key : `${row.name}.${key}`;
  const kind = typeof row.kind === "function" ? row.kind(key) : row.kind;
  return {
    api,
    kind,
    owner: row.owner,
    key,
    make(original) {
      if (original.configurable !== true) return undefined;
      // Other attributes than the original's would make V8 rebuild the shape of the owner, twice in each run.
      const { enumerable = true, writable = true } = original;
      const get = Reflect.get(original, "get") as ((this: unknown) => unknown) | undefined;
      if (get !== undefined && row.isDeferred === true) {
        let patch: unknown;
        const real = (): AnyFunction => Reflect.apply(get, row.owner, []) as AnyFunction;
        return { ...original, get: () => (patch ??= wrapFunction(sandbox, real(), { ...row, api, kind })) };
      }
      // A call that starts something is patched when it is made, even if the function was read earlier.
      const isCalled = kind === "act" || row.isLazy === true;
      let value: unknown = get !== undefined && isCalled ? Reflect.apply(get, row.owner, []) : original.value;
      if (typeof value === "function" && row.isValue !== true)
        return {
          configurable: true,
          enumerable,
          writable,
          value: wrapFunction(sandbox, value as AnyFunction, { ...row, api, kind }),
        };
      const read = function (this: unknown): unknown {
        const own = sandbox.findShim(api);
        const real = (): unknown => (get === undefined ? value : Reflect.apply(get, this, []));
        if (own !== undefined) return own([], real, this);
        const instead =
          sandbox.node === undefined || kind === "own" ? undefined : sandbox.report({ api, kind, patch: read });
        return instead === undefined ? real() : instead([], real, this);
      };
      const set = Reflect.get(original, "set") as ((value: unknown) => void) | undefined;
      if (set === undefined && kind !== "own") return { configurable: true, enumerable, get: read };
      const write = function (this: unknown, given: unknown): void {
        const own = sandbox.findShim(`${api} =`);
        if (own !== undefined) own([given], () => undefined, this);
        else if (set !== undefined) Reflect.apply(set, this, [given]);
        else value = given;
      };
      return { configurable: true, enumerable, get: read, set: write };
    },
  };
}

export function createPatches(sandbox: Interceptor, row: PatchRow): Patch[] {
  const { owner, members } = row;
  const isFunction = (key: string): boolean => typeof Object.getOwnPropertyDescriptor(owner, key)?.value === "function";
  const keys =
    typeof members === "function"
      ? Object.getOwnPropertyNames(owner).filter((key) => key !== "constructor" && members(key) && isFunction(key))
      : members.filter((key) => Object.hasOwn(owner, key));
  return keys.map((key) => createMemberPatch(sandbox, row, key));
}
