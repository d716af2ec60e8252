// The first section of the suite page: a card for each distinct failure, and a line for each reason to be inconclusive and each warning.
import type { Micros } from "../../trace/record.ts";
import { formatSeconds } from "../../text/units.ts";
import { listWords, plural, sentence } from "../../text/words.ts";
import { keepUnits } from "../model/keep-units.ts";
import { escapeHtml, sentenceHtml } from "../page/escape.ts";
import { groupLetter } from "../words.ts";
import { sumCounts, type FaultPlan, type SuiteFailure, type SuiteModel, type SuiteNote } from "./suite-model.ts";
import { commandHtml, filterAttributes, openRunHtml } from "./suite-parts.ts";

/** The last faults before the failure. The run's report has all. */
const FAULTS_SHOWN = 8;
const NAMES_SHOWN = 4;
const HEADLINES_SHOWN = 8;
/** Width of a fault's little time axis, and the position of the failure on it, px. */
const AXIS_WIDTH = 150;
const FAILURE_X = 128;

export function failuresHtml({ failures, notes, scenarios }: SuiteModel, isBare: boolean): string {
  if (failures.length + notes.length === 0) return "";
  const hasOnlyWarnings = notes.every(({ verdict }) => verdict === "warned");
  const title = failures.length > 0 ? "Failures" : hasOnlyWarnings ? "Warnings" : "Inconclusive";
  const cards = failures.map((failure, index) =>
    cardHtml(isBare ? { ...failure, message: "", headlines: [] } : failure, index),
  );
  const lines = notes.map((note) => noteHtml(isBare && note.count > 0 ? { ...note, message: "" } : note));
  const isShared = failures.reduce((sum, { count }) => sum + count, 0) > sumCounts(scenarios).failed;
  const remark = isShared ? ' <span class="dim">a run with several failures counts for each</span>' : "";
  return `<section id="failures" data-group><h2>${title}${remark}</h2>\n${[...cards, ...lines].join("\n")}</section>`;
}

function cardHtml(failure: SuiteFailure, index: number): string {
  const { title, message, rules, scenarios, count, run, plan, shrinkCommand, drawn = [] } = failure;
  const others = rules.length < 2 ? "" : `<p class="dim">Failed in this run: ${escapeHtml(listNames(rules))}</p>`;
  const shrink = shrinkCommand === undefined ? "" : commandHtml(shrinkCommand, run);
  return `<article class="card group" ${filterAttributes([title, message, ...rules, ...scenarios], ["failed"])}><div>
<div class="row"><span class="cell failed">${groupLetter(index)}</span><h3>${escapeHtml(title)}</h3><b class="end bad count">${plural(count, "run")}</b></div>
${causeHtml(listNames(scenarios), message)}${others}${drawn.map((text) => `<p class="dim">With ${escapeHtml(text)}</p>`).join("")}${headlinesHtml(failure)}
<div class="row wrap">${openRunHtml(run, "btn main")}${commandHtml(run.command, run)}</div></div>
<div class="faults"><p class="dim">Seed ${escapeHtml(run.seed)}${describePlan(plan)}</p>${plan === undefined ? "" : planHtml(plan)}${shrink}</div></article>`;
}

function headlinesHtml({ headlines = [] }: SuiteFailure): string {
  const items = headlines
    .slice(0, HEADLINES_SHOWN)
    .map(
      ({ text, count, seed }) => `<li>${escapeHtml(`${text} (${plural(count, "run")}, first at seed ${seed})`)}</li>`,
    );
  const more = headlines.length > items.length ? `<li>and ${headlines.length - items.length} more</li>` : "";
  return items.length === 0
    ? ""
    : `<p class="dim">Its runs have different headlines:</p><ul class="dim">${items.join("")}${more}</ul>`;
}

function causeHtml(scenario: string, message: string): string {
  const text = sentenceHtml(sentence(message));
  return `<p class="cause"><b>${escapeHtml(scenario)}</b>${message === "" ? "" : ` · ${text}`}</p>`;
}

function listNames(names: readonly string[]): string {
  const more = names.length - NAMES_SHOWN;
  return listWords(more > 1 ? [...names.slice(0, NAMES_SHOWN), `${more} more`] : names);
}

function describePlan(plan: FaultPlan | undefined): string {
  if (plan === undefined) return ". Run its command to see its faults.";
  const { faults, shrunkFrom } = plan;
  if (faults.length === 0) return " fails without any fault";
  if (shrunkFrom === undefined) return `, not shrunk: ${plural(faults.length, "fault")} before the failure`;
  if (shrunkFrom > faults.length) return `, shrunk from ${plural(shrunkFrom, "fault")} to ${faults.length}`;
  return `, ${plural(faults.length, "fault")}`;
}

function planHtml({ faults, failedAt }: FaultPlan): string {
  const x = (time: Micros): number => Math.min(AXIS_WIDTH, Math.round((time / Math.max(1, failedAt)) * FAILURE_X));
  const lineHtml = (time: Micros, text: string, mark: string): string =>
    `<div class="plan"><span class="time">${formatSeconds(time)}</span><span>${text}</span><svg width="${AXIS_WIDTH}" height="18" aria-hidden="true"><path class="axis" d="M.5 5v8M0 9.5h${AXIS_WIDTH}"/>${mark}</svg></div>`;
  const lines = faults.slice(-FAULTS_SHOWN).map(({ kind, text, from, to }) => {
    const name = kind.charAt(0).toUpperCase() + kind.slice(1).replaceAll("-", " ");
    const bar = `<rect x="${x(from)}" y="2" width="${Math.max(5, x(to) - x(from))}" height="14" rx="2"/>`;
    return lineHtml(from, `<b>${escapeHtml(name)}${text === "" ? "" : ":"}</b> ${escapeHtml(keepUnits(text))}`, bar);
  });
  const hidden = faults.length - lines.length;
  const cross = `<circle cx="${FAILURE_X}" cy="9" r="7.5"/><path class="cross" d="M${FAILURE_X - 2.5} 6.5l5 5m0-5l-5 5"/>`;
  return [
    hidden === 0 ? "" : `<p class="dim">${plural(hidden, "earlier fault is", "earlier faults are")} in the report.</p>`,
    ...lines,
    lineHtml(failedAt, `<b class="bad">The run fails</b>`, cross),
  ].join("");
}

function noteHtml({ verdict, scenario, message, count, run }: SuiteNote): string {
  const label =
    verdict === "warned"
      ? `${plural(count, "run")} with a warning`
      : count === 0
        ? "Inconclusive"
        : `${plural(count, "run")} inconclusive`;
  const action = run === undefined ? "" : openRunHtml(run, "btn end") || commandHtml(run.command, run);
  return `<div class="card note row wrap" ${filterAttributes([scenario, message], [verdict])}><span class="cell ${verdict}" aria-hidden="true">${verdict === "warned" ? "!" : "?"}</span><b class="count">${label}</b>${causeHtml(scenario, message)}${action}</div>`;
}
