// The view that `at-most-once`, `leads-to` and the learned counts share: which calls match a pattern, and which of them took effect.
import type { Call } from "../../trace/calls/call.ts";
import { createCallMatcher, parseCallPattern, type CallPattern } from "../../trace/calls/pattern.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";
import { callsView } from "../../lab/checkers/views/calls-view.ts";
import { Effects, type Attempt } from "./effects.ts";

const OTHERS_MAX = 6;

/** The requests that have reached their server and match a pattern. */
export class Selection {
  readonly attempts: Attempt[] = [];
  readonly #pattern: CallPattern;
  readonly #matches;
  readonly #reachesServer;
  /** A few calls that the pattern did not match, for the message if none does. */
  readonly #others = new Set<string>();

  constructor(pattern: CallPattern, { names = (node) => [node] }: Views["run"]) {
    this.#pattern = pattern;
    this.#matches = createCallMatcher(pattern, names);
    this.#reachesServer = createCallMatcher({ ...pattern, from: "*", operation: "*" }, names);
  }

  onReceived(call: Call): void {
    const { from, to, request } = call;
    if (!this.#reachesServer(from, to, "")) return;
    const matches = (text: string | undefined): boolean => text !== undefined && this.#matches(from, to, text);
    const parts = request.parts ?? [request];
    const matching = parts.filter((part) => matches(part.operation) || matches(part.kind) || matches(part.site));
    // A pattern may span several parts, and then means the first.
    if (matching.length === 0 && parts.length > 1 && matches(request.operation)) matching.push(...parts.slice(0, 1));
    for (const part of matching) this.attempts.push({ call, request: part });
    if (matching.length === 0 && this.#others.size < OTHERS_MAX) this.#others.add(`${from} -> ${to} ${request.kind}`);
  }

  /** The reason for a verdict on an empty selection. */
  describeMiss(): string {
    const { to, operation } = this.#pattern;
    const seen = this.#others.size === 0 ? "it received no call" : `it received ${[...this.#others].join(", ")}`;
    return `no call to ${to} matched "${operation}"; ${seen}`;
  }
}

export class AttemptLog implements TraceListener {
  readonly triggers = [];
  readonly effects = new Effects();
  readonly #run: Views["run"];
  readonly #selections = new Map<string, Selection>();

  constructor(views: Views) {
    this.#run = views.run;
    views.of(callsView).listen((call, phase) => {
      if (phase === "effect") this.effects.onReported(call);
      if (phase === "answered") this.effects.onAnswered(call);
      if (phase !== "received") return;
      this.effects.onReceived(call);
      for (const selection of this.#selections.values()) selection.onReceived(call);
    });
  }

  on(): void {
    // The view of calls delivers them.
  }

  /** Call it before the first record. @param pattern  A valid one. */
  select(pattern: string): Selection {
    const selection =
      this.#selections.get(pattern) ?? new Selection(parseCallPattern(pattern) as CallPattern, this.#run);
    this.#selections.set(pattern, selection);
    return selection;
  }
}

export const attemptLog = defineView((views) => new AttemptLog(views));
