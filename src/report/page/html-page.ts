import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import type { DiffModel } from "../diff/diff-model.ts";
import type { ReportModel } from "../model/model.ts";
import { encodeData, encodeModel } from "../packed/data-block.ts";
import { escapeHtml } from "./escape.ts";
import { PAGE_STYLE } from "./page-style.ts";

/**
 * A page as one file that works offline: no request, and no script but the viewer of its own model.
 *
 * @param page.model  What the viewer draws; absent on a page without timelines.
 */
export function pageHtml(page: {
  readonly title: string;
  readonly style?: string;
  readonly body: string;
  readonly model?: ReportModel | DiffModel;
  /** Further data for the viewer, by the id of its element. */
  readonly blocks?: Readonly<Record<string, object | undefined>>;
}): string {
  const { title, style = "", body, model, blocks = {} } = page;
  const script = model === undefined ? undefined : pageScript();
  const scripts = script === undefined ? "" : ` script-src ${script.sources};`;
  const block = (id: string, text: string): string => `<script type="text/plain" id="${id}">${text}</script>\n`;
  const further = Object.entries(blocks).map(([id, one]) => (one === undefined ? "" : block(id, encodeData(one))));
  const data = model === undefined ? "" : block("data", encodeModel(model)) + further.join("");
  // Everything is refused but these very scripts, and style sheets in the page.
  const policy = `default-src 'none'; style-src 'unsafe-inline';${scripts} base-uri 'none'; form-action 'none'`;
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<meta http-equiv="Content-Security-Policy" content="${escapeHtml(policy)}">
<title>${escapeHtml(`${title} · Faultline`)}</title>
<style>${PAGE_STYLE}${style}</style>
</head>
<body>
${body}
${data}${script?.html ?? ""}
</body>
</html>
`;
}

/** The line above a page: what it is about, part by part, and more about it at the right. */
export function subjectHtml(parts: readonly string[], more: string): string {
  const names = parts.map((part) => `<i>/</i>${escapeHtml(part)}`);
  return `<div class="run"><span><b>Faultline</b>${names.join("")}</span><span>${escapeHtml(more)}</span></div>`;
}

/** Keys, and last what they do. */
type KeyLine = readonly string[];
/** Name of a button's action, its id or `""`, and its words. */
type ButtonLine = readonly [act: string, id: string, words: string];

const KEYS: readonly KeyLine[] = [
  ["W", "S", "zoom"],
  ["A", "D", "move"],
  ["F", "whole run"],
  ["G", "go to a time"],
  ["Space", "play, pause"],
  ["[", "]", "slower, faster"],
  ["/", "search; Enter and arrows go from one found to the next"],
  ["L", "copy a link to this moment, window, record and search"],
  ["Esc", "let go of a chosen record"],
];
const FEW_KEYS: readonly KeyLine[] = [
  ["Space", "play"],
  ["/", "search"],
  ["L", "copy link"],
  ["?", "all keys and marks"],
];

function keyHtml(parts: KeyLine): string {
  const keys = parts.slice(0, -1).map((key) => `<kbd>${escapeHtml(key)}</kbd>`);
  return `<span>${keys.join(" ")} ${escapeHtml(parts[parts.length - 1] ?? "")}</span>`;
}

/** The line at the foot of a page: the keys that a reader needs most, `own` ones of the page among them. */
export function keysHtml(own: readonly KeyLine[]): string {
  return `<div class="keys" id="keys">${[...KEYS.slice(0, 2), ...own, ...FEW_KEYS].map(keyHtml).join("")}</div>`;
}

/** The sheet that `?` opens: every key, and every mark with what it stands for. */
export function helpHtml(own: readonly KeyLine[], marks: readonly (readonly [mark: string, words: string])[]): string {
  const meanings = marks.map(([mark, words]) => `<dt>${mark}</dt><dd>${words}</dd>`);
  const keys = [...KEYS.slice(0, 2), ...own, ...KEYS.slice(2)].map(keyHtml);
  return `<dialog id="help" aria-labelledby="help-title"><form method="dialog"><h2 id="help-title">Keys</h2><div class="all">${keys.join("")}</div><h2>How records are drawn</h2><dl>${meanings.join("")}</dl><button>close</button></form></dialog>`;
}

/** The buttons beneath a timeline; each does what a key does. */
export function barHtml(own: readonly ButtonLine[], more: string): string {
  const buttons = [
    buttonHtml(["play", "play", "play"]),
    buttonHtml(["slower", "", "slower"]),
    `${buttonHtml(["faster", "", "faster"])}<span id="speed">0.1 s a second</span>`,
    ...own.map(buttonHtml),
    buttonHtml(["order", "axis", "virtual time"]),
    buttonHtml(["whole", "", "whole run"]),
    buttonHtml(["link", "", "copy link"]),
    buttonHtml(["help", "", "keys and marks"]),
  ];
  return `<div class="bar" role="toolbar" aria-label="Timeline">${buttons.join("")}<label>go to <input id="goto" inputmode="decimal" size="8" autocomplete="off"> s</label>${more}</div>`;
}

function buttonHtml([act, id, words]: ButtonLine): string {
  return `<button type="button" data-act="${act}"${id === "" ? "" : ` id="${id}"`}>${words}</button>`;
}

/** The canvas of a run, and what is said beneath it. */
export function stageHtml(suffix: "" | "-a" | "-b", label: string): string {
  return `<div class="stage" id="stage${suffix}" tabindex="0" role="group" aria-label="${escapeHtml(label)}"><canvas id="canvas${suffix}" aria-hidden="true"></canvas></div>
<p class="says" id="says${suffix}"></p>`;
}

export interface SearchExamples {
  readonly query: string;
  readonly words: readonly string[];
  readonly relation: string;
}

const CLUSTER_EXAMPLES: SearchExamples = {
  query: "dropped n1->n3 9s..14s",
  words: [
    "n1->n3",
    "type:vote",
    "node:n1",
    "client:c1",
    "kind:state",
    "cause:cut",
    "term:2",
    "key:x",
    "dropped",
    "violation",
    "9s..14s",
  ],
  relation: "type:append n1->n2 not preceded by kind:state leader within 500ms",
};

/**
 * The field that searches the page, and a list of what was found for each run.
 *
 * @param runs  Ends of the elements' ids: `""` for the only run, else `-a` and `-b`.
 * @param own   Words that only this page knows.
 */
export function searchHtml(runs: readonly string[], own: readonly string[] = [], examples = CLUSTER_EXAMPLES): string {
  const heads = [runs.length === 1 ? "record" : "mark", "time, s", "who", "kind", "what", "end"].map(
    (name, index) => `<th${index === 1 ? ' class="num"' : ""}>${name}</th>`,
  );
  const lists = runs.map((suffix) => {
    const name = suffix.slice(1).toUpperCase();
    const where = name === "" ? "Rows found" : `Rows found in ${name}`;
    return `<div role="group" aria-label="${where}">${name === "" ? "" : `<h3>${name}</h3>`}<p id="found-count${suffix}" role="status"></p><p class="note" id="found-note${suffix}" role="status"></p>
<div class="scroll" tabindex="0" role="region" aria-label="${where}"><table id="found${suffix}" class="found" hidden><thead><tr>${heads.join("")}</tr></thead><tbody id="found-rows${suffix}"></tbody></table></div></div>`;
  });
  return `<section class="sec" id="search"><header><h2><label for="query">Search</label></h2><p>A name, a type, any text; words narrow each other, and - before one leaves it out.</p><span class="r"><kbd>/</kbd> &ensp;<kbd>Enter</kbd> next found</span></header>
<input id="query" type="search" autocomplete="off" spellcheck="false" placeholder="${escapeHtml(examples.query)}">
<div class="founds">${lists.join("")}</div>
<p class="note">${[...own, ...examples.words].map(escapeHtml).join(" &ensp; ")}</p>
<p class="note">Two searches with a relation between them: ${escapeHtml(examples.relation)}. The relations are preceded by and followed by, each also with not; a message counts from its sending.</p></section>`;
}

export interface PageScript {
  /** Allowed scripts for the page's policy: the starter and the unpacked script, each by its hash. */
  readonly sources: string;
  readonly html: string;
}

let made: PageScript | undefined;

/** Packs a script as the data of a page is packed, to half its size; a small one beside it unpacks and starts it. */
export function pageScript(): PageScript {
  return (made ??= packed(builtScript("timeline"), builtScript("start")));
}

function packed(script: string, start: string): PageScript {
  return {
    sources: [start, script].map((text) => `'sha256-${sha256(text)}'`).join(" "),
    html: `<script type="text/plain" id="script">${gzipSync(script, { level: 9 }).toString("base64")}</script>\n<script>${start}</script>`,
  };
}

/** `src` and `dist` are alike, so that the path is the same from either. */
function builtScript(name: "timeline" | "start"): string {
  return readFileSync(new URL(`../../../dist/report/viewer/${name}.js`, import.meta.url), "utf8");
}

function sha256(text: string): string {
  return createHash("sha256").update(text, "utf8").digest("base64");
}
