// The runs of a seed with incidents. All go into one run, and only if that does not pass do further runs find the ones to blame.
import { Rng, type RngStream } from "../../../sim/kernel/rng.ts";
import { findReason } from "../../findings/failure.ts";
import { compareVerdicts, type IncidentOutcome } from "../../findings/incident-outcome.ts";
import type { Trial, TrialOptions } from "../../findings/trial.ts";
import { trySeed, type SearchStrategy } from "../seed.ts";
import { isInShare, SHARES, RANDOM_INCIDENTS_FROM } from "../shares.ts";
import { parseSeed } from "../sites/families.ts";
import { pick } from "../sites/run-strategy.ts";
import { SiteSearch } from "../sites/site-search.ts";
import { isOwnFailure, type SearchedScenario } from "../sites/variations.ts";
import { playRounds, type IncidentRun } from "./incident-run.ts";
import { countRoundsMax, divideIntoRuns, parseIncidentSeed } from "./incident-seeds.ts";
import type { Incident } from "./incident.ts";
import { listIncidents } from "./list-incidents.ts";
import type { PlayedRound, Round } from "./rounds.ts";

const FAILS_WITH_MORE_LOAD = "with more requests, the scenario fails even without faults";

const IDLE = { verdict: "not-tried", reason: "its faults met no connection and no work" } as const;
const NOT_JUDGED = {
  verdict: "not-tried",
  reason: "the search ended before it had judged each incident of a failed run by itself",
} as const;
/** The work came back only in a longer run, or the rules of the scenario leave it open. */
const NOT_BACK = {
  verdict: "warned",
  reason: "no rule failed, but the service was not back to normal in time",
} as const;

export class IncidentSearch implements SearchStrategy {
  readonly #searched: SearchedScenario;
  readonly #runs: readonly (readonly Incident[])[];

  constructor(searched: SearchedScenario) {
    this.#searched = searched;
    this.#runs = divideIntoRuns(listIncidents(searched), searched.survey);
  }

