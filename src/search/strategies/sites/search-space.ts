import { hashText } from "../../../data/hash.ts";
import { ActionLimits } from "../../../runner/faults/action-limits.ts";
import type { Site, Survey } from "../../../survey/survey.ts";
import type { ScenarioInput } from "../../../lab/scenario/model.ts";
import { isOvertaking, type SearchAction, ENGINE_ACTIONS, listSearchActions } from "../../../runner/faults/actions.ts";
import { SEARCH_FAMILIES, type SearchFamily } from "../../../sim/faults/actions.ts";
import { findLateWindow, listCollisions, type SearchedScenario } from "../../../plans/variations.ts";
import type { Micros } from "../../../trace/record.ts";

/** The moment at which a contested call is held. */
const RACE_PHASES = { read: "after", write: "before" };

/** The search space of one scenario, as the plan of a search stores it. A plain sweep has none. */
export interface SearchSpaceFacts {
  /** The facts of its run without faults. */
  readonly survey?: Survey;
  /** Sites, grouped by the actions that can hit them. */
  readonly aims?: readonly { readonly actions: readonly string[]; readonly sites: readonly string[] }[];
  /** The actions that packs and the project declare. */
  readonly ownActions?: readonly { readonly name: string; readonly family: SearchFamily }[];
}

export interface FaultTarget {
  readonly site: Site;
  readonly action: SearchAction;
}

/** The faults that a search may generate for a scenario. Runs share it, so that none pays for the number of sites. */
export class SearchSpace {
  readonly survey: Survey;
  readonly actions: readonly SearchAction[];
  /** Those that are switched on and have an action on some site; the mildest three need none. */
  readonly families: readonly SearchFamily[];
  readonly targets: readonly FaultTarget[];
  /** The targets that let a write overtake a contested call: the answer of a read, or the request of a write. */
  readonly races: readonly FaultTarget[];
  /** The scenario with clients that collide, in each way. */
  readonly collisions: readonly ScenarioInput[];
  /** False if the only collision is that of replicas which start in step. */
  readonly canClientsCollide: boolean;
  readonly lateWindow: readonly [Micros, Micros] | undefined;
  /** The longest time in which a replicated server replaces its primary; 0 without one. */
  readonly failoverMs: number;
  readonly #byFamily: ReadonlyMap<SearchFamily, readonly FaultTarget[]>;
  readonly #serviceProtocols: readonly string[];
  readonly #marks: ReadonlyMap<string, readonly string[]>;

  constructor(searched: SearchedScenario) {
    const { survey } = searched;
    const { scenario } = searched.template;
    const limits = new ActionLimits(scenario, survey);
    const off = scenario.explore?.without ?? [];
    this.survey = survey;
    this.actions = listSearchActions(scenario.catalog.faultKinds);
    this.targets = survey.sites.flatMap((site) =>
      this.actions.filter((action) => limits.allows(action, site)).map((action) => ({ site, action })),
    );
    this.failoverMs = Math.max(0, ...survey.nodes.map(({ id }) => limits.findPermissions(id).failoverMs ?? 0));
    const ranked = this.targets.map((target) => ({
      target,
      rank: hashText(`${target.action.name} ${target.site.name}`)[0],
    }));
    const shuffled = ranked.sort((a, b) => a.rank - b.rank).map(({ target }) => target);
    this.#byFamily = new Map(
      SEARCH_FAMILIES.map((family) => [family, shuffled.filter(({ action }) => action.family === family)]),
    );
    this.races = shuffled.filter(
      ({ site: { contested }, action }) =>
        isOvertaking(action) && contested !== undefined && action.phase === RACE_PHASES[contested],
    );
    const single = SEARCH_FAMILIES.filter((family) => this.listTargets(family).length > 0);
    this.collisions = off.includes("collisions") ? [] : listCollisions(searched);
    this.canClientsCollide = this.collisions.some((input) => input !== searched.template.input);
    this.lateWindow = findLateWindow(searched);
    const mild: SearchFamily[] = ["no-faults"];
    if (this.collisions.length > 0) mild.push("collisions");
    if (this.lateWindow !== undefined) mild.push("timers");
    const has = (family: SearchFamily): boolean =>
      family === "mixed"
        ? single.length > 1 || scenario.plan !== undefined
        : mild.includes(family) || single.includes(family);
    this.families = SEARCH_FAMILIES.filter((family) => !off.includes(family) && has(family));
    this.#serviceProtocols = scenario.catalog.decoders.flatMap((one) =>
      one.isForServices === true ? one.protocol : [],
    );
    this.#marks = new Map(survey.sites.map(({ name, marks }) => [name, marks]));
  }

  get hasSessions(): boolean {
    return this.survey.sessions !== undefined;
  }

  listTargets(family: SearchFamily): readonly FaultTarget[] {
    return this.#byFamily.get(family) ?? [];
  }

  /** The facts that the plan of a search keeps. */
  describe(): SearchSpaceFacts {
    const bySite = new Map<string, string[]>();
    for (const { site, action } of this.targets) bySite.set(site.name, [...(bySite.get(site.name) ?? []), action.name]);
    const groups = new Map<string, { actions: string[]; sites: string[] }>();
    for (const [site, actions] of bySite) {
      const key = actions.join();
      const group = groups.get(key) ?? { actions, sites: [] };
      group.sites.push(site);
      groups.set(key, group);
    }
    const own = this.actions.filter(
      (action) => !ENGINE_ACTIONS.includes(action) && this.targets.some((one) => one.action === action),
    );
    const ownActions = own.map(({ name, family }) => ({ name, family }));
    return { survey: this.survey, aims: [...groups.values()], ...(own.length > 0 && { ownActions }) };
  }

  /** True if a program, and no store, handles the calls of this site. */
  callsService({ protocol = "" }: Site): boolean {
    return this.#serviceProtocols.includes(protocol);
  }

  /** True if the run without faults had a step of this site with these marks. */
  isUsual(site: string, marks: string): boolean {
    return this.#marks.get(site)?.includes(marks) === true;
  }
}
