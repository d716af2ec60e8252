// The kinds of fault that a storm may use, and the nodes that each may hit. Nothing here depends on what a node was seen to do, apart from
// the data that it may lose.
import type { Effect } from "../../sim/faults/drawing.ts";
import type { Scenario } from "../../lab/scenario/model.ts";
import { unknownName } from "../../lab/scenario/unknown-name.ts";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import type { GeneratedKind } from "../../sim/faults/fault.ts";
import { isRole } from "../../sim/faults/targets.ts";
import type { RngStream } from "../../sim/kernel/rng.ts";
import { isServiceStack } from "../../survey/fault-permissions.ts";
import type { Survey } from "../../survey/survey.ts";
import { findGeneratedKind, listGeneratedKinds } from "../generated-kinds.ts";
import type { Permit } from "../permit.ts";
import { pick, shuffle } from "../pick.ts";
import { retarget } from "../retarget.ts";

/** The kinds for programs with sockets and files. The other built-in kinds need the ports, or add little to these. */
// prettier-ignore
const STACK_KINDS = [
  "partition", "kill", "crash", "stop", "pause", "rolling-restart", "blackhole", "delay", "hold", "reset", "loss", "duplicate", "reorder", "skew", "disk-slow",
];

const CHANCES_PPM = {
  /** A fault of a cluster that publishes its roles aims at a role, and not at a name. */
  role: 500_000,
  /** A kill or a power loss hits several nodes at once. */
  several: 250_000,
  /** A node belongs to those, or to one side of a split. */
  member: 450_000,
} as const;

/** Where a fault acts. */
export interface Aim {
  readonly effect: Effect;
  /** The names or the role of the nodes that it hits. Empty for a fault on links, or one that chooses its own nodes. */
  readonly victims: readonly string[];
  /** The node around which a partition was drawn. */
  readonly cutOff?: string;
}

export class Victims {
  readonly kinds: readonly GeneratedKind[];
  readonly #scenario: Scenario;
  readonly #survey: Survey | undefined;
  readonly #permit: Permit;
  readonly #byKind = new Map<string, readonly string[]>();
  #lastVictim = "";

  /**
   * @param survey  Absent for Faultline's own programs.
   * @throws {ScenarioError} `SCENARIO_PLAN` if the plan names a kind that cannot be drawn.
   */
  constructor(scenario: Scenario, survey: Survey | undefined, permit: Permit) {
    this.#scenario = scenario;
    this.#survey = survey;
    this.#permit = permit;
    const named = scenario.plan?.kinds?.map((name, index) => this.#resolveKind(name, index));
    this.kinds = (named ?? this.#listDefaultKinds()).filter(({ kind }) => this.listNodes(kind).length > 0);
  }

  /** The nodes that a kind may hit. A fault of one program acts on all nodes with it. */
  listNodes(kind: string): readonly string[] {
    return this.#byKind.getOrInsertComputed(kind, () => {
      const { catalog, nodeList } = this.#scenario;
      const { program } = catalog.faultKinds.find(kind) ?? {};
      const permitted = this.#permit.listNodes({ kind });
      const own = nodeList.members.flatMap(({ id, group }) => (group.program === program ? id : []));
      return program === undefined ? permitted : own.every((id) => permitted.includes(id)) ? own : [];
    });
  }

