// The page of a suite, a sweep or a search: the verdict, the findings, the tables of incidents and of runs, and what was covered.
import { createHash } from "node:crypto";
import { maskSecrets, type Disclosure } from "../../text/secrets/masks.ts";
import { maskTexts } from "../../text/secrets/secrets.ts";
import { formatCount, plural } from "../../text/words.ts";
import { escapeHtml } from "../page/escape.ts";
import { builtScript } from "../page/html-page.ts";
import { factsHtml } from "./facts-html.ts";
import { failuresHtml } from "./failures-html.ts";
import { findSharedSeeds, gridHtml } from "./grid-html.ts";
import { countAll, sumCounts, type SuiteIncident, type SuiteModel, type VerdictCounts } from "./suite-model.ts";
import { iconHtml } from "./suite-parts.ts";
import { SUITE_STYLE } from "./suite-style.ts";
import { changesHtml, incidentsHtml, listChanges } from "./incidents-html.ts";
import { comparisonsHtml, distributionsHtml } from "./comparison-html.ts";
import { progressHtml } from "./progress-html.ts";
import { systemsHtml } from "./system-html.ts";

const SEEDS_LENGTH_MAX = 40;
const SEARCH_HINT = "Filter rows, rules and assertions";
const SEARCH_FIELD = `<label class="field row end">${iconHtml("find")}<input type="search" placeholder="${SEARCH_HINT}" aria-label="${SEARCH_HINT}" size="26"></label>`;

/** One file that works offline. A bare page quotes nothing that a program sent or printed. */
export function renderSuite(given: SuiteModel, { isBare }: Disclosure = { isBare: false }): string {
  // Each run is masked already, but the results of earlier versions may not be.
  const model = maskTexts(given, (text) => maskSecrets(text));
  const counts = sumCounts(model.scenarios);
  const title = model.caveat ?? describeChanges(model) ?? describeCounts(counts, model);
  const isOpen = model.caveat !== undefined || counts.inconclusive > 0 || counts.passed === 0;
  const mark = counts.failed > 0 ? "failed" : isOpen ? "inconclusive" : countAccepted(model) > 0 ? "known" : "passed";
  const ofRuns = model.scenarios.filter(({ incidents }) => model.kind !== "suite" || incidents === undefined);
  const tested = progressHtml(model.progress) + systemsHtml(model.systems ?? [], isBare);
  const results = comparisonsHtml(model.comparisons ?? []) + incidentsHtml(model, isBare);
  // What has failed comes first. A pass begins with the reasons to trust it.
  const hasFailedRows = listRows(model).some(({ state, change }) => state === "failed" && change === undefined);
  const script = builtScript("suite");
  const hash = createHash("sha256").update(script).digest("base64");
  const policy = `default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-${hash}'; base-uri 'none'; form-action 'none'`;
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<meta http-equiv="Content-Security-Policy" content="${escapeHtml(policy)}">
<title>${escapeHtml(`${title} · ${model.kind} · Faultline`)}</title>
<style>${SUITE_STYLE}</style>
</head>
<body>
<header class="row"><b>Faultline</b><i aria-hidden="true">/</i>${model.kind}<span class="dim end">${escapeHtml(describeSeeds(model))}</span><button id="theme" class="btn sq flat" aria-label="Switch between light and dark" title="Light or dark">${iconHtml("theme")}</button></header>
<main>
<div class="top row wrap"><div><h1 class="row">${iconHtml(mark)}${escapeHtml(title)}</h1><p class="lede">${describeExtent(model, counts)}</p></div>${SEARCH_FIELD}</div>
${changesHtml(model, isBare)}${failuresHtml(model, isBare)}${hasFailedRows ? results + tested : tested + results}
${ofRuns.length === 0 && hasRows(model) ? "" : gridHtml({ ...model, scenarios: ofRuns })}
${distributionsHtml(model.comparisons ?? [])}${factsHtml(model)}
</main>
<script>${script}</script>
</body>
</html>
`;
}

function hasRows({ kind, scenarios }: SuiteModel): boolean {
  return kind === "suite" && scenarios.some(({ incidents }) => incidents !== undefined);
}

/** The title of a page whose only failure is one cause. */
function describeChanges(model: SuiteModel): string | undefined {
  const [first] = listChanges(model);
  const others = first?.change.cause?.others.length ?? 0;
  if (first?.state !== "failed" || sumCounts(model.scenarios).failed !== others + 1) return undefined;
  return others === 0 ? first.change.title : `${first.change.title}, and so did ${plural(others, "more row")}`;
}

/** The rows that count as tests. Those of a search are parts of its runs. */
function listRows({ kind, scenarios }: SuiteModel): SuiteIncident[] {
  return kind === "suite" ? scenarios.flatMap(({ incidents }) => incidents?.rows ?? []) : [];
}

function countAccepted(model: SuiteModel): number {
  return listRows(model).filter(({ state }) => state === "known").length;
}

function describeCounts(counts: VerdictCounts, model: SuiteModel): string {
  const { passed, failed, inconclusive } = counts;
  const unit = hasRows(model) ? "test" : "run";
  const accepted = countAccepted(model);
  const warned = counts.warned - accepted;
  const runs = countAll(counts);
  if (runs === 0) return "Nothing ran";
  if (failed > 0) return `${formatCount(failed)} of ${plural(runs, unit)} failed`;
  if (inconclusive > 0) return `${plural(passed, unit)} passed, ${formatCount(inconclusive)} inconclusive`;
  const warnings = warned === 0 ? "" : `, ${formatCount(warned)} with a warning`;
  if (accepted === passed) return `${plural(accepted, unit)} failed and accepted`;
  if (model.kind === "search") return `No finding in ${plural(runs, unit)}${warnings}`;
  if (accepted > 0)
    return `${plural(passed - accepted, unit)} passed${warnings}, ${formatCount(accepted)} failed and accepted`;
  return `${runs === 1 ? `1 ${unit}` : `All ${plural(runs, unit)}`} passed${warnings}`;
}

/** Empty for a long list, which the table of runs has in full. */
function describeSeeds({ seeds }: SuiteModel): string {
  const text = seeds.replaceAll("..", " to ").replaceAll(",", ", ");
  if (text === "" || text.length > SEEDS_LENGTH_MAX) return "";
  return `${text.includes(" ") ? "seeds" : "seed"} ${text}`;
}

function describeExtent(model: SuiteModel, counts: VerdictCounts): string {
  const { failures, scenarios, planned } = model;
  const missing = planned - countAll(counts);
  const seeds = findSharedSeeds(model)?.length ?? 0;
  // As on the console, a failure counts for the row that explains it, however many rules it breaks.
  const ofRows = listRows(model).filter(
    ({ failures: own = [], sameFailure }) => sameFailure === undefined && own.some(({ isKnown }) => !isKnown),
  );
  const distinct = failures.length + ofRows.length;
  const parts = [
    distinct === 0 ? "" : plural(distinct, "distinct failure"),
    plural(scenarios.length, "scenario") + (seeds > 1 ? ` × ${plural(seeds, "seed")}` : ""),
    missing > 0 ? `${formatCount(missing)} of ${plural(planned, "planned run")} did not run` : "",
  ];
  return parts.filter((part) => part !== "").join(" · ");
}
