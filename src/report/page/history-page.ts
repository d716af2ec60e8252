import type { Anomaly, CitedOperation, CycleEdge } from "../../history/anomaly.ts";
import { plural, sentence } from "../../text/words.ts";
import {
  describeAllowed,
  describeCaller,
  describeCounts,
  describeOperation,
  describePlace,
  describeRuledOut,
  describeStep,
  describeVerdict,
  suggestOption,
  type CheckedHistory,
} from "../history-words.ts";
import { escapeHtml } from "./escape.ts";
import { headerHtml, pageHtml } from "./html-page.ts";
import { titleHtml } from "./html-parts.ts";
import { isSteps } from "../../history/client-operation.ts";

const STYLE = `
.anomaly{margin-top:22px;border:1px solid var(--edge);border-radius:8px;padding:14px 16px}
.doc .anomaly h2{font-size:16px;line-height:1.4;white-space:normal;max-width:56em;overflow-wrap:anywhere}
.anomaly>p{margin:6px 0 0;color:var(--ink2);overflow-wrap:anywhere}
.calls{margin:14px 0 0;width:100%;border-collapse:collapse;table-layout:fixed}
.calls th{text-align:left;font-weight:400;color:var(--ink3);font-size:12px}
.calls td,.calls th{padding:8px 16px 8px 0;border-bottom:1px solid var(--line);vertical-align:middle;overflow-wrap:anywhere;white-space:normal}
.calls td{font-size:14px}
.calls small{display:block;color:var(--ink3);font-size:12px}
.calls code{display:inline-block;margin:2px 0;font:13px/1.4 var(--mono);padding:2px 6px;border-radius:3px;background:var(--panel);color:var(--ink)}
.calls code.key{background:var(--bad-t);color:var(--bad);font-weight:600}
.calls .edge td{color:var(--ink2);border-bottom-style:dashed}
.calls .edge b{color:var(--bad)}
.span{height:14px;border-radius:3px;background:var(--wire);forced-color-adjust:none}
.span.culprit{background:var(--bad)}
.span.fail{background:none;border:1.5px solid var(--ink3)}
.span.info{background:linear-gradient(90deg,var(--ink3),transparent)}
@media (max-width:800px){.calls .when{display:none}}`;

const STATUSES = { holds: "passed", violated: "failed", inconclusive: "inconclusive" } as const;

/** The page of a history from a file: the verdict, and each anomaly with the operations that contradict each other. */
export function historyPage(checked: CheckedHistory): string {
  const { file, model, format, anomalies, allowed = [] } = checked;
  const title = describeVerdict(checked);
  const status = STATUSES[checked.verdict];
  const lede = [sentence(describeCounts(checked)), describeAllowed(checked), suggestOption(checked)];
  const body = `${headerHtml({ crumbs: ["check", file], status, about: `${model} · ${format}` })}
<main class="doc">
${titleHtml(status, title)}
<p class="lede">${escapeHtml(lede.filter((part) => part !== undefined).join(" "))}</p>
${anomalies.map((anomaly) => anomalyHtml(anomaly, "")).join("\n")}
${allowed.map((anomaly) => anomalyHtml(anomaly, "Allowed at this level. ")).join("\n")}
</main>`;
  return pageHtml({ title, style: STYLE, body });
}

function anomalyHtml(anomaly: Anomaly, preface: string): string {
  const { operations, cycle = [], headline, expected, observed, count } = anomaly;
  const cases = count > 1 ? ` This is one of ${plural(count, "case")}.` : "";
  const rows = operations.map((operation, index) => {
    const edge = cycle.find(({ from }) => from === index);
    return `<tr><td>${callerHtml(anomaly, operation)}</td><td>${operationHtml(anomaly, index)}</td>
<td class="when">${spanHtml(anomaly, index)}</td></tr>${edge === undefined ? "" : edgeHtml(edge)}`;
  });
  return `<section class="anomaly"><h2>${escapeHtml(headline)}</h2>
<p>${escapeHtml(`${preface}Expected ${expected}; got ${observed}.${cases}`)}</p>
<table class="calls"><thead><tr><th style="width:22%">Client</th><th>Operation</th>
<th class="when" style="width:28%">Order of calls and returns</th></tr></thead>
<tbody>${rows.join("\n")}</tbody></table>
<p>${escapeHtml(describeRuledOut(anomaly) ?? "")}</p></section>`;
}

function callerHtml({ cycle }: Anomaly, operation: CitedOperation): string {
  const label = cycle === undefined ? "" : `<b>${escapeHtml(operation.note)}</b> `;
  return `${label}${escapeHtml(describeCaller(operation))}<small>${escapeHtml(describePlace(operation))}</small>`;
}

/** The steps behind the edges of a cycle are marked, or else the operation that completes the contradiction. */
function operationHtml({ operations, cycle, culprit }: Anomaly, index: number): string {
  const operation = operations[index] as CitedOperation;
  const codeHtml = (text: string, isMarked: boolean): string =>
    `<code${isMarked ? ' class="key"' : ""}>${escapeHtml(text)}</code>`;
  const { value, outcome, note } = operation;
  if (cycle === undefined || !isSteps(value))
    return `${codeHtml(describeOperation(operation), index === culprit)}<small>${escapeHtml(note)}</small>`;
  const isBehindEdge = (step: number): boolean =>
    cycle.some(
      (edge) => (edge.from === index && edge.fromStep === step) || (edge.to === index && edge.toStep === step),
    );
  return value.map((step, at) => codeHtml(describeStep(step, outcome === "ok"), isBehindEdge(at))).join(" ");
}

function edgeHtml({ kind, to, reason }: CycleEdge): string {
  const arrow = to === 0 ? `↺ ${kind}, back to T1` : `↓ ${kind}`;
  return `<tr class="edge"><td><b>${arrow}</b></td><td>${escapeHtml(sentence(reason))}</td><td class="when"></td></tr>`;
}

/** A bar from the call to the return. The axis has only the order of these events, so that short operations stay visible. */
function spanHtml({ operations, culprit }: Anomaly, index: number): string {
  const endOf = (one: CitedOperation): number => (one.outcome === "info" ? Infinity : (one.return ?? Infinity));
  const positions = [...new Set(operations.flatMap((one) => [one.call, endOf(one)]))].sort((a, b) => a - b);
  const percentOf = (position: number): number => (100 * positions.indexOf(position)) / (positions.length - 1);
  const operation = operations[index] as CitedOperation;
  const left = percentOf(operation.call);
  const style = `margin-left:${left.toFixed(1)}%;width:${(percentOf(endOf(operation)) - left).toFixed(1)}%`;
  return `<div class="span ${operation.outcome}${index === culprit ? " culprit" : ""}" style="${style}"></div>`;
}
