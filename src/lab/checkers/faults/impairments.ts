// When the world was broken, and for whom. The metrics of components count from the start or the end of these spans.
import type { TraceListener } from "../../../trace/listeners.ts";
import type { Micros, StateRecord, TraceRecord } from "../../../trace/record.ts";
import type { RunFacts } from "../facts.ts";
import { textOf } from "../views/fields.ts";
import { defineView } from "../views/views.ts";

/** `link`: a link of the node is cut. `process`: it is down or paused. `fault`: any other fault, which has no node. */
export interface Impairment {
  readonly kind: "link" | "process" | "clock" | "fault";
  readonly node: string;
  readonly from: Micros;
  /** `Infinity` while it lasts. */
  to: Micros;
}

const LINK = "link>";

/** The states of links and processes are more exact than their faults: a flapping link is one fault, and many cuts. */
export class Impairments implements TraceListener {
  readonly triggers = ["fault", "state:process", `state:${LINK}*`];
  /** In the order of their starts. */
  readonly #all: Impairment[] = [];
  readonly #faults = new Map<string, Impairment>();
  readonly #processes = new Map<string, Impairment>();
  /** For each node: its links that are cut, and the spans that end when none is left. */
  readonly #cuts = new Map<string, { readonly links: Set<string>; spans: Impairment[] }>();
  readonly #run: Pick<RunFacts, "faults">;

  constructor(run: Pick<RunFacts, "faults">) {
    this.#run = run;
  }

  get all(): readonly Impairment[] {
    return this.#all;
  }

  /** True while any of them lasts. */
  get isActive(): boolean {
    return this.#faults.size + this.#processes.size > 0 || [...this.#cuts.values()].some(({ links }) => links.size > 0);
  }

  /**
   * When the trouble began that took a lease from its holder: the first impairment of that node, or else the last one of any.
   * `undefined` if none began in this time.
   *
   * @param renewedAt  The last moment at which the holder is known to have been well.
   */
  findOnset(holder: string, renewedAt: Micros, now: Micros): Micros | undefined {
    let own: Micros | undefined;
    let last: Micros | undefined;
    for (let i = this.#countBegunBy(now) - 1; i >= 0; i--) {
      const { node, from, to } = this.#all[i] as Impairment;
      if (from < renewedAt) break;
      last ??= from;
      // It has survived an impairment that ended before the next one began.
      if (node === holder && (own === undefined || to >= own)) own = from;
    }
    return own ?? last;
  }

  on(record: TraceRecord): void {
    if (record.kind === "state" && record.origin === "world") {
      if (record.key === "process") this.#onProcess(record);
      else this.#onLink(record);
    } else if (record.kind === "fault" && record.phase === "start") {
      const family = this.#run.faults.find(({ id }) => id === record.fault)?.family;
      if (family !== "processes")
        this.#faults.set(record.fault, this.#begin(family === "clocks" ? "clock" : "fault", "", record.time));
    } else if (record.kind === "fault" && record.phase === "stop") end(this.#faults, record.fault, record.time);
  }

  #onProcess({ node, value, time }: StateRecord): void {
    if (value !== "down" && value !== "paused") end(this.#processes, node, time);
    else if (!this.#processes.has(node)) this.#processes.set(node, this.#begin("process", node, time));
  }

  #onLink({ node: sender, key, value, time, fields }: StateRecord): void {
    end(this.#faults, textOf(fields["fault"]), time);
    const link = `${sender} ${key}`;
    for (const node of [sender, key.slice(LINK.length)]) {
      const cuts = this.#cuts.getOrInsertComputed(node, () => ({ links: new Set<string>(), spans: [] }));
      if (value === "cut") {
        cuts.links.add(link);
        if (cuts.spans.at(-1)?.from !== time) cuts.spans.push(this.#begin("link", node, time));
      } else if (cuts.links.delete(link) && cuts.links.size === 0) {
        for (const span of cuts.spans) span.to = time;
        cuts.spans = [];
      }
    }
  }

  #begin(kind: Impairment["kind"], node: string, from: Micros): Impairment {
    const span = { kind, node, from, to: Infinity };
    this.#all.push(span);
    return span;
  }

  #countBegunBy(time: Micros): number {
    let low = 0;
    let high = this.#all.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#all[middle] as Impairment).from <= time) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function end(open: Map<string, Impairment>, key: string, time: Micros): void {
  const span = open.get(key);
  if (span !== undefined) span.to = time;
  open.delete(key);
}

export const impairmentsView = defineView(({ run }) => new Impairments(run));
