// A rule that hands the history of one kind of workload to a checker, at the end of the run.
import type { HistoryVerdict } from "../../../history/anomaly.ts";
import { defineChecker, type Checker, type CheckerContext } from "../../../lab/checkers/checker.ts";
import type { RunFacts } from "../../../lab/checkers/facts.ts";
import { violationOf } from "../../../lab/checkers/history/anomaly-violation.ts";
import {
  historyView,
  type RecordedOperation,
  type RecordedOperations,
} from "../../../lab/checkers/history/recorded-operations.ts";
import { defineView } from "../../../lab/checkers/views/views.ts";
import type { TraceListener } from "../../../trace/listeners.ts";
import type { TraceRecord } from "../../../trace/record.ts";
import { plural, shortSeconds } from "../../../text/words.ts";
import type { FinalReadsEnd } from "../client/final-reads.ts";
import type { Fields } from "../fields.ts";
import { POINTS, programOf } from "../points.ts";

/** The histories of a run, and the ends of their workloads. */
class Histories implements TraceListener {
  readonly triggers = [`point:${POINTS.finalReads}`, `point:${POINTS.invalid}`, "state:membership"];
  readonly spares = new Set<string>();
  readonly finalReads = new Map<string, FinalReadsEnd>();
  /** Kinds whose client did not work. */
  readonly #invalid = new Set<string>();
  readonly #operations: RecordedOperations;

  constructor(operations: RecordedOperations) {
    this.#operations = operations;
  }

  on(record: TraceRecord): void {
    if (record.kind === "state" && record.value === "spare") this.spares.add(record.node);
    else if (record.kind === "state") this.spares.delete(record.node);
    if (record.kind !== "point") return;
    const model = String(record.fields["model"]);
    if (record.name === POINTS.invalid) this.#invalid.add(model);
    else this.finalReads.set(model, record.fields as unknown as FinalReadsEnd);
  }

  /** If not, `enough-operations` gives the reason. */
  hasWorked(model: string): boolean {
    return !this.#invalid.has(model) && this.#operations.list(model).some(({ outcome }) => outcome === "ok");
  }

  /** Reads that the end of the run cut short are not final, because the nodes may not have caught up yet. */
  list(model: string): RecordedOperation[] {
    const operations = this.#operations.list(model);
    if (this.finalReads.get(model)?.isSettled === true) return operations;
    return operations.map(({ isFinal: _, ...operation }) => operation);
  }
}

const HISTORIES = defineView((views) => new Histories(views.of(historyView)));

const NEED_FINAL_READS: readonly string[] = ["lost-write", "resurrected"];

export interface Judged {
  readonly model: string;
  readonly history: readonly RecordedOperation[];
  /** The workload's own keys in the scenario. */
  readonly fields: Fields;
  readonly finalReads: FinalReadsEnd | undefined;
  /** The nodes that have never joined their group, or have left it. */
  readonly spares: ReadonlySet<string>;
  readonly context: CheckerContext;
}

export interface HistoryRule {
  readonly title: string;
  readonly headline: string;
  readonly rule: string;
  readonly details?: readonly string[];
  /** The kinds of workload that it judges. */
  readonly models: readonly string[];
  /** Default `safety`. */
  readonly live?: Checker["live"];
  /** True if it cannot hold without final reads. */
  readonly needsFinalReads?: boolean;
  /** True if any read can show that a write is lost, and not only a final one. */
  forbidsStaleReads?(fields: Fields): boolean;
  /** @returns `undefined` if the history has nothing for this rule. */
  check(judged: Judged): HistoryVerdict | undefined;
}

