// The first screen of a service's failure: the requests side by side, and their lines of code. It needs no script.

import type { Column, Contrast, Excerpt, Explanation, Row } from "../../results/explanation.ts";
import { formatSeconds } from "../../text/units.ts";
import { findMainLine, formatLine, formatLocation, isSameLine } from "../../explain/code-locations.ts";
import { plural } from "../../text/words.ts";
import { escapeHtml, hrefOf } from "./escape.ts";

/** Title and lede, without the mark of the outcome. */
export function ledeHtml({ lede }: Explanation): string {
  return lede.length === 0 ? "" : `<p class="lede">${lede.map(markedHtml).join("<br>")}</p>`;
}

/** @param footer  Markup under the steps. */
export function raceHtml(explanation: Explanation, footer: string): string {
  const { columns, rows, contested, omitted, rule, excerpts, contrast, remedy } = explanation;
  const hasValue = contested !== undefined && rows.some(({ access }) => access !== undefined);
  // The contested value runs after the first column.
  const withValue = (cells: readonly string[], value: string): string =>
    cells.toSpliced(1, 0, hasValue ? value : "").join("");
  const head = withValue(
    columns.map(headHtml),
    `<th scope="col" class="mid"><b>${escapeHtml(contested?.name ?? "")}</b>${escapeHtml(contested?.of ?? "")}</th>`,
  );
  const state = { value: "", lockedBy: "", isBad: false };
  const body = rows.map((row) => {
    const value = valueHtml(row, state, contested?.name ?? "");
    const cells =
      row.column < 0
        ? `<td colspan="${columns.length + Number(hasValue)}">${stepHtml(row)}</td>`
        : withValue(
            columns.map(({ letter }, i) =>
              i === row.column ? `<td data-letter="${escapeHtml(letter)}">${stepHtml(row)}</td>` : "<td></td>",
            ),
            value,
          );
    const time = formatSeconds(row.time).replace(" s", "");
    return `<tr class="${row.number === undefined && row.wait === undefined ? "q" : "key"}"><td>${discHtml(row)}</td><td class="t"><a href="${hrefOf(row)}">${time}</a></td>${cells}</tr>`;
  });
  const aside = [
    ...excerpts.slice(0, 1).map((excerpt) => excerptHtml(excerpt, rows, true)),
    remedy === undefined
      ? ""
      : `<header><h2>Usual remedy</h2>not tried on your code</header><p>${markedHtml(remedy)}</p>`,
    ...excerpts.slice(1).map((excerpt) => excerptHtml(excerpt, rows, false)),
    contrast === undefined ? "" : contrastHtml(contrast),
  ].join("");
  const cols = withValue(
    columns.map(() => "<col>"),
    '<col class="mid">',
  );
  return `<div class="race${aside === "" ? " alone" : ""}"><div tabindex="0" role="region" aria-label="The steps of the failure"><table class="steps-${columns.length}" aria-label="The requests, side by side"><colgroup><col class="d"><col class="t">${cols}</colgroup>
<thead><tr><td></td><th scope="col" class="t">time, s</th>${head}</tr></thead><tbody>${body.join("\n")}</tbody></table>
<p class="verdict"><span>${formatSeconds(rule.time).replace(" s", "")}</span><span><b>✕ ${escapeHtml(rule.name)}</b> ${escapeHtml(rule.message || "failed")}${omitted === 0 ? "" : ` <small>${plural(omitted, "routine step")} left out above.</small>`}</span></p>${footer}</div>
${aside === "" ? "" : `<div class="code">${aside}</div>`}</div>`;
}

function headHtml({ letter, name, node, body, note }: Column): string {
  const where = `on ${node}${note === "" ? "" : `, ${note}`}`;
  return `<th scope="col"><p>${chipHtml(letter)}<b title="${escapeHtml(name)}">${escapeHtml(name)}</b><span>${escapeHtml(where)}</span></p>${body === "" ? "" : `<code title="${escapeHtml(body)}">${escapeHtml(body)}</code>`}</th>`;
}

function stepHtml({ type, text, answer, place, caller, wait, isBad, number }: Row): string {
  const at =
    place === undefined
      ? ""
      : `<span class="at" title="${escapeHtml(formatLocation({ place, caller }))}">${escapeHtml((number === undefined ? [findMainLine({ place, caller }) ?? place] : [place, ...(caller ? [caller] : [])]).map(formatLine).join(" ← "))}</span>`;
  if (type === "fault") return `<div class="fault"><b>Fault:</b> ${escapeHtml(`${text} ${answer}`)}</div>`;
  const isCode = type !== "end" && type !== "resumed" && type !== "note";
  const what = isCode
    ? `<code title="${escapeHtml(text)}">${type === "printed" ? "prints " : ""}${escapeHtml(text)}</code>`
    : `<span>${escapeHtml(text)}</span>`;
  const arrow = type === "call" || type === "resumed" ? "→ " : "";
  const reply =
    answer === "" ? "" : `<span class="ans" title="${escapeHtml(answer)}">${arrow}${escapeHtml(answer)}</span>`;
  const classes = `step ${type}${isBad ? " x" : ""}`;
  if (wait !== undefined)
    return `<div class="${classes}"><p>${what}</p><p><span class="wait">${escapeHtml(wait)}</span>${at}</p></div>`;
  const isTall = number !== undefined && type !== "end" && text.length + answer.length + (caller ? 20 : 0) > 30;
  return `<div class="${classes}"><p>${what}${isTall ? "</p><p>" : ""}${reply}${at}</p></div>`;
}

