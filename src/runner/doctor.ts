import { createMask } from "../catalog/find-secrets.ts";
import { findScenarioSecrets } from "../lab/secrets/scenario-secrets.ts";
import { maskTexts } from "../text/secrets/secrets.ts";
import { checkUp, formatEvent, WriterOf, type Leak } from "./checkup.ts";
import type { FinishedRun } from "../lab/run/run-once.ts";
import { HTTP2_NOTE } from "../lab/run/notes.ts";
import { placeOf } from "../lab/run/stack-frames.ts";
import { firstDivergence } from "./verify.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import type { Trace } from "../trace/trace.ts";
import { runInChild, type ChildRunOptions, type Runtime } from "../lab/run/run-in-child.ts";
import { ALL_SURROUNDINGS, SURROUNDINGS, type Surroundings } from "../lab/run/surroundings.ts";
import { generatePlan } from "../examine/draw-faults.ts";
import { examine } from "../examine/examine.ts";

interface DoctorOptions {
  readonly seed: string;
  /** Script of the process that repeats a run. */
  readonly script: string;
  /** Other Node.js versions to compare with. */
  readonly runtimes: readonly Runtime[];
  /** Called for each finished check. */
  readonly onCheck?: (check: Check) => void;
}

/** One comparison of a run with another that should be the same. */
export interface Check {
  readonly name: "traps" | "same process" | "other process" | "other surroundings" | "other Node";
  /** `failed`: the other run could not be made. `skipped`: a run with leaks differs anyway, and one with http2 may. */
  readonly outcome: "ok" | "differs" | "failed" | "skipped";
  /** Note for people: the digest, the Node.js version, the difference, or the error. */
  readonly note: string;
}

/** The first record in which two runs of one scenario and seed differ, and what wrote it. */
export interface DivergenceReport {
  readonly check: Check["name"];
  readonly record: number;
  readonly first: string;
  readonly second: string;
  readonly node: string;
  readonly timeUs: number;
  /** Event that the node was handling; `""` for none. */
  readonly event: string;
  readonly place?: string;
  readonly stack: readonly string[];
  /** Properties of the environment that each change the run on their own. */
  readonly suspects: readonly string[];
}

/** Everything found out about one scenario and seed. */
export interface Examination {
  readonly scenario: string;
  readonly path: string;
  readonly seed: string;
  readonly digest: string;
  readonly events: number;
  readonly checks: readonly Check[];
  readonly leaks: readonly Leak[];
  readonly partings: readonly DivergenceReport[];
}

/** True if a run depends only on its scenario and its seed. */
export function isClean({ leaks, checks }: Pick<Examination, "leaks" | "checks">): boolean {
  return leaks.length === 0 && checks.every(({ outcome }) => outcome === "ok" || outcome === "skipped");
}

/**
 * Finds dependencies of a run on anything but its seed. It first looks for non-deterministic calls. Without any, it
 * compares the run with runs in other environments.
 */
export async function diagnose(loaded: LoadedScenario, options: DoctorOptions): Promise<Examination> {
  if (loaded.source === undefined) throw new Error("Only scenarios from files can run in another process.");
  return new Doctor(await generatePlan(loaded, options.seed), loaded.source.path, options).diagnose();
}

interface Other {
  readonly digest: string;
  readonly trace: Trace;
}

class Doctor {
  readonly #loaded: LoadedScenario;
  readonly #path: string;
  readonly #options: DoctorOptions;
  readonly #checks: Check[] = [];
  readonly #partings: DivergenceReport[] = [];
  #mask: (text: string) => string;

  constructor(loaded: LoadedScenario, path: string, options: DoctorOptions) {
    this.#loaded = loaded;
    this.#path = path;
    this.#options = options;
    this.#mask = findScenarioSecrets(loaded.input).maskValues;
  }

  async diagnose(): Promise<Examination> {
    const { leaks, run } = await checkUp(this.#loaded, this.#options);
    const { events } = run.result.counts;
    const escapes = leaks.filter(({ kind }) => kind !== "rejection");
    const found = escapes.length === 0 ? "no program made such a call" : `${String(escapes.length)} found`;
    this.#report("traps", escapes.length === 0 ? "ok" : "differs", found);
    if (escapes.length === 0) await this.#compare();
    else
      for (const name of COMPARISONS) this.#report(name, "skipped", "calls that leave the simulation change the run");
    const { digest } = run.result;
    const { scenario } = this.#loaded;
    const { seed } = this.#options;
    const checks = this.#checks;
    const partings = this.#partings;
    const shown = maskTexts({ leaks, partings }, (text) => this.#mask(text));
    return { scenario: scenario.name, path: this.#path, seed, digest, events, checks, ...shown };
  }

  async #compare(): Promise<void> {
    const own = await this.#run();
    const trace = own.trace as Trace;
    this.#mask = createMask(own);
    const first: Other = { digest: own.result.digest, trace };
    await this.#check("same process", first, async (writer) => {
      const { result, trace: second } = await this.#run(writer);
      return { digest: result.digest, trace: second as Trace };
    });
    await this.#elsewhere("other process", first, {});
    if (this.#checks.at(-1)?.outcome !== "ok") {
      for (const name of ["other surroundings", "other Node"] as const)
        this.#report(name, "skipped", "the run differs in any other process");
      return;
    }
    await this.#elsewhere("other surroundings", first, { surroundings: ALL_SURROUNDINGS });
    await this.#findSuspects(first);
    const usesHttp2 = own.result.notes?.includes(HTTP2_NOTE) === true;
    for (const runtime of this.#options.runtimes) {
      if (usesHttp2)
        this.#report("other Node", "skipped", `${runtime.version} may order the frames of http2 differently`);
      else await this.#elsewhere("other Node", first, { runtime });
    }
  }

