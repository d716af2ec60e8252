import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { formatSeconds } from "../../trace/units.ts";
import { maskSecrets } from "../../trace/secrets/masks.ts";
import { buildDiff, type DiffRun } from "./build-diff.ts";
import type { DiffFact, DiffModel } from "./diff-model.ts";
import { escapeHtml } from "../page/escape.ts";
import {
  becameHtml,
  countsHtml,
  factsHtml,
  leftWords,
  divergenceHtml,
  PRINTED_MAX,
  rowsHtml,
  runTitleHtml,
} from "./html-diff-parts.ts";
import { barHtml, helpHtml, keysHtml, pageHtml, searchHtml, stageHtml, subjectHtml } from "../page/html-page.ts";
import { MONO } from "../page/palette.ts";
import { momentWords, stateTableHtml } from "../page/state-table.ts";
import { formatCount, plural } from "../../trace/words.ts";
import { createMask } from "../../lab/secrets/find-secrets.ts";
import { maskTexts } from "../../trace/secrets/secrets.ts";
import { writeWhole } from "../write-whole.ts";

const STYLE = `
.two{display:grid;grid-template-columns:1fr 1fr;gap:40px;margin-top:10px}
.two h3{font-size:13px;font-weight:600;margin:0 0 6px;color:var(--ink2)}
.two p{margin:0 0 6px;font-size:15px;overflow-wrap:anywhere}
.two .what{font-weight:600}
.two pre{font:11.5px/1.55 ${MONO};white-space:pre-wrap;overflow-wrap:anywhere;background:var(--panel);padding:8px 10px;border-radius:4px;margin:6px 0}
.two ul{margin:0;padding:0 0 0 18px;font-size:13px;color:var(--ink2)}
.two .end h3{display:flex;gap:10px;align-items:center;font-size:17px;color:var(--ink);overflow-wrap:anywhere}
.two .end h3 svg{flex:none}
.two .end p{font-size:14px;color:var(--ink2)}
.story,.given{margin-top:14px}
.story td{vertical-align:baseline;overflow-wrap:anywhere}
.story a,#rows a,.found a{text-decoration:underline;text-underline-offset:3px;text-decoration-color:var(--rule2)}
.story .num{white-space:nowrap;padding-right:16px}
.story .how{white-space:nowrap;color:var(--ink2)}
.story .bad td{color:var(--badtext);font-weight:600}
.story small,#rows small{display:block;color:var(--ink2);font-weight:400}
.steps{overflow-x:auto}
.run-title{margin:14px 0 6px;font-size:14px;font-weight:600;overflow-wrap:anywhere}
.run-title small{font-weight:400;color:var(--ink2);margin-left:10px}
.facts-of tbody th,#counts tbody th{padding:5.5px 12px 5.5px 0;border-bottom-color:var(--rule);vertical-align:baseline}
.facts-of td,#rows td{overflow-wrap:anywhere;vertical-align:baseline}
#rows .t{text-align:right;white-space:nowrap}
#rows td:first-child{white-space:nowrap}
#state td{white-space:nowrap}
#state td[rowspan]{vertical-align:top}
#state .run-name{color:var(--ink2);white-space:nowrap}
#state .differs{font-weight:650;text-decoration:underline 1px dotted;text-underline-offset:4px}
.legend{margin:6px 0 0;font-size:12px;color:var(--ink2)}
@media (max-width:800px){.two{grid-template-columns:1fr;gap:18px}}
.paper{display:none}
@media print{.scroll{max-height:none;overflow:visible}.paper{display:block}#rows tbody tr:nth-child(n+${PRINTED_MAX + 1}){display:none}}`;

const KEYS = [
  ["←", "→", "previous, next difference of a state, call or fault"],
  ["Shift ←", "Shift →", "previous, next difference of any kind"],
  ["H", "where they part"],
] as const;

