import { exitCodeOf, isUndecidedExit } from "../../lab/run/outcome.ts";
import type { RunEvent } from "../../search/sweep/run-batch.ts";
import { readAccount } from "../../results/account.ts";
import { isHopelessStart } from "../../results/findings.ts";
import type { RunResult } from "../../results/result.ts";
import { formatCount, plural } from "../../text/words.ts";
import { inert, pc } from "./output.ts";
import type { Simulation } from "../../lab/run/simulations.ts";
import { describeSimulation } from "./simulation-lines.ts";

/** Between two updates, real ms: often enough to look alive, on a terminal; rarely enough not to fill a log, elsewhere. */
const TERMINAL_MS = 100;
const LOG_MS = 30_000;
/** A log names a new phase after this much silence, so that a quick command prints no progress at all. */
const LOG_PHASE_MS = 5_000;
const HEARTBEAT_MS = 500;
/** The first runs of a search also make its baselines and have its long incidents, so they say little about the others. */
const ESTIMATE_RUNS_MIN = 10;

/** A progress line on stderr. It is updated in place on a terminal. A log gets it for each new phase, and otherwise seldom. */
export class StatusLine {
  readonly #stream: NodeJS.WriteStream;
  readonly isTerminal: boolean;
  #shownAt = Date.now();
  #shownPhase: string | undefined;

  constructor(stream: NodeJS.WriteStream = process.stderr) {
    this.#stream = stream;
    this.isTerminal = stream.isTTY && process.env["CI"] === undefined;
  }

  /** Shows a text, unless the last one is new enough. */
  update(text: () => string, phase = ""): void {
    const now = Date.now();
    const logMs = phase === this.#shownPhase ? LOG_MS : LOG_PHASE_MS;
    if (now - this.#shownAt < (this.isTerminal ? TERMINAL_MS : logMs)) return;
    this.#shownAt = now;
    this.#shownPhase = phase;
    this.#write(this.isTerminal ? text().slice(0, this.#stream.columns - 1) : `${text()}\n`);
  }

  /** Updates the line while other processes work. @returns the function that ends this, and takes the line away. */
  keepAlive(text: () => string, findPhase = (): string => ""): () => void {
    const timer = setInterval(() => this.update(text, findPhase()), HEARTBEAT_MS).unref();
    return () => {
      clearInterval(timer);
      this.clear();
    };
  }

  /** As {@link update}, but a terminal shows it at once. */
  replace(text: string): void {
    if (this.isTerminal) this.#shownAt = -Infinity;
    this.update(() => text, text);
  }

  /** A line of its own among the updates. */
  say(text: string): void {
    this.#write(`${text}\n`);
  }

  /** Takes the line away. */
  clear(): void {
    this.#write("");
  }

  /** Writes in place of the line that is there. */
  #write(text: string): void {
    if (this.isTerminal) this.#stream.write(`\r\u001b[2K${inert(text)}`);
    else if (text !== "") this.#stream.write(inert(text));
  }
}

/** It has no headline, since the story that follows may be that of a shrunk run. */
export function formatFailedSeed(scenario: string, seed: string, rule: string): string {
  return `${pc.red("✗")} ${scenario} › seed ${seed}  ${rule} failed`;
}

/**
 * Shows the verdict while further runs explain it. Shrinking takes long, so the verdict of a storm stays on the screen.
 *
 * @returns a function that shows the progress of those runs.
 */
export function announceFailure(
  result: RunResult,
  line: StatusLine,
  { isStorm = false } = {},
): ((simulation: Simulation) => void) | undefined {
  const account = readAccount(result);
  if (account === undefined || isHopelessStart(result)) return undefined;
  if (isStorm) line.say(formatFailedSeed(result.scenarioName, result.seed, account.checker));
  const verdict = `${result.scenarioName} seed ${result.seed}: ${account.checker} failed; looking for the cause`;
  if (!isStorm) line.replace(verdict);
  return (simulation) => line.update(() => `${verdict}, ${describeSimulation(simulation)}`, "looking for the cause");
}

/** Values of a progress line. */
interface ProgressFacts {
  readonly inconclusive: number;
  readonly done: number;
  readonly total: number;
  readonly elapsedMs: number;
  readonly failures: ReadonlyMap<string, number>;
}

/** `1,204/2,000 runs  60%  13.4 runs/s  59 s left  3 failed: single-primary 2, no-lost-ack 1`. */
function progressText({ done, total, elapsedMs, failures, inconclusive }: ProgressFacts): string {
  const rate = elapsedMs === 0 ? 0 : (done * 1_000) / elapsedMs;
  const left = rate === 0 ? "" : `  ${String(Math.ceil((total - done) / rate))} s left`;
  const failed = [...failures.values()].reduce((a, b) => a + b, 0);
  const kinds = [...failures].sort((a, b) => b[1] - a[1]).map(([what, count]) => `${what} ${String(count)}`);
  const more = kinds.length > 3 ? ", …" : "";
  const open = inconclusive === 0 ? "" : `  ${String(inconclusive)} inconclusive`;
  const notes = open + (failed === 0 ? "" : `  ${String(failed)} failed: ${kinds.slice(0, 3).join(", ")}${more}`);
  const percent = total === 0 ? 100 : Math.floor((done * 100) / total);
  return `${formatCount(done)}/${formatCount(total)} runs  ${String(percent)}%  ${rate.toFixed(1)} runs/s${left}${notes}`;
}

