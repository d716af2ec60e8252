import type { Call, CallEvent, CallRequest } from "../../../trace/calls/call.ts";
import { formatSeconds } from "../../../trace/units.ts";

/** A request that reached its server: a whole call, or one of its parts. */
export interface Attempt {
  readonly call: Call;
  readonly request: CallRequest;
}

/** The moment at which an attempt took effect; `undefined` if it had none; or the reason why that is unknown. */
export type Effect = CallEvent | undefined | string;

/**
 * Decides at the end of a run which requests took effect. One did if its server reports that, or its decoder saw it committed, or
 * else if it was answered with success.
 */
export class Effects {
  /** Servers that report their effects. */
  readonly #reporting = new Set<string>();
  readonly #calls = new WeakMap<CallRequest, Call>();
  /** Calls that end prepared transactions. */
  readonly #resolving: Call[] = [];
  /** Calls outside a transaction that have no answer. Each may have committed earlier ones. */
  readonly #unanswered = new Set<Call>();

  onReceived(call: Call): void {
    this.#calls.set(call.request, call);
    if (call.request.resolves !== undefined) this.#resolving.push(call);
    if (call.answered === undefined && call.request.isTentative !== true) this.#unanswered.add(call);
  }

  onAnswered(call: Call): void {
    this.#calls.set(call.request, call);
    this.#unanswered.delete(call);
  }

  onReported({ to }: Call): void {
    this.#reporting.add(to);
  }

  find({ call, request }: Attempt): Effect {
    const { effect, answered } = call;
    const { fate } = request;
    if (effect !== undefined) return effect.hasHappened ? effect : undefined;
    if (fate === undefined) return this.#findByAnswer(call);
    if (fate.type === "none") return undefined;
    if (fate.type === "unknown")
      return `${call.to} answered ${answered?.text ?? "nothing"} to a call that may commit by itself`;
    if (fate.type === "open") return this.#findOpen(call);
    const ending = (fate.by && this.#calls.get(fate.by)) ?? call;
    return fate.type === "committed"
      ? (ending.answered ?? answered ?? call.received)
      : this.#findPrepared(ending, fate.name);
  }

  #findByAnswer(call: Call): Effect {
    const { to, request, answered, commit } = call;
    if (answered !== undefined && answered.outcome !== "ok") return undefined;
    if (request.isTentative === true) return commit?.received && this.#findByAnswer(commit);
    return answered ?? (this.#reporting.has(to) ? undefined : describeSilence(call));
  }

  /** No answer shows the end of its transaction. */
  #findOpen(call: Call): Effect {
    const mayCommit = ({ from, to, port, sent, request }: Call): boolean =>
      from === call.from &&
      to === call.to &&
      port === call.port &&
      sent.record >= call.sent.record &&
      (request.commits !== undefined || call.request.isTentative !== true);
    const silent = [...this.#unanswered].find(mayCommit);
    return silent && describeSilence(silent);
  }

  #findPrepared(preparing: Call, name: string): Effect {
    const since = preparing.sent.record;
    for (const call of this.#resolving) {
      const { resolves } = call.request;
      if (call.to !== preparing.to || resolves?.name !== name || call.sent.record < since) continue;
      if (call.answered?.outcome === "ok") return resolves.isCommit ? call.answered : undefined;
      if (call.answered === undefined && resolves.isCommit) return describeSilence(call);
    }
    return undefined;
  }
}

function describeSilence({ to, sent }: Call): string {
  return `${to} never answered the one of ${formatSeconds(sent.time)}`;
}