  /** True for its own seeds, and for the share of the others that repeats the incidents at other moments and in other orders. */
  takes(seed: string): boolean {
    if (this.#runs.every(([first]) => first?.position === "first")) return false;
    if (parseIncidentSeed(seed) !== undefined) return true;
    const { number = 0 } = parseSeed(seed);
    if (this.#searched.survey.service?.isMostlyStartUp === true)
      return number > 0 && isInShare(number, SHARES.incidentsAfterCostlyStartUp);
    return number >= RANDOM_INCIDENTS_FROM && isInShare(number, SHARES.incidents);
  }

  async run(options: TrialOptions): Promise<Trial> {
    const { seed } = options;
    const listed = this.#runs[parseIncidentSeed(seed) ?? -1];
    const blame = new Blame(this.#searched, options);
    if (listed === undefined) await blame.tryOnce(this.#drawRounds(new Rng(seed).open("search/incidents")));
    else await blame.tryEach(listed.map(aimAtFirstSite));
    if (!blame.isLoadAtFault) return blame.finish();
    const { template, survey } = this.#searched;
    const outcome: IncidentOutcome = { verdict: "not-tried", reason: FAILS_WITH_MORE_LOAD, seed };
    const incidents = Object.fromEntries((listed ?? []).map(({ id }) => [id, outcome]));
    return { ...(await trySeed(new SiteSearch(template, survey), options)), incidents, isVariationDropped: true };
  }

  #drawRounds(random: RngStream): Round[] {
    const all = this.#runs.flat().filter(({ position }) => position !== "first");
    const length = Math.min(all.length, countRoundsMax(this.#searched.survey));
    const drawn = Array.from({ length }, () => pick(random, all));
    const lasting = drawn.filter(({ position }) => position === "last").slice(0, 1);
    return [...drawn.filter(({ position }) => position === undefined), ...lasting].map((incident) => {
      const site = incident.sites.length === 0 ? undefined : pick(random, incident.sites);
      return { incident, site, phase: pick(random, ["before", "after"] as const) };
    });
  }
}

function aimAtFirstSite(incident: Incident): Round {
  const [site] = incident.sites;
  return { incident, site, phase: site?.mayWait === true ? "after" : "before" };
}

/** Gives each incident of one seed its verdict. */
class Blame {
  isLoadAtFault = false;
  readonly #searched: SearchedScenario;
  readonly #options: TrialOptions;
  readonly #outcomes: Record<string, IncidentOutcome> = {};
  /** The runs that count: one for each outcome. */
  readonly #kept = new Map<string, IncidentRun>();
  readonly #brokenRules = new Set<string>();

  constructor(searched: SearchedScenario, options: TrialOptions) {
    this.#searched = searched;
    this.#options = options;
  }

  /** Goes on in a new run after each round that the service does not survive. */
  async tryEach(rounds: readonly Round[]): Promise<void> {
    if (rounds.length === 0 || (this.#kept.size > 0 && this.#isOver())) return;
    const run = await this.#play(rounds);
    const { played, judged, isCut } = run;
    // A search that ends at its first finding does not judge the other rounds by themselves.
    for (const { incident } of played) this.#outcomes[incident.id] = { ...NOT_JUDGED, seed: this.#seed };
    if (played.length <= 1 || judged.verdict === "passed" || this.#isOver()) this.#keep(run, played);
    else {
      const middle = isCut ? played.length - 1 : Math.floor(played.length / 2);
      await this.tryEach(rounds.slice(middle, played.length));
      await this.tryEach(rounds.slice(0, middle));
      const isAsBad = ({ incident }: Round): boolean =>
        compareVerdicts(this.#outcomes[incident.id]?.verdict ?? "not-tried", judged.verdict) >= 0;
      // It may take two incidents, or the moment that one had in the longer run.
      if (!played.some(isAsBad)) this.#keep(asCombined(run), [findSuspect(run)]);
    }
    if (played.length > 0) return this.tryEach(rounds.slice(played.length));
    const reason = "its run ended or failed before any fault";
    for (const { incident } of rounds) this.#outcomes[incident.id] = { verdict: "not-tried", reason, seed: this.#seed };
  }

  /** Makes one run. If that fails, it tries the failing round alone, which is far quicker to shrink. */
  async tryOnce(rounds: readonly Round[]): Promise<void> {
    const run = await this.#play(rounds);
    if (run.judged.verdict !== "failed" || run.played.length === 0 || this.#isOver()) {
      this.#keep(run, []);
      return;
    }
    const alone = run.played.length === 1 ? run : await this.#play([findSuspect(run)]);
    if (nameOutcome(alone) === nameOutcome(run)) this.#keep(alone, alone.played);
    else this.#keep(run, run.isCut ? run.played.slice(-1) : []);
  }

  finish(): Trial {
    const runs = [...this.#kept.values()].sort((a, b) => compareVerdicts(b.judged.verdict, a.judged.verdict));
    const [worst, ...others] = runs as [IncidentRun, ...IncidentRun[]];
    const sequels = others.flatMap(({ judged, trial }) => (judged.verdict === "failed" ? trial : []));
    return { ...worst.trial, sequels, incidents: this.#outcomes, confirmedRules: [...this.#brokenRules] };
  }

  get #seed(): string {
    return this.#options.seed;
  }

  #isOver(): boolean {
    const { signal, isBailing = false } = this.#options;
    const hasFailed = [...this.#kept.values()].some(({ judged }) => judged.verdict === "failed");
    return this.isLoadAtFault || signal?.aborted === true || (isBailing && hasFailed);
  }

  async #play(rounds: readonly Round[]): Promise<IncidentRun> {
    const confirmedRules = [...(this.#options.confirmedRules ?? []), ...this.#brokenRules];
    const run = await playRounds(this.#searched, rounds, { ...this.#options, confirmedRules });
    const { result } = run.trial;
    if (run.judged.verdict !== "failed") return run;
    const isNew = findReason(result).what.some((rule) => !this.#brokenRules.has(rule));
    if (isNew) this.isLoadAtFault = !(await isOwnFailure(run.trial, this.#searched, this.#options));
    for (const rule of findReason(result).what) this.#brokenRules.add(rule);
    return run;
  }

  #keep(run: IncidentRun, blamed: readonly PlayedRound[]): void {
    const { judged, trial } = run;
    const key = nameOutcome(run);
    if (!this.#kept.has(key)) this.#kept.set(key, run);
    for (const { incident, cost, faultIds } of blamed) {
      const isIdle = trial.result.faults.every(({ id, touched }) => touched === 0 || !faultIds.includes(id));
      const hasPassed = judged.verdict === "passed";
      const own = hasPassed && cost.abnormalFor !== undefined ? NOT_BACK : judged;
      const outcome = hasPassed && isIdle ? IDLE : { ...own, ...cost };
      this.#outcomes[incident.id] = { ...outcome, seed: this.#seed };
    }
  }
}

/** Equal for runs that break the same rules, and crash at the same place. */
function nameOutcome({ judged: { verdict }, trial: { result } }: IncidentRun): string {
  return verdict === "failed" ? [...findReason(result).what, result.errors?.[0]?.place].join() : verdict;
}

/** Says in the reason that no incident of the run has this outcome alone. */
function asCombined(run: IncidentRun): IncidentRun {
  const suspect = findSuspect(run);
  const others = run.played.flatMap((round) => (round === suspect ? [] : `"${round.incident.title}"`));
  const company = others.length === 1 ? others.join() : `${others.length} other incidents`;
  return {
    ...run,
    judged: { ...run.judged, reason: `not alone, but in one run with ${company}: ${run.judged.reason}` },
  };
}

/** The last round that began before the run failed. */
function findSuspect({ played, trial, judged }: IncidentRun): PlayedRound {
  const time = judged.verdict === "failed" ? findReason(trial.result).time : Infinity;
  return (played.findLast(({ begunAt }) => begunAt <= time) ?? played.at(-1)) as PlayedRound;
}
