/**
 * Effect of a call that leaves the simulation: `read` returns a value that no seed decides; `act` starts something in
 * the real world (a timer, a request, a thread), whose end would come from outside.
 */
export type EscapeKind = "read" | "act";

/** `own` is no escape: it only acts on what a stand-in gave, as `clearTimeout` does. */
export type TrapKind = EscapeKind | "own";

/** Trapped members of one object. */
export interface TrapRow {
  readonly owner: object;
  /** Its name in front of a member's, as people write it; `""` for a global. */
  readonly name: string;
  /** Names of its members, or which of its functions. */
  readonly members: readonly string[] | ((key: string) => boolean);
  readonly kind: TrapKind | ((key: string) => TrapKind);
  /** Members are functions also where a getter gives them: a call is trapped, not the look-up of the name. */
  readonly isLazy?: true;
  /** Members are read and never called: a function that is there in one process and not in another. */
  readonly isValue?: true;
  /** Its members are looked at no sooner than the program does: the runtime loads much of itself then. */
  readonly isDeferred?: true;
  /** True if a call with these arguments leaves the simulation; default always. */
  readonly when?: (args: readonly unknown[]) => boolean;
}

/** True if a module's export has the name of a function, not of a class or private member. */
export function isFunctionName(key: string): boolean {
  const first = key.charCodeAt(0);
  return !((first >= 65 && first <= 90) || first === 95);
}
