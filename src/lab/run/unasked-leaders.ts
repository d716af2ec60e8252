// A deposed leader shows its stale data only to a client that asks it. With few clients, all may have moved on to its successor.
import type { InvokeRecord, Micros, RecordId, TraceRecord } from "../../trace/record.ts";
import { formatSeconds } from "../../text/units.ts";
import { findWorkload } from "../pack/lookups.ts";
import { readFacts } from "../checkers/history/recorded-operations.ts";
import type { Scenario } from "../scenario/model.ts";
import { addWarnings, type RunFindings, type RunHooks, type Steering } from "./extension.ts";

/** A shorter time may pass between two operations of a client that stays. */
const UNASKED_MIN: Micros = 2_500_000;

/** With two clients for each member, one of them always stays. */
export function watchUnaskedLeaders(scenario: Scenario): RunHooks {
  const { memberIds } = scenario.nodeList;
  const registers = scenario.workload.filter(
    ({ run, kind }) => run === undefined && findWorkload(scenario, kind).history === "register",
  );
  const clients = registers.reduce((sum, spec) => sum + spec.clients, 0);
  const areFew = clients > 0 && clients < 2 * memberIds.length && memberIds.length > 1;
  return areFew && scenario.faults.length > 0 ? new UnaskedLeaders() : {};
}

/** A time in which others answered writes without a node that had answered some before. */
interface Absence {
  readonly node: string;
  readonly successor: string;
  readonly from: Micros;
  to: Micros;
  isAsked: boolean;
}

class UnaskedLeaders implements RunHooks {
  readonly #open = new Map<RecordId, InvokeRecord>();
  readonly #writers = new Set<string>();
  readonly #current = new Map<string, Absence>();
  readonly #all = new Set<Absence>();

  connect({ cluster }: Steering): void {
    const isDeposed = (node: string, successor: string, client: string): boolean => {
      const reaches = (from: string, to: string): boolean => cluster.network.isUp(from, to);
      const isCut = !reaches(node, successor) || !reaches(successor, node);
      return isCut && reaches(client, node) && cluster.board.get(node, "process")?.value === "up";
    };
    cluster.trace.listen({ triggers: ["invoke", "complete"], on: (record) => this.#on(record, isDeposed) });
  }

  #on(record: TraceRecord, isDeposed: (node: string, successor: string, client: string) => boolean): void {
    if (record.kind === "invoke") this.#open.set(record.id, record);
    if (record.kind !== "complete") return;
    const invoke = this.#open.get(record.invoke);
    this.#open.delete(record.invoke);
    const node = invoke && (readFacts(invoke).node ?? readFacts(record).node);
    if (invoke === undefined || node === undefined) return;
    const own = this.#current.get(node);
    if (own !== undefined && invoke.name === "read" && invoke.time >= own.from) own.isAsked = true;
    if (invoke.name !== "write" || record.outcome !== "ok") return;
    this.#writers.add(node);
    for (const other of this.#writers) {
      if (other === node) continue;
      const { time } = record;
      if (!isDeposed(other, node, record.node)) {
        if (this.#current.get(other)?.successor === node) this.#current.delete(other);
        continue;
      }
      const start = (): Absence => ({ node: other, successor: node, from: time, to: time, isAsked: false });
      const absence = this.#current.getOrInsertComputed(other, start);
      absence.to = time;
      this.#all.add(absence);
    }
  }

  review(findings: RunFindings): RunFindings {
    const unasked = [...this.#all].find(({ from, to, isAsked }) => !isAsked && to - from >= UNASKED_MIN);
    if (unasked === undefined || findings.verdicts.some(({ violation }) => violation !== undefined)) return findings;
    const { node, successor, from, to } = unasked;
    const text = `No client read from ${node} while it was cut off and ${successor} answered writes, from ${formatSeconds(from)} to ${formatSeconds(to)}. Stale reads there would have gone unnoticed. With two clients for each node, one stays at each.`;
    return addWarnings(findings, [{ kind: "coverage", text, nodes: [node] }]);
  }
}
