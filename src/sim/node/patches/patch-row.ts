/**
 * Effect of a non-deterministic call. `read` returns a value that the seed does not decide. `act` starts real
 * asynchronous work, such as a timer, a request or a thread.
 */
export type CallKind = "read" | "act";

/** `own` is deterministic: it acts only on the result of a shim, as `clearTimeout` does. */
export type PatchKind = CallKind | "own";

/** Patched members of one object. */
export interface PatchRow {
  readonly owner: object;
  /** Prefix of the members' API names; `""` for globals. */
  readonly name: string;
  /** Names of the members, or a filter over the owner's functions. */
  readonly members: readonly string[] | ((key: string) => boolean);
  readonly kind: PatchKind | ((key: string) => PatchKind);
  /** The members are functions behind getters; the patch intercepts the call, not the read. */
  readonly isLazy?: true;
  /** The members are values, even where they hold a function. */
  readonly isValue?: true;
  /** The members are read only when the program reads them, because their getters load large modules. */
  readonly isDeferred?: true;
  /** True if a call with these arguments is non-deterministic; default always. */
  readonly when?: (args: readonly unknown[]) => boolean;
}

/** True if a module's export has the name of a function, not of a class or private member. */
export function isFunctionName(key: string): boolean {
  const first = key.charCodeAt(0);
  return !((first >= 65 && first <= 90) || first === 95);
}
