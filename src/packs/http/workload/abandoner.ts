// The extra requests of the fault `abandon`. They are no operations of the workload, so nobody judges or counts their answers.
//
// A few hundred whole POST requests would sell out a shop, or repeat an order. So a request with a body is never completed.
import type { NodeEnv } from "../../../ports/node.ts";
import type { Sending } from "./request.ts";
import { splitRequest, TIMEOUT_MS, type Step, type WrittenStep } from "./steps.ts";
import { UserAgent } from "./user-agent.ts";

const SAFE_METHODS = ["GET", "HEAD"];
const BODY_KEYS = ["json", "body", "form", "multipart"];
/** A client hangs up after these shares of the step's latency, so that the handler is at different awaits. */
const PATIENCE_SHARES = [0, 0.25, 0.5];

/** True for a step whose request can be sent again without an effect. */
export function canAbandon(step: Pick<WrittenStep, "request">): boolean {
  if (step.request === undefined) return false;
  return SAFE_METHODS.includes(splitRequest(step.request).method) || BODY_KEYS.some((key) => key in step);
}

interface Answered extends Pick<Sending, "request" | "cookies"> {
  readonly latencyMs: number;
}

export class Abandoner {
  readonly #env: NodeEnv;
  readonly #latest = new Map<Step, Answered>();
  #count = 0;

  constructor(env: NodeEnv) {
    this.#env = env;
  }

  note(step: Step, answered: Answered): void {
    this.#latest.set(step, answered);
  }

  /** Repeats the latest request of one of these steps, which take turns. */
  send(steps: readonly Step[]): void {
    const known = steps.filter(canAbandon).flatMap((step) => this.#latest.get(step) ?? []);
    const harmless = known.filter(({ request }) => SAFE_METHODS.includes(request.method) || Boolean(request.body));
    const next = harmless[this.#count % harmless.length];
    if (next === undefined) return;
    const round = Math.floor(this.#count++ / harmless.length);
    const hangUpMs = Math.floor(next.latencyMs * (PATIENCE_SHARES[round % PATIENCE_SHARES.length] ?? 0));
    const options = { timeoutMs: TIMEOUT_MS, hangUpMs, cookies: next.cookies.copy(), isFinal: () => true };
    const agent = new UserAgent(this.#env, round);
    this.#env.observer.point("client.abandons", {});
    agent.fetch(next.request, options, () => agent.close());
  }
}
