import { declaresComponent } from "../../../../lab/checkers/facts.ts";
import type { CheckerContext } from "../../../../lab/checkers/checker.ts";
import { textOf } from "../../../../lab/checkers/views/fields.ts";
import { reportStep } from "../../../../lab/checkers/wrong-step.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { SentRecord, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import { type LockClaim, LOCKS } from "../../lock/lock-view.ts";

/** A till sends a receipt only while it holds the lock with that fencing token. The OFD's own check of the token would hide a till that does not. */
export class LockedSending implements TraceListener {
  readonly triggers = ["sent:ofd.register", "state:lock>*", "point:sync.config"];
  readonly #context: CheckerContext;
  readonly #locks;
  /** Claims of each till by fencing token. It has two if its Redis forgot the first. */
  readonly #claims: Map<string, Map<string, LockClaim>>;
  /** Fencing token of the claim that each till's state shows. */
  readonly #last = new Map<string, string>();

  constructor(context: CheckerContext) {
    this.#context = context;
    this.#locks = context.views.of(LOCKS);
    const adapters = context.run.nodes.filter((node) => declaresComponent(node, "receipts"));
    this.#claims = new Map(adapters.map(({ id }) => [id, new Map<string, LockClaim>()]));
  }

  on(record: TraceRecord): void {
    if (record.kind === "point" && !this.#claims.has(record.node)) this.#claims.set(record.node, new Map());
    const claims = this.#claims.get(record.node);
    if (claims === undefined) return;
    if (record.kind === "sent") this.#onSent(claims, record);
    else if (record.kind === "state") this.#onLock(claims, record);
  }

  #onLock(claims: Map<string, LockClaim>, { node, key }: StateRecord): void {
    const claim = this.#locks.claim(key.slice("lock>".length), node);
    if (claim === undefined) {
      claims.delete(this.#last.get(node) ?? "");
      return;
    }
    claims.set(claim.fencing, claim);
    this.#last.set(node, claim.fencing);
  }

  #onSent(claims: ReadonlyMap<string, LockClaim>, record: SentRecord): void {
    const fencing = textOf(record.message["fencing"]);
    const claim = claims.get(fencing);
    if (!this.#last.has(record.node)) return;
    if (claim !== undefined && this.#locks.until(claim, record.time) !== Infinity) return;
    reportStep(this.#context, record, {
      did: `sent receipt "${textOf(record.message["key"])}" with fencing token ${fencing}`,
      although:
        claim === undefined ? "it did not hold that lock" : `that lock had ended at ${formatSeconds(claim.end)}`,
      expected: "no sending without the lock",
    });
  }
}
