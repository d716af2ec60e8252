// Turns the ends of a client's steps into records for the rules: violations, and reasons why the run proves nothing.
import type { NodeEnv } from "../../../ports/node.ts";
import { formatDuration } from "../../../text/units.ts";
import { requireMachine } from "../wire.ts";
import {
  describeExpected,
  describeRequest,
  describeResult,
  findAwaited,
  isPending,
  isUnavailable,
  parseMilliseconds,
} from "./request.ts";
import type { Exchange, StepEnd } from "./step-runner.ts";
import { WITHIN_MS, type Step } from "./steps.ts";

/** A step that still fails this long after the faults must succeed again before the run ends. */
const AFTERMATH_MS = 1_000;

/** Longer than any run. */
const EVER_MS = Number.MAX_SAFE_INTEGER;

interface StepState {
  hasSucceeded: boolean;
  /** Why the run proves nothing about this step; empty if it does. */
  doubt: string;
}

export interface VerdictOptions {
  /** Name that all clients with these steps share. One of them without a doubt settles it for all. */
  readonly name: string;
  readonly steps: readonly Step[];
  readonly settleMs: number;
  readonly mayEndEarly?: boolean | undefined;
}

export class StepVerdicts {
  readonly #env: NodeEnv;
  readonly #options: VerdictOptions;
  readonly #states: ReadonlyMap<Step, StepState>;

  constructor(env: NodeEnv, options: VerdictOptions) {
    this.#env = env;
    this.#options = options;
    const doubt = ({ request }: Step): string =>
      `the step "${request}" never succeeded: the run ended before its answer`;
    this.#states = new Map(options.steps.map((step) => [step, { hasSucceeded: false, doubt: doubt(step) }]));
    this.#reportDoubt();
  }

  /**
   * A node is ready with its first port, which may be another one. Refusals before a client's first connection are
   * therefore no failure.
   *
   * @returns true if the step only came too early.
   */
  excuseEarlyRefusal(step: Step, end: StepEnd): boolean {
    if (end.type !== "failed") return false;
    // A fault may have taken the server away, and then the request is lost.
    if (requireMachine(this.#env).isDisturbed(end.exchange.exposedMs))
      this.#env.observer.state("request", "failed", { step: step.request, reason: end.reason });
    this.#stateOf(step).doubt =
      `the step "${step.request}" never succeeded: ${end.exchange.request.url.host} refuses connections. Check the port, and that the server listens on 0.0.0.0`;
    this.#reportDoubt();
    return true;
  }

  judge(step: Step, end: StepEnd): void {
    const { observer } = this.#env;
    const state = this.#stateOf(step);
    if (end.type === "succeeded") {
      if (step.until !== undefined) this.#judgeLateAnswer(step, end.exchange);
      if ((step.expect ?? step.until) !== undefined) observer.point("client.expected");
      state.hasSucceeded = true;
      state.doubt =
        end.missedValue === undefined ? "" : `the step "${step.request}" never read a value: ${end.missedValue}`;
      this.#reportDoubt();
      observer.state("request", "ok");
      return;
    }
    if (end.type === "failed" && isPending(step, end.exchange.result)) this.judgeWait(step, end.exchange);
    else if (end.type === "failed") this.#judgeFailure(step, end.exchange);
    if (!state.hasSucceeded) state.doubt = `the step "${step.request}" never succeeded: ${end.reason}`;
    if (this.#options.mayEndEarly === true && this.#isOutageByFault(step, end))
      for (const other of this.#states.values()) other.doubt = "";
    this.#reportDoubt();
    observer.state("request", "failed", { step: step.request, reason: end.reason });
  }

  /** The awaited answer does not count if it alone took longer than `within`, and no fault acted meanwhile. */
  #judgeLateAnswer(step: Step, { request, result }: Exchange): void {
    const withinMs = parseMilliseconds(step.within, WITHIN_MS);
    if (
      result.latencyMs <= withinMs ||
      requireMachine(this.#env).isDisturbed(result.latencyMs + this.#options.settleMs)
    )
      return;
    const expected = `its answer within ${formatDuration(withinMs * 1_000)}`;
    const observed = `an answer after ${formatDuration(result.latencyMs * 1_000)}`;
    const message = `${describeRequest(request)} got ${observed} without a fault; expected ${expected}.`;
    if (requireMachine(this.#env).isDisturbed(EVER_MS))
      this.#env.observer.point("client.failed", { message, expected, observed, isLate: true });
    else this.#env.observer.point("client.violation", { message, expected, observed, step: step.request });
  }

  #isOutageByFault(step: Step, { type, exchange }: StepEnd): boolean {
    if (type !== "failed" || !isUnavailable(step, exchange.result)) return false;
    return requireMachine(this.#env).isDisturbed(EVER_MS);
  }

  #judgeFailure(step: Step, { request, result, attempts, exposedMs }: Exchange): void {
    if (step.expect === undefined) return;
    const state = this.#stateOf(step);
    const machine = requireMachine(this.#env);
    const { settleMs } = this.#options;
    const isOutage = isUnavailable(step, result);
    const attempt = attempts > 1 ? ` at attempt ${attempts}` : "";
    const expected = describeExpected(step);
    const observed = describeResult(result);
    const message = `${describeRequest(request)} got ${observed}${attempt}; expected ${expected}.`;
    if (isOutage && machine.isDisturbed(EVER_MS)) {
      // The rule decides whether an outage covers it.
      const late = !machine.isDisturbed(exposedMs + settleMs) && { isLate: true };
      this.#env.observer.point("client.failed", {
        message,
        expected,
        observed,
        latencyMs: result.latencyMs,
        settleMs,
        ...late,
      });
      if (state.hasSucceeded && !machine.isDisturbed(exposedMs + AFTERMATH_MS))
        state.doubt = `the step "${step.request}" did not succeed again after the faults: the last request got ${observed}. Let the workload run longer`;
      return;
    }
    const calm = isOutage
      ? ` No fault acted during the request or in the ${formatDuration(settleMs * 1_000)} before it.`
      : "";
    this.#env.observer.point("client.violation", { message: message + calm, expected, observed, step: step.request });
  }

  /**
   * An attempt of a step with `until` still did not get its answer after `within`. If any fault acted in that time, the client
   * keeps waiting, and the rule decides whether that fault explains the wait.
   */
  judgeWait(step: Step, { request, result, attempts }: Exchange): void {
    const { observer } = this.#env;
    const withinMs = parseMilliseconds(step.within, WITHIN_MS);
    const isNearFault = requireMachine(this.#env).isDisturbed(withinMs);
    const expected = findAwaited(step, result.answer) ?? "";
    const observed = describeResult(result);
    const waited = `${formatDuration(withinMs * 1_000)}${isNearFault ? "" : " without a fault"}`;
    const message = `${describeRequest(request)} still got ${observed} after ${waited} and ${attempts} attempts; expected ${expected}.`;
    const { hasSucceeded } = this.#stateOf(step);
    if (isNearFault) observer.point("client.overdue", { message, expected, observed, withinMs, hasSucceeded });
    else observer.point("client.violation", { message, expected, observed, step: step.request });
  }

  #stateOf(step: Step): StepState {
    return this.#states.get(step) as StepState;
  }

  #reportDoubt(): void {
    const doubt = [...this.#states.values()].find((state) => state.doubt !== "")?.doubt ?? "";
    this.#env.observer.state(`undecided>${this.#options.name}`, doubt);
  }
}
