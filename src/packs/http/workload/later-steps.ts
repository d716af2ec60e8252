// With `laterSteps: send`, a round goes on after a step has failed under a fault, so that an outage tests every step.
import type { Plain } from "../../../data/plain.ts";
import { isPath } from "../content.ts";
import { listPlaceholders } from "../values.ts";
import { isReadStep } from "./operations.ts";
import type { StepContext } from "./step-runner.ts";
import type { Step } from "./steps.ts";

/** A step was left out, since it needs what a failed step would have done. */
export const SKIP_POINT = "client.skipped";

export class LaterSteps {
  /** True if a step of this round has failed. */
  hasFailed = false;
  /** The values that this round should have kept by now. */
  readonly #missing = new Set<string>();
  #lastGoodNames: ReadonlyMap<string, Plain> | undefined;

  fail(step: Step): void {
    this.hasFailed = true;
    for (const [name, value] of Object.entries(step.keep ?? {})) if (isPath(value)) this.#missing.add(name);
  }

  /** @returns the context in which to send a step; `undefined` to skip it. */
  prepare(step: Step, context: StepContext): StepContext | undefined {
    if (!this.hasFailed) return context;
    const needsValue = listPlaceholders(step as unknown as Plain).some((name) => this.#missing.has(name));
    // A step with `until` would wait for work that was never accepted.
    if (!needsValue && step.until === undefined) return { ...context, followsFailure: true };
    for (const name of Object.keys(step.keep ?? {})) this.#missing.add(name);
    const names = this.#lastGoodNames;
    const mayRead = names !== undefined && step.until === undefined && isReadStep(step);
    return mayRead ? { ...context, names: new Map(names), followsFailure: true } : undefined;
  }

  endRound({ names }: StepContext): void {
    if (!this.hasFailed) this.#lastGoodNames = names;
    this.hasFailed = false;
    this.#missing.clear();
  }
}