const MEANINGS = [
  ["▲", "only in this run"],
  ["■", "in both at this moment, with other contents"],
  ["○", "in both, at another moment"],
  ["dashed line", "where the runs part"],
  ["other marks", "as in the report of one run"],
] as const;

const BUTTONS = [
  ["previous-state", "", "‹ difference"],
  ["next-state", "", "difference ›"],
  ["first", "", "where they part"],
] as const;

/** The page of two runs: where they part and why, what became of it, and both timelines, which move together. */
export function renderDiffHtml(diff: DiffModel): string {
  const { runs, labels, time } = diff;
  const title = `They part at ${formatSeconds(time)}, event ${formatCount(diff.record)}`;
  const names = runs.map((run) => `${run.scenario} seed ${run.seed}`);
  const stage = (run: 0 | 1): string => {
    const label = `Timeline of ${run === 0 ? "A" : "B"}, ${labels[run]}. Arrow keys step through differences.`;
    return `${runTitleHtml(diff, run)}${stageHtml(run === 0 ? "-a" : "-b", label)}`;
  };
  const body = `<main>
${subjectHtml(["two runs"], `A ${labels[0]} / B ${labels[1]}`)}
<h1 class="title">${escapeHtml(title)}</h1>
<p class="lede">${escapeHtml(`${diff.because} ${beforeWords(diff)}`)}</p>
${divergenceHtml(diff)}
${becameHtml(diff)}
<section class="sec" id="main"><header><h2 id="main-title">Both runs</h2><p>They move together; the marked line is where they part.</p><span class="r">wheel zooms &ensp;·&ensp; drag moves &ensp;·&ensp; click sets the cursor</span></header>
${barHtml(BUTTONS, '<span id="cursor"></span>')}
${stage(0)}
${stage(1)}
<p class="legend">▲ only in this run &ensp; ■ in both at this moment, with other contents &ensp; ○ in both, at another moment; one mark stands for those that lie closer than it is wide. <span id="unmarked"></span></p>
<p class="note">${escapeHtml(leftWords(diff))}</p><p class="quiet" id="live" aria-live="polite"></p>
<noscript><p class="note">The timelines are drawn by this page's own script; without it, everything above and the lists below are complete.</p></noscript></section>
<section class="sec" id="state"><header><h2 id="state-title">All nodes at ${formatSeconds(time)}</h2><p id="state-words">${escapeHtml(momentWords(runs, time))}</p><span class="r">≠ differs at this moment</span></header>
<div class="steps" tabindex="0" role="region" aria-label="All nodes">${stateTableHtml(runs, time)}</div></section>
${searchHtml(["-a", "-b"], ["in:A", "in:B", "only-A", "only-B", "changed", "moved"])}
${factsHtml(diff)}
${countsHtml(diff)}
${rowsHtml(diff)}
${keysHtml(KEYS)}
</main>
${helpHtml([...KEYS, ["X", "order of the events of both runs instead of time"]], MEANINGS)}`;
  return pageHtml({ title: `${title} · ${names.join(" and ")}`, style: STYLE, body, model: diff });
}

function beforeWords({ record }: DiffModel): string {
  if (record === 0) return "Not one event is the same before it.";
  return record === 1
    ? "The one event before it is the same in both."
    : `The ${plural(record, "event")} before it are the same in both.`;
}

/** Writes `diff.html` into a directory, whole or not at all. @returns its path. */
export async function writeDiff(
  directory: string,
  runs: { readonly first: DiffRun; readonly second: DiffRun },
  difference: { readonly record: number; readonly facts: readonly DiffFact[] },
): Promise<string> {
  const maskValues = createMask(runs.first, runs.second);
  const page = renderDiffHtml(
    maskTexts(buildDiff(runs.first, runs.second, difference), (text) => maskSecrets(maskValues(text))),
  );
  await mkdir(directory, { recursive: true });
  const path = join(directory, "diff.html");
  await writeWhole(path, page);
  return path;
}
