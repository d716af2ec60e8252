import type { Micros, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import { CLAIMS, GROUP, REPLICATION, REQUESTS, WORLD } from "../../group/views/views.ts";
import type { ClusterContext } from "../../group/rule.ts";
import { DurableNames } from "../../raft/steps/durable-names.ts";
import { DurableTransactions } from "../steps/durable-transactions.ts";
import type { Assumption } from "../../../../lab/checkers/assumption.ts";
import type { DisturbanceSpan } from "../../../../results/verdict.ts";
import { disturbanceLog } from "../../../../lab/checkers/views/disturbance-log.ts";

export const ONLY_COPY_STAYS: Assumption = {
  text: "With `durability: async`, a disk that has the only copy of a write is not wiped, and its node stays in the group.",
  brokenBy: ["wipe", "removal"],
};

interface Acked {
  readonly client: string;
  readonly seq: number;
  readonly key: string;
  readonly by: string;
  readonly record: number;
  readonly time: Micros;
}

/**
 * The part of {@link noLostAck} for writes that a single disk had when they were acknowledged. They may be lost, but
 * not silently.
 *
 * Runs once, at the end. An acknowledged write must be on the last primary's chain, or in a `divergence` and a
 * durable file. A write that only
 * an absent node has cannot be judged. Without a primary at the end, a write on any node is not lost yet.
 */
export class NoSilentLoss implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #requests;
  readonly #replication;
  readonly #claims;
  readonly #world;
  readonly #group;
  readonly #disturbances;
  /** The members that are out of the group, each with the time since when. */
  readonly #removals = new Map<number, DisturbanceSpan>();
  readonly #acked = new Map<string, Acked>();

  constructor(context: ClusterContext) {
    const { views } = context;
    this.#context = context;
    context.retitle("Each acknowledged write survives, or is saved in lost+found");
    if (context.cluster.has("database")) {
      context.views.addStep(new DurableNames(context, ["replication", "lost+found"]));
      context.views.addStep(new DurableTransactions(context));
    }
    this.#requests = views.of(REQUESTS);
    this.#replication = views.of(REPLICATION);
    this.#claims = views.of(CLAIMS);
    this.#world = views.of(WORLD);
    this.#group = views.of(GROUP);
    this.#disturbances = views.of(disturbanceLog);
    views.addStep({ triggers: ["point:raft.config"], on: ({ time }) => this.#noteRemovals(time) });
    this.#noteRemovals(0);
  }

  on(record: TraceRecord): void {
    if (record.kind !== "delivered") return;
    const write = this.#requests.acknowledged(record.node, record.message);
    if (write === undefined) return;
    const { client, seq, key } = write;
    const name = `${client}#${seq}`;
    if (this.#acked.has(name)) return;
    this.#acked.set(name, { client, seq, key, by: record.node, record: record.id, time: record.time });
  }

  end(endTime: Micros): void {
    if (this.#acked.size === 0) return;
    const primary = this.#lastPrimary();
    if (primary < 0) {
      this.#judgeDisks(endTime);
      return;
    }
    const chain = this.#replication.chain(this.#replication.tip(primary));
    for (const [name, acked] of this.#acked) {
      this.#context.judged();
      const transactions = this.#replication.transactionsOf(acked.client, acked.seq);
      if (transactions.some((one) => chain.has(one) || this.#isKept(one))) continue;
      if (this.#reportIfGone(name, acked, endTime)) continue;
      const away = this.#holderAway(transactions, primary);
      if (away !== undefined) {
        this.#context.inconclusive(`write ${name} is known to ${away} alone, which is away at the end`);
        return;
      }
      this.#lost(name, acked, endTime, transactions, primary);
      return;
    }
  }

  #judgeDisks(endTime: Micros): void {
    const chains = this.#context.cluster.ids.map((_, member) => this.#replication.chain(this.#replication.tip(member)));
    const missing = [...this.#acked].filter(([name, acked]) => {
      const transactions = this.#replication.transactionsOf(acked.client, acked.seq);
      const isSafe = transactions.some((one) => chains.some((chain) => chain.has(one)) || this.#isKept(one));
      return !isSafe && !this.#reportIfGone(name, acked, endTime);
    });
    this.#context.judged(this.#acked.size - missing.length);
    if (missing.length === 0) return;
    this.#context.inconclusive(
      `${missing.length} writes were acknowledged that no node has any more, but at the end no primary was there to say so`,
    );
  }

  #lastPrimary(): number {
    let primary = -1;
    for (let member = 0; member < this.#context.cluster.size; member++) {
      if (!this.#world.isRunning(member) || this.#claims.value(member, "writable") !== "yes") continue;
      if (primary < 0 || (this.#claims.term[member] as number) > (this.#claims.term[primary] as number))
        primary = member;
    }
    return primary;
  }

  /** True if a replica has saved it in lost+found. */
  #isKept(transaction: number): boolean {
    return this.#replication.divergences.some(({ kept }) => kept.has(transaction));
  }

  #noteRemovals(time: Micros): void {
    for (const [member, node] of this.#context.cluster.ids.entries()) {
      if (this.#group.has(member)) this.#removals.delete(member);
      else if (!this.#removals.has(member))
        this.#removals.set(member, {
          kind: "removal",
          nodes: [node],
          from: time,
          what: `${node} was out of the group`,
        });
    }
  }

  /** Reports a write whose only disk was wiped, or has left the group. @returns false for any other write. */
  #reportIfGone(name: string, acked: Acked, endTime: Micros): boolean {
    const transactions = this.#replication.transactionsOf(acked.client, acked.seq);
    const [disturbance] = transactions.flatMap((transaction) => this.#findLossOfDisk(transaction) ?? []);
    if (disturbance === undefined) return false;
    const violation = {
      record: acked.record,
      time: endTime,
      nodes: [acked.by, ...disturbance.nodes],
      message: `write ${name} of "${acked.key}" was acknowledged to ${acked.by} at ${formatSeconds(acked.time)} and is lost`,
      expected: `${name} on the chain of the primary, or kept in lost+found`,
      observed: "no member has it",
    };
    this.#context.violated(violation, { assumption: ONLY_COPY_STAYS, disturbance });
    return true;
  }

  #findLossOfDisk(transaction: number): DisturbanceSpan | undefined {
    const replication = this.#replication;
    const wipe = replication.wipes.get(transaction);
    if (wipe === undefined)
      return [...this.#removals].find(([member]) => replication.isOnChain(transaction, replication.tip(member)))?.[1];
    return this.#disturbances.find({ kinds: ["wipe"], nodes: [wipe.node], from: 0, until: wipe.time });
  }

  /** A member that has it and cannot be asked. */
  #holderAway(transactions: readonly number[], primary: number): string | undefined {
    const { cluster } = this.#context;
    return cluster.ids.find((_, member) => {
      const isAway = !this.#world.isRunning(member) || !this.#world.isLinked(member, primary);
      return isAway && transactions.some((one) => this.#replication.isOnChain(one, this.#replication.tip(member)));
    });
  }

  #lost(name: string, acked: Acked, endTime: Micros, transactions: readonly number[], primary: number): void {
    const id = this.#context.cluster.id(primary);
    const isListed = this.#replication.divergences.some((one) => transactions.some((each) => one.lost.has(each)));
    const observed =
      transactions.length === 0
        ? "no primary ever made it durable"
        : isListed
          ? "a replica said that it is lost, and kept it nowhere"
          : `${id}, primary at the end, does not have it, and no replica said that it is lost`;
    this.#context.violated({
      record: acked.record,
      time: endTime,
      nodes: [acked.by, id],
      message: `write ${name} of "${acked.key}" was acknowledged to ${acked.by} at ${formatSeconds(acked.time)} and is lost silently at ${formatSeconds(endTime)}: ${observed}`,
      expected: `${name} on the chain of ${id}, or listed in a divergence and kept in lost+found`,
      observed,
      facts: { write: name },
    });
  }
}
