import type { SimWorld } from "../../sim/world.ts";
import type { Message } from "../../data/plain.ts";
import type { RecordId } from "../../trace/record.ts";
import type { ScriptStep } from "../scenario/script-schema.ts";
import { SCRIPT_NODE, STEP_POINT } from "../../trace/script-records.ts";

/** Carries out the steps of a script: those that the scenario lists, and those that a running script adds. */
export class ScriptPlayer {
  /** True while a running script may add steps. */
  isOpen = false;
  /** True once the step at which the script failed has ended the run. */
  hasFailed = false;
  /** The record of the latest step; −1 before the first. */
  lastRecord: RecordId = -1;
  readonly #world: SimWorld;
  #added = 0;
  #played = 0;

  constructor(world: SimWorld, steps: readonly ScriptStep[]) {
    this.#world = world;
    for (const step of steps) this.add(step);
  }

  get isOver(): boolean {
    return !this.isOpen && this.#played === this.#added;
  }

  /** At a time for which no other event is scheduled yet, the step acts exactly as if the scenario had listed it. @returns its index. */
  add({ at, text, request, aborts, fails }: ScriptStep): number {
    const step = this.#added++;
    const { trace } = this.#world;
    this.#world.at(at, () => {
      this.#played++;
      trace.cause = this.lastRecord = trace.point(1, SCRIPT_NODE, STEP_POINT, {
        text,
        ...(request && { isRequest: true }),
      });
      const client = this.#world.node(SCRIPT_NODE);
      if (request !== undefined) client.control({ type: "request", step, request } as Message);
      if (aborts !== undefined) client.control({ type: "abort", step: aborts });
      if (fails !== true) return;
      this.hasFailed = true;
      this.#world.kernel.prolong(undefined);
      this.#world.kernel.stop();
    });
    return step;
  }
}
