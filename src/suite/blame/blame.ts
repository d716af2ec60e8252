// Start here. `run --base main` names the changed lines that have made a row worse.
//
// An example. A pull request has 11 hunks. One of them lengthens a lock, and "worker is killed" now costs 155 s instead of 19 s.
//
// 1. `versions.ts` unpacks and builds main in a temporary folder, and lists the hunks. `hunk-graph.ts` says which need each other.
// 2. The row runs on main. `symptom.ts` finds a limit that main never reaches, and the timings at which the branch exceeds it.
// 3. `bisect.ts` tries one such timing on main with half of the hunks, then with a quarter, and so on.
// 4. The whole row runs on the branch without the hunk that was found. If it is still worse, the search goes on among the rest.
import { isDeepStrictEqual } from "node:util";
import type { ScenarioInput } from "../../lab/scenario/model.ts";
import { findScenarioSecrets } from "../../lab/secrets/scenario-secrets.ts";
import type { Blame, Regression } from "../../results/regression.ts";
import { listWords, plural, withoutPeriod } from "../../text/words.ts";
import { countNeededTimings, judgeRow } from "../judge-row.ts";
import type { RowRun } from "../run-rows.ts";
import type { SuitePlan } from "../plan-suite.ts";
import type { Cost, RowResult, TimingOutcome } from "../suite.ts";
import { readMove } from "../worst-timing.ts";
import { bisect, type Answer } from "./bisect.ts";
import { isCode } from "./code-facts.ts";
import type { Hunk } from "./hunks.ts";
import { BlameObstacle } from "./repository.ts";
import { showHunk } from "./show-hunk.ts";
import { listTiedByRenames, trimHunk, type BadVersion } from "./narrow.ts";
import { hasFailure, judgeTrial, listSymptoms, type Finding, type Samples, type Symptom } from "./symptom.ts";
import { VersionRow, type DoVersionJob, type RowJob } from "./version-row.ts";
import { BrokenVersion, type SearchSpace, type Versions } from "./versions.ts";

/** Separate causes of one row. */
const ROUNDS_MAX = 3;
/** What fewer timings show may be luck. Both versions then get more timings, until the branch has shown it twice as often. */
const BAD_TIMINGS_MIN = 3;
const TIMINGS_MAX = 32;
const BORROWED_MAX = 5;

export interface BlameOptions {
  /** The name of the base in a sentence. */
  readonly base: string;
  readonly versions: Versions;
  readonly plan: SuitePlan;
  /** Returns the jobs of the scenario in another working directory. */
  readonly jobsIn: (folder: string) => DoVersionJob;
  readonly onProgress: (text: string) => void;
}

/** A version whose row is worse, with the runs that show it. */
interface Suspect extends Samples {
  readonly version: VersionRow;
  readonly symptom: Symptom;
}

export class BlameSearch {
  readonly #run: RowRun;
  readonly #options: BlameOptions;
  readonly #job: RowJob;
  readonly #rows = new Map<string, VersionRow>();
  readonly #branch: VersionRow;
  readonly #base: VersionRow;
  #inputs: readonly ScenarioInput[] = [];
  #space: SearchSpace | undefined;
  /** The changes that have made the base worse, for each round. */
  readonly #found: Hunk[][][] = [];
  /** Hunks of those changes that only a rename has tied to the harmful ones. */
  readonly #cleared = new Set<Hunk>();
  /** The harmful lines of a hunk, by that hunk. */
  readonly #trimmed = new Map<Hunk, Hunk>();
  /** False if the version without one of those changes could not be judged, so that the change may be harmless. */
  #isEachNeeded = true;
  #lastFinding: Finding | undefined;
  #hasTriedBase = false;
  /** The same timing on the base, once the base has run. */
  onBase: Regression["onBase"];

  constructor(run: RowRun, options: BlameOptions) {
    this.#run = run;
    this.#options = options;
    const confirmed = run.outcomes.flatMap(({ failures }) => failures);
    // With their ids among the known ones, the failures are recognised under a route's old name too.
    const added = new Set(confirmed.map(({ id }) => id)).difference(new Set(run.known.map(({ id }) => id)));
    const known = [...run.known, ...[...added].map((id) => ({ id }))];
    const confirmedCounts = run.outcomes.flatMap(({ workCounts = [] }) => workCounts);
    this.#job = { row: run.planned, known, confirmed, confirmedCounts };
    this.#branch = new VersionRow(options.jobsIn(process.cwd()), this.#job, { plan: options.plan, played: run.played });
    this.#base = this.#open([]);
  }

