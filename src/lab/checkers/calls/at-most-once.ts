import type { Call, CallRequest } from "../../../trace/calls/call.ts";
import type { OnceRule } from "../../../trace/calls/once-rule.ts";
import { createCallMatcher, parseCallPattern, type CallPattern } from "../../../trace/calls/pattern.ts";
import { truncate } from "../../../trace/decoder.ts";
import type { PointRecord } from "../../../trace/record.ts";
import { formatSeconds } from "../../../trace/units.ts";
import type { Violation } from "../../../trace/verdict.ts";
import { defineChecker, type Checker, type CheckerContext, type CheckerFold } from "../checker.ts";
import { textOf } from "../views/fields.ts";
import { callsView, formatCall } from "./calls-view.ts";
import { Effects, type Attempt, type Effect } from "./effects.ts";

// eslint-disable-next-line no-control-regex -- Colour codes begin with ESC.
const COLOURS = /\u001b\[[\d;]*m/g;

/** Creates the checker of one `at-most-once` entry. */
export function createOnceChecker({ name, call, line = "", by, effectsMax = 1 }: OnceRule): Checker {
  const pattern = call === undefined ? undefined : parseCallPattern(call);
  const title =
    call === undefined
      ? `No line like /${line}/ is printed ${formatTimes(effectsMax + 1)}`
      : `${call} takes effect at most ${formatTimes(effectsMax)}${by.length === 0 ? "" : ` for each ${by.join(" and ")}`}`;
  return defineChecker(name, {
    title,
    rule: `${title}.`,
    triggers: pattern === undefined ? ["point:stdout", "point:stderr"] : [],
    isAsked: true,
    live: "safety",
    create: (context) =>
      pattern === undefined
        ? judgeLines(context, line, effectsMax)
        : new OnceCalls(context, pattern, { by, effectsMax }),
  });
}

function formatTimes(count: number): string {
  return ["once", "twice"][count - 1] ?? `${count} times`;
}

function formatAmount(count: number, noun: string): string {
  return count === 1 ? `one ${noun}` : `${count === 2 ? "two" : count} ${noun}s`;
}

function judgeLines(context: CheckerContext, source: string, linesMax: number): CheckerFold {
  const pattern = new RegExp(source);
  const seen = new Map<string, { readonly last: PointRecord; readonly count: number }>();
  return {
    on(record) {
      if (record.kind !== "point") return;
      const match = matchLine(pattern, record);
      if (match === null) return;
      const parts = match.groups ? Object.values(match.groups) : match.length > 1 ? match.slice(1) : [match[0]];
      const key = JSON.stringify(parts);
      const { last: first, count = 0 } = seen.get(key) ?? {};
      context.judged();
      seen.set(key, { last: record, count: count + 1 });
      if (first === undefined || count < linesMax) return;
      const { id, time, node } = record;
      context.violated({
        record: id,
        time,
        nodes: [...new Set([first.node, node])],
        message: `${node} printed "${truncate(match[0])}" at ${formatSeconds(time)}, as ${first.node} did at ${formatSeconds(first.time)}`,
        expected: `${formatAmount(linesMax, "line")} for ${truncate(parts.join(", "))}`,
        observed: formatAmount(linesMax + 1, "line"),
        related: [first.id],
      });
    },
    end() {
      if (seen.size === 0) context.inconclusive(`no printed line matched /${source}/`);
    },
  };
}

/** Matches a printed line without its colours. */
export function matchLine(pattern: RegExp, { fields }: PointRecord): RegExpExecArray | null {
  const text = textOf(fields["text"]).replace(COLOURS, "");
  return pattern.exec(readLogMessage(text) ?? text) ?? pattern.exec(text);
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

/** Decides at the end of the run, when all transactions have ended. Where only the server could know, a second call leaves it undecided. */
class OnceCalls implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #pattern: CallPattern;
  readonly #by: readonly string[];
  readonly #effectsMax: number;
  readonly #effects = new Effects();
  /** Requests that reached their servers, by key. */
  readonly #received = new Map<string, Attempt[]>();
  /** A few calls that the pattern did not match, for the message if none does. */
  readonly #others = new Set<string>();
  #withoutKey: string | undefined;

  constructor(
    context: CheckerContext,
    pattern: CallPattern,
    { by, effectsMax }: { readonly by: readonly string[]; readonly effectsMax: number },
  ) {
    this.#effectsMax = effectsMax;
    this.#context = context;
    this.#pattern = pattern;
    this.#by = by;
    const names = context.run.names ?? ((node: string) => [node]);
    const matches = createCallMatcher(pattern, names);
    const reachesServer = createCallMatcher({ ...pattern, from: "*", operation: "*" }, names);
    context.views.of(callsView).listen((call, phase) => {
      if (phase === "effect") this.#effects.onReported(call);
      if (phase === "answered") this.#effects.onAnswered(call);
      if (phase !== "received") return;
      const { from, to, request } = call;
      if (!reachesServer(from, to, "")) return;
      this.#effects.onReceived(call);
      const parts = request.parts ?? [request];
      const matching = parts.filter(({ operation }) => matches(from, to, operation));
      // A pattern may span several parts, and then means the first.
      if (matching.length === 0 && parts.length > 1 && matches(from, to, request.operation))
        matching.push(...parts.slice(0, 1));
      for (const part of matching) this.#add({ call, request: part });
      if (matching.length === 0 && this.#others.size < 6) this.#others.add(`${from} -> ${to} ${request.kind}`);
    });
  }

  on(): void {
    // The view delivers the calls.
  }

  end(): void {
    const repeated = [...this.#received].flatMap(([key, attempts]) =>
      attempts.length > this.#effectsMax
        ? { key, attempts: attempts.map((one) => ({ ...one, effect: this.#effects.find(one) })) }
        : [],
    );
    const violations = repeated.flatMap(({ key, attempts }) => this.#findViolation(key, attempts) ?? []);
    const [first] = violations.sort((a, b) => a.record - b.record);
    if (first !== undefined) return this.#context.violated(first);
    const doubts = repeated.flatMap(({ key, attempts }) => this.#findDoubt(key, attempts) ?? []);
    const doubt = this.#withoutKey ?? doubts[0];
    if (doubt !== undefined) this.#context.inconclusive(doubt);
    if (this.#received.size > 0) return;
    const { to, operation } = this.#pattern;
    const seen = this.#others.size === 0 ? "it received no call" : `it received ${[...this.#others].join(", ")}`;
    this.#context.inconclusive(`no call to ${to} matched "${operation}"; ${seen}`);
  }

  /** Each document or row of a batch has a key of its own. */
  #add(attempt: Attempt): void {
    const { request } = attempt;
    if (this.#by.length === 0) return this.#addItem(attempt, [request.field?.("") ?? request.operation]);
    const shared = this.#by.map((name) => request.field?.(name));
    const columns = this.#by.map((name) => request.listFields?.(name));
    const batch = columns.find((column) => column !== undefined);
    if (batch === undefined) return this.#addItem(attempt, shared);
    for (const item of batch.keys()) {
      const values = columns.map((column, i) => (column === undefined ? shared[i] : column[item]));
      this.#addItem({ ...attempt, item }, values);
    }
  }

  #addItem(attempt: Attempt, values: readonly (string | undefined)[]): void {
    const { call, request } = attempt;
    const missing = this.#by[values.indexOf(undefined)];
    if (missing !== undefined) {
      this.#withoutKey ??= `${formatCall({ ...call, request })} at ${formatSeconds(call.sent.time)} has no ${missing}`;
      return;
    }
    const key = values.map((value) => JSON.stringify(value)).join(", ");
    const attempts = this.#received.get(key) ?? [];
    attempts.push(attempt);
    this.#received.set(key, attempts);
    this.#context.judged();
  }

  #findViolation(key: string, attempts: readonly Judged[]): Violation | undefined {
    const done = attempts
      .flatMap(({ call, request, effect }) =>
        effect.type === "happened" ? { call, request, effect: effect.event } : [],
      )
      .sort((a, b) => a.effect.record - b.effect.record);
    let count = 1;
    for (const [i, { call, request, effect }] of done.entries()) {
      const first = done
        .slice(0, i)
        .find((one) => !mayBeMerged(one.call, call) && !mayRepeatValue(one, { call, request }));
      if (first === undefined || ++count <= this.#effectsMax) continue;
      const what = this.#formatKey(key);
      const { from, sent, returned } = first.call;
      const isHeard = first.call === call || (returned?.record ?? Infinity) < effect.record;
      return {
        record: effect.record,
        time: effect.time,
        nodes: [...new Set([from, call.from, call.to])],
        message: `${formatCall({ ...call, request })} took effect ${formatTimes(count)} for ${what}, ${count > 2 ? "first " : ""}at ${formatSeconds(first.effect.time)} and ${count > 2 ? "last " : ""}at ${formatSeconds(effect.time)}${isHeard ? "" : `; ${from} had not received the first answer`}`,
        expected: `${formatAmount(this.#effectsMax, "effect")} for ${what}`,
        observed: formatAmount(count, "effect"),
        related: [sent.record, first.effect.record, call.sent.record],
      };
    }
    return undefined;
  }

  #findDoubt(key: string, attempts: readonly Judged[]): string | undefined {
    const { 0: first, [this.#effectsMax]: second } = attempts.filter(({ effect }) => effect.type !== "none");
    const times = formatTimes(this.#effectsMax + 1);
    if (first === undefined || second === undefined) return undefined;
    const { call, request } = second;
    const ofRepetition = mayRepeatValue(first, second)
      ? "the second sets the same values again, which changes nothing unless they were changed in between"
      : `both have one idempotency key, and only ${call.to} knows if it honoured that`;
    const [why = ofRepetition] = attempts.flatMap(({ effect }) => (effect.type === "unknown" ? effect.reason : []));
    const advice =
      call.decoder.isForServices === true
        ? "Check a line that the server prints, with { at-most-once: { line } }"
        : "Check the stored data under finally";
    return `${formatCall({ ...call, request })} arrived ${times} for ${this.#formatKey(key)}, and may have taken effect ${times}: ${why}. ${advice}`;
  }

  #formatKey(key: string): string {
    return `${this.#by.length === 0 ? "the request" : this.#by.join(", ")} ${truncate(key)}`;
  }
}

type Judged = Attempt & { readonly effect: Effect };

/** True if a server that reports no effects may have recognised one call as a repetition of the other. */
function mayBeMerged(a: Call, b: Call): boolean {
  const key = a.request.idempotencyKey;
  return (
    a !== b &&
    key !== undefined &&
    key === b.request.idempotencyKey &&
    (a.effect === undefined || b.effect === undefined)
  );
}

/** True if two equal calls only set fixed values in a store, and no answer shows that the second one changed them. */
function mayRepeatValue(first: Attempt, { call, request }: Attempt): boolean {
  if (call.decoder.isForServices === true || call.effect !== undefined || request.changes !== undefined) return false;
  const isComputed = request.accesses?.some(({ sets = {} }) => Object.values(sets).includes(null)) === true;
  const write = (one: CallRequest): string => one.field?.("") ?? one.operation;
  return request.assigns !== undefined && !isComputed && write(first.request) === write(request);
}
