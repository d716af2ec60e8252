// The kinds of fault that a storm may use, and the nodes that each may hit. Nothing here depends on what a node was seen to do, apart from
// the data that it may lose.
import { listForgetful } from "../../model/storage.ts";
import type { Effect } from "../../sim/faults/drawing.ts";
import type { FaultInput, Scenario } from "../../lab/scenario/model.ts";
import { unknownName } from "../../lab/scenario/unknown-name.ts";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import type { GeneratedKind } from "../../sim/faults/fault.ts";
import { isRole } from "../../sim/faults/targets.ts";
import type { RngStream } from "../../sim/kernel/rng.ts";
import { createPermissions, findStores, isServiceStack } from "../../survey/fault-permissions.ts";
import type { Survey } from "../../survey/survey.ts";
import { findFamily } from "../fault-family.ts";
import { findGeneratedKind, listGeneratedKinds } from "../generated-kinds.ts";
import { pick } from "../pick.ts";
import { retarget } from "../retarget.ts";

/** The kinds for programs with sockets and files. The other built-in kinds need the ports, or add little to these. */
// prettier-ignore
const STACK_KINDS = [
  "partition", "kill", "crash", "pause", "blackhole", "delay", "hold", "reset", "loss", "duplicate", "reorder", "skew", "disk-slow",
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
}

export class Victims {
  readonly kinds: readonly GeneratedKind[];
  /** The members that keep their data only in each other's memory. */
  readonly forgetful: readonly string[];
  readonly #scenario: Scenario;
  readonly #survey: Survey | undefined;
  readonly #byKind = new Map<GeneratedKind, readonly string[]>();
  #lastVictim = "";

  /**
   * @param survey  Absent for Faultline's own programs.
   * @throws {ScenarioError} `SCENARIO_PLAN` if the plan names a kind that cannot be drawn.
   */
  constructor(scenario: Scenario, survey: Survey | undefined) {
    this.#scenario = scenario;
    this.#survey = survey;
    const forgetful = listForgetful(survey?.storage);
    this.forgetful = forgetful.length > 1 ? forgetful : [];
    const named = scenario.plan?.kinds?.map((name, index) => this.#resolveKind(name, index));
    this.kinds = named ?? this.#listDefaultKinds().filter((kind) => this.permits(kind.kind));
  }

  /** The nodes that a kind may hit. */
  listNodes(kind: GeneratedKind): readonly string[] {
    return this.#byKind.getOrInsertComputed(kind, () => this.#findNodes(kind));
  }

  /** True if the scenario has a node for this kind, and has not switched its family off. */
  permits(name: string): boolean {
    const { catalog, explore } = this.#scenario;
    const kind = findGeneratedKind(name, catalog.faultKinds);
    const family = findFamily([{ kind: name } as FaultInput], catalog.faultKinds);
    const isOff = family !== "mixed" && explore?.without.includes(family) === true;
    return kind !== undefined && !isOff && this.listNodes(kind).length > 0;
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
    const permitted = this.listNodes(kind);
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
    if (kind.kind === "partition") return { effect: this.#drawCut(random, some), victims: [] };
    const isEnd = kind.kind === "kill" || kind.kind === "crash";
    if (isEnd && some.length > 1 && random.chance(CHANCES_PPM.several))
      return { effect: { nodes: some }, victims: some };
    return aimAt(victim);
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
    const other = pick(random, others);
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
    const areFair = leaders?.every(({ id }) => permitted.includes(id) && !this.forgetful.includes(id));
    return leaders === undefined || (leaders.length > 0 && areFair === true);
  }

  #listDefaultKinds(): GeneratedKind[] {
    const scenario = this.#scenario;
    const { faultKinds } = scenario.catalog;
    const programs = new Set(scenario.nodes.map(({ program }) => program));
    const losesDisks = scenario.explore?.allow.includes("data-loss") === true;
    const find = (names: readonly string[]): GeneratedKind[] =>
      names.flatMap((name) => findGeneratedKind(name, faultKinds) ?? []);
    const wipes = find(losesDisks ? ["wipe"] : []);
    if (this.#survey === undefined || !isServiceStack(scenario, this.#survey))
      return [...listGeneratedKinds(programs, faultKinds), ...wipes];
    // Such a fault acts on all nodes with its program, and so could hit one that the plan does not name.
    const ofServers = faultKinds.builtIn.flatMap(({ draws, program = "" }) =>
      typeof draws !== "string" && draws.isForServices === true && programs.has(program) ? draws : [],
    );
    return [...find(STACK_KINDS), ...wipes, ...(scenario.plan?.targets === undefined ? ofServers : [])];
  }

  #findNodes({ kind, breaksPromises = false }: GeneratedKind): readonly string[] {
    const scenario = this.#scenario;
    const { program } = scenario.catalog.faultKinds.find(kind) ?? {};
    const members = scenario.nodeList.members.filter(({ group }) => program === undefined || group.program === program);
    const stores = findStores(scenario);
    const findPermissions = this.#survey && createPermissions(scenario, this.#survey);
    const permitted = members.filter(({ id }) => {
      if (findPermissions === undefined) return !breaksPromises || !stores.includes(id);
      const { mayStall, mayEnd, refuses } = findPermissions(id);
      return (breaksPromises ? mayEnd : mayStall) && !refuses.includes(kind);
    });
    return program !== undefined && permitted.length < members.length ? [] : permitted.map(({ id }) => id);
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
