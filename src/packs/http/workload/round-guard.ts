// Steps in rounds that read and write a register keep the evidence of a lost write, as the workload `register` does: after a sign
// of a failover, a client reads a key before it overwrites it.
import { OverwriteGuard } from "../../workloads/kinds/overwrite-guard.ts";
import { findKeyTemplate } from "./register-steps.ts";
import { isUnavailable } from "./request.ts";
import type { StepContext, StepEnd } from "./step-runner.ts";
import type { Step } from "./steps.ts";

/** One step of one client. A client asks one node at a time, so it stands for that node. */
export interface ClientStep {
  readonly client: string;
  readonly step: Step;
  readonly context: StepContext;
}

/** Shared by the clients of one workload. Until a request fails, they send exactly the steps that are written. */
export class RoundGuard {
  readonly #guard = new OverwriteGuard();
  #hasSeenFailure = false;

  /** True if the step would overwrite a value that its client has not seen since the last sign of a failover. */
  needsRead(turn: ClientStep): boolean {
    if (!this.#hasSeenFailure || turn.step.as?.write === undefined) return false;
    return this.#guard.needsRead({ node: turn.client, key: findKey(turn) });
  }

  onEnd(turn: ClientStep, end: StepEnd): void {
    const { client, step } = turn;
    const isOutage = end.type === "failed" && isUnavailable(step, end.exchange.result);
    this.#hasSeenFailure ||= isOutage;
    this.#guard.onAttempt({
      node: client,
      request: {
        call: step.request,
        arguments: [],
        value: null,
        key: findKey(turn),
        isRead: step.as?.read !== undefined,
      },
      completion: isOutage
        ? { outcome: "info", error: end.reason }
        : { outcome: end.type === "succeeded" ? "ok" : "fail" },
    });
  }
}

function findKey({ step, context }: ClientStep): string {
  return findKeyTemplate(step).includes("{key}") ? JSON.stringify(context.names.get("key")) : "";
}
