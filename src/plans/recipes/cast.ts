import type { Scenario } from "../../lab/scenario/model.ts";
import { listFirstIds } from "../../lab/scenario/nodes.ts";
import type { ClusterSurvey } from "../../model/clusters.ts";
import type { Survey } from "../../survey/survey.ts";
import type { Permit } from "../permit.ts";
import { listKin } from "../reach.ts";

/** The members of one scenario, by their parts in its cluster. A plan may have changed their number since the survey. Spares have none. */
export class Cast {
  readonly scenario: Scenario;
  readonly survey: Survey;
  readonly cluster: ClusterSurvey;
  readonly permit: Permit;
  /** Those that a fault may cut from a victim, also if no fault acts on them. */
  readonly members: readonly string[];
  readonly peers: readonly string[];
  readonly gateways: readonly string[];
  readonly durable: readonly string[];

  constructor(scenario: Scenario, survey: Survey & { readonly cluster: ClusterSurvey }, permit: Permit) {
    const { cluster } = survey;
    this.scenario = scenario;
    this.survey = survey;
    this.cluster = cluster;
    this.permit = permit;
    this.members = scenario.nodeList.groups.flatMap(listFirstIds).filter((id) => permit.findPermissions(id).mayDelay);
    const withGroups = (ids: readonly string[]): string[] =>
      this.members.filter((id) => permit.findPermissions(id).group.some((member) => ids.includes(member)));
    this.peers = withGroups(cluster.peers);
    this.gateways = withGroups(cluster.gateways);
    this.durable = withGroups(cluster.durable);
  }

  /** The other members that can replace this one. */
  listKin(node: string): string[] {
    return listKin(this.scenario, [node]).filter((id) => id !== node && this.members.includes(id));
  }

  /** The members from which victims are cut. A gateway stands for its clients, and so stays connected. */
  listOthers(victims: readonly string[]): string[] {
    const others = this.members.filter((id) => !victims.includes(id));
    const behindGateways = others.filter((id) => !this.gateways.includes(id));
    return behindGateways.length > 0 ? behindGateways : others;
  }

  /** True if a partition may separate this node from the other members. */
  canCut(node: string): boolean {
    return this.members.length > 1 && this.members.includes(node) && this.permit.mayHit({ kind: "partition" }, node);
  }
}