export function defineHistoryRule(name: string, definition: HistoryRule): Checker {
  const { title, headline, rule, details = [], models } = definition;
  const listModels = (run: RunFacts): string[] => models.filter((model) => findFields(run, model) !== undefined);
  return defineChecker(name, {
    title,
    headline,
    rule,
    details,
    needs: models.map((model) => `point:${POINTS.begins(model)}`),
    triggers: [],
    live: definition.live ?? "safety",
    premises: (run) => (listModels(run).length > 0 ? undefined : `no workload has the kind ${models.join(" or ")}`),
    create(context) {
      const histories = context.views.of(HISTORIES);
      const { spares } = histories;
      const judge = (model: string): string | undefined => {
        const finalReads = histories.finalReads.get(model);
        const fields = findFields(context.run, model) as Fields;
        const result = definition.check({ model, history: histories.list(model), fields, finalReads, spares, context });
        if (result === undefined) return undefined;
        context.judged(result.judged);
        const lack = definition.needsFinalReads === true ? describeLack(finalReads, histories.list(model)) : undefined;
        // Without final reads, a checker takes the last read for the end, although that one may just be stale.
        const isSure = lack === undefined || definition.forbidsStaleReads?.(fields) === true;
        for (const anomaly of result.anomalies)
          if (isSure || !NEED_FINAL_READS.includes(anomaly.kind)) context.violated(violationOf(anomaly));
        return lack ?? (result.verdict === "inconclusive" ? result.reason : undefined);
      };
      const seemsBroken = (model: string): boolean => {
        const fields = findFields(context.run, model) as Fields;
        const history = histories.list(model);
        const silent = {
          ...context,
          judged: ignore,
          leftOpen: ignore,
          note: ignore,
          warn: ignore,
          unchecked: ignore,
          inconclusive: ignore,
        };
        const result = definition.check({ model, history, fields, finalReads: undefined, spares, context: silent });
        const isSure = definition.needsFinalReads !== true || definition.forbidsStaleReads?.(fields) === true;
        return result?.anomalies.some(({ kind }) => isSure || !NEED_FINAL_READS.includes(kind)) === true;
      };
      return {
        on: () => undefined,
        isBrokenSoFar: () => listModels(context.run).some((model) => histories.hasWorked(model) && seemsBroken(model)),
        end() {
          const working = listModels(context.run).filter((model) => histories.hasWorked(model));
          if (working.length === 0) context.notApplicable("the client did not work");
          const doubt = working.map(judge).find((reason) => reason !== undefined);
          if (doubt !== undefined) context.inconclusive(doubt);
        },
      };
    },
  });
}

/** True if an element that a read has returned must stay. Before the system has settled, it may only be missing for now. */
export function demandsDurableReads({ fields, finalReads }: Judged): boolean {
  return fields.durableReads ?? finalReads?.isSettled === true;
}

function ignore(): void {
  // Only the end of the run counts for the verdict.
}

function findFields(run: RunFacts, model: string): Fields | undefined {
  const client = run.nodes.find(({ role, program }) => role === "client" && program === programOf(model));
  return (client?.config as { readonly fields?: Fields } | undefined)?.fields;
}

/** The writes that no read can confirm, and the error of the last read. */
function describeUnreadable(history: readonly RecordedOperation[]): string {
  const isRead = ({ f }: RecordedOperation): boolean => f === "read" || f === "dequeue";
  const count = history.filter((operation) => operation.outcome === "ok" && !isRead(operation)).length;
  const error = history.findLast(isRead)?.error;
  if (count === 0) return "";
  return `, so ${plural(count, "acknowledged write")} cannot be checked${error === undefined ? "" : `; the clients get "${error}"`}`;
}

function describeLack(
  finalReads: FinalReadsEnd | undefined,
  history: readonly RecordedOperation[],
): string | undefined {
  const advice = "remove duration, and the run waits for them";
  if (finalReads === undefined) return `the run ended before the final reads; ${advice}`;
  const took = shortSeconds(Math.round(finalReads.tookMs / 100) * 100_000);
  if (finalReads.answered === 0)
    return `no node answered the final reads within ${took} after the faults${describeUnreadable(history)}`;
  return finalReads.isSettled ? undefined : `the run ended ${took} into the final reads, before they agreed; ${advice}`;
}
