// The steps at which a fault may start, and the actions that may hit each.
import { hashText } from "../../data/hash.ts";
import type { Scenario } from "../../lab/scenario/model.ts";
import { SEARCH_FAMILIES, type SearchFamily } from "../../sim/faults/actions.ts";
import type { Site, Survey } from "../../survey/survey.ts";
import { parseCallPattern } from "../../trace/calls/pattern.ts";
import type { Subject } from "../draw.ts";
import type { Permit } from "../permit.ts";
import { ENGINE_ACTIONS, listSearchActions, type SearchAction } from "./actions.ts";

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
  /** The name of the site, or a pattern for one of its nodes if the action may not hit all of them. */
  readonly pattern: string;
}

const spaces = new WeakMap<Subject, SearchSpace>();

/** Runs share it, so that none pays for the number of sites. @param subject  With a survey. */
export function findSearchSpace(subject: Subject): SearchSpace {
  return spaces.getOrInsertComputed(
    subject,
    ({ template, survey, permit }) => new SearchSpace(template.scenario, survey as Survey, permit),
  );
}

/** The pattern of a site's steps from or to certain nodes. */
export function narrowSite({ name }: Site, ends: { readonly from?: string; readonly to?: string }): string {
  const { from = "*", to = "", operation = "" } = parseCallPattern(name) ?? {};
  if (from === "*") return `${ends.from ?? ends.to ?? to} ${operation}`;
  return `${ends.from ?? from} -> ${ends.to ?? to} ${operation}`;
}

export class SearchSpace {
  readonly survey: Survey;
  /** In an order that looks random, and stays if a site is added. */
  readonly targets: readonly FaultTarget[];
  /** Those that have a target, and `mixed` if several do. */
  readonly families: readonly SearchFamily[];
  readonly #byFamily: ReadonlyMap<SearchFamily, readonly FaultTarget[]>;
  readonly #inOrder: readonly FaultTarget[];

  constructor(scenario: Scenario, survey: Survey, permit: Permit) {
    const actions = listSearchActions(scenario.catalog.faultKinds);
    this.survey = survey;
    this.#inOrder = survey.sites.flatMap((site) => actions.flatMap((action) => aim(site, action, permit) ?? []));
    const ranked = this.#inOrder.map((target) => ({
      target,
      rank: hashText(`${target.action.name} ${target.site.name}`)[0],
    }));
    this.targets = ranked.sort((a, b) => a.rank - b.rank).map(({ target }) => target);
    this.#byFamily = Map.groupBy(this.targets, ({ action }) => action.family);
    const canMix = this.#byFamily.size > 1 && !permit.isOff("mixed");
    this.families = SEARCH_FAMILIES.filter((family) => this.#byFamily.has(family) || (family === "mixed" && canMix));
  }

  listTargets(family: SearchFamily): readonly FaultTarget[] {
    return this.#byFamily.get(family) ?? [];
  }

  /** The facts that the plan of a search keeps. */
  describe(): SearchSpaceFacts {
    const bySite = [...Map.groupBy(this.#inOrder, ({ site }) => site.name)];
    const nameActions = ([, targets]: (typeof bySite)[number]): string[] => targets.map(({ action }) => action.name);
    const aims = [...Map.groupBy(bySite, (entry) => nameActions(entry).join()).values()].map((entries) => ({
      actions: nameActions(entries[0] as (typeof bySite)[number]),
      sites: entries.map(([site]) => site),
    }));
    const own = new Set(this.#inOrder.flatMap(({ action }) => (ENGINE_ACTIONS.includes(action) ? [] : action)));
    const ownActions = [...own].map(({ name, family }) => ({ name, family }));
    return { survey: this.survey, aims, ...(own.size > 0 && { ownActions }) };
  }
}

function aim(site: Site, action: SearchAction, permit: Permit): FaultTarget | undefined {
  const listAlike = (node: string): string[] => [...new Set([node, ...permit.findPermissions(node).group])];
  const senders = listAlike(site.from);
  const receivers = listAlike(site.to);
  const allows = (from: string, to: string): boolean => permit.allows(action, { ...site, from, to });
  const isOwnStep = site.from === site.to;
  const ofSenders = senders.map((from) => ({ from, to: isOwnStep ? from : site.to }));
  const pairs = [...ofSenders, ...(isOwnStep ? [] : receivers.map((to) => ({ from: site.from, to })))];
  const permitted = pairs.filter(({ from, to }) => allows(from, to));
  if (permitted.length === pairs.length) return { site, action, pattern: site.name };
  const ends = permitted.find(({ from, to }) => isOwnStep || from !== to);
  if (ends === undefined) return undefined;
  const named = { ...(senders.length > 1 && { from: ends.from }), ...(receivers.length > 1 && { to: ends.to }) };
  return { site, action, pattern: narrowSite(site, named) };
}
