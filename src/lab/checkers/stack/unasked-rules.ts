import type { Checker } from "../checker.ts";
import { clientsSucceed } from "../../../service/failures/clients-succeed.ts";
import { finallyHolds } from "./finally-holds.ts";
import { noFailedExit } from "../../../service/failures/no-failed-exit.ts";

/** Rules that judge every run unasked, and that `all` therefore leaves out. A scenario may still list them. */
export const UNASKED_RULES: readonly Checker[] = [noFailedExit, clientsSucceed, finallyHolds];

/** Those, and the rules that workloads bring with them. */
export function listImplicitRules(workloads: readonly { readonly rules?: readonly Checker[] }[]): Checker[] {
  return [...new Set([...UNASKED_RULES, ...workloads.flatMap(({ rules = [] }) => rules)])];
}
