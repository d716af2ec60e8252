import type { Micros, TraceRecord } from "../../../../trace/record.ts";
import { NOT_CHECKED_LIVE } from "../../../../results/verdict.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import { NoSilentLoss, ONLY_COPY_STAYS } from "./no-silent-loss.ts";
import { IntList } from "../../group/views/int-list.ts";
import type { Request } from "../../group/views/request-view.ts";
import { CLAIMS, GROUP, LOGS, REQUESTS, STORE, WORLD } from "../../group/views/views.ts";
import { defineClusterRule, needsDatabase, type ClusterContext } from "../../group/rule.ts";

export const LOST_WRITES = { "lost-writes": { unit: "count", title: "Acknowledged writes that were lost" } } as const;

interface Acked {
  readonly command: number;
  readonly write: Request;
  readonly client: string;
  readonly record: number;
  readonly time: Micros;
}

/**
 * Compares writes by (client, seq) and log index, never by value, because overwriting a key loses nothing.
 *
 * Runs once, at the end. The newest leader that committed an entry of its own term has committed everything before
 * it. So an acknowledged write above its commit index is lost, and every live node must have applied exactly that
 * write at its index. Without a leader at the end, a write on a quorum of disks is safe, because no node without it
 * can be elected.
 */
export const noLostAck = defineClusterRule("no-lost-ack", {
  invariant: "I11",
  unexercised: "no write was acknowledged",
  title: "No acknowledged write is lost",
  headline: "An acknowledged write was lost",
  rule: "At the end, every acknowledged write is in the newest leader's log and in each store that has caught up.",
  details: ["With `durability: async`, it may instead be saved in the folder `lost+found`."],
  assumptions: [ONLY_COPY_STAYS],
  metrics: LOST_WRITES,
  live: "safety",
  triggers: ["delivered:kv.reply"],
  // With one durable copy, only the records of disks show which losses are allowed.
  premises: (run, cluster) =>
    needsDatabase(run, cluster) ?? (run.isLive === true && cluster.isAsync ? NOT_CHECKED_LIVE : undefined),
  create: (context) => (context.cluster.isAsync ? new NoSilentLoss(context) : new NoLostAck(context)),
});

class NoLostAck implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #requests;
  readonly #store;
  readonly #logs;
  readonly #claims;
  readonly #world;
  readonly #group;
  readonly #acked: Acked[] = [];
  /** 1 for each command in `#acked`. */
  readonly #seen = new IntList();

  constructor(context: ClusterContext) {
    const { views } = context;
    this.#context = context;
    this.#requests = views.of(REQUESTS);
    this.#store = views.of(STORE);
    this.#logs = views.of(LOGS);
    this.#claims = views.of(CLAIMS);
    this.#world = views.of(WORLD);
    this.#group = views.of(GROUP);
  }

  on(record: TraceRecord): void {
    if (record.kind !== "delivered") return;
    const write = this.#requests.acknowledged(record.node, record.message);
    if (write === undefined) return;
    const command = this.#store.number(write.client, write.seq);
    if (this.#seen.get(command) === 1) return;
    this.#seen.set(command, 1);
    this.#acked.push({ command, write, client: record.node, record: record.id, time: record.time });
  }

  end(endTime: Micros): void {
    if (this.#acked.length === 0) return;
    const leader = this.#settledLeader();
    if (leader < 0) {
      this.#judgeDisks();
      return;
    }
    const losses = this.#acked.flatMap((acked) => this.#findLoss(acked, leader) ?? []);
    this.#context.measure("lost-writes", losses.length);
    const [first] = losses;
    this.#context.judged(first === undefined ? this.#acked.length : this.#acked.indexOf(first.acked) + 1);
    if (first !== undefined) this.#lost(first.acked, endTime, [first.node], first.observed);
  }

  #findLoss(acked: Acked, leader: number): { acked: Acked; node: string; observed: string } | undefined {
    const index = this.#store.index(acked.command);
    const id = this.#context.cluster.id(leader);
    if (index === 0 || index > this.#logs.commit(leader)) {
      const observed =
        index === 0
          ? "it never took effect"
          : `${id}, leader of term ${String(this.#claims.term[leader])}, has committed up to ${this.#logs.commit(leader)} only, and the write was entry ${index}`;
      return { acked, node: id, observed };
    }
    for (let member = 0; member < this.#context.cluster.size; member++) {
      if (
        !this.#world.isRunning(member) ||
        this.#store.applied(member) < index ||
        this.#store.at(member, index) === acked.command
      )
        continue;
      const node = this.#context.cluster.id(member);
      return { acked, node, observed: `${node} has applied another command as entry ${index}` };
    }
    return undefined;
  }

  #judgeDisks(): void {
    const unsafe = this.#acked.filter(({ command }) => {
      const index = this.#store.index(command);
      const term = this.#store.term(command);
      return index === 0 || !this.#group.isQuorum((member) => this.#logs.mayHold(member, index, term));
    });
    this.#context.judged(this.#acked.length - unsafe.length);
    if (unsafe.length === 0) return;
    this.#context.inconclusive(
      `${unsafe.length} writes were acknowledged that no quorum has on its disks, but at the end no leader of the newest term had committed an entry of its own`,
    );
  }

  #settledLeader(): number {
    const { cluster } = this.#context;
    for (let member = 0; member < cluster.size; member++) {
      const term = this.#claims.term[member] as number;
      if (!this.#world.isRunning(member) || !this.#claims.isLeader(member) || term !== this.#claims.leaderTermMax)
        continue;
      const commit = this.#logs.commit(member);
      if (commit > 0 && this.#logs.term(member, commit) === term) return member;
    }
    return -1;
  }

  #lost(acked: Acked, endTime: Micros, nodes: readonly string[], observed: string): void {
    const name = `${acked.write.client}#${acked.write.seq}`;
    this.#context.violated({
      record: acked.record,
      time: endTime,
      nodes: [acked.client, ...nodes],
      message: `write ${name} of "${acked.write.key}" was acknowledged to ${acked.client} at ${formatSeconds(acked.time)} and is lost at ${formatSeconds(endTime)}: ${observed}`,
      expected: `${name} in the store of every live node`,
      observed,
      related: [],
      facts: { write: name, index: this.#store.index(acked.command) },
    });
  }
}
