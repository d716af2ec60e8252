import type { TraceRecord } from "../../../../trace/record.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { Cluster } from "../cluster.ts";
import { weightOf, type ConfigInForce, type ConfigView } from "./config-view.ts";
import { textOf } from "../../../../lab/checkers/views/fields.ts";

/**
 * Current members of the group: the newest configuration in force at any member, without disks that were replaced by
 * empty ones. An uncommitted configuration also counts, and then both of its sides must agree. This requires less of
 * the group, never more.
 */
export class GroupView implements TraceListener {
  readonly triggers = ["point:raft.config", "point:disk.lost", "point:raft.census"];
  readonly #cluster: Cluster;
  readonly #configs: ConfigView;
  #newest: ConfigInForce;
  /** Disks whose promises are gone, as `member/disk`. */
  readonly #gone = new Set<string>();
  /** 1 for members that vote, 2 for those that only learn. */
  readonly #part: Uint8Array;
  /** Members that vote and may never lead. */
  #witnesses: ReadonlySet<number>;
  /** Grows with every change. */
  version = 0;

  constructor(cluster: Cluster, configs: ConfigView) {
    this.#cluster = cluster;
    this.#configs = configs;
    this.#newest = configs.of(0);
    this.#witnesses = new Set(cluster.ids.flatMap((_, member) => (cluster.of(member).isWitness ? [member] : [])));
    this.#part = Uint8Array.from(cluster.settings, (one) => (one.isVoter ? 1 : one.isInGroup ? 2 : 0));
  }

  /** True if its vote counts. */
  isVoter(member: number): boolean {
    return this.#part[member] === 1;
  }
  /** True if it may be elected, if its log allows that. */
  mayLead(member: number): boolean {
    return this.isVoter(member) && !this.#witnesses.has(member);
  }
  /** True if some voters can never lead. */
  get hasWitnesses(): boolean {
    return this.#witnesses.size > 0;
  }
  /** True if it belongs to the group as a voter or learner. */
  has(member: number): boolean {
    return this.#part[member] !== 0;
  }
  /** Number of voters in a quorum; `undefined` while the group changes, or if votes have different weights. */
  get quorum(): number | undefined {
    const { voters, old } = this.#newest;
    const isPlain = old === undefined && voters.weights.every((weight) => weight === 1);
    return isPlain ? Math.floor(voters.total / 2) + 1 : undefined;
  }

  /** True if the nodes selected by `has` form a quorum, on both sides while the group changes. */
  isQuorum(has: (member: number) => boolean, { voters, old }: ConfigInForce = this.#newest): boolean {
    const counts = (member: number, disk: string): boolean =>
      has(member) && (this.#gone.size === 0 || !this.#gone.has(`${member}/${disk}`));
    return [old, voters].every((side) => side === undefined || weightOf(side, counts) * 2 > side.total);
  }

  /** As {@link isQuorum}, by the configuration that one member has. */
  isQuorumAt(member: number, has: (member: number) => boolean): boolean {
    return this.isQuorum(has, this.#configs.of(member));
  }

  on(record: TraceRecord): void {
    const member = this.#cluster.number(record.node);
    if (member < 0 || record.kind !== "point") return;
    if (record.name === "disk.lost") {
      if (record.fields["what"] === "wipe") this.#onWipe(member);
      return;
    }
    if (record.name === "raft.census") {
      // A founder that missed the whole first term cannot tell that from a wipe, and begins again too.
      if (record.fields["result"] === "running-group" && this.isVoter(member)) this.#onWipe(member);
      return;
    }
    const config = this.#configs.of(member);
    const { index, term } = this.#newest;
    if (config.term < term || (config.term === term && config.index <= index)) return;
    this.#newest = config;
    const names = textOf(record.fields["witnesses"]).split(",");
    this.#witnesses = new Set(
      names.map((name) => this.#cluster.number(name.split("/")[0] as string)).filter((one) => one >= 0),
    );
    this.#update();
  }

  #onWipe(member: number): void {
    for (const side of [this.#newest.old, this.#newest.voters]) {
      const at = side?.members.indexOf(member) ?? -1;
      if (at >= 0) this.#gone.add(`${member}/${side?.disks[at] ?? ""}`);
    }
    this.#update();
  }

  #update(): void {
    const { voters, old, learners, index } = this.#newest;
    this.version++;
    if (index > 0) this.#part.fill(0);
    if (learners !== "")
      for (const name of learners.split(",")) {
        const member = this.#cluster.number(name.split("/")[0] as string);
        if (member >= 0) this.#part[member] = 2;
      }
    for (const side of [old, voters])
      side?.members.forEach((member, i) => {
        if (member >= 0) this.#part[member] = this.#gone.has(`${member}/${side.disks[i] ?? ""}`) ? 2 : 1;
      });
  }
}
