import type { Scenario } from "../../lab/scenario/model.ts";
import type { SearchFamily } from "../../sim/faults/actions.ts";
import { parseRole } from "../../sim/faults/targets.ts";
import { createPermissions, type FindPermissions } from "../../survey/fault-permissions.ts";
import { isSession, type Site, type Survey } from "../../survey/survey.ts";
import { isFair, type SearchAction } from "./actions.ts";

/** The actions that a scenario permits: by fairness, by its key `explore`, or else by the kinds and targets of its plan. */
export class ActionLimits {
  readonly findPermissions: FindPermissions;
  readonly allowsDataLoss: boolean;
  readonly #survey: Survey;
  readonly #off: readonly SearchFamily[];
  readonly #kinds: readonly string[] | undefined;
  readonly #targets: ReadonlySet<string> | undefined;

  constructor(scenario: Scenario, survey: Survey) {
    const { explore } = scenario;
    const plan = explore === undefined ? scenario.plan : undefined;
    const list = scenario.nodeList;
    const [first] = list.groups;
    const resolve = (target: string): readonly string[] => {
      if (target === "random(1)") return list.memberIds;
      const { cluster } = parseRole(target);
      if (cluster !== undefined) return list.clusterNames.get(cluster) ?? [];
      return target === "leader" || target === "any-follower" ? (first?.ids ?? []) : list.findMembers(target);
    };
    this.findPermissions = createPermissions(scenario, survey);
    this.allowsDataLoss = explore?.allow.includes("data-loss") === true;
    this.#survey = survey;
    this.#off = explore?.without ?? [];
    this.#kinds = plan?.kinds;
    this.#targets = plan?.targets && new Set(plan.targets.flatMap(resolve));
  }

  /** True if a fault may act on this node, wherever it starts. */
  permits({ family, kind, needs }: Pick<SearchAction, "family" | "kind" | "needs">, node: string): boolean {
    if (this.#off.includes(family) || this.#kinds?.includes(kind) === false) return false;
    const permissions = this.findPermissions(node);
    return this.#targets?.has(node) !== false && permissions[needs] && !permissions.refuses.includes(kind);
  }

  allows(action: SearchAction, { type, protocol, from, to }: Pick<Site, "type" | "protocol" | "from" | "to">): boolean {
    if (this.#off.includes(action.family) || this.#kinds?.includes(action.kind) === false) return false;
    const nodes = action.target === "link" ? [from, to] : [action.target === "caller" ? from : to];
    if (!nodes.some((node) => this.#targets?.has(node) !== false)) return false;
    if (action.isForSession === true) {
      const hasClient = nodes.some((node) => this.#survey.sessions?.clients.includes(node));
      if (!hasClient || !isSession(this.#survey, { from, to })) return false;
    }
    return isFair(action, { type, protocol, caller: this.findPermissions(from), callee: this.findPermissions(to) });
  }
}
