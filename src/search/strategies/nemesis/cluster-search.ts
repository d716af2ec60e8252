// One run of the nemesis. It depends only on its seed and on the survey.
import type { ClusterSurvey } from "../../../model/clusters.ts";
import { Rng, type RngStream } from "../../../sim/kernel/rng.ts";
import type { Micros } from "../../../trace/record.ts";
import type { RunHooks } from "../../../lab/run/extension.ts";
import type { LoadedScenario, Scenario } from "../../../lab/scenario/model.ts";
import { workloadsEnd } from "../../../lab/scenario/timeline.ts";
import { countVoters, resolveBudget, type Budget } from "../../../plans/budget.ts";
import { recheck, withoutPlan, withoutWrittenFaults, withStaggeredBoots } from "../../../plans/generate-plan.ts";
import type { SurveyWithCluster } from "../../../survey/survey.ts";
import { findFamily } from "../../../plans/fault-family.ts";
import { AFTER_DOUBT } from "../sites/fault-lengths.ts";
import { roundUp } from "../../../runner/faults/outlast.ts";
import { pick } from "../../../plans/pick.ts";
import { isInShare, NEMESIS_SHARES, SHARES } from "../shares.ts";
import { withSettledDisks, type SearchedScenario } from "../../../plans/variations.ts";
import { hasCrashed } from "../../../examine/failure/signatures.ts";
import type { Trial, TrialOptions } from "../../../runner/failures/trial.ts";
import type { Attempt, SearchStrategy, Turn } from "../seed.ts";
import { Members } from "./members.ts";
import { canEndLoad, LoadEnd } from "../../../survey/load-end.ts";
import { Nemesis, RECOVERY_WAIT, type NemesisOptions } from "./nemesis.ts";
import { awaitRecovery, doubtLastStall, findRecoveryRule } from "./recovery.ts";
import { canPlay, drawEpisode, needsFollower, type Episode, type Timeouts } from "./episode.ts";
import { findDefinition, shuffle } from "./faults.ts";
import type { Tactic } from "./tactic.ts";
import { TACTIC_ROWS } from "./tactics.ts";
import {
  canProlong,
  drawWorld,
  withPromises,
  withFaults,
  withFaultsAndMoreLoad,
  withMoreLoad,
  withUsualBaseline,
} from "../../../plans/cluster-load.ts";
import type { RunResult } from "../../../results/result.ts";
import { examine } from "../../../examine/examine.ts";
import { hasProjectNodes } from "../../../survey/fault-permissions.ts";

const SECOND: Micros = 1_000_000;
/** Stands in for the failover of a cluster that has none: the usual time limit of a call between members. */
const FAILOVER_UNKNOWN: Micros = SECOND;
/** The clients of the built-in programs have short time limits. */
const CLIENT_DELAY = { usual: 3 * SECOND, builtIn: SECOND };
/** Longer timers are those of libraries, such as the one that closes idle connections. */
const TIMER_MAX: Micros = 15 * SECOND;
/** The shortest load under which the nemesis works, if it can prolong that. */
const LOAD_MIN: Micros = 12 * SECOND;
/** The same for most opening runs. A bug that one tactic reaches at all mostly shows in its first episodes. */
const OPENING_LOAD_MIN: Micros = 6 * SECOND;
/** The load before an episode, and the load after it in which its damage is read. */
const AROUND_EPISODE: Micros = 3 * SECOND;
/** More than fit into a usual load. */
const EPISODES = 24;
/** Each start of a real program can cost as much as many seconds of its work. */
const COMMAND_ENDS_MAX = 12;
const TACTICS_IN_RUN_MAX = 3;

/** Load beyond the window, for a last recovery and for the absence of a member. The nemesis ends the load long before it is used up. */
const LOAD_RESERVE: Micros = 2 * RECOVERY_WAIT;
/** A log is appended to at least so many times for each compaction. */
const COMPACTION_RARITY = 5;
/** A longer wait for a snapshot costs more than it finds. */
const COMPACTION_MAX: Micros = 10 * SECOND;

/**
 * `usual`: as in the survey, or enough for the planned episodes; it may end with the last episode. `opening`: the same, with a lower
 * minimum. `full`: at least as the scenario says, and to its end.
 * `all-episodes`: enough for every episode. `as-written`: unchanged.
 */
