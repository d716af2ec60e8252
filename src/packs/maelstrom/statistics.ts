// The figures that Maelstrom's exercises ask for: messages for each operation, and latencies.
//
// Maelstrom's clients have no latency, and ours do. So each time is taken at the node, when the request arrives or the answer leaves.
import { readFacts } from "../../lab/checkers/history/recorded-operations.ts";
import type { Chapter, Narrator } from "../../lab/pack/pack.ts";
import type { Plain } from "../../data/plain.ts";
import type { CompleteRecord, InvokeRecord, Micros, TraceRecord } from "../../trace/record.ts";
import type { RunResult, SummaryRow } from "../../results/result.ts";
import { formatCount } from "../../text/words.ts";
import { SERVICES } from "./names.ts";

/** The operation that a client has begun. */
interface Call {
  readonly invoke: InvokeRecord;
  arrivedAt?: Micros;
  answeredAt?: Micros;
}

/** An element of a set, from the answer to its add on. */
interface Element {
  readonly addedAt: Micros;
  lastMissedAt: Micros;
  isInLastRead: boolean;
}

export class Statistics implements Narrator {
  readonly triggers = ["sent", "delivered", "invoke", "complete"];
  readonly #clients: ReadonlySet<string>;
  readonly #calls = new Map<string, Call>();
  readonly #latencies: Micros[] = [];
  readonly #elements = new Map<Plain, Element>();
  readonly #sent = { all: 0, betweenServers: 0 };
  /** The counts at the end of the load. The wait for the final reads is as long as the faults make it. */
  #sentInLoad = { ...this.#sent };
  #operations = 0;

  constructor(nodes: RunResult["nodes"]) {
    const isService = (id: string): boolean => SERVICES.some((service) => service === id);
    this.#clients = new Set(nodes.flatMap(({ id, role }) => (role === "client" && !isService(id) ? id : [])));
  }

  on(record: TraceRecord): void {
    if (record.kind === "invoke") this.#calls.set(record.node, { invoke: record });
    else if (record.kind === "complete") this.#complete(record);
    else if (record.kind === "delivered") {
      const call = this.#calls.get(record.from);
      if (call !== undefined) call.arrivedAt ??= record.time;
    } else if (record.kind === "sent") {
      this.#sent.all++;
      if (!this.#clients.has(record.node) && !this.#clients.has(record.to)) this.#sent.betweenServers++;
      const call = this.#calls.get(record.to);
      if (call !== undefined) call.answeredAt = record.time;
    }
  }

  finish(): Chapter {
    if (this.#operations === 0) return {};
    const share = (count: number): string => (count / this.#operations).toFixed(1);
    const { all, betweenServers } = this.#sentInLoad;
    const stable = [...this.#elements.values()].filter(({ isInLastRead }) => isInLastRead);
    return {
      summary: [
        {
          name: "messages per operation",
          value: `${share(betweenServers)} between servers, ${share(all)} in all`,
          isGood: true,
        },
        ...describeLatencies("latency", this.#latencies),
        ...describeLatencies(
          "stable latency",
          stable.map(({ addedAt, lastMissedAt }) => lastMissedAt - addedAt),
        ),
      ],
    };
  }

  #complete(record: CompleteRecord): void {
    const call = this.#calls.get(record.node);
    if (call === undefined) return;
    this.#calls.delete(record.node);
    const { invoke, arrivedAt, answeredAt } = call;
    const { model, round, value = null } = readFacts(invoke);
    if (round === undefined) {
      this.#operations++;
      this.#sentInLoad = { ...this.#sent };
    }
    if (record.outcome !== "ok" || arrivedAt === undefined || answeredAt === undefined) return;
    if (round === undefined) this.#latencies.push(answeredAt - arrivedAt);
    if (model !== "set") return;
    if (invoke.name === "add")
      this.#elements.set(value, { addedAt: answeredAt, lastMissedAt: answeredAt, isInLastRead: false });
    else this.#noteRead(new Set(readFacts(record).value as readonly Plain[]), arrivedAt);
  }

  /** Jepsen's stable latency is the time from an add to the last read, at any node, that lacked the element. */
  #noteRead(present: ReadonlySet<Plain>, time: Micros): void {
    for (const [value, element] of this.#elements) {
      element.isInLastRead = present.has(value);
      if (!element.isInLastRead) element.lastMissedAt = Math.max(element.lastMissedAt, time);
    }
  }
}

function describeLatencies(name: string, latencies: readonly Micros[]): SummaryRow[] {
  if (latencies.length === 0) return [];
  const sorted = latencies.toSorted((a, b) => a - b);
  const at = (share: number): string =>
    `${formatCount(Math.round((sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))] as number) / 1_000))} ms`;
  return [{ name, value: `median ${at(0.5)}, 95th percentile ${at(0.95)}, maximum ${at(1)}`, isGood: true }];
}
