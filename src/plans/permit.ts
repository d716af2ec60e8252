// May this fault be generated? Storms, aimed faults, recipes and the rows of a table all ask here. The answer follows from what is
// fair to each node, from `spare`, `without` and `allow` under `explore`, and from the keys of `plan`.
import type { Scenario } from "../lab/scenario/model.ts";
import type { SearchFamily } from "../sim/faults/actions.ts";
import type { AnyKind } from "../sim/faults/registry.ts";
import { isRole } from "../sim/faults/targets.ts";
import { createPermissions, hasProjectNodes, type FindPermissions } from "../survey/fault-permissions.ts";
import { isSession, type Site, type Survey } from "../survey/survey.ts";
import { listForgetful } from "../model/storage.ts";
import type { SearchAction } from "./aimed/actions.ts";
import { countVoters, resolveBudget, type Budget } from "./budget.ts";
import { findFamily } from "./fault-family.ts";
import { listCandidates, type Reach } from "./reach.ts";

/** What a fault needs of its victim. */
export type Permission = "mayStall" | "mayStop" | "mayEnd" | "mayStepClock" | "mayLoseData";

/** A fault without its targets and times. */
export interface Blow {
  readonly kind: string;
  readonly how?: unknown;
}

export interface PermitOptions {
  /** Replaces the budget of the plan. */
  readonly budget?: Budget | undefined;
  /** False for a search or a table of a scenario whose key `explore` has the limits, while its plan is meant for sweeps. */
  readonly followsPlan?: boolean;
}

/** The kinds of the family `processes` that end none. */
const STALLS = ["pause", "suspend", "slow", "exec", "join", "leave", "surge", "new-address"];
/** These need an entry of `explore.allow`, or one of `plan.kinds`. */
const SEVERE: Readonly<Record<string, "data-loss" | "corruption">> = {
  wipe: "data-loss",
  damage: "corruption",
  "bit-rot": "corruption",
};

export class Permit {
  readonly findPermissions: FindPermissions;
  readonly budget: Budget | undefined;
  /** The members that keep their data only in each other's memory, and so may end only one at a time. */
  readonly forgetful: readonly string[];
  /** True if the plan states the number or the targets of its faults, and so gets those and no others. */
  readonly limitsStorms: boolean;
  readonly #scenario: Scenario;
  readonly #options: PermitOptions;
  readonly #survey: Survey | undefined;
  readonly #spared: readonly string[];
  readonly #kinds: readonly string[] | undefined;
  readonly #targets: readonly string[] | undefined;
  /** The nodes that the plan names. Their author has decided what is fair to them. */
  readonly #named: readonly string[];

  constructor(scenario: Scenario, survey: Survey | undefined, options: PermitOptions = {}) {
    const { explore, nodeList } = scenario;
    const { followsPlan = explore === undefined } = options;
    const plan = followsPlan ? scenario.plan : undefined;
    const forgetful = listForgetful(survey?.storage);
    const mayForget = this.#allows("data-loss", scenario) || scenario.plan?.budget === "none";
    this.findPermissions = createPermissions(scenario, survey);
    this.budget = options.budget ?? findBudget(scenario);
    this.forgetful = forgetful.length > 1 && !mayForget ? forgetful : [];
    this.limitsStorms = (plan?.count ?? plan?.targets) !== undefined;
    this.#scenario = scenario;
    this.#survey = survey;
    this.#options = options;
    this.#spared = explore?.spare.flatMap((name) => nodeList.findMembers(name)) ?? [];
    this.#kinds = plan?.kinds;
    this.#targets = plan?.targets?.flatMap((target) => listCandidates(scenario, survey, target));
    this.#named = plan?.targets?.flatMap((target) => (isRole(target) ? [] : nodeList.findMembers(target))) ?? [];
  }