interface SearchFacts {
  readonly sites: number;
  readonly workers: number;
  readonly limitMs: number | undefined;
}

/** The status line of a sweep. */
export class Progress {
  readonly #line: StatusLine;
  readonly #startedAt = Date.now();
  readonly #failures = new Map<string, number>();
  readonly #sites = new Set<string>();
  readonly #findings = new Set<string>();
  /** Work beside the runs, by its name. */
  readonly #others = new Map<string, string>();
  #search: SearchFacts | undefined;
  /** The time that the workers have spent on other work, as a mean over all of them, and when that was last counted. */
  #otherMs = 0;
  #countedAt = Date.now();
  #announce: ((failed: RunEvent) => void) | undefined;
  #endHeartbeat: (() => void) | undefined;
  #total = 0;
  #done = 0;
  #inconclusive = 0;

  constructor(stream: NodeJS.WriteStream = process.stderr) {
    this.#line = new StatusLine(stream);
  }

  /** Sets the expected number of runs. */
  expect(total: number, search?: SearchFacts): void {
    this.#search = search;
    this.#total = total;
    this.#endHeartbeat ??= this.#line.keepAlive(() => this.#format());
  }

  /** Prints the first seed at which each rule fails, as soon as that is known. A search prints its findings instead. */
  announceFailures(findRun: (place: number) => { readonly scenario: string; readonly seed: string }): void {
    this.#announce = ({ place, what }) => {
      const { scenario, seed } = findRun(place);
      this.say(formatFailedSeed(scenario, seed, what));
    };
  }

  run(event: RunEvent): void {
    const { exitCode, what, sites = [], found = [] } = event;
    this.#done++;
    if (exitCode === exitCodeOf("violated") && !this.#failures.has(what)) this.#announce?.(event);
    for (const site of sites) this.#sites.add(site);
    for (const signature of found) this.#findings.add(signature);
    if (isUndecidedExit(exitCode)) this.#inconclusive++;
    else if (exitCode !== 0) this.#failures.set(what, (this.#failures.get(what) ?? 0) + 1);
    this.#update();
  }

  /** Shows the state of other work after that of the runs; `undefined` when it has ended. */
  show(name: string, text: string | undefined): void {
    this.#countOtherWork();
    if (text === undefined) this.#others.delete(name);
    else this.#others.set(name, text);
    this.#update();
  }

  #countOtherWork(): void {
    const now = Date.now();
    const workers = this.#search?.workers ?? 1;
    this.#otherMs += ((now - this.#countedAt) * Math.min(this.#others.size, workers)) / workers;
    this.#countedAt = now;
  }

  #update(): void {
    this.#line.update(() => this.#format());
  }

  #format(): string {
    const elapsedMs = Date.now() - this.#startedAt;
    if (this.#search !== undefined)
      return [this.#formatSearch(this.#search, elapsedMs), ...this.#others.values()].join("  ");
    return progressText({
      done: this.#done,
      total: this.#total,
      elapsedMs,
      failures: this.#failures,
      inconclusive: this.#inconclusive,
    });
  }

  /** `41/100 runs  9/12 injection points  1 finding  7 s left`. */
  #formatSearch({ sites, limitMs }: SearchFacts, elapsedMs: number): string {
    this.#countOtherWork();
    const runMs = (elapsedMs - this.#otherMs) / this.#done;
    const leftMs = Math.min((limitMs ?? Infinity) - elapsedMs, runMs * (this.#total - this.#done));
    const runs =
      limitMs === undefined ? `${formatCount(this.#done)}/${formatCount(this.#total)}` : formatCount(this.#done);
    const { size } = this.#sites;
    const hit = size === 0 ? "" : `  ${size}/${Math.max(sites, size)} injection points`;
    const hasEstimate = limitMs !== undefined || this.#done >= ESTIMATE_RUNS_MIN;
    let left = hasEstimate ? `  ${Math.max(0, Math.ceil(leftMs / 1_000))} s left` : "";
    // Nobody knows how long shrinking takes.
    if (this.#others.size > 0 && leftMs <= 0) left = "  only shrinking is left (--shrink-for limits it)";
    return `${runs} runs${hit}  ${plural(this.#findings.size, "finding")}${left}`;
  }

  /** A line of its own among the updates. */
  say(text: string): void {
    this.#line.say(text);
  }

  /** Takes the line away. @returns how long it took, ms, and how many runs were done. */
  end(): { readonly wallMs: number; readonly done: number } {
    this.#endHeartbeat?.();
    return { wallMs: Date.now() - this.#startedAt, done: this.#done };
  }
}
