import type { Call, CallEvent } from "../../../trace/calls/call.ts";
import type { OnceRule } from "../../../trace/calls/once-rule.ts";
import { createCallMatcher, parseCallPattern, type CallPattern } from "../../../trace/calls/pattern.ts";
import { truncate } from "../../../trace/decoder.ts";
import type { PointRecord } from "../../../trace/record.ts";
import { formatSeconds } from "../../../trace/units.ts";
import { defineChecker, type Checker, type CheckerContext, type CheckerFold } from "../checker.ts";
import { textOf } from "../views/fields.ts";
import { callsView, formatCall } from "./calls-view.ts";

// eslint-disable-next-line no-control-regex -- Colour codes begin with ESC.
const COLOURS = /\u001b\[[\d;]*m/g;

/** Creates the checker of one `at-most-once` entry. */
export function createOnceChecker({ name, call, line = "", by }: OnceRule): Checker {
  const pattern = call === undefined ? undefined : parseCallPattern(call);
  const title =
    call === undefined
      ? `No line like /${line}/ is printed twice`
      : `${call} takes effect at most once${by.length === 0 ? "" : ` for each ${by.join(" and ")}`}`;
  return defineChecker(name, {
    title,
    rule: `${title}.`,
    triggers: pattern === undefined ? ["point:stdout", "point:stderr"] : [],
    isAsked: true,
    create: (context) => (pattern === undefined ? judgeLines(context, line) : new OnceCalls(context, pattern, by)),
  });
}

function judgeLines(context: CheckerContext, source: string): CheckerFold {
  const pattern = new RegExp(source);
  const seen = new Map<string, PointRecord>();
  return {
    on(record) {
      if (record.kind !== "point") return;
      const text = textOf(record.fields["text"]).replace(COLOURS, "");
      const match = pattern.exec(readLogMessage(text) ?? text) ?? pattern.exec(text);
      if (match === null) return;
      const parts = match.groups ? Object.values(match.groups) : match.length > 1 ? match.slice(1) : [match[0]];
      const key = JSON.stringify(parts);
      const first = seen.get(key);
      context.judged();
      seen.set(key, record);
      if (first === undefined) return;
      const { id, time, node } = record;
      context.violated({
        record: id,
        time,
        nodes: [...new Set([first.node, node])],
        message: `${node} printed "${truncate(match[0])}" at ${formatSeconds(time)}, as ${first.node} did at ${formatSeconds(first.time)}`,
        expected: `one line for ${truncate(parts.join(", "))}`,
        observed: "two lines",
        related: [first.id],
      });
    },
    end() {
      if (seen.size === 0) context.inconclusive(`no printed line matched /${source}/`);
    },
  };
}

/** The message of a line of JSON, as for the patterns of `observe`. */
function readLogMessage(line: string): string | undefined {
  if (!line.startsWith("{")) return undefined;
  try {
    const { msg, message = msg } = JSON.parse(line) as { readonly msg?: unknown; readonly message?: unknown };
    return typeof message === "string" ? message : undefined;
  } catch {
    return undefined;
  }
}

/**
 * A call had an effect if its server reports one, or else if it answered with success. Where only the server could know, a
 * second call leaves the run undecided.
 */
class OnceCalls implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #pattern: CallPattern;
  readonly #by: readonly string[];
  /** Calls that reached their servers, by key. */
  readonly #received = new Map<string, Call[]>();
  readonly #keys = new WeakMap<Call, string>();
  /** Servers that report their effects. */
  readonly #reporting = new Set<string>();
  /** A few calls that the pattern did not match, for the message if none does. */
  readonly #others = new Set<string>();
  #withoutKey: string | undefined;

  constructor(context: CheckerContext, pattern: CallPattern, by: readonly string[]) {
    this.#context = context;
    this.#pattern = pattern;
    this.#by = by;
    const names = context.run.names ?? ((node: string) => [node]);
    const matches = createCallMatcher(pattern, names);
    const reachesServer = createCallMatcher({ ...pattern, from: "*", operation: "*" }, names);
    context.views.of(callsView).listen((call, phase) => {
      if (phase === "effect") this.#reporting.add(call.to);
      if (phase === "effect" || phase === "answered")
        for (const one of [call, ...(call.commits ?? [])]) this.#judge(one);
      if (phase !== "received") return;
      const { from, to, request } = call;
      if (matches(from, to, request.operation)) this.#add(call);
      else if (this.#others.size < 6 && reachesServer(from, to, ""))
        this.#others.add(`${from} -> ${to} ${request.kind}`);
    });
  }

  on(): void {
    // The view delivers the calls.
  }

  end(): void {
    const doubt = this.#withoutKey ?? this.#findDoubt();
    if (doubt !== undefined) this.#context.inconclusive(doubt);
    if (this.#received.size > 0) return;
    const { to, operation } = this.#pattern;
    const seen = this.#others.size === 0 ? "it received no call" : `it received ${[...this.#others].join(", ")}`;
    this.#context.inconclusive(`no call to ${to} matched "${operation}"; ${seen}`);
  }

  #add(call: Call): void {
    const { request } = call;
    const values =
      this.#by.length === 0
        ? [request.field?.("") ?? request.operation]
        : this.#by.map((name) => request.field?.(name));
    const missing = this.#by[values.indexOf(undefined)];
    if (missing !== undefined) {
      this.#withoutKey ??= `${formatCall(call)} at ${formatSeconds(call.sent.time)} has no ${missing}`;
      return;
    }
    const key = values.map((value) => JSON.stringify(value)).join(", ");
    const calls = this.#received.get(key) ?? [];
    calls.push(call);
    this.#received.set(key, calls);
    this.#keys.set(call, key);
    this.#context.judged();
    // A server may answer before the whole request has arrived.
    this.#judge(call);
  }

  #judge(call: Call): void {
    const key = this.#keys.get(call);
    const effect = findEffect(call);
    if (key === undefined || effect === undefined) return;
    const first = this.#received.get(key)?.find((one) => one !== call && findEffect(one) && !mayBeMerged(one, call));
    const earlier = first && findEffect(first);
    if (first === undefined || earlier === undefined) return;
    const what = this.#formatKey(key);
    const unheard = first.returned === undefined ? `; ${first.from} had not received the first answer` : "";
    this.#context.violated({
      ...effect,
      nodes: [...new Set([first.from, call.from, call.to])],
      message: `${formatCall(call)} took effect twice for ${what}, at ${formatSeconds(earlier.time)} and at ${formatSeconds(effect.time)}${unheard}`,
      expected: `one effect for ${what}`,
      observed: "two effects",
      related: [first.sent.record, earlier.record, call.sent.record],
    });
  }

  #findDoubt(): string | undefined {
    for (const [key, calls] of this.#received) {
      const isUnknown = ({ to, request, answered, commit }: Call): boolean =>
        request.isTentative === true
          ? answered?.outcome === "ok" && commit?.received !== undefined && isUnknown(commit)
          : answered === undefined && !this.#reporting.has(to);
      const [first, second] = calls.filter((call) => findEffect(call) !== undefined || isUnknown(call));
      if (first === undefined || second === undefined) continue;
      const silent = calls.find(isUnknown);
      const why =
        silent === undefined
          ? `both have one idempotency key, and only ${second.to} knows if it honoured that`
          : `${silent.to} never answered the one of ${formatSeconds(silent.sent.time)}`;
      return `${formatCall(second)} arrived twice for ${this.#formatKey(key)}, and may have taken effect twice: ${why}. Judge a line that the server prints, with { at-most-once: { line } }`;
    }
    return undefined;
  }

  #formatKey(key: string): string {
    return `${this.#by.length === 0 ? "the request" : this.#by.join(", ")} ${truncate(key)}`;
  }
}

function findEffect({ request, effect, answered, commit }: Call): CallEvent | undefined {
  if (request.isTentative === true) return answered?.outcome === "ok" ? commit && findEffect(commit) : undefined;
  const event = effect === undefined ? answered?.outcome === "ok" && answered : effect.hasHappened && effect;
  return event === false ? undefined : { time: event.time, record: event.record };
}

/** True if a server that reports no effects may have recognised one call as a repetition of the other. */
function mayBeMerged(a: Call, b: Call): boolean {
  const key = a.request.idempotencyKey;
  return key !== undefined && key === b.request.idempotencyKey && (a.effect === undefined || b.effect === undefined);
}
