import type { OnceRule } from "../../trace/calls/once-rule.ts";
import { truncate } from "../../trace/decoder.ts";
import type { PointRecord } from "../../trace/record.ts";
import { formatSeconds } from "../../text/units.ts";
import { defineChecker, type Checker, type CheckerContext, type CheckerFold } from "../../lab/checkers/checker.ts";
import { textOf } from "../../lab/checkers/views/fields.ts";
import { countRepeated, declaredCounts } from "../units/counts.ts";
import { attemptLog, type Selection } from "./attempts.ts";
import { formatCall } from "../../lab/checkers/views/calls-view.ts";
import type { Attempt, Effects } from "./effects.ts";
import { describeRepetition, formatAmount, formatKey, formatTimes } from "./repetition-words.ts";
import { groupByKey, listRepetitions, mayRepeatValue } from "./repetitions.ts";

// eslint-disable-next-line no-control-regex -- Colour codes begin with ESC.
const COLOURS = /\u001b\[[\d;]*m/g;

/** Creates the checker of one `at-most-once` entry. */
export function createOnceChecker({ name, call, line = "", by, effectsMax = 1 }: OnceRule): Checker {
  const title =
    call === undefined
      ? `No line like /${line}/ is printed ${formatTimes(effectsMax + 1)}`
      : `${call} takes effect at most ${formatTimes(effectsMax)}${by.length === 0 ? "" : ` for each ${by.join(" and ")}`}`;
  return defineChecker(name, {
    title,
    rule: `${title}.`,
    triggers: call === undefined ? ["point:stdout", "point:stderr"] : [],
    isAsked: true,
    live: "safety",
    create: (context) =>
      call === undefined ? judgeLines(context, line, effectsMax) : new OnceCalls(context, { call, by, effectsMax }),
  });
}

function judgeLines(context: CheckerContext, source: string, linesMax: number): CheckerFold {
  const pattern = new RegExp(source);
  const seen = new Map<string, { readonly last: PointRecord; readonly count: number }>();
  context.views.of(declaredCounts).add("repeated", () => {
    const ids = [...seen].flatMap(([key, { count }]) => (count > linesMax ? key : []));
    const work = `a line like /${truncate(source)}/`;
    const text = `${work} was printed too often for ${ids.length} of ${seen.size} keys`;
    // The rule gets no more lines after its violation.
    return () => (seen.size === 0 ? undefined : { metric: "repeated", work, ids, text, isOpen: ids.length > 0 });
  });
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
  readonly #by: readonly string[];
  readonly #effectsMax: number;
  readonly #effects: Effects;
  readonly #selection: Selection;

  constructor(
    context: CheckerContext,
    { call, by, effectsMax }: { readonly call: string; readonly by: readonly string[]; readonly effectsMax: number },
  ) {
    const log = context.views.of(attemptLog);
    const { effects } = log;
    this.#effectsMax = effectsMax;
    this.#context = context;
    this.#by = by;
    this.#effects = effects;
    this.#selection = log.select(call);
    context.views.of(declaredCounts).add("repeated", () => {
      const keyed = groupByKey(this.#selection.attempts, by);
      const repetitions = listRepetitions(keyed, { effects, effectsMax });
      const count = countRepeated({ call, by, effectsMax }, { repetitions, total: keyed.byKey.size });
      return () => (keyed.byKey.size === 0 ? undefined : count);
    });
  }

  on(): void {
    // The view delivers the calls.
  }

  end(): void {
    const context = this.#context;
    const keyed = groupByKey(this.#selection.attempts, this.#by);
    const { byKey, withoutKey } = keyed;
    for (const { length } of byKey.values()) context.judged(length);
    const [first] = listRepetitions(keyed, { effects: this.#effects, effectsMax: this.#effectsMax });
    if (first !== undefined)
      return context.violated(describeRepetition(first, { by: this.#by, effectsMax: this.#effectsMax }));
    if (withoutKey !== undefined) {
      const { call, request, missing } = withoutKey;
      return context.inconclusive(
        `${formatCall({ ...call, request })} at ${formatSeconds(call.sent.time)} has no ${missing}`,
      );
    }
    const [doubt] = [...byKey].flatMap(([key, attempts]) => this.#findDoubt(key, attempts) ?? []);
    if (doubt !== undefined) context.inconclusive(doubt);
    if (byKey.size === 0) context.inconclusive(this.#selection.describeMiss());
  }

  #findDoubt(key: string, all: readonly Attempt[]): string | undefined {
    if (all.length <= this.#effectsMax) return undefined;
    const attempts = all.map((attempt) => ({ ...attempt, effect: this.#effects.find(attempt) }));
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
    return `${formatCall({ ...call, request })} arrived ${times} for ${formatKey(key, this.#by)}, and may have taken effect ${times}: ${why}. ${advice}`;
  }
}
