import type { TraceListener } from "../trace/listeners.ts";
import type { TraceRecord } from "../trace/record.ts";
import type { RunResult } from "../results/result.ts";
import type { Scenario } from "../lab/scenario/model.ts";

/** A faster run needs no help, real ms. */
const RUN_MS_MIN = 2_000;
/** A start-up with a smaller share of the records mostly loads code, which it would also do after a snapshot. */
const RECORD_SHARE_MIN = 0.25;

/** Measures the part of a run before its first client starts. */
export class StartUpCost implements TraceListener {
  readonly triggers = ["state:process"];
  readonly #clientIds: readonly string[];
  #end: { readonly wallMs: number; readonly records: number } | undefined;

  constructor(scenario: Scenario) {
    this.#clientIds = scenario.nodeList.clientIds;
  }

  on({ node, id }: TraceRecord): void {
    // The simulator records a start before the node runs, so this is the real clock.
    if (this.#clientIds.includes(node)) this.#end ??= { wallMs: Date.now(), records: id };
  }

  /** @returns its share of the real time, if that is most of it and a snapshot would save much. */
  findAvoidableShare({ timing, counts }: Pick<RunResult, "timing" | "counts">): number | undefined {
    if (this.#end === undefined || timing.wallMs < RUN_MS_MIN) return undefined;
    const share = (this.#end.wallMs - Date.parse(timing.startedAt)) / timing.wallMs;
    return share > 0.5 && this.#end.records >= RECORD_SHARE_MIN * counts.records ? share : undefined;
  }
}
