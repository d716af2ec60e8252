import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import type { DiffModel } from "../diff/diff-model.ts";
import type { ReportModel } from "../model/model.ts";
import type { Status } from "../model/told-model.ts";
import { encodeData, encodeModel } from "../packed/data-block.ts";
import { escapeHtml } from "./escape.ts";
import { iconHtml, STATUS_WORDS } from "./icons.ts";
import { PAGE_STYLE } from "./page-style.ts";
import { TIMELINE_STYLE } from "./timeline-style.ts";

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
<meta name="viewport" content="width=device-width,initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="${escapeHtml(policy)}">
<title>${escapeHtml(`${title} · Faultline`)}</title>
<style>${PAGE_STYLE}${model === undefined ? "" : TIMELINE_STYLE}${style}</style>
</head>
<body>
${body}
${data}${script?.html ?? ""}
</body>
</html>
`;
}

interface Header {
  /** What the page is about, from the general to the particular. */
  readonly crumbs: readonly string[];
  readonly status?: Status;
  /** A few words after the status. They are hidden where two lines are too few, so the summary must have them too. */
  readonly about: string;
}

/** The bar at the top of a page. @param views  The markup of its links to views. */
export function headerHtml({ crumbs, status, about }: Header, views = ""): string {
  const names = crumbs.map((crumb) => `<i aria-hidden="true">/</i>${escapeHtml(crumb)}`).join("");
  const pill =
    status === undefined ? "" : `<span class="pill ${status}">${iconHtml(status)}${STATUS_WORDS[status]}</span>`;
  const actions = views === "" ? "" : '<div id="actions"></div>';
  return `<header id="top"><span class="crumbs"><b>Faultline</b>${names}</span>${views}${pill}<span class="about"><span>${escapeHtml(about)}</span></span>${actions}</header>`;
}

const VIEWS =
  '<nav id="views" aria-label="Views"><a href="#summary" aria-current="page">Summary</a><a href="#timeline">Timeline</a></nav>';

/** The body of a page with two views. The summary is complete without a script, and the script renders the timeline. */
export function viewsHtml(header: Header, summary: string): string {
  return `${headerHtml(header, VIEWS)}
<main><div id="summary" class="doc">
${summary}
</div>
<div id="timeline"><p class="empty">The timeline needs JavaScript.</p></div></main>`;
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
export function builtScript(name: "timeline" | "start" | "suite"): string {
  return readFileSync(new URL(`../../../dist/report/viewer/${name}.js`, import.meta.url), "utf8");
}

function sha256(text: string): string {
  return createHash("sha256").update(text, "utf8").digest("base64");
}
