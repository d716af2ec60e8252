import type { PointRecord, RecordId, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { defineClusterRule, type ClusterContext, DATABASE } from "../../group/rule.ts";

const VERDICTS = new Set(["pass", "ENOTPRIMARY", "ESPLITBRAIN"]);

/**
 * Compares the guard's decision on each write with the state of the node's coordinator and with the store. The store
 * of a guarded node must accept each permitted write once, and no other.
 */
export const writeGate = defineClusterRule("write-gate", {
  invariant: "I37",
  unexercised: "no node has a guard",
  title: "Refused writes have no effect",
  headline: "A guard mishandled a refused write",
  rule: "A write that a guard refuses never reaches the store.",
  details: ["A split-brain is reported before a missing primary."],
  needs: ["point:guard.*", ...DATABASE],
  live: "safety",
  triggers: ["state:process", "state:coordinator", "point:guard.write", "point:store.accept"],
  create: (context) => new WriteGateFold(context),
});

/** Facts about one guarded node. */
interface Guarded {
  /** The write that was let through last and has not reached the store; `""` for none. */
  admitted: string;
  /** Record of the guard's last verdict. */
  verdict: RecordId;
}

class WriteGateFold implements CheckerFold {
  readonly #context: ClusterContext;
  /** Last state of each node's coordinator. */
  readonly #coordinators = new Map<string, string>();
  readonly #guarded = new Map<string, Guarded>();

  constructor(context: ClusterContext) {
    this.#context = context;
  }

  on(record: TraceRecord): void {
    if (record.kind === "state") {
      if (record.key === "coordinator") this.#coordinators.set(record.node, record.value);
      else if (record.value === "down") this.#forget(record.node);
    } else if (record.kind === "point") {
      if (record.name === "guard.write") this.#onVerdict(record);
      else this.#onAccept(record);
    }
  }

  /** A new life of the process has a guard once it says so. */
  #forget(node: string): void {
    this.#coordinators.delete(node);
    this.#guarded.delete(node);
  }

  #onVerdict(record: PointRecord): void {
    const verdict = textOf(record.fields["verdict"]);
    const coordinator = this.#coordinators.get(record.node) ?? "healthy";
    this.#guarded.set(record.node, { admitted: verdict === "pass" ? nameOf(record) : "", verdict: record.id });
    this.#context.judged();
    if (!VERDICTS.has(verdict))
      this.#violated(record, {
        what: `answered a write with ${verdict}`,
        expected: "pass, ESPLITBRAIN or ENOTPRIMARY",
        observed: verdict,
      });
    else if (coordinator !== "healthy" && verdict !== "ESPLITBRAIN")
      this.#violated(record, {
        what: `${verdict === "pass" ? "let a write pass" : "refused a write with ENOTPRIMARY"} while its coordinator is ${coordinator}`,
        expected: "ESPLITBRAIN",
        observed: verdict,
      });
  }

  #onAccept(record: PointRecord): void {
    const guarded = this.#guarded.get(record.node);
    if (guarded === undefined) return;
    const write = nameOf(record);
    this.#context.judged();
    if (guarded.admitted !== write)
      this.#violated(record, {
        what: `accepted the write ${write}, which its guard did not let through`,
        expected: guarded.admitted === "" ? "no write" : guarded.admitted,
        observed: write,
        related: [guarded.verdict],
      });
    guarded.admitted = "";
  }

  #violated(
    record: PointRecord,
    found: { what: string; expected: string; observed: string; related?: readonly RecordId[] },
  ): void {
    const { what, ...rest } = found;
    this.#context.violated({
      record: record.id,
      time: record.time,
      nodes: [record.node],
      message: `${record.node} ${what} at ${formatSeconds(record.time)}`,
      ...rest,
    });
  }
}

/** A write as its client numbers it. */
function nameOf({ fields }: PointRecord): string {
  return `${textOf(fields["client"])} #${intOf(fields["seq"])}`;
}