  /** @param regression  Set if a page will show the result. @throws {BlameObstacle} */
  async search(regression: Regression | undefined): Promise<Blame> {
    const { base, onProgress } = this.#options;
    const first = this.#run.judge();
    await this.#runBase(first, regression);
    let suspect = await this.#compareWithBase(this.#branch, first);
    if (suspect === undefined) return this.#conclude(await this.#describeEqualBase(first));

    const { graph } = await this.#chooseSpace(suspect);
    let hunks = graph.hunks;
    while (this.#found.length < ROUNDS_MAX) {
      const found = await this.#findChanges(suspect, hunks);
      this.#found.push(found);
      hunks = graph.omit(hunks, found.flat());
      onProgress("running the row without the blamed lines");
      const rest = this.#open(hunks);
      const row = await this.#judge(rest).catch(ignoreBroken);
      const without = `Without ${this.#listShown().length === 1 ? "this hunk" : "these hunks"}`;
      if (row?.change === undefined || row.change === "gone" || row.change === "incomparable")
        return this.#conclude(`${without}, the row cannot be compared, so there may be another cause.`);
      const isTogether = this.#found.length === 1 && found.length > 1 && this.#isEachNeeded;
      const together = isTogether ? "They are harmful only together. " : "";
      if (row.change !== "worse") return this.#conclude(`${together}${without}, the row is no longer worse.`, "proven");
      suspect = await this.#compareWithBase(rest, row);
      const asOnBase = this.#listBorrowed("partial").length === 0 ? `as on ${base}, but ` : "";
      if (suspect === undefined) return this.#conclude(`${without}, the row is ${asOnBase}still worse than accepted.`);
    }
    return this.#conclude("Without these hunks, the row is still worse. Fix them, and run the command again.");
  }

