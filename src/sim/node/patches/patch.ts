import type { TrapKind, TrapRow } from "./patch-row.ts";
import { escaped, LEAVES, running, standIn, type AnyFunction, type Call, type StandIn } from "./calls.ts";

/** One member of one owner, and what stands in its place while runs go on. */
export interface Trap {
  /** Name of the call, as errors and stand-ins have it. */
  readonly api: string;
  readonly kind: TrapKind;
  readonly owner: object;
  readonly key: string;
  /** Makes the replacement; `undefined` when there is nothing to trap. */
  readonly make: (original: PropertyDescriptor) => PropertyDescriptor | undefined;
  /**
   * The replacement and its original. If another tool, such as fake timers, replaced the member since, a new
   * replacement is made.
   */
  made?: { readonly of: unknown; readonly replacement: PropertyDescriptor | undefined };
}

function functionTrap(original: AnyFunction, api: string, row: Pick<TrapRow, "kind" | "when">, key: string): unknown {
  const kind = typeof row.kind === "function" ? row.kind(key) : row.kind;
  const newApi = `new ${api}`;
  // A call with a callback starts something.
  const kindOf = (args: readonly unknown[]): TrapKind =>
    kind === "read" && typeof args.at(-1) === "function" ? "act" : kind;
  const leaves = (args: readonly unknown[]): boolean => running.node !== undefined && (row.when?.(args) ?? true);
  const left = (call: Omit<Call, "kind">, its: TrapKind): StandIn | undefined =>
    its === "own" ? undefined : escaped({ ...call, kind: its });
  const handler = {
    apply: (target: AnyFunction, self: unknown, args: unknown[]): unknown => {
      if (!leaves(args)) return Reflect.apply(target, self, args);
      const own = standIn(api);
      const given = own === undefined ? LEAVES : own(args, target, self);
      if (given !== LEAVES) return given;
      const instead = left({ api, trap: handler.apply }, kindOf(args));
      return instead === undefined ? Reflect.apply(target, self, args) : instead(args, target, self);
    },
    construct: (target: AnyFunction, args: unknown[], newTarget: AnyFunction): object => {
      if (!leaves(args)) return Reflect.construct(target, args, newTarget) as object;
      const own = standIn(newApi);
      const make = (...given: unknown[]): unknown => Reflect.construct(target, given, newTarget);
      if (own !== undefined) return own(args, make, newTarget) as object;
      const instead = left({ api: newApi, trap: handler.construct }, kind);
      return (instead === undefined ? make(...args) : instead(args, make, newTarget)) as object;
    },
  };
  return new Proxy(original, handler);
}

/** Traps a member: a call of a function, or the reading of anything else. */
function memberTrap(row: TrapRow, key: string): Trap {
  const api = row.name === "" ? key : `${row.name}.${key}`;
  const kind = typeof row.kind === "function" ? row.kind(key) : row.kind;
  return {
    api,
    kind,
    owner: row.owner,
    key,
    make(original) {
      if (original.configurable !== true) return undefined;
      const { enumerable = true } = original;
      const get = Reflect.get(original, "get") as ((this: unknown) => unknown) | undefined;
      if (get !== undefined && row.isDeferred === true) {
        let trap: unknown;
        const real = (): AnyFunction => Reflect.apply(get, row.owner, []) as AnyFunction;
        return { ...original, get: () => (trap ??= functionTrap(real(), api, row, key)) };
      }
      // A call that starts something is trapped when it is made, even if the function was read earlier.
      const isCalled = kind === "act" || row.isLazy === true;
      let value: unknown = get !== undefined && isCalled ? Reflect.apply(get, row.owner, []) : original.value;
      if (typeof value === "function" && row.isValue !== true)
        return {
          configurable: true,
          enumerable,
          writable: true,
          value: functionTrap(value as AnyFunction, api, row, key),
        };
      const read = function (this: unknown): unknown {
        const own = standIn(api);
        const real = (): unknown => (get === undefined ? value : Reflect.apply(get, this, []));
        if (own !== undefined) return own([], real, this);
        const instead = running.node === undefined || kind === "own" ? undefined : escaped({ api, kind, trap: read });
        return instead === undefined ? real() : instead([], real, this);
      };
      const set = Reflect.get(original, "set") as ((value: unknown) => void) | undefined;
      if (set === undefined && kind !== "own") return { configurable: true, enumerable, get: read };
      const write = function (this: unknown, given: unknown): void {
        const own = standIn(`${api} =`);
        if (own !== undefined) own([given], () => undefined, this);
        else if (set !== undefined) Reflect.apply(set, this, [given]);
        else value = given;
      };
      return { configurable: true, enumerable, get: read, set: write };
    },
  };
}

export function trapsOf(row: TrapRow): Trap[] {
  const { owner, members } = row;
  const isFunction = (key: string): boolean => typeof Object.getOwnPropertyDescriptor(owner, key)?.value === "function";
  const keys =
    typeof members === "function"
      ? Object.getOwnPropertyNames(owner).filter((key) => key !== "constructor" && members(key) && isFunction(key))
      : members.filter((key) => Object.hasOwn(owner, key));
  return keys.map((key) => memberTrap(row, key));
}