type LoadLength = "usual" | "opening" | "full" | "all-episodes" | "as-written";

/** The choices of one run that precede it. */
interface Attack {
  /** Without generated faults, and with the load that the episodes need. */
  readonly loaded: LoadedScenario;
  readonly options: Omit<NemesisOptions, "scenario" | "random" | "load">;
  /** Present if the nemesis ends the load. */
  readonly load: { readonly isFull: boolean } | undefined;
  /** True if recovery is to be checked, but no longer run can follow this one. */
  readonly doubtsStall: boolean;
}

type NemesisTrial = Trial & Pick<Nemesis, "stalls" | "faults">;

export class ClusterSearch implements SearchStrategy {
  readonly searched: SearchedScenario;
  /** The tactics that the scenario permits, in the order of their first runs. Those of one row share a run. */
  readonly rows: readonly (readonly Tactic[])[];
  readonly tactics: readonly Tactic[];
  readonly #template: LoadedScenario;
  readonly #survey: SurveyWithCluster;
  readonly #cluster: ClusterSurvey;
  readonly #budget: Budget | undefined;
  readonly #timeouts: Timeouts;

  /** @param budget  Replaces the budget of the scenario's plan. */
  constructor(loaded: LoadedScenario, survey: SurveyWithCluster, budget?: Budget) {
    const { cluster, durations } = survey;
    this.#template = withoutWrittenFaults(loaded);
    this.searched = { template: this.#template, survey };
    this.#survey = survey;
    this.#cluster = cluster;
    this.#budget = budget;
    this.#timeouts = {
      failover: cluster.takeover ?? FAILOVER_UNKNOWN,
      clientDelay: cluster.standing === "built-in" ? CLIENT_DELAY.builtIn : CLIENT_DELAY.usual,
      compaction: measureCompaction(survey),
      longestTimer: durations.findLast((duration) => duration <= TIMER_MAX) ?? 0,
    };
    const { scenario } = this.#template;
    const { isUsable, hasCoordinator } = new Members(scenario, survey, cluster);
    const isSubject = cluster.standing === "subject";
    const hasBootstrap = withSettledDisks({ ...this.#template.input, explore: {} }, survey).explore?.writeBack === true;
    const replacesLeader = cluster.evidence !== undefined && cluster.takeover !== undefined;
    const fits = (tactic: Tactic): boolean =>
      (isSubject || tactic.needsSubject !== true) &&
      (hasCoordinator || tactic.needsCoordinator !== true) &&
      (hasBootstrap || tactic.isAtBootstrap !== true) &&
      ((replacesLeader && cluster.survivesCut === true) || tactic.needsFailover !== true) &&
      (cluster.peers.length > 1 || !needsFollower(tactic)) &&
      (mayMix(scenario) || isOneFault(tactic)) &&
      canPlay(tactic, isUsable);
    const lacksTakeover = isSubject && cluster.peers.length > 1 && !replacesLeader;
    const rank = ([first]: readonly Tactic[]): number => Number(lacksTakeover && first?.suitsLeaderless !== true);
    this.rows = filterRows(TACTIC_ROWS, fits).sort((a, b) => rank(a) - rank(b));
    this.tactics = this.rows.flat();
  }

  async run(options: TrialOptions, { number = 1, isVaried }: Turn): Promise<Attempt> {
    const turn = number - 1;
    const rng = new Rng(options.seed);
    const isOpening = turn < NEMESIS_SHARES.subject.opening;
    const own = withStaggeredBoots(await this.#drawBase(options.seed), options.seed);
    const world = withPromises(
      own,
      this.#cluster,
      drawWorld(own, this.#cluster, isOpening ? undefined : rng.open("nemesis/world")),
    );
    const drawn = isVaried ? recheck(own, world) : own;
    const { first, episodes } = this.#drawEpisodes(drawn, { turn, isOpening, random: rng.open("nemesis/episodes") });
    const base = first?.isAtBootstrap === true ? withoutWriteBack(drawn) : drawn;
    const load = this.#chooseLoad(first, { turn, isOpening });
    const trial = await this.#attack(this.#prepare(base, episodes, isVaried ? load : "as-written"), options);
    // A crash may well be the reason for a stall.
    if (hasCrashed(trial.result) || !isVaried || !canProlong(base, this.#survey)) return trial;
    return { ...trial, prolong: () => this.#prolong(base, trial, options) };
  }

  #chooseLoad(first: Tactic | undefined, { turn, isOpening }: { turn: number; isOpening: boolean }): LoadLength {
    if (first?.countEpisodes !== undefined) return "all-episodes";
    // A cut finds most, and a tactic with several turns has many places to try.
    const isBrief = this.#cluster.standing === "subject" && turn > 0 && first?.turns === undefined;
    if (isOpening) return isBrief ? "opening" : "usual";
    return isInShare(turn, SHARES.fullLoad) ? "full" : "usual";
  }

  /** Awaits the end of each stall, and gives the clients of an undecided run more time. */
  async #prolong(base: LoadedScenario, trial: NemesisTrial, options: TrialOptions): Promise<Trial> {
    const survey = this.#survey;
    const rule = findRecoveryRule(base.scenario);
    const { outcome, verdicts } = trial.result;
    if (verdicts.some(({ checker, violation }) => checker === rule?.name && violation !== undefined)) return trial;
    for (const stall of trial.stalls) {
      const stuck = rule && (await awaitRecovery(base, { survey, rule, stall }, options));
      if (stuck === undefined) continue;
      if (outcome !== "violated") return { ...trial, ...stuck };
      return stuck.result.outcome === "violated" ? { ...trial, sequels: [stuck] } : trial;
    }
    if (trial.result.exitCode !== 3) return trial;
    // The faults may have taken up all the time that the clients had.
    const longer = withFaultsAndMoreLoad(base, survey, { faults: trial.faults, more: AFTER_DOUBT });
    return { ...trial, ...(await examine({ ...options, scenario: longer })), written: () => longer };
  }

  /** The scenario with the settings that its plan varies. The nemesis leaves services alone, so the plan's faults of those stay. */
  async #drawBase(seed: string): Promise<LoadedScenario> {
    const template = this.#template;
    if (template.scenario.plan === undefined) return template;
    const [{ drawPlan }, { drawVariations }] = await Promise.all([
      import("../../../plans/random-plan.ts"),
      import("../../../plans/variation.ts"),
    ]);
    const own = drawVariations(template, seed);
    const { faultKinds } = own.scenario.catalog;
    const written = own.input.faults ?? [];
    const drawn =
      drawPlan(own, seed, {
        budget: this.#budget,
        survey: hasProjectNodes(own.scenario) ? this.#survey : undefined,
      }).input.faults?.slice(written.length) ?? [];
    const ofServices = drawn.filter(({ kind }) => faultKinds.find(kind)?.program !== undefined);
    return recheck(own, { ...own.input, faults: [...written, ...ofServices] });
  }

  /** Each opening run repeats the tactics of one row. Later runs begin with the rows in turn, and go on with a few random tactics. */
  #drawEpisodes(
    { scenario }: LoadedScenario,
    { turn, isOpening, random }: { turn: number; isOpening: boolean; random: RngStream },
  ): { first?: Tactic; episodes: Episode[] } {
    const members = new Members(scenario, this.#survey, this.#cluster);
    const { isUsable } = members;
    const playable = filterRows(this.rows, (tactic) => canPlay(tactic, isUsable));
    const usable = filterRows(playable, ({ isOperation }) => isOperation !== true);
    const operations = playable.flat().filter(({ isOperation }) => isOperation === true);
    const pass = [...usable, ...listFurtherTurns(usable.flat())];
    const row = pass[turn % pass.length] ?? [];
    const [first] = row;
    if (first === undefined) return { episodes: [] };
    const options = { random, timeouts: this.#timeouts, isUsable, mayMix: mayMix(scenario) };
    const own = first.countEpisodes?.(members.listOthers(members.peers.slice(0, 1)).length);
    const operation = isInShare(turn, SHARES.withoutOperation) ? undefined : operations[turn % operations.length];
    const hasPrelude = operation !== undefined && first.excludesOperations !== true;
    const prelude = hasPrelude ? [{ ...drawEpisode(operation, options), isPlanned: true }] : [];
    if (own !== undefined) {
      const earlierInPass = pass.slice(0, turn % pass.length).filter(([tactic]) => tactic === first).length;
      const earlier = own * ((first.turns ?? 1) * Math.floor(turn / pass.length) + earlierInPass);
      // Its moves are aimed exactly, which slow disks and bad links would spoil.
      const draw = (): Episode => drawEpisode(first, { ...options, mayMix: false });
      const episodes = Array.from({ length: own }, (_, i) => ({
        ...draw(),
        keepsMinorityAway: false,
        ordinal: earlier + i,
      }));
      // Each episode may change the leader, so one fixed order could miss the same cut in every search.
      return { first, episodes: [...prelude, ...shuffle(random, episodes)] };
    }
    const count = isOpening ? 0 : random.integer(1, TACTICS_IN_RUN_MAX);
    const mixable = pass.flat().filter(({ countEpisodes }) => countEpisodes === undefined);
    const tactics = [
      ...row,
      ...(hasPrelude && !isOpening ? [pick(random, operations)] : []),
      ...Array.from({ length: count }, () => pick(random, mixable)),
    ];
    const episodes = Array.from({ length: EPISODES }, (_, i): Episode => {
      const episode = drawEpisode(row[i] ?? pick(random, tactics), options);
      // Bad links can delay a failover beyond the end of a fault, and this may be the tactic's only episode.
      const { noise: _noise, ...plain } = episode;
      return i < row.length ? { ...plain, isPlanned: true } : episode;
    });
    return { first, episodes: [...prelude, ...episodes] };
  }

  #prepare(base: LoadedScenario, episodes: readonly Episode[], length: LoadLength): Attack {
    const survey = this.#survey;
    const cluster = this.#cluster;
    const [from, to] = cluster.window;
    const isFree = length !== "as-written" && canProlong(base, survey);
    const planned = length === "all-episodes" ? episodes : episodes.filter(({ isPlanned }) => isPlanned === true);
    const around = this.#timeouts.failover + AROUND_EPISODE;
    const needed = Math.max(
      around,
      planned.reduce((sum, { span, awaitsVictims }) => sum + span + (awaitsVictims ? 2 : 1) * around, 0),
    );
    const lacking = Math.max(needed, this.#findLeastLoad(length)) - (to - from);
    const more = isFree && lacking > 0 ? roundUp(lacking) : 0;
    const outage = roundUp(Math.max(0, ...episodes.slice(0, 4).map(({ span }) => Math.min(span, to - from + more))));
    const endsLoad = isFree && cluster.standing === "subject" && canEndLoad(base.scenario);
    const longer = withMoreLoad(base, survey, { more: more + (endsLoad ? LOAD_RESERVE : 0), outage });
    const input = endsLoad ? withUsualBaseline(longer, base.scenario) : longer;
    const members = new Members(base.scenario, survey, cluster);
    const isOneGroup = members.peers.every((node) => members.listGroup(node).length === members.peers.length);
    const checksRecovery = findRecoveryRule(base.scenario) !== undefined;
    const demandsMajority = cluster.survivesCut === true && isOneGroup && isFree && checksRecovery;
    const options = {
      cluster,
      nodes: survey.nodes,
      members,
      timeouts: this.#timeouts,
      episodes,
      window: [from, to + more] as const,
      healedBy: (survey.healedBy ?? Infinity) + more + (endsLoad ? LOAD_RESERVE : 0),
      downMax: this.#findDownMax(base),
      endsMax: base.scenario.nodes.some(({ command }) => command !== undefined) ? COMMAND_ENDS_MAX : Infinity,
      demandsMajority,
      needsVictims: demandsMajority && endsLoad,
    };
    return {
      loaded: withoutPlan(recheck(base, input)),
      options,
      load: endsLoad ? { isFull: length === "full" } : undefined,
      doubtsStall: checksRecovery && !isFree,
    };
  }

  #findLeastLoad(length: LoadLength): Micros {
    if (length === "opening") return OPENING_LOAD_MIN;
    const { scenario } = this.#template;
    // The survey may have ended the load early.
    const mayBeCut = length === "full" && this.#cluster.standing === "subject" && canEndLoad(scenario);
    return Math.max(LOAD_MIN, mayBeCut ? workloadsEnd(scenario) : 0);
  }

  /** A plan permits the loss of a whole group only as an incident. */
  #findDownMax({ scenario }: LoadedScenario): number {
    const { plan } = scenario;
    if (this.#budget !== undefined) return this.#budget.downMax;
    if (plan === undefined || (plan.incidents?.max ?? 0) > 0) return Infinity;
    return resolveBudget(plan.budget ?? "quorum-returns", countVoters(scenario)).downMax;
  }

  async #attack({ loaded, options, load, doubtsStall }: Attack, runOptions: TrialOptions): Promise<NemesisTrial> {
    let nemesis: Nemesis | undefined;
    let end: LoadEnd | undefined;
    const hooks: RunHooks = {
      addsFaults: true,
      connect(run) {
        const random = new Rng(runOptions.seed).open("nemesis/moves");
        nemesis = new Nemesis(run, {
          ...options,
          scenario: loaded.scenario,
          random,
          load: end && load && { ...load, end },
        });
      },
      review: (findings) => (doubtsStall ? doubtLastStall(findings, nemesis?.stalls.at(-1)) : findings),
    };
    const endLoad = (): RunHooks => (load === undefined ? {} : (end = new LoadEnd(loaded.scenario)));
    const run = await examine({ scenario: loaded, ...runOptions, extensions: [endLoad, () => hooks] });
    const { played = [], faults = [], stalls = [] } = nemesis ?? {};
    return {
      ...run,
      stalls,
      faults,
      family: findFamily(faults, loaded.scenario.catalog.faultKinds),
      tactics: played.map(({ episode }) => episode.tactic),
      tacticEffects: this.#countEffects({ played, faults }, run.result),
      written: () => recheck(loaded, withFaults(end?.write(loaded.input) ?? loaded.input, faults)),
    };
  }

  /** For each permitted tactic, the episodes in which a fault had an effect. */
  #countEffects({ played, faults }: Pick<Nemesis, "played" | "faults">, result: RunResult): Record<string, number> {
    const effective = new Set(result.faults.flatMap(({ id, touched }) => (touched > 0 ? id : [])));
    const counts = Object.fromEntries(this.tactics.map(({ name }) => [name, 0]));
    for (const [i, { episode, firstFault }] of played.entries()) {
      const own = faults.slice(firstFault, played[i + 1]?.firstFault);
      if (own.some(({ id }) => effective.has(id))) counts[episode.tactic] = (counts[episode.tactic] ?? 0) + 1;
    }
    return counts;
  }
}

function filterRows(rows: ClusterSearch["rows"], isKept: (tactic: Tactic) => boolean): Tactic[][] {
  return rows.map((row) => row.filter(isKept)).filter((row) => row.length > 0);
}

/** The second turn of each tactic that has one, then the third, and so on. */
function listFurtherTurns(tactics: readonly Tactic[]): Tactic[][] {
  const further = tactics.flatMap((tactic) =>
    Array.from({ length: (tactic.turns ?? 1) - 1 }, (_, round) => ({ tactic, round })),
  );
  return further.sort((a, b) => a.round - b.round).map(({ tactic }) => [tactic]);
}

function isOneFault({ moves }: Tactic): boolean {
  return (
    moves.length === 1 &&
    moves.every(({ fault }) => [fault].flat().every((one) => findDefinition(one).includes === undefined))
  );
}

function withoutWriteBack(loaded: LoadedScenario): LoadedScenario {
  return recheck(loaded, { ...loaded.input, explore: { ...loaded.input.explore, writeBack: false } });
}

/** A snapshot or a compaction shows as a change of a file that each member makes, and far more rarely than it appends to its log. */
function measureCompaction({ sites, window: [from, to], cluster }: SurveyWithCluster): Micros {
  const all = sites.flatMap(({ type, count }) => (type === "disk" ? count : []));
  const counts = all.filter((count) => count >= cluster.peers.length && count * COMPACTION_RARITY <= Math.max(...all));
  if (counts.length === 0) return 0;
  return Math.min(COMPACTION_MAX, Math.ceil(((to - from) * cluster.peers.length) / Math.min(...counts)));
}

function mayMix({ explore }: Scenario): boolean {
  return explore?.without.includes("mixed") !== true;
}