/** A cell of the contested value. @param state  The value and its lock so far; updated. */
function valueHtml(
  { access, value, lockedBy, column, isBad }: Row,
  state: { value: string; lockedBy: string; isBad: boolean },
  name: string,
): string {
  const isNew = value !== undefined && (access === "write" || state.value === "");
  if (isNew) state.value = value;
  state.isBad ||= isBad === true;
  const isLocking = lockedBy !== undefined && lockedBy !== "";
  state.lockedBy = lockedBy ?? state.lockedBy;
  const text = isLocking ? `${lockedBy} locks` : (value ?? "");
  const tone = state.lockedBy !== "" ? " locked" : state.isBad ? " x" : "";
  const isToRight = (column === 0) === (access === "write");
  const arrow =
    access === undefined
      ? ""
      : `<i class="${column === 0 ? "l" : "r"}" aria-hidden="true">${access === "read" ? (isToRight ? "⇢" : "⇠") : isToRight ? "→" : "←"}</i>`;
  return `<td class="mid${tone}"${text === "" ? "" : ` data-name="${escapeHtml(name)}"`}><div>${arrow}<span${isNew && access === "write" ? ' class="new"' : ""} title="${escapeHtml(text)}">${escapeHtml(text)}</span></div></td>`;
}

function excerptHtml({ file, lines }: Excerpt, rows: readonly Row[], isFirst: boolean): string {
  const body = lines.map(({ number, text }, i) => {
    const own = rows.filter(
      (row) =>
        row.number !== undefined && [row.place, row.caller].some((one) => isSameLine(one, { file, line: number })),
    );
    const steps = own.filter(({ type }) => type !== "fault");
    const faults = own.filter(({ type }) => type === "fault");
    const cut = (isBefore: boolean): string =>
      faults
        .filter((fault) => (fault.isBeforeCall === true) === isBefore)
        .map((fault) => `<div class="cut">${discHtml(fault)}<span>${escapeHtml(fault.text)}</span></div>`)
        .join("");
    const gap = i > 0 && number > (lines[i - 1]?.number ?? 0) + 1 ? '<div class="gap" aria-hidden="true">⋮</div>' : "";
    const indent = text.length - text.trimStart().length + 2;
    const tone = steps.some(({ isBad }) => isBad) ? " x" : steps.length > 0 ? " on" : "";
    return `${gap}${cut(true)}<div class="ln${tone}"><span>${steps.slice(0, 2).map(discHtml).join("")}</span><span>${number}</span><code style="padding-left:${indent}ch">${escapeHtml(text.trimStart())}</code></div>${cut(false)}`;
  });
  return `<header>${isFirst ? "<h2>Your code</h2>" : ""}<code>${escapeHtml(file)}</code></header><div class="src">${body.join("")}</div>`;
}

function contrastHtml({ run, differences }: Contrast): string {
  const rows = differences.map(
    ({ what, here, there }) =>
      `<tr><th scope="row">${escapeHtml(what)}</th><td>${escapeHtml(here)}</td><td>${escapeHtml(there)}</td></tr>`,
  );
  if (rows.length === 0) return "";
  const table = `<table><thead><tr><td></td><th scope="col">this run</th><th scope="col">passing run</th></tr></thead><tbody>${rows.join("")}</tbody></table>`;
  return `<header><h2>A run that passes</h2>${escapeHtml(run)}</header>${table}`;
}

function discHtml({ number, isBad }: Row): string {
  return number === undefined ? "" : `<span class="disc${isBad ? " x" : ""}">${number}</span>`;
}

function chipHtml(letter: string): string {
  return `<span class="chip">${escapeHtml(letter)}</span>`;
}

/** A sentence with `{A}`, `code` and **emphasis**. It is escaped first, so a user's text can at worst look emphasised. */
function markedHtml(sentence: string): string {
  return escapeHtml(sentence)
    .replace(/\{([A-C])\}/g, (_, letter: string) => chipHtml(letter))
    .replace(/`([^`]+)`/g, "<code>$1</code>")
    .replace(/\*\*([^*<>]+)\*\*/g, "<b>$1</b>");
}
