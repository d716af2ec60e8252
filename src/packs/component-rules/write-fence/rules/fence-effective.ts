import type { Micros, PointRecord, SentRecord, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { MARKERS, REQUESTS } from "../../group/views/views.ts";
import { defineClusterRule, type ClusterContext } from "../../group/rule.ts";
import { DurableNames } from "../../raft/steps/durable-names.ts";

interface Fence {
  readonly epoch: number;
  readonly record: number;
  readonly time: Micros;
}

/**
 * Compares a claim to be fenced with the disk: it is false unless the marker was durably moved away. From the claim
 * on, also across restarts, the write gate must accept nothing and the node must acknowledge no write, until access
 * is restored with a higher epoch. Writes that the node posts under a halt lock belong to the primary that commits
 * them.
 */
export const fenceEffective = defineClusterRule("fence-effective", {
  invariant: "I13",
  unexercised: "nothing was fenced",
  title: "A fenced node does not write",
  headline: "A fence did not keep a node from writing",
  rule: "A fenced node has durably removed the file that marks it as primary.",
  details: ["It accepts and acknowledges no write until it is restored with a higher epoch."],
  live: "safety",
  triggers: [
    "point:fence.verified",
    "point:fence.restore",
    "state:fence",
    "state:process",
    "point:store.accept",
    "point:fence.pass",
    "point:repl.commit",
    "sent:kv.reply",
  ],
  create: (context) => new FenceEffective(context),
});

class FenceEffective implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #markers;
  readonly #requests;
  readonly #fences: (Fence | undefined)[];
  /** 1 from the end of a process until it says anything about its fence. */
  readonly #restarted: Uint8Array;
  /** Writes that a primary committed for a replica: in which epoch, and at which node. */
  readonly #posted = new Map<string, { readonly epoch: number; readonly node: string }>();
  #hasWrites = false;

  constructor(context: ClusterContext) {
    this.#context = context;
    if (context.run.isLive === true) context.unchecked("the marker files, because the run was live");
    else if (context.cluster.has("fence")) context.views.addStep(new DurableNames(context, ["litefs"]));
    else context.unchecked("the order in which marker files are synced, because no node has a WriteFence");
    this.#markers = context.views.of(MARKERS);
    this.#requests = context.views.of(REQUESTS);
    this.#fences = context.cluster.ids.map(() => undefined);
    this.#restarted = new Uint8Array(context.cluster.size);
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    if (member < 0) return;
    if (record.kind === "sent") this.#onReply(member, record);
    else if (record.kind === "state" && record.key === "process") {
      if (record.origin === "world" && record.value === "down") this.#restarted[member] = 1;
    } else if (record.kind === "state") {
      if (record.value === "fenced") this.#onFenced(member, record);
      // A restore that died after its marker was written and before it could say so: the marker found at the start lifts the fence.
      else if (record.value === "open" && this.#markers.isLifted(member) && this.#restarted[member] === 1)
        this.#fences[member] = undefined;
      this.#restarted[member] = 0;
    } else if (record.kind !== "point") return;
    else if (record.name === "repl.commit") this.#onCommit(record);
    else if (record.name === "fence.verified") this.#onFenced(member, record);
    else if (record.name === "store.accept" || record.name === "fence.pass") {
      this.#hasWrites = true;
      if (this.#fences[member] !== undefined)
        this.#leak(member, record, `accepted a write of epoch ${intOf(record.fields["epoch"])}`);
    } else {
      const fence = this.#fences[member];
      if (fence !== undefined && intOf(record.fields["epoch"]) > fence.epoch) this.#fences[member] = undefined;
    }
  }

  end(): void {
    if (this.#context.cluster.isService && !this.#hasWrites)
      this.#context.unchecked("any write, only the marker files, because no node calls fence.pass()");
  }

  #onFenced(member: number, record: StateRecord | PointRecord): void {
    const epoch = Math.max(intOf(record.fields["epoch"]), this.#fences[member]?.epoch ?? -1);
    this.#context.judged();
    this.#fences[member] = { epoch, record: record.id, time: record.time };
    const missing = this.#markers.missingEvidence(member);
    if (missing === undefined) return;
    const claim = record.kind === "state" ? "fence=fenced" : "a verified fence";
    this.#context.violated({
      record: record.id,
      time: record.time,
      nodes: [record.node],
      message: `${record.node} claims ${claim} for epoch ${epoch} at ${formatSeconds(record.time)}, but its disk says otherwise: ${missing}`,
      expected: "its .primary renamed to .primary.blocked and the directory synced before the claim",
      observed: missing,
      facts: { epoch },
    });
  }

  #onCommit({ fields, node }: PointRecord): void {
    if (textOf(fields["halt"]) === "") return;
    const write = `${textOf(fields["client"])}#${intOf(fields["seq"])}`;
    this.#posted.set(write, { epoch: intOf(fields["epoch"]), node });
  }

  #onReply(member: number, record: SentRecord): void {
    const fence = this.#fences[member];
    if (fence === undefined) return;
    const write = this.#requests.acknowledged(record.to, record.message);
    if (write === undefined) return;
    const posted = this.#posted.get(`${write.client}#${write.seq}`);
    if (posted === undefined || posted.node === record.node || posted.epoch <= fence.epoch)
      this.#leak(member, record, `acknowledged write ${write.client}#${write.seq} of "${write.key}" to ${record.to}`);
  }

  #leak(member: number, record: TraceRecord, what: string): void {
    const fence = this.#fences[member] as Fence;
    this.#context.violated({
      record: record.id,
      time: record.time,
      nodes: [record.node],
      message: `${record.node} ${what} at ${formatSeconds(record.time)}, but it is fenced for epoch ${fence.epoch} since ${formatSeconds(fence.time)}`,
      expected: `nothing before a restore with an epoch above ${fence.epoch}`,
      observed: what,
      related: [fence.record],
      facts: { fenceEpoch: fence.epoch },
    });
  }
}