  /** The same limits for a form of the scenario with other nodes. */
  forScenario(scenario: Scenario): Permit {
    return new Permit(scenario, this.#survey, this.#options);
  }

  isOff(family: SearchFamily): boolean {
    return this.#scenario.explore?.without.includes(family) === true;
  }

  /** True if a fault of this family and kind may act on the node. */
  permits({ family, kind, needs }: { family: SearchFamily; kind: string; needs: Permission }, node: string): boolean {
    const permissions = this.findPermissions(node);
    const isFair = permissions[needs] && !permissions.refuses.includes(kind);
    return isFair && this.#isOn(family, kind) && this.#targets?.includes(node) !== false;
  }

  /** The same for a fault whose kind says what it needs. */
  mayHit(blow: Blow, node: string, family = this.#findFamily(blow)): boolean {
    const { kind } = blow;
    const needed = SEVERE[kind];
    if (needed !== undefined && !this.#allows(needed) && this.#kinds === undefined) return false;
    if (this.#named.includes(node)) return this.#isOn(family, kind) && !this.#spared.includes(node);
    return this.#listNeeds(blow).some((needs) => this.permits({ family, kind, needs }, node));
  }

  listNodes(blow: Blow): string[] {
    return this.#scenario.nodeList.memberIds.filter((node) => this.mayHit(blow, node));
  }

  /** True if an action may hit a step between these two nodes. */
  allows(action: SearchAction, step: Pick<Site, "type" | "protocol" | "from" | "to">): boolean {
    const { kind, family, target, program } = action;
    const { type, protocol, from, to } = step;
    const caller = this.findPermissions(from);
    const callee = this.findPermissions(to);
    const node = target === "caller" ? from : to;
    const own = this.findPermissions(node);
    if (!action.types.includes(type) || (action.protocol ?? protocol) !== protocol) return false;
    if (!caller.mayDelay || !callee.mayDelay || (program ?? own.program) !== own.program) return false;
    if (action.isForSession === true) {
      const hasClient = (target === "link" ? [from, to] : [node]).some((id) =>
        this.#survey?.sessions?.clients.includes(id),
      );
      if (!hasClient || !isSession(this.#survey as Survey, step)) return false;
    }
    if (action.losesLocks === true)
      return caller.usesLock === true && this.permits({ family, kind, needs: "mayLoseData" }, node);
    // A partition cuts links between members only.
    if (
      kind === "partition" &&
      action.isForReplica !== true &&
      (caller.group.length === 0 || callee.group.length === 0)
    )
      return false;
    if (target === "link") return this.#mayDisturb({ kind, family }, [from], [to]);
    if (action.isForReplica === true && own.failoverMs === undefined) return false;
    return (family !== "clocks" || own.mayStepClock) && this.mayHit(action, node, family);
  }

  /**
   * Judges a whole fault by all the nodes that its roles may turn out to mean.
   *
   * @param isAsked  True for one of `plan.incidents`, which only `spare` and `without` limit.
   */
  judge(blow: Blow, { nodes, links, sides }: Reach, { isAsked = false } = {}): boolean {
    const family = this.#findFamily(blow);
    const isMember = (node: string): boolean => this.findPermissions(node).group.length > 0;
    const mayHit = (node: string): boolean =>
      isAsked ? !this.#spared.includes(node) : !isMember(node) || this.mayHit(blow, node, family);
    if (isAsked ? this.isOff(family) : !this.#isOn(family, blow.kind)) return false;
    // The largest side of a partition goes on, and the others are its victims.
    const largest = Math.max(...sides.map(({ count }) => count));
    const mayGoOn = (side: Reach["sides"][number]): boolean =>
      side.count === largest && sides.every((other) => other === side || other.nodes.every(mayHit));
    if (sides.length > 0 && !sides.some(mayGoOn)) return false;
    const mayDisturb = ([from, to]: Reach["links"][number]): boolean =>
      isAsked ? [...from, ...to].every(mayHit) : this.#mayDisturb({ kind: blow.kind, family }, from, to);
    return nodes.every(mayHit) && links.every(mayDisturb);
  }

  /** A spared node may lose a call of a client or of another member, but no partition cuts a link of its own. */
  #mayDisturb(
    { kind, family }: { kind: string; family: SearchFamily },
    from: readonly string[],
    to: readonly string[],
  ): boolean {
    const ends = [...from, ...to];
    const isVictim = (node: string): boolean => this.permits({ family, kind, needs: "mayStall" }, node);
    const isFair = (node: string): boolean => this.findPermissions(node)[family === "delays" ? "mayDelay" : "mayReset"];
    if (family === "partitions" && ends.some((node) => this.#spared.includes(node))) return false;
    const isClient = (node: string): boolean => this.findPermissions(node).group.length === 0;
    const isCall = this.#targets === undefined && this.#isOn(family, kind) && ends.some(isClient);
    return ends.every(isFair) && (isCall || from.every(isVictim) || to.every(isVictim));
  }

  #isOn(family: SearchFamily, kind: string): boolean {
    return (
      (family === "mixed" || family === "no-faults" || !this.isOff(family)) && this.#kinds?.includes(kind) !== false
    );
  }

  #allows(permission: "data-loss" | "corruption", { explore } = this.#scenario): boolean {
    return explore?.allow.includes(permission) === true;
  }

  #findFamily(blow: Blow): SearchFamily {
    return findFamily([blow], this.#scenario.catalog.faultKinds);
  }

  /** Any one of them is enough. */
  #listNeeds({ kind }: Blow): readonly Permission[] {
    const { family, draws, mayLeaveDown } = this.#scenario.catalog.faultKinds.find(kind) as AnyKind;
    if (family === "clocks") return ["mayEnd", "mayStepClock"];
    const breaksPromises = typeof draws !== "string" && draws.breaksPromises === true;
    const ends = mayLeaveDown || (family === "processes" && !STALLS.includes(kind));
    return [breaksPromises || ends ? "mayEnd" : "mayStall"];
  }
}

/** Faultline's own programs promise nothing while most of them are down, unless their plan asks for such incidents. */
function findBudget(scenario: Scenario): Budget | undefined {
  const { plan } = scenario;
  const isLimited = plan !== undefined && !hasProjectNodes(scenario) && (plan.incidents?.max ?? 0) === 0;
  const name = plan?.budget ?? (isLimited ? "quorum-returns" : undefined);
  return name && resolveBudget(name, countVoters(scenario));
}
