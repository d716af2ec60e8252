// Story lines and figures of the clients, stubs and balancers of a run.
import type { Chapter, Narrator } from "../../lab/pack/pack.ts";
import type { Line, StoryLog } from "../../lab/pack/story-log.ts";
import type { CompleteRecord, Micros, PointRecord, StateRecord, TraceRecord } from "../../trace/record.ts";
import type { RunResult, SummaryRow } from "../../results/result.ts";
import { formatSeconds } from "../../text/units.ts";
import { formatCount } from "../../text/words.ts";

/** The value with which a client completes an operation. */
interface Attempt {
  readonly request: string;
  readonly latencyMs: number;
  readonly status?: number;
  readonly error?: string;
}

interface StepFigures {
  readonly answers: Map<string, number>;
  readonly latencies: Map<number, number>;
  total: number;
  failed: number;
  lastFailedAt: Micros;
}

export class HttpStory implements Narrator {
  readonly triggers = ["complete", "state:request", "state:backend>*", "point:call.effect", "point:balancer.error"];
  readonly #log: StoryLog;
  readonly #programs: ReadonlyMap<string, string>;
  readonly #steps = new Map<string, StepFigures>();
  readonly #effects = new Map<string, number>();
  /** By step: the lines about its first failures. */
  readonly #failures = new Map<string, Line[]>();
  readonly #everUp = new Set<string>();

  constructor(log: StoryLog, nodes: RunResult["nodes"]) {
    this.#log = log;
    this.#programs = new Map(nodes.map(({ id, program }) => [id, program]));
  }

  on(record: TraceRecord): void {
    if (record.kind !== "complete" && record.kind !== "state" && record.kind !== "point") return;
    const program = this.#programs.get(record.node);
    if (record.kind === "complete") {
      if (program === "http-client") this.#count(record.value as unknown as Attempt, record);
    } else if (record.kind === "point") {
      if (program === "http-stub" || program === "load-balancer") this.#onPoint(record);
    } else if (program === "load-balancer") this.#onBackend(record);
    else if (program === "http-client" && record.value === "failed") {
      const { step, reason } = record.fields;
      const text = `${record.node} fails at ${String(step)}: ${String(reason).replace(/^the last request/, "it")}`;
      const told = this.#failures.get(String(step)) ?? [];
      if (told.some((line) => line.text === text) || !this.#log.room(`failed ${String(step)}`)) return;
      this.#failures.set(String(step), [...told, this.#log.add(record, text, { weight: 2 })]);
    }
  }

  finish(): Chapter {
    // A client records only the first of several failures in a row, so the count comes from its operations.
    for (const [step, [first]] of this.#failures) {
      const { failed = 0, lastFailedAt = 0 } = this.#steps.get(step) ?? {};
      if (first !== undefined && failed > 1)
        first.text += `. That request fails ${formatCount(failed)} times in all, until ${formatSeconds(lastFailedAt)}.`;
    }
    const effects = [...this.#effects].map(([name, n]) => ({ name, value: `${n} took effect`, isGood: true }));
    return { summary: [...[...this.#steps].map(([name, figures]) => formatStep(name, figures)), ...effects] };
  }

  #count({ request, latencyMs, status, error = "" }: Attempt, { outcome, time }: CompleteRecord): void {
    let figures = this.#steps.get(request);
    if (figures === undefined)
      this.#steps.set(
        request,
        (figures = { answers: new Map(), latencies: new Map(), total: 0, failed: 0, lastFailedAt: 0 }),
      );
    increment(figures.answers, status === undefined ? error : `${status}`);
    increment(figures.latencies, latencyMs);
    figures.total++;
    if (outcome === "ok") return;
    figures.failed++;
    figures.lastFailedAt = time;
  }

  #onPoint(record: PointRecord): void {
    const { node, name, fields } = record;
    if (name === "call.effect") increment(this.#effects, `${node} ${String(fields["route"])}`);
    else if (name === "balancer.error") {
      const text = `${node} answers ${String(fields["status"])} (${String(fields["reason"])}).`;
      this.#log.addFew(`error ${node}`, record, text, { weight: 2 });
    }
  }

  #onBackend(record: StateRecord): void {
    const { node, key, value, fields } = record;
    const server = key.slice("backend>".length);
    const isKnown = this.#everUp.has(`${node} ${server}`);
    if (value === "up") this.#everUp.add(`${node} ${server}`);
    if (!isKnown) return;
    const text =
      value === "up"
        ? `${node} sends requests to ${server} again.`
        : `${node} stops sending requests to ${server} (${String(fields["problem"])}).`;
    this.#log.add(record, text, { weight: 1 });
  }
}

function increment<Key>(counts: Map<Key, number>, key: Key): void {
  counts.set(key, (counts.get(key) ?? 0) + 1);
}

function formatStep(name: string, { answers, latencies, total, failed }: StepFigures): SummaryRow {
  const sorted = [...latencies].sort(([a], [b]) => a - b);
  const percentile = (share: number): number => {
    let seen = 0;
    return sorted.find(([, n]) => (seen += n) >= total * share)?.[0] ?? 0;
  };
  const counts = [...answers].sort(([, a], [, b]) => b - a).map(([answer, n]) => `${n} × ${answer}`);
  return {
    name,
    value: `${counts.join(", ")}; median ${percentile(0.5)} ms, p99 ${percentile(0.99)} ms`,
    isGood: failed === 0,
  };
}
