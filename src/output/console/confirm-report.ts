// What `confirm` prints, while it works and at its end.
import {
  TIME_RAN_OUT,
  type Answer,
  type Confirmation,
  type Progress,
  type Try,
  type Variant,
} from "../../search/confirm/confirm.ts";
import { listWords, plural } from "../../text/words.ts";
import { pc } from "./output.ts";
import { StatusLine } from "./progress.ts";
import { join } from "../../text/paths.ts";

const TICK_MS = 1_000;
/** After so many tries that pass, a failure that is usual in the simulator should have come. */
const TRIES_OF_DOUBT = 5;

/** The folders of both runs, and the history and logs in that of the live one. */
export interface Pages {
  readonly simulated: string;
  readonly live: string;
  readonly files: readonly string[];
}

/** The JSON output. */
export interface ConfirmSummary {
  readonly answer: Answer;
  readonly finding: string;
  readonly rule?: string | undefined;
  /** The failure in the simulator, and that of the try behind the answer. */
  readonly simulated?: string | undefined;
  readonly live?: string | undefined;
  readonly obstacles: readonly string[];
  /** Those of the try behind the answer. */
  readonly changes: readonly string[];
  readonly variants: readonly Variant[];
  readonly tries: readonly (Pick<Try, "outcome" | "message" | "changes"> & Pick<Variant, "widenings">)[];
  readonly reports?: Pages | undefined;
}

export function toSummary(
  { answer, obstacles, replay, variants, tries, kept }: Confirmation,
  { file, pages }: { readonly file: string; readonly pages: Pages | undefined },
): ConfirmSummary {
  return {
    answer,
    finding: file,
    rule: replay?.goal.name,
    simulated: replay?.goal.simulated,
    live: answer === kept?.outcome ? kept.message : undefined,
    obstacles,
    changes: kept?.changes ?? [],
    variants: variants
      .filter(({ runs, tries }) => runs + tries > 0)
      .map(({ widenings, runs, failures, tries }) => ({ widenings, runs, failures, tries })),
    tries: tries.map(({ variant: { widenings }, ...tried }) => ({ ...tried, widenings })),
    reports: pages,
  };
}

export function formatConfirmation(summary: ConfirmSummary): string {
  const { rule, simulated, live, obstacles, changes, variants, reports } = summary;
  const rows = (label: string, texts: readonly (string | undefined)[]): string[] =>
    texts
      .filter((text) => text !== undefined)
      .map((text, i) => `  ${pc.dim((i === 0 ? label : "").padEnd(9))}  ${text}`);
  const lines = [
    formatAnswer(summary),
    ...obstacles.map((obstacle) => `  ${obstacle}`),
    ...rows("live", [live]),
    ...rows("simulated", [rule && (simulated ?? `${rule} no longer fails at the finding's seed`)]),
    ...rows("changes", changes),
    ...rows("variants", variants.map(describeVariant)),
    ...rows("report", reports === undefined ? [] : [reports.live, reports.simulated].map(toPage)),
    ...rows("evidence", [reports?.files[0] && `${listWords(reports.files)}, in ${reports.live}`]),
    ...listAdvice(summary).map((advice) => `  ${advice}`),
  ];
  return `\n${lines.join("\n")}\n`;
}

function toPage(folder: string): string {
  return join(folder, "timeline.html");
}

function formatAnswer({ answer, rule = "", tries }: ConfirmSummary): string {
  const number = tries.findIndex(({ outcome }) => outcome === answer) + 1;
  const open = tries.filter(({ outcome }) => outcome === "inconclusive").length;
  const all = plural(tries.length, "try", "tries");
  switch (answer) {
    case "confirmed":
      return `${pc.green("✓")} ${pc.bold(answer)}  ${rule} failed on real processes, in try ${number}`;
    case "another rule failed":
      return `${pc.red("✗")} ${pc.bold(answer)}  in try ${number}; ${rule} was not seen to fail in ${all}`;
    case "not seen":
      return `${pc.yellow("?")} ${pc.bold(`not seen in ${all}`)}${open === 0 ? "" : `, ${open} of them inconclusive`}`;
    case "cannot run live":
      return `${pc.yellow("?")} ${pc.bold(answer)}`;
  }
}

function describeVariant({ widenings, runs, failures, tries }: Variant): string {
  const rehearsed = runs === 0 ? "not simulated" : `fails in ${failures} of ${plural(runs, "simulated run")}`;
  return `${nameVariant(widenings)}: ${rehearsed}${tries === 0 ? "" : `; ${plural(tries, "live try", "live tries")}`}`;
}

function nameVariant(widenings: readonly string[]): string {
  return widenings.length === 0 ? "the finding's faults" : `with ${listWords(widenings)}`;
}

function listAdvice({ answer, simulated, tries, variants }: ConfirmSummary): string[] {
  if (answer === "confirmed") return ["One rule can fail for different causes, so compare both reports."];
  if (answer !== "not seen") return [];
  if (tries.length === 0) return ["No live run ended in time. Raise --for."];
  if (tries.length === 1 && tries[0]?.message.startsWith(TIME_RAN_OUT) === true)
    return [`${tries[0].message} Raise --for.`];
  const passed = tries.filter(({ outcome }) => outcome === "passed").length;
  const isUsual = variants.some(({ runs, failures }) => runs > 0 && failures === runs);
  if (simulated !== undefined && isUsual && passed >= TRIES_OF_DOUBT)
    return ["It fails easily in the simulator, so check whether it rests on a model, such as that of the disk."];
  return [
    "A live run meets a narrow window only by chance, so this does not rule the bug out. --for allows more tries.",
  ];
}

/** Shows the current step with the time that is left, and a line for each try. */
export class ConfirmProgress {
  readonly #line = new StatusLine();
  readonly #limitMs: number;
  readonly #ticks = setInterval(() => this.#update(), TICK_MS).unref();
  #endMs: number | undefined;
  #step = "";
  #tries = 0;

  constructor(limitMs: number) {
    this.#limitMs = limitMs;
  }

  readonly show = (progress: Progress): void => {
    if (progress.step === "replay") return this.#line.say(pc.dim("  replaying the finding in the simulator"));
    this.#endMs ??= Date.now() + this.#limitMs;
    if (progress.step === "tried") {
      const { outcome, variant } = progress.tried;
      return this.#line.say(`  try ${++this.#tries}, ${nameVariant(variant.widenings)}: ${outcome}`);
    }
    const { runs, failures, widenings } = progress.variant;
    const failed = runs === 0 ? "" : ` (${failures} of ${runs} failed)`;
    const work = progress.step === "try" ? `live try ${this.#tries + 1}` : `simulated run ${runs + 1}${failed}`;
    this.#step = `${work}, ${nameVariant(widenings)}`;
    this.#update();
  };

  end(): void {
    clearInterval(this.#ticks);
    this.#line.clear();
  }

  #update(): void {
    if (this.#endMs === undefined) return;
    const leftSeconds = Math.max(0, Math.ceil((this.#endMs - Date.now()) / 1_000));
    this.#line.update(() => `  ${leftSeconds} s left  ${this.#step}`);
  }
}
