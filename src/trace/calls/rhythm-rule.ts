import type { Micros } from "../record.ts";

/** An entry `keeps-coming` of a scenario, checked. It has either `call` or `line`. */
export interface RhythmRule {
  /** Name of the verdict. */
  readonly name: string;
  readonly call?: string | undefined;
  readonly line?: string | undefined;
  /** The node or group that must print the line. Default: any. */
  readonly node?: string | undefined;
  readonly every: Micros;
}
