import type { Micros } from "../record.ts";

/** The default of `within`. It outlasts a reconciler that runs each hour. */
export const WORK_WAIT_MAX: Micros = 65 * 60_000_000;

/** What ends a unit of work well: a call or a printed line with its id. */
export interface Ending {
  readonly call?: string | undefined;
  readonly line?: string | undefined;
  /** The part of the call that has the id. Without it, a distinctive id may be anywhere in the request. */
  readonly by?: string | undefined;
}

/** An entry `leads-to` of a scenario, checked. */
export interface LeadsRule {
  /** Name of the verdict. */
  readonly name: string;
  readonly from: string;
  readonly id: string;
  /** The effect, and then those of `or`. */
  readonly endings: readonly [Ending, ...Ending[]];
  readonly within: Micros;
}
