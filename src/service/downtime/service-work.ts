// Translates the calls, messages, processes and faults of a run for the work log.
import type { StartedFault } from "../../lab/checkers/faults/fault-log.ts";
import { isErrorAnswer, type Call } from "../../trace/calls/call.ts";
import type { Micros, TraceRecord } from "../../trace/record.ts";
import { WorkLog, type Block, type Ends, type KindHistory, type WorkAttempt, type WorkRhythm } from "./work-log.ts";

const NO_ANSWER = "no answer";

export class ServiceWork {
  static readonly triggers = ["sent:tcp.connect", "delivered:tcp.accept", "delivered:tcp.reset"];
  readonly #log = new WorkLog();
  readonly #findCluster: (node: string) => string;
  /** Those that still last, by the node that does not run, or by the fault that breaks links. */
  readonly #blocks = new Map<string | StartedFault, Block>();

  constructor(findCluster: (node: string) => string) {
    this.#findCluster = findCluster;
  }

  on(record: TraceRecord): void {
    const { node, time } = record;
    if (record.kind === "sent") this.#log.beginConnection({ caller: node, server: record.to }, time);
    else if (record.kind === "delivered")
      this.#log.endConnection(
        { caller: node, server: record.from },
        { time, isAccepted: record.type === "tcp.accept" },
      );
    else if (record.kind !== "state") return;
    else if (record.value !== "down" && record.value !== "paused") this.#endBlock(node);
    else if (!this.#blocks.has(node)) {
      const cluster = this.#findCluster(node);
      const isBetween = ({ caller, server }: Ends): boolean =>
        caller === node || server === node || (caller === cluster && server === cluster);
      this.#blocks.set(node, { since: time, isBetween, node });
    }
  }

  /** Call it at the first effect of a fault, and at its end. */
  onFault(fault: StartedFault): void {
    this.#log.onFault();
    if (fault.to < Infinity) return this.#endBlock(fault);
    if (!fault.isOfNetwork || !fault.isDestructive) return;
    const clusters = new Set(fault.groups.flat().map(this.#findCluster));
    const isBetween = ({ caller, server }: Ends): boolean =>
      caller === server ? clusters.has(caller) : fault.isOnLink(caller, server);
    this.#blocks.set(fault, { since: fault.from, isBetween });
  }

  /** @param name  That of its kind of work. */
  begin(name: string, { from, to, sent, request, decoder }: Call): WorkAttempt {
    const attempt = { route: this.#log.findRoute(name, { caller: from, server: to }), begunAt: sent.time };
    // A blocking call does not hang.
    if (request.mayWait !== true) this.#log.begin(attempt, { connectsOnDemand: decoder.isForServices === true });
    return attempt;
  }

  end(begun: WorkAttempt, call: Call, { hasSucceeded }: { readonly hasSucceeded: boolean }): void {
    const { request, sent, answered, returned, lost } = call;
    const { time } = returned ?? lost ?? sent;
    const attempt = request.mayWait === true ? this.#beginNow(begun, time) : begun;
    if (hasSucceeded) this.#log.succeed(attempt, time);
    else if (lost !== undefined || answered === undefined) this.#log.fail(attempt, NO_ANSWER, time);
    else if (!isErrorAnswer(answered) || answered.isConflict === true) this.#log.decline(attempt, time);
    else this.#log.fail(attempt, answered.kind ?? answered.outcome, time);
  }

  addMessage(name: string, { caller, server }: Ends, time: Micros): void {
    // The peers of a cluster send fewer messages while one of them is down, and that is no outage.
    const cluster = this.#findCluster(caller);
    const ends = cluster === this.#findCluster(server) ? { caller: cluster, server: cluster } : { caller, server };
    this.#log.succeed({ route: this.#log.findRoute(name, ends), begunAt: time }, time);
  }

  readRhythm(name: string): WorkRhythm {
    return this.#log.readRhythm(name);
  }

  read(now: Micros): Map<string, KindHistory> {
    return this.#log.read(now, [...this.#blocks.values()]);
  }

  #beginNow({ route }: WorkAttempt, time: Micros): WorkAttempt {
    const attempt = { route, begunAt: time };
    this.#log.begin(attempt, { connectsOnDemand: false });
    return attempt;
  }

  #endBlock(cause: string | StartedFault): void {
    const block = this.#blocks.get(cause);
    if (block !== undefined) this.#log.endBlock(block);
    this.#blocks.delete(cause);
  }
}
