// The incidents in a search. A seed such as `incidents-1` stands for the first timings of a few.
import { quoteFailure } from "../../../suite/incidents/incident-base.ts";
import type { Trial, TrialOptions } from "../../../runner/failures/trial.ts";
import { trySeed, type SearchStrategy } from "../seed.ts";
import { DrawnRuns } from "../drawn-runs.ts";
import { chooseSearchedIncidents, type Lengths } from "../../../suite/incidents/choose-incidents.ts";
import type { IncidentBase } from "../../../suite/incidents/incident-base.ts";
import { playTiming } from "../../../suite/incidents/incident-run.ts";
import { divideAmongSeeds, nameIncidentSeed, parseIncidentSeed } from "./incident-seeds.ts";
import type { Incident } from "../../../suite/incidents/incident.ts";
import { fitRemedies } from "../../../suite/incidents/fit-remedies.ts";
import { judgeLoad, judgeTiming } from "../../../suite/incidents/judge-timing.ts";
import { findBySeed, nameTimingSeed, parseTimingSeed } from "../../../suite/incidents/timings.ts";

export class IncidentRuns implements SearchStrategy {
  readonly #base: IncidentBase;
  readonly #groups: readonly (readonly Incident[])[];

  constructor(base: IncidentBase, lengths?: Lengths) {
    this.#base = base;
    this.#groups = divideAmongSeeds(chooseSearchedIncidents(base, lengths), base.survey);
  }

  /** The seeds of the runs for which a seed stands. */
  listRuns(seed: string): string[] {
    return this.#groups[parseIncidentSeed(seed) ?? -1]?.map(({ name }) => nameTimingSeed(name, 1)) ?? [seed];
  }

  takes(seed: string): boolean {
    return findBySeed(this.#groups.flat(), seed) !== undefined;
  }

  async run(options: TrialOptions): Promise<Trial> {
    const base = this.#base;
    const { seed } = options;
    const incident = findBySeed(this.#groups.flat(), seed) as Incident;
    const timing = parseTimingSeed(seed) ?? 1;
    const run = await playTiming(base, { incident, timing }, options);
    const ofLoad = await judgeLoad(run.trial, base, options.signal);
    const trial = ofLoad === undefined ? run.trial : await this.#runWithOwnLoad(options, run.trial);
    const outcome = ofLoad ?? judgeTiming(run, { base, incident: await fitRemedies(incident, trial, options) });
    const group = this.#groups.findIndex((incidents) => incidents.includes(incident));
    return { ...trial, incidents: { [incident.id]: { ...outcome, seed: nameIncidentSeed(group), timing } } };
  }

  async #runWithOwnLoad(options: TrialOptions, failed: Trial): Promise<Trial> {
    const { template, survey } = this.#base;
    return {
      ...(await trySeed(new DrawnRuns(template, survey), options)),
      droppedVariation: quoteFailure(failed.result),
    };
  }
}