  #run(writer?: WriterOf): Promise<FinishedRun> {
    const listeners = writer === undefined ? [] : [writer];
    return examine({ scenario: this.#loaded, seed: this.#options.seed, keepTrace: true, listeners });
  }

  async #elsewhere(
    name: Check["name"],
    first: Other,
    how: Pick<ChildRunOptions, "runtime" | "surroundings">,
  ): Promise<void> {
    const note = how.runtime === undefined ? describe(how.surroundings) : `${how.runtime.version} ${how.runtime.path}`;
    await this.#check(name, first, () => runInChild({ ...this.#place(), ...how }), { note, how });
  }

  #place(): Pick<ChildRunOptions, "path" | "scenarioName" | "seed" | "script"> {
    const { seed, script } = this.#options;
    return { path: this.#path, scenarioName: this.#loaded.scenario.name, seed, script };
  }

  async #check(
    name: Check["name"],
    first: Other,
    run: (writer?: WriterOf) => Promise<Other>,
    { note = "", how }: { note?: string; how?: Pick<ChildRunOptions, "runtime" | "surroundings"> } = {},
  ): Promise<void> {
    let second: Other;
    try {
      second = await run();
    } catch (error) {
      this.#report(name, "failed", [note, error instanceof Error ? error.message : String(error)].join(" ").trim());
      return;
    }
    const parting = firstDivergence(first.trace, second.trace);
    if (parting === undefined && first.digest === second.digest) {
      this.#report(name, "ok", note === "" ? `digest ${first.digest}` : note);
      return;
    }
    this.#report(name, "differs", note);
    if (parting === undefined) return;
    const { record } = parting;
    const writer = new WriterOf(record);
    const frames = how === undefined ? await run(writer).then(() => writer.frames) : await this.#framesAt(record, how);
    this.#partings.push(this.#parting(name, first.trace, second.trace, parting, frames));
  }

  /** Finds the code that writes a record, in a run under the same conditions as the different one. */
  async #framesAt(record: number, how: Pick<ChildRunOptions, "runtime" | "surroundings">): Promise<readonly string[]> {
    const { frames } = await runInChild({ ...this.#place(), ...how, writerOf: record });
    return frames;
  }

  #parting(
    check: Check["name"],
    a: Trace,
    b: Trace,
    parting: { readonly record: number; readonly first: string; readonly second: string },
    stack: readonly string[],
  ): DivergenceReport {
    const trace = parting.record < a.count ? a : b;
    const { node, time: timeUs, cause } = trace.record(parting.record);
    const place = placeOf(stack);
    const event = formatEvent(trace, cause);
    return { check, ...parting, node, timeUs, event, stack, suspects: [], ...(place === undefined ? {} : { place }) };
  }

  /** Varies one property of the environment at a time, to find the responsible one. */
  async #findSuspects(first: Other): Promise<void> {
    const at = this.#partings.findIndex(({ check }) => check === "other surroundings");
    const failed = this.#checks.findIndex(({ name, outcome }) => name === "other surroundings" && outcome === "failed");
    if (at < 0 && failed < 0) return;
    const suspects: string[] = [];
    for (const surroundings of SURROUNDINGS) {
      const digest = await runInChild({ ...this.#place(), surroundings: [surroundings] }).then(
        (other) => other.digest,
        () => "",
      );
      if (digest !== first.digest) suspects.push(surroundings.name);
    }
    const parting = this.#partings[at];
    if (parting !== undefined) this.#partings[at] = { ...parting, suspects };
    const check = this.#checks[failed];
    if (check !== undefined && suspects.length > 0)
      this.#checks[failed] = { ...check, note: `${check.note} It depends on ${suspects.join(", ")}.` };
  }

  #report(name: Check["name"], outcome: Check["outcome"], note: string): void {
    const check: Check = { name, outcome, note: this.#mask(note) };
    this.#checks.push(check);
    this.#options.onCheck?.(check);
  }
}

const COMPARISONS = ["same process", "other process", "other surroundings", "other Node"] as const;

function describe(surroundings: readonly Surroundings[] | undefined): string {
  return (surroundings ?? []).map(({ name }) => name).join(", ");
}