  /** The cost of the row on the base, as `--update` would measure it there. @throws {BrokenVersion} */
  async measureBase(): Promise<Cost | undefined> {
    const { planned, context } = this.#run;
    const asUpdate = { ...context, accepted: undefined, isUpdate: true };
    const needed = countNeededTimings(planned, await this.#base.playAll(planned.timings), asUpdate);
    return judgeRow(planned, await this.#base.playAll(needed), asUpdate).cost;
  }

  /**
   * Says what the row's failed storm does on the base. Any change moves the events of a storm, so if that one lacks the failure, the
   * other storms of the row look for it too.
   *
   * @throws {BlameObstacle}
   */
  async describeStormOnBase(): Promise<string> {
    const { base, onProgress } = this.#options;
    const { worst, timings } = this.#run.judge();
    const timing = worst?.timing ?? 1;
    const failures = this.#run.outcomes[timing - 1]?.failures ?? [];
    const isAlike = (outcome: TimingOutcome): boolean => failures.some(({ id }) => hasFailure(outcome, id));
    onProgress(`running the failed storm on ${base}`);
    try {
      const { outcome } = await this.#base.play(timing);
      if (isAlike(outcome)) return `This storm fails on ${base} too.`;
      const fact = `This storm ${describeOtherEnd(outcome, base)}`;
      const alike = (await this.#base.playAll(timings)).find(isAlike);
      if (alike !== undefined) return `${fact}, but the seed ${alike.seed} has the same failure there.`;
      return timings === 1 ? `${fact}.` : `${fact}, and none of the ${timings} storms has this failure there.`;
    } catch (error) {
      throw error instanceof BrokenVersion ? this.#explainBrokenBase(error) : error;
    }
  }

  /** The result so far, after an obstacle or an interruption. */
  giveUp(reason: string): Blame {
    return this.#conclude(this.#found.length > 0 ? reason : `No line is blamed. ${reason}`);
  }

  #conclude(conclusion: string, status: Blame["status"] = this.#found.length > 0 ? "partial" : "none"): Blame {
    const borrowed = this.#listBorrowed(status);
    const { base, versions } = this.#options;
    const options = { root: versions.root, mask: findScenarioSecrets(this.#inputs).maskValues };
    const shown = this.#listShown();
    const found = this.#found.flat(2);
    const needed = this.#toSources(this.#space?.graph.close(found).filter((hunk) => !found.includes(hunk)) ?? []);
    const uses = needed.filter(
      (hunk) => hunk.old.lines.length === 0 && hunk.type !== "rename" && !shown.includes(hunk),
    );
    return {
      base,
      status,
      hunks: shown.map((hunk) => showHunk(this.#trimmed.get(hunk) ?? hunk, options)),
      hunkCount: Math.max(versions.hunks.length, shown.length),
      uses: uses.map((hunk) => showHunk(hunk, options)).map(({ file, line }) => `${file}:${line}`),
      conclusion: options.mask(describeBorrowed(borrowed, base) + conclusion),
      ...(borrowed.length > 0 && { borrowed }),
    };
  }

  #listShown(): Hunk[] {
    const shown = new Set(
      this.#found.flat().flatMap((change) => this.#toSources(change.filter((hunk) => !this.#cleared.has(hunk)))),
    );
    const order = this.#options.versions.hunks;
    return [...shown].sort((a, b) => order.indexOf(a) - order.indexOf(b));
  }

  /** A built hunk without a changed source, such as one from a constant that the compiler has inlined, stands for itself. */
  #toSources(hunks: readonly Hunk[]): Hunk[] {
    const sources = hunks.flatMap((hunk) => this.#space?.sources.get(hunk) ?? hunk);
    return [...new Set(sources.length === 0 ? hunks : sources)];
  }

  #open(hunks: readonly Hunk[]): VersionRow {
    const { versions, jobsIn } = this.#options;
    const key = `${versions.name(hunks)} ${hunks.length > 0 && this.#space?.needsBuilds}`;
    const doJob: DoVersionJob = (type, job) =>
      versions.provide(hunks, this.#space ?? { needsBuilds: false }).then((folder) => jobsIn(folder)(type, job));
    return this.#rows.getOrInsertComputed(key, () => new VersionRow(doJob, this.#job));
  }

  get #hasSameScenario(): boolean {
    return isDeepStrictEqual(this.#inputs[0], this.#inputs[1]);
  }

  async #runBase({ worst, regressions: [move] = [] }: RowResult, regression: Regression | undefined): Promise<void> {
    const { base, versions, onProgress } = this.#options;
    onProgress(versions.canBuild ? `building ${base}` : `loading ${base}`);
    this.#hasTriedBase = true;
    try {
      this.#inputs = [await this.#branch.doJob("input", {}), await this.#base.doJob("input", {})];
      const count = this.#run.outcomes.length;
      const outcomes = await this.#base.playAll(count, (timing) =>
        onProgress(`timing ${timing} of ${count} on ${base}`),
      );
      const broken = outcomes.find(({ exitCode }) => exitCode !== undefined);
      if (broken !== undefined) throw new BrokenVersion(`cannot run the row: ${broken.reason ?? ""}`);
      if (regression === undefined || worst === undefined) return;
      // The base has its own timing, since another node may lead there.
      const { written } = await this.#base.play(worst.timing);
      const sketch = await this.#base.doJob("sketch", { written, seed: worst.seed, regression });
      this.onBase = { sketch, values: outcomes.flatMap((outcome) => (move && readMove(outcome, move)) ?? []) };
    } catch (error) {
      throw error instanceof BrokenVersion ? this.#explainBrokenBase(error) : error;
    }
  }

  #explainBrokenBase({ message }: BrokenVersion): BlameObstacle {
    const { base, versions } = this.#options;
    const built = versions.canBuild ? undefined : versions.listBuilt(this.#branch.files).find(isCode);
    if (built === undefined) return new BlameObstacle(`The code of ${base} ${withoutPeriod(message)}.`);
    return new BlameObstacle(
      `${built} is not in git, so ${base} needs a build. Add its command to the config file, as in build: "npm run build".`,
    );
  }

  async #judge(version: VersionRow): Promise<RowResult> {
    const { planned, known, context } = this.#run;
    const play = async (count: number): Promise<TimingOutcome[]> =>
      (await version.playAll(count)).map((outcome) => ({
        ...outcome,
        failures: outcome.failures.map((failure) => ({
          ...failure,
          known: failure.known.filter((id) => known.some((own) => own.id === id)),
        })),
      }));
    return judgeRow(planned, await play(countNeededTimings(planned, await play(planned.timings), context)), context);
  }

  /** @returns `undefined` if the base is as bad. @throws {BlameObstacle} if the difference may be luck. */
  async #compareWithBase(version: VersionRow, row: RowResult): Promise<Suspect | undefined> {
    const { base, onProgress } = this.#options;
    const { margins } = this.#run.context;
    // A row that a new failure has ended early gets its other timings now, since one timing cannot tell a cause from luck.
    const sampled = Math.max(row.ran, row.timings);
    const samples = { branch: await version.playAll(sampled), base: await this.#base.playAll(sampled), margins };
    const symptoms = listSymptoms(row, samples);
    const frequent = symptoms.find(({ timings }) => timings.length >= BAD_TIMINGS_MIN);
    let doubt: string | undefined;
    for (const symptom of symptoms) {
      if (symptom === frequent) return { ...samples, version, symptom };
      onProgress(`comparing more timings with ${base}, to rule out luck`);
      let count = sampled;
      let badCount = symptom.timings.length;
      let isOnBase = false;
      while (count < TIMINGS_MAX && badCount < 2 * BAD_TIMINGS_MIN && !isOnBase) {
        count++;
        isOnBase = symptom.isBad((await this.#base.play(count)).outcome);
        if (symptom.isBad((await version.play(count)).outcome)) badCount++;
      }
      if (isOnBase) continue;
      if (badCount >= BAD_TIMINGS_MIN) return { ...samples, version, symptom };
      doubt ??= `Only ${badCount} of ${count} timings are worse than on ${base} in ${symptom.name}, which may be luck.`;
    }
    if (doubt !== undefined) throw new BlameObstacle(doubt);
    return undefined;
  }

  async #describeEqualBase({ worseFailures: [id] = [] }: RowResult): Promise<string> {
    const { base } = this.#options;
    const borrowed = this.#listBorrowed("none");
    if (borrowed.length > 0)
      return `Undoing the changed lines does not cure the row, so ${borrowed.length === 1 ? "that change" : "one of those changes"} may be the cause.`;
    const seed = id && this.#base.outcomes.find((outcome) => hasFailure(outcome, id))?.seed;
    const isOutdated = (await this.#judge(this.#base)).change === "worse";
    const ofCost = isOutdated ? `The row is as bad on ${base}` : `The row is not clearly worse than on ${base}`;
    const fact = seed ? `This failure happens on ${base} too, with the seed ${seed}` : ofCost;
    return `${fact}, so no line is blamed.${isOutdated ? " The accepted results are out of date." : ""}`;
  }

  /** What a run may have used unseen is only worth naming while the cause is unknown. */
  #listBorrowed(status: Blame["status"]): readonly string[] {
    if (!this.#hasTriedBase) return [];
    const { used, unseen } = this.#options.versions.listBorrowed([...this.#branch.files, ...this.#base.files]);
    return used.length > 0 || status === "proven" ? used : unseen;
  }

  /** The base with all hunks of a space must be as bad as the branch. Otherwise the cause lies outside that space. */
  async #chooseSpace(suspect: Suspect): Promise<SearchSpace> {
    const { base, versions } = this.#options;
    const loaded = await versions.findLoadedSpace([...this.#branch.files, ...this.#base.files]);
    for (const find of [() => loaded, () => (versions.canBuild ? versions.findSourceSpace() : undefined)]) {
      this.#space = find();
      if (this.#space === undefined) continue;
      const { hunks } = this.#space.graph;
      const isReplayed = this.#hasSameScenario && (await this.#replay(hunks, suspect)) === "bad";
      if (isReplayed || (await this.#aim(hunks, suspect)) === "bad") return this.#space;
    }
    if (this.#lastFinding?.answer === "unknown")
      throw new BlameObstacle(
        `With the whole change applied to ${base}, the trial could not be judged: ${withoutPeriod(this.#lastFinding.reason)}.`,
      );
    throw new BlameObstacle(
      `Applying the whole change to ${base} does not reproduce the regression. Its cause may be in a file that git ignores, such as an old build.`,
    );
  }

  async #findChanges(suspect: Suspect, hunks: readonly Hunk[]): Promise<Hunk[][]> {
    const { graph } = this.#space as SearchSpace;
    const mayReplay =
      this.#hasSameScenario &&
      (await this.#replay(hunks, suspect)) === "bad" &&
      (await this.#replay([], suspect)) === "good";
    let trials = 0;
    const test = (chosen: readonly Hunk[]): Promise<Answer> => {
      this.#options.onProgress(`trial ${++trials} among ${plural(hunks.length, "hunk")}`);
      return mayReplay ? this.#replay(chosen, suspect) : this.#aim(chosen, suspect);
    };
    let found = await bisect(graph.listChanges(hunks), (changes) => test(graph.close(changes.flat())));
    // A harmless hunk can shift the work so that one timing hits it. Other timings show that it is not needed.
    for (const change of found) {
      const others = found.filter((other) => other !== change);
      const chosen = graph.close(others.flat());
      if (others.length === 0 || chosen.includes(change[0] as Hunk)) continue;
      const answer = await this.#aim(chosen, suspect);
      if (answer === "bad") found = others;
      else if (answer === "unknown") this.#isEachNeeded = false;
    }
    for (const change of found) await this.#narrow(change, { hunks: graph.close(found.flat()), test });
    return found;
  }

  async #narrow(change: readonly Hunk[], version: BadVersion): Promise<void> {
    for (const hunk of await listTiedByRenames(change, version)) this.#cleared.add(hunk);
    const [source, ...others] = this.#toSources(change);
    if (change.length === 1 && source !== undefined && others.length === 0)
      this.#trimmed.set(source, await trimHunk({ hunk: change[0] as Hunk, source }, version));
  }

  async #replay(hunks: readonly Hunk[], suspect: Suspect): Promise<Answer> {
    const played = await suspect.version.play(suspect.symptom.timings[0] as number);
    return this.#answer(this.#open(hunks).replay(played), suspect);
  }

  async #aim(hunks: readonly Hunk[], suspect: Suspect): Promise<Answer> {
    const { symptom, branch } = suspect;
    // What shows at every timing needs no second chance.
    for (const timing of symptom.timings.slice(0, branch.every(symptom.isBad) ? 1 : BAD_TIMINGS_MIN)) {
      const played = this.#open(hunks).play(timing);
      const answer = await this.#answer(
        played.then(({ outcome }) => outcome),
        suspect,
      );
      if (answer !== "good") return answer;
    }
    return "good";
  }

  async #answer(trial: Promise<TimingOutcome>, suspect: Suspect): Promise<Answer> {
    try {
      this.#lastFinding = judgeTrial(await trial, suspect.symptom, suspect);
    } catch (error) {
      if (!(error instanceof BrokenVersion)) throw error;
      this.#lastFinding = { answer: "unknown", reason: `it ${error.message}` };
    }
    return this.#lastFinding.answer;
  }
}

/** Continues "This storm", for a run without the failure that is looked for. */
function describeOtherEnd({ verdict }: TimingOutcome, base: string): string {
  if (verdict === "failed") return `fails in another way on ${base}`;
  return verdict === "passed" || verdict === "warned" ? `passes on ${base}` : `has no verdict on ${base}`;
}

function ignoreBroken(error: unknown): undefined {
  if (error instanceof BrokenVersion) return undefined;
  throw error;
}

/** The first sentences of a conclusion. */
function describeBorrowed(changes: readonly string[], base: string): string {
  if (changes.length === 0) return "";
  const hidden = changes.length - BORROWED_MAX;
  const shown = hidden > 1 ? [...changes.slice(0, BORROWED_MAX), `${hidden} more`] : changes;
  const version = changes.length === 1 ? "version" : "versions";
  return `${listWords(shown)}: ${base} was run with this branch's ${version}, and not with its own. `;
}