  /**
   * Gives a drawn effect its nodes.
   *
   * @param isFree  False for a node whose process another fault has stopped.
   * @param isSame  True prefers the last victim, since many bugs need two faults at one node.
   * @returns `undefined` if no node is left for it.
   */
  aim(
    kind: GeneratedKind,
    {
      drawn,
      random,
      isFree,
      isSame,
    }: { drawn: Effect; random: RngStream; isFree: (node: string) => boolean; isSame: boolean },
  ): Aim | undefined {
    const { plan, nodeList, catalog } = this.#scenario;
    if (catalog.faultKinds.find(kind.kind)?.program !== undefined) return { effect: drawn, victims: [] };
    if (kind.kind === "rolling-restart" && this.#survey !== undefined && plan?.targets === undefined)
      return this.#drawDeployment(drawn, { random, isFree });
    const permitted = this.listNodes(kind.kind);
    const aimAt = (target: string): Aim => ({ effect: retarget(drawn, target), victims: [target] });
    if (plan?.targets !== undefined) {
      const target = pick(random, plan.targets);
      const names = isRole(target) ? [target] : nodeList.findMembers(target);
      return aimAt(target === "random(1)" && permitted.length > 0 ? pick(random, permitted) : pick(random, names));
    }
    if (this.#mayUseRoles(permitted) && random.chance(CHANCES_PPM.role)) {
      if (permitted.length < nodeList.memberIds.length) return aimAt(pick(random, ["leader", "any-follower"]));
      return { effect: drawn, victims: typeof drawn["node"] === "string" ? [drawn["node"]] : [] };
    }
    const free = permitted.filter(isFree);
    if (free.length === 0) return undefined;
    const other = pick(random, free);
    const victim = isSame && free.includes(this.#lastVictim) ? this.#lastVictim : other;
    this.#lastVictim = victim;
    const some = [victim, ...free.filter((node) => node !== victim && random.chance(CHANCES_PPM.member))];
    if (kind.kind === "partition") return { effect: this.#drawCut(random, some), victims: [], cutOff: victim };
    const isEnd = kind.kind === "kill" || kind.kind === "crash";
    if (isEnd && some.length > 1 && random.chance(CHANCES_PPM.several))
      return { effect: { nodes: some }, victims: some };
    return aimAt(victim);
  }

  /** The nodes of one group get SIGTERM in turn, and return as the next version if the group has one. */
  #drawDeployment(
    drawn: Effect,
    { random, isFree }: { random: RngStream; isFree: (node: string) => boolean },
  ): Aim | undefined {
    const permitted = this.#permit.listNodes({ kind: "rolling-restart", how: "stop" }).filter(isFree);
    const groups = this.#scenario.nodeList.groups.filter(({ ids }) => ids.some((id) => permitted.includes(id)));
    if (groups.length === 0) return undefined;
    const { ids, spec } = pick(random, groups);
    const nodes = shuffle(
      random,
      ids.filter((id) => permitted.includes(id)),
    );
    return { effect: { ...drawn, nodes, how: "stop", ...(spec.upgrade as Effect | undefined) }, victims: nodes };
  }

  /** Clients are on no side, so they still reach a node that has lost its peers. */
  #drawCut(random: RngStream, some: readonly string[]): Effect {
    const [node = ""] = some;
    const { memberIds } = this.#scenario.nodeList;
    const split = (side: readonly string[]): Effect => {
      const rest = memberIds.filter((id) => !side.includes(id));
      return { shape: "split", groups: [[...side], rest] };
    };
    const others = memberIds.filter((id) => id !== node);
    if (others.length === 0) return { shape: "isolate", node };
    // A coordinator is one node among many, and has most of the traffic.
    const groups = this.#scenario.nodeList.groups.map(({ ids }) => ids.filter((id) => others.includes(id)));
    const other = pick(
      random,
      pick(
        random,
        groups.filter(({ length }) => length > 0),
      ),
    );
    return pick<Effect>(random, [
      split([node]),
      split([node]),
      split(some.filter((id) => id !== other)),
      { shape: "links", links: [[node, other]], both: true },
      {
        shape: "links",
        links: [
          pick(random, [
            [node, other],
            [other, node],
          ]),
        ],
      },
      { shape: pick(random, ["isolate", "deaf", "mute"]), node },
    ]);
  }

  #mayUseRoles(permitted: readonly string[]): boolean {
    const leaders = this.#survey?.nodes.filter(({ hasLed }) => hasLed);
    const areFair = leaders?.every(({ id }) => permitted.includes(id) && !this.#permit.forgetful.includes(id));
    return leaders === undefined || (leaders.length > 0 && areFair === true);
  }

  #listDefaultKinds(): GeneratedKind[] {
    const scenario = this.#scenario;
    const { faultKinds } = scenario.catalog;
    const programs = new Set(scenario.nodes.map(({ program }) => program));
    const find = (names: readonly string[]): GeneratedKind[] =>
      names.flatMap((name) => findGeneratedKind(name, faultKinds) ?? []);
    const wipes = find(["wipe"]);
    if (this.#survey === undefined || !isServiceStack(scenario, this.#survey))
      return [...listGeneratedKinds(programs, faultKinds), ...wipes];
    // Such a fault acts on all nodes with its program, and so could hit one that the plan does not name.
    const ofServers = faultKinds.builtIn.flatMap(({ draws, program = "" }) =>
      typeof draws !== "string" && draws.isForServices === true && programs.has(program) ? draws : [],
    );
    return [...find(STACK_KINDS), ...wipes, ...(scenario.plan?.targets === undefined ? ofServers : [])];
  }

  #resolveKind(name: string, index: number): GeneratedKind {
    const { faultKinds } = this.#scenario.catalog;
    const kind = findGeneratedKind(name, faultKinds);
    if (kind !== undefined) return kind;
    const names = faultKinds.all.flatMap(({ kind: one, draws }) => (typeof draws === "string" ? [] : [one]));
    const message = `Plans cannot generate faults of kind "${name}". Add the fault under faults.`;
    throw new ScenarioError([unknownName("SCENARIO_PLAN", ["plan", "kinds", index], message, name, names, [])]);
  }
}
