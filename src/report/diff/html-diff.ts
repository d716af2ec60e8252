import { mkdir } from "node:fs/promises";
import { formatSeconds } from "../../text/units.ts";
import { maskSecrets } from "../../text/secrets/masks.ts";
import { buildDiff, type DiffRun } from "./build-diff.ts";
import type { DiffFact, DiffModel } from "./diff-model.ts";
import { escapeHtml } from "../page/escape.ts";
import {
  becameHtml,
  countsHtml,
  divergenceHtml,
  factsHtml,
  leftWords,
  PRINTED_MAX,
  rowsHtml,
} from "./html-diff-parts.ts";
import { BODIES_BYTES_MAX, type EventDetails } from "../model/event-details.ts";
import { foldDetails } from "../model/fold-details.ts";
import { pageHtml, viewsHtml } from "../page/html-page.ts";
import { PHONE } from "../page/screens.ts";
import { iconHtml } from "../page/icons.ts";
import { formatCount, plural } from "../../text/words.ts";
import { createMask, maskRecords } from "../../catalog/find-secrets.ts";
import { maskTexts } from "../../text/secrets/secrets.ts";
import { writeWhole } from "../write-whole.ts";
import { join } from "../../text/paths.ts";

const STYLE = `
.two{display:grid;grid-template-columns:1fr 1fr;gap:40px;margin-top:10px}
.two h3{font-size:13px;font-weight:600;margin:0 0 6px;color:var(--ink2)}
.two p{margin:0 0 6px;font-size:14px;overflow-wrap:anywhere}
.two .what{font-weight:600}
.two pre{font:11.5px/1.55 var(--mono);white-space:pre-wrap;overflow-wrap:anywhere;background:var(--panel);padding:8px 10px;border-radius:4px;margin:6px 0}
.two ul{margin:0;padding:0 0 0 18px;font-size:13px;color:var(--ink2)}
.two .end h3{display:flex;gap:8px;font-size:15px;line-height:20px;color:var(--ink);overflow-wrap:anywhere}
.two .end h3 .i{width:20px;height:20px}
.two .end p{font-size:14px;color:var(--ink2)}
.story,.given{margin-top:14px}
.story td{vertical-align:baseline;overflow-wrap:anywhere}
.story a,#rows a{text-decoration:underline;text-underline-offset:3px;text-decoration-color:var(--edge)}
.story .num{white-space:nowrap;padding-right:16px}
.story .how{white-space:nowrap;color:var(--ink2)}
@media ${PHONE}{.story :is(th,.how){white-space:normal;overflow-wrap:normal}.story .num{padding-right:8px}}
.story .bad td{color:var(--bad);font-weight:600}
.story small,#rows small{display:block;color:var(--ink2);font-weight:400}
.facts-of tbody th,#counts tbody th{padding:5.5px 12px 5.5px 0;border-bottom-color:var(--line);vertical-align:baseline}
.facts-of td,#rows td{overflow-wrap:anywhere;vertical-align:baseline}
#rows .t{text-align:right;white-space:nowrap}
#rows td:first-child{white-space:nowrap}
.num{text-align:right;padding-right:24px}.scroll{max-height:420px;overflow:auto}
#choose{display:flex;flex-wrap:wrap;align-items:center;gap:8px 16px;margin-bottom:10px;color:var(--ink2)}#choose select{margin-left:6px;color:var(--ink)}
.lede+.btn{margin-top:14px}
@media (max-width:800px){.two{grid-template-columns:1fr;gap:18px}}
.paper{display:none}
@media print{.scroll{max-height:none;overflow:visible}.paper{display:block}#rows tbody tr:nth-child(n+${PRINTED_MAX + 1}){display:none}}`;

/** The page of two runs. Its summary says where they diverge and what came of it, and its timeline has both, which move together. */
export function renderDiffHtml(diff: DiffModel, details: readonly EventDetails[] = []): string {
  const { runs, labels, time } = diff;
  const title = `The runs diverge at ${formatSeconds(time)}, event ${formatCount(diff.record)}`;
  const names = runs.map((run) => `${run.scenario} seed ${run.seed}`);
  const summary = `<h1>${escapeHtml(title)}</h1>
<p class="lede">${escapeHtml(`${diff.because} ${beforeWords(diff)}`)}</p>
<a class="btn main" href="#timeline">Open both timelines${iconHtml("next")}</a>
${divergenceHtml(diff)}
${becameHtml(diff)}
${factsHtml(diff)}
${countsHtml(diff)}
${rowsHtml(diff)}
<p class="note">${escapeHtml(leftWords(diff, details))}</p>`;
  return pageHtml({
    title: `${title} · ${names.join(" and ")}`,
    style: STYLE,
    body: viewsHtml({ crumbs: ["diff"], about: `A: ${labels[0]} · B: ${labels[1]}` }, summary),
    model: diff,
    blocks: { "bodies-a": details[0], "bodies-b": details[1] },
  });
}

function beforeWords({ record }: DiffModel): string {
  if (record === 0) return "They differ from the first event on.";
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
  const mask = (text: string): string => maskSecrets(maskValues(text));
  const first = { ...runs.first, masked: maskRecords(runs.first) };
  const second = { ...runs.second, masked: maskRecords(runs.second) };
  const diff = buildDiff(first, second, difference);
  const details = [first, second].map(({ masked }, run) => {
    // The bodies nearest to the first difference come first.
    const model = { ...diff.runs[run as 0 | 1], findings: [], cursor: diff.time };
    return foldDetails(masked, model, { mask, bytesMax: BODIES_BYTES_MAX / 4 });
  });
  const page = renderDiffHtml(maskTexts(diff, mask), details);
  await mkdir(directory, { recursive: true });
  const path = join(directory, "diff.html");
  await writeWhole(path, page);
  return path;
}
