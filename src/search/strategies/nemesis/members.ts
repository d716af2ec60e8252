// Chooses the victims of a move, and keeps the nemesis fair to them.
import type { RngStream } from "../../../sim/kernel/rng.ts";
import type { Step } from "../../../trace/calls/step.ts";
import type { Micros } from "../../../trace/record.ts";
import { ClusterMembers } from "../../../runner/faults/cluster-members.ts";
import { pick } from "../../../plans/pick.ts";
import { findDefinition, shuffle, type MoveFault } from "./faults.ts";
import type { Victim } from "./tactic.ts";

/** The state of a run from which victims are chosen. */
export interface Situation {
  readonly leader: string;
  /** The victims of the move before. */
  readonly earlier: readonly string[];
  readonly step?: Step | undefined;
  readonly random: RngStream;
}

/** The members of a cluster, among which the nemesis chooses its victims. */
export class Members extends ClusterMembers {
  /** True if a group of three or more has other members beside it, such as a ZooKeeper. */
  get hasCoordinator(): boolean {
    return this.peers.some(
      (id) =>
        this.listGroup(id).length >= 3 &&
        this.listOthers(this.listGroup(id)).some((other) => !this.gateways.includes(other)),
    );
  }

  readonly isUsable = (fault: MoveFault): boolean => this.targets.some((node) => this.permits(fault, node));

  permits(fault: MoveFault, node: string): boolean {
    const definition = findDefinition(fault);
    if (!this.targets.includes(node) || !this.limits.permits(definition, node)) return false;
    if (definition.fits?.(node, this.scenario) === false) return false;
    if (definition.includes?.some((other) => !this.permits(other, node)) === true) return false;
    if (definition.on === "disks") return this.durable.includes(node);
    if (definition.on === "datagrams" && !this.cluster.hasDatagrams) return false;
    return definition.on === "nodes" || this.reachable.length > 1;
  }

  /** Stands in for an unknown leader. A node with files has more to lose. */
  drawPeer(random: RngStream): string {
    const peers = this.peers.length > 0 ? this.peers : this.targets;
    return pick(random, [...peers, ...peers.filter((id) => this.durable.includes(id)).flatMap((id) => [id, id])]);
  }

  choose(victim: Victim, { leader, earlier, step, random }: Situation): readonly string[] {
    const equals = this.listGroup(leader).length > 1 ? this.listGroup(leader) : this.peers;
    const followers = equals.filter((id) => id !== leader);
    const one = (nodes: readonly string[]): string[] => (nodes.length === 0 ? [leader] : [pick(random, nodes)]);
    const firstMember = (...nodes: readonly (string | undefined)[]): string[] =>
      one(nodes.filter((id): id is string => this.targets.includes(id ?? "")).slice(0, 1));
    switch (victim) {
      case "leader":
        return [leader];
      case "follower":
        return one(followers);
      case "followers":
        return followers;
      case "majority":
        return [leader, ...shuffle(random, followers).slice(0, Math.floor(equals.length / 2))];
      case "all":
        return [leader, ...this.targets.filter((id) => id !== leader && !this.gateways.includes(id))];
      case "any":
        return one(this.targets);
      case "same":
        return earlier.length > 0 ? earlier : [leader];
      case "other":
        return one(this.peers.filter((id) => !earlier.includes(id)));
      case "others":
        return equals.filter((id) => !earlier.includes(id));
      case "next":
        return [equals[(equals.indexOf(earlier[0] ?? leader) + 1) % equals.length] ?? leader];
      case "one-of-same":
        return one(earlier);
      case "sender":
        return firstMember(step?.from, step?.to);
      case "receiver":
        return firstMember(step?.to, step?.from);
    }
  }
}

/** The times for which the nemesis has ended or paused each node. */
export class Outages {
  /** The number of processes that were ended. */
  ends = 0;
  readonly #members: Members;
  readonly #downMax: number;
  readonly #catchUp: Micros;
  readonly #stoppedUntil = new Map<string, Micros>();
  /** Until then a node may lack the data that it had. */
  readonly #emptyUntil = new Map<string, Micros>();

  /**
   * @param options.downMax  Limit on the nodes of a group that are down at once.
   * @param options.catchUp  Time in which a node without files gets its data from its peers.
   */
  constructor(members: Members, options: { readonly downMax: number; readonly catchUp: Micros }) {
    this.#members = members;
    this.#downMax = options.downMax;
    this.#catchUp = options.catchUp;
  }

  /** Reserves the nodes that may be stopped for this time, and returns them. */
  take(nodes: readonly string[], { from, to, ends }: { from: Micros; to: Micros; ends: boolean }): string[] {
    return nodes.filter((node) => {
      if ((this.#stoppedUntil.get(node) ?? -1) >= from || (ends && !this.#mayEnd(node, from))) return false;
      this.#stoppedUntil.set(node, to);
      if (!ends) return true;
      this.ends++;
      this.#emptyUntil.set(node, to + (this.#members.durable.includes(node) ? 0 : this.#catchUp));
      return true;
    });
  }

  /** True while a node without files may not have its data back. It then counts as away itself. */
  hasEmptyNodes(time: Micros): boolean {
    return [...this.#emptyUntil.values()].some((until) => until > time);
  }

  /** Nodes that keep everything in memory lose it by design if most of them end together. That would be no finding. */
  #mayEnd(node: string, time: Micros): boolean {
    const members = this.#members;
    const isDurable = members.durable.includes(node) || members.limits.allowsDataLoss;
    const group = isDurable || members.listGroup(node).length > 1 ? members.listGroup(node) : members.peers;
    const empty = group.filter((id) => id !== node && (this.#emptyUntil.get(id) ?? -1) >= time);
    return empty.length < Math.min(this.#downMax, isDurable ? Infinity : Math.max(1, countMinority(group)));
  }
}

/** The most nodes of a group that leave a majority. */
export function countMinority(group: readonly string[]): number {
  return Math.floor((group.length - 1) / 2);
}
