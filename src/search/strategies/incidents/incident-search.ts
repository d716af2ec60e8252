// The incidents in a search. A seed such as `incidents-1` stands for the first timings of a few, and some numbered seeds combine them.
import { quoteFailure } from "../../../suite/incidents/incident-base.ts";
import { Rng } from "../../../sim/kernel/rng.ts";
import type { Trial, TrialOptions } from "../../../runner/failures/trial.ts";
import { trySeed, type SearchStrategy } from "../seed.ts";
import { COMBINED_INCIDENTS, isInShare, SHARES, RANDOM_INCIDENTS_FROM } from "../shares.ts";
import { parseSeed } from "../sites/families.ts";
import { pick } from "../../../plans/pick.ts";
import { SiteSearch } from "../sites/site-search.ts";
import { chooseSearchedIncidents, type Lengths } from "../../../suite/incidents/choose-incidents.ts";
import type { IncidentBase } from "../../../suite/incidents/incident-base.ts";
import { playIncidents, playTiming } from "../../../suite/incidents/incident-run.ts";
import { divideAmongSeeds, nameIncidentSeed, parseIncidentSeed } from "./incident-seeds.ts";
import type { Incident } from "../../../suite/incidents/incident.ts";
import { fitRemedies } from "../../../suite/incidents/fit-remedies.ts";
import { judgeLoad, judgeTiming } from "../../../suite/incidents/judge-timing.ts";
import { findBySeed, nameTimingSeed, parseTimingSeed, type Aim } from "../../../suite/incidents/timings.ts";

export class IncidentSearch implements SearchStrategy {
  readonly #base: IncidentBase;
  readonly #groups: readonly (readonly Incident[])[];
  readonly #combinable: readonly Incident[];

  constructor(base: IncidentBase, lengths?: Lengths) {
    this.#base = base;
    this.#groups = divideAmongSeeds(chooseSearchedIncidents(base, lengths), base.survey);
    this.#combinable = this.#groups.flat().filter(({ isEarly, position }) => isEarly === true && position !== "first");
  }

  /** The seeds of the runs for which a seed stands. */
  listRuns(seed: string): string[] {
    return this.#groups[parseIncidentSeed(seed) ?? -1]?.map(({ name }) => nameTimingSeed(name, 1)) ?? [seed];
  }

  takes(seed: string): boolean {
    if (findBySeed(this.#groups.flat(), seed) !== undefined) return true;
    return this.#combinable.length > 0 && parseIncidentSeed(seed) !== undefined;
  }

  /** True for the share of the numbered seeds that combines incidents. */
  combines(seed: string): boolean {
    const { number = 0 } = parseSeed(seed);
    if (this.#combinable.length === 0) return false;
    if (this.#base.survey.service?.isMostlyStartUp === true)
      return number > 0 && isInShare(number, SHARES.incidentsAfterCostlyStartUp);
    return number >= RANDOM_INCIDENTS_FROM && isInShare(number, SHARES.incidents);
  }

  async run(options: TrialOptions): Promise<Trial> {
    const base = this.#base;
    const { seed } = options;
    const incident = findBySeed(this.#groups.flat(), seed);
    const timing = parseTimingSeed(seed) ?? 1;
    const run = await (incident
      ? playTiming(base, { incident, timing }, options)
      : playIncidents(base, this.#drawAims(seed), options));
    const ofLoad = await judgeLoad(run.trial, base, options.signal);
    const trial = ofLoad === undefined ? run.trial : await this.#runWithOwnLoad(options, run.trial);
    if (incident === undefined) return trial;
    const outcome = ofLoad ?? judgeTiming(run, { base, incident: await fitRemedies(incident, trial, options) });
    const group = this.#groups.findIndex((incidents) => incidents.includes(incident));
    return { ...trial, incidents: { [incident.id]: { ...outcome, seed: nameIncidentSeed(group), timing } } };
  }

  async #runWithOwnLoad(options: TrialOptions, failed: Trial): Promise<Trial> {
    const { template, survey } = this.#base;
    return {
      ...(await trySeed(new SiteSearch(template, survey), options)),
      droppedVariation: quoteFailure(failed.result),
    };
  }

  #drawAims(seed: string): [Aim, ...Aim[]] {
    const random = new Rng(seed).open("search/incidents");
    const drawn = Array.from({ length: COMBINED_INCIDENTS }, () => pick(random, this.#combinable));
    const lasting = drawn.filter(({ position }) => position === "last").slice(0, 1);
    const aims = [...drawn.filter(({ position }) => position === undefined), ...lasting].map((incident): Aim => {
      const site = incident.sites.length === 0 ? undefined : pick(random, incident.sites);
      return { incident, site, delay: 0, phase: pick(random, ["before", "after"] as const) };
    });
    return aims as [Aim, ...Aim[]];
  }
}
