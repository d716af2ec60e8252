import type { Call, CallEvent, CallRequest } from "../../trace/calls/call.ts";
import { formatSeconds } from "../../text/units.ts";

/** A request that reached its server: a whole call, or one of its parts. */
export interface Attempt {
  readonly call: Call;
  readonly request: CallRequest;
  /** The index of a document or row, if the request is a batch. */
  readonly item?: number | undefined;
}

export type Effect =
  | { readonly type: "happened"; readonly event: CallEvent }
  | { readonly type: "none" }
  | { readonly type: "unknown"; readonly reason: string };

const NONE: Effect = { type: "none" };

/**
 * Decides at the end of a run which requests took effect. One did if its server reports that, or its decoder saw it committed, or
 * else if it was answered with success. Its answer may still show that it changed nothing.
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

  find({ call, request, item }: Attempt): Effect {
    const effect = this.findSuccess({ call, request });
    const { changes = ["changed"] } = request;
    const own = item === undefined || changes.length === 1 ? changes : changes.slice(item, item + 1);
    if (effect.type === "none" || own.every((change) => change === "unchanged")) return NONE;
    if (effect.type === "unknown" || own.includes("changed")) return effect;
    return doubt(
      `${call.to} answered ${call.answered?.text ?? "nothing"}, which does not show whether anything changed`,
    );
  }

  /** As {@link find}, but a lasting success counts even if it has changed nothing. */
  findSuccess({ call, request: { fate } }: Attempt): Effect {
    const { effect, answered } = call;
    if (effect !== undefined) return effect.hasHappened ? happenAt(effect) : NONE;
    if (fate === undefined) return this.#findByAnswer(call);
    if (fate.type === "none") return NONE;
    if (fate.type === "unknown")
      return doubt(
        `${call.to} answered ${answered?.text ?? "nothing"} to a call whose work may have lasted without a commit`,
      );
    if (fate.type === "open") return this.#findOpen(call);
    const ending = (fate.by && this.#calls.get(fate.by)) ?? call;
    return fate.type === "committed"
      ? happenAt(ending.answered ?? answered ?? call.received)
      : this.#findPrepared(ending, fate.name);
  }

  #findByAnswer(call: Call): Effect {
    const { to, request, answered, commit } = call;
    if (answered !== undefined && answered.outcome !== "ok") return NONE;
    if (request.isTentative === true) return commit?.received === undefined ? NONE : this.#findByAnswer(commit);
    if (answered !== undefined) return happenAt(answered);
    return this.#reporting.has(to) ? NONE : doubtSilence(call);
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
    return silent === undefined ? NONE : doubtSilence(silent);
  }

  #findPrepared(preparing: Call, name: string): Effect {
    const since = preparing.sent.record;
    for (const call of this.#resolving) {
      const { resolves } = call.request;
      if (call.to !== preparing.to || resolves?.name !== name || call.sent.record < since) continue;
      if (call.answered?.outcome === "ok") return resolves.isCommit ? happenAt(call.answered) : NONE;
      if (call.answered === undefined && resolves.isCommit) return doubtSilence(call);
    }
    return NONE;
  }
}

function happenAt(event: CallEvent | undefined): Effect {
  return event === undefined ? NONE : { type: "happened", event };
}

function doubt(reason: string): Effect {
  return { type: "unknown", reason };
}

function doubtSilence({ to, sent }: Call): Effect {
  return doubt(`${to} never answered the one of ${formatSeconds(sent.time)}`);
}
