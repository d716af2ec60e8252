import type { Scenario } from "../../lab/scenario/model.ts";
import { listFirstIds } from "../../lab/scenario/nodes.ts";
import type { ClusterSurvey } from "../../model/clusters.ts";
import type { SimWorld } from "../../sim/world.ts";
import type { Survey } from "../../survey/survey.ts";
import { ActionLimits } from "./action-limits.ts";

/** A partition, as the limits of a scenario know it. */
export const PARTITION = { kind: "partition", family: "partitions", needs: "mayStall" } as const;

/** The members of one scenario, by their parts in its cluster. A plan may have changed their number since the survey. */
export class ClusterMembers {
  /** With the spares that may join them. */
  readonly allPeers: readonly string[];
  readonly gateways: readonly string[];
  readonly durable: readonly string[];
  readonly limits: ActionLimits;
  readonly scenario: Scenario;
  protected readonly cluster: ClusterSurvey;
  /** Members that a fault may cut from a victim, also those on which no fault acts. */
  readonly #allReachable: readonly string[];
  readonly #allTargets: readonly string[];
  #isSpare: (node: string) => boolean;

  constructor(scenario: Scenario, survey: Survey, cluster: ClusterSurvey) {
    this.limits = new ActionLimits(scenario, survey);
    this.scenario = scenario;
    this.cluster = cluster;
    const first = scenario.nodeList.groups.flatMap(listFirstIds);
    this.#isSpare = (node) => !first.includes(node);
    this.#allReachable = scenario.nodeList.memberIds.filter((id) => this.limits.findPermissions(id).mayDelay);
    const withGroups = (ids: readonly string[]): string[] =>
      this.#allReachable.filter((id) => this.limits.findPermissions(id).group.some((member) => ids.includes(member)));
    this.#allTargets = this.#allReachable.filter((id) => this.limits.findPermissions(id).mayStall);
    this.allPeers = withGroups(cluster.peers);
    this.gateways = withGroups(cluster.gateways);
    this.durable = withGroups(cluster.durable);
  }

  /** Those that a generated fault may act on. */
  get targets(): readonly string[] {
    return this.#withoutSpares(this.#allTargets);
  }

  get peers(): readonly string[] {
    return this.#withoutSpares(this.allPeers);
  }

  protected get reachable(): readonly string[] {
    return this.#withoutSpares(this.#allReachable);
  }

  /** From now on, the members are those of this run at each moment. */
  follow(world: SimWorld): void {
    this.#isSpare = (node) => world.node(node).standing === "spare";
  }

  #withoutSpares(nodes: readonly string[]): readonly string[] {
    return nodes.filter((node) => !this.#isSpare(node));
  }

  /** The nodes that replace each other. */
  listGroup(node: string): readonly string[] {
    return this.#withoutSpares(this.limits.findPermissions(node).group);
  }

  /** The members from which victims are cut. A gateway stands for its clients, and so stays connected. */
  listOthers(victims: readonly string[]): string[] {
    const others = this.reachable.filter((id) => !victims.includes(id));
    const behindGateways = others.filter((id) => !this.gateways.includes(id));
    return behindGateways.length > 0 ? behindGateways : others;
  }

  /** True if a partition may separate this node from the other members. */
  canCut(node: string): boolean {
    return this.targets.includes(node) && this.limits.permits(PARTITION, node) && this.reachable.length > 1;
  }
}
