import { parseRole } from "../../../sim/faults/targets.ts";
import { hashText } from "../../../trace/hash.ts";
import { createCast, type Cast } from "../../plan/fault-permissions.ts";
import type { Site, Survey } from "../../plan/survey.ts";
import { FAMILIES, type Family } from "../../scenario/explore-schema.ts";
import type { Scenario } from "../../scenario/model.ts";
import { resolveNodes } from "../../scenario/nodes.ts";
import { ACTIONS, isFair, isOvertaking, type Action } from "./actions.ts";

const RACE_PHASES = { read: "after", write: "before" };

export interface Aim {
  readonly site: Site;
  readonly action: Action;
}

/** The faults that a search may generate for a scenario. Runs share it, so that none pays for the number of sites. */
export class SearchSpace {
  readonly survey: Survey;
  /** Those that are switched on and have an action on some site; `no-faults` needs none. */
  readonly families: readonly Family[];
  readonly aims: readonly Aim[];
  /** The aims that let a write overtake a contested call: the answer of a read, or the request of a write. */
  readonly races: readonly Aim[];
  readonly #byFamily: ReadonlyMap<Family, readonly Aim[]>;
  readonly #marks: ReadonlyMap<string, readonly string[]>;

  constructor(scenario: Scenario, survey: Survey) {
    const limits = new Limits(scenario, survey);
    const off = scenario.explore?.without ?? [];
    this.survey = survey;
    this.aims = survey.sites.flatMap((site) =>
      ACTIONS.filter((action) => limits.allows(action, site)).map((action) => ({ site, action })),
    );
    const ranked = this.aims.map((aim) => ({ aim, rank: hashText(`${aim.action.name} ${aim.site.name}`)[0] }));
    const shuffled = ranked.sort((a, b) => a.rank - b.rank).map(({ aim }) => aim);
    this.#byFamily = new Map(
      FAMILIES.map((family) => [family, shuffled.filter(({ action }) => action.family === family)]),
    );
    this.races = shuffled.filter(
      ({ site: { contested }, action }) =>
        isOvertaking(action) && contested !== undefined && action.phase === RACE_PHASES[contested],
    );
    const single = FAMILIES.filter((family) => this.listAims(family).length > 0);
    const has = (family: Family): boolean =>
      family === "mixed"
        ? single.length > 1 || scenario.plan !== undefined
        : family === "no-faults" || single.includes(family);
    this.families = FAMILIES.filter((family) => !off.includes(family) && has(family));
    this.#marks = new Map(survey.sites.map(({ name, marks }) => [name, marks]));
  }

  listAims(family: Family): readonly Aim[] {
    return this.#byFamily.get(family) ?? [];
  }

  /** The sites, grouped by the actions that can hit them. */
  groupSites(): { readonly actions: readonly string[]; readonly sites: readonly string[] }[] {
    const bySite = new Map<string, string[]>();
    for (const { site, action } of this.aims) bySite.set(site.name, [...(bySite.get(site.name) ?? []), action.name]);
    const groups = new Map<string, { actions: string[]; sites: string[] }>();
    for (const [site, actions] of bySite) {
      const key = actions.join();
      if (groups.get(key)?.sites.push(site) === undefined) groups.set(key, { actions, sites: [site] });
    }
    return [...groups.values()];
  }

  /** True if the run without faults had a step of this site with these marks. */
  isUsual(site: string, marks: string): boolean {
    return this.#marks.get(site)?.includes(marks) === true;
  }
}

/** The actions that a scenario permits: by fairness, by its key `explore`, or else by the kinds and targets of its plan. */
export class Limits {
  readonly cast: Cast;
  readonly #off: readonly Family[];
  readonly #kinds: readonly string[] | undefined;
  readonly #targets: ReadonlySet<string> | undefined;

  constructor(scenario: Scenario, survey: Survey) {
    const { explore } = scenario;
    const plan = explore === undefined ? scenario.plan : undefined;
    const list = resolveNodes(scenario);
    const [first] = list.groups;
    const resolve = (target: string): readonly string[] => {
      if (target === "random(1)") return list.memberIds;
      const { cluster } = parseRole(target);
      if (cluster !== undefined) return list.clusterNames.get(cluster) ?? [];
      return target === "leader" || target === "any-follower" ? (first?.ids ?? []) : list.findMembers(target);
    };
    this.cast = createCast(scenario, survey);
    this.#off = explore?.without ?? [];
    this.#kinds = plan?.kinds;
    this.#targets = plan?.targets && new Set(plan.targets.flatMap(resolve));
  }

  allows(action: Action, { type, from, to }: Pick<Site, "type" | "from" | "to">): boolean {
    if (this.#off.includes(action.family) || this.#kinds?.includes(action.kind) === false) return false;
    const nodes = action.target === "link" ? [from, to] : [action.target === "caller" ? from : to];
    if (!nodes.some((node) => this.#targets?.has(node) !== false)) return false;
    return isFair(action, { type, caller: this.cast(from), callee: this.cast(to) });
  }
}
