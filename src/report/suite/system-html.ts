// "What was tested": the system as Faultline has understood it, what the faults have hit, and what nothing has judged. A table, a sweep and
// a search share this part.
import { HARMS, nameLink, type Hit, type SystemHits, type SystemShape } from "../../results/system.ts";
import { formatCount, listWords, plural } from "../../text/words.ts";
import { escapeHtml, sentenceHtml } from "../page/escape.ts";
import type { TestedSystem } from "./suite-model.ts";
import { iconHtml, LOW_SHARE } from "./suite-parts.ts";
import { systemSvg } from "./system-picture.ts";

/** Longer lists are folded. */
const PARTS_SHOWN = 8;
const GAPS_SHOWN = 5;
const UNREACHED_SHOWN = 3;

export function systemsHtml(systems: readonly TestedSystem[], isBare: boolean): string {
  const [only, another] = systems;
  if (only === undefined) return "";
  if (another === undefined)
    return `<section id="tested"><h2>What was tested <span class="dim">${describeExtent(only)}</span></h2><div class="card">${systemHtml(only, isBare)}</div></section>`;
  const folds = systems.map(
    (system) =>
      `<details class="fold"><summary class="row">${iconHtml("next")}<strong>${escapeHtml(system.name)}</strong><span class="dim">${[describeExtent(system), ...countGaps(system)].join(" · ")}</span></summary>${systemHtml(system, isBare)}</details>`,
  );
  return `<section id="tested"><h2>What was tested</h2><div class="card">${folds.join("")}</div></section>`;
}

function describeExtent({ shape, runs }: TestedSystem): string {
  const nodes = shape?.groups.flatMap((group) => (group.isOfClients ? [] : group.nodes));
  return `${nodes === undefined ? "" : `${plural(nodes.length, "node")} in `}${plural(runs, "run")}`;
}

function countGaps({ gaps, unreached }: TestedSystem): string[] {
  return [
    ...(gaps.length === 0 ? [] : [`${plural(gaps.length, "thing")} not judged`]),
    ...(unreached.length === 0 ? [] : [`${plural(unreached.length, "assertion")} never reached`]),
  ];
}

function systemHtml(system: TestedSystem, isBare: boolean): string {
  const { shape, hits, facts, gaps, storms } = system;
  const keys = `<p class="map-keys dim"><i class="hit"></i>hit by a fault<i></i>not hit</p>`;
  const picture = shape && hits ? systemSvg(shape, hits) + keys : "";
  const known = isBare ? [] : facts.map(factHtml);
  // A gap may quote the calls of a program.
  const shown = isBare && gaps.length > 0 ? [`${plural(gaps.length, "gap")}, which a bare page does not quote.`] : gaps;
  const open = [...unreachedHtml(system), ...shown.map(gapHtml)];
  const ofStorms =
    storms === undefined
      ? ""
      : `<p class="storms">${escapeHtml(storms)}${/%/.test(storms) ? ` <span class="dim">${LOW_SHARE}</span>` : ""}</p>`;
  const columns = [
    picture,
    hits === undefined
      ? ""
      : `<h3>Faults on nodes and links <span class="dim">counted in runs</span></h3>${hitsHtml(shape, hits)}${ofStorms}`,
    (known.length === 0 ? "" : `<h3>Facts</h3><ul class="known-facts">${known.join("")}</ul>`) +
      `<h3>Not judged</h3>${gapsHtml(open)}`,
  ];
  return `<div class="system">${columns.map((html) => html && `<div>${html}</div>`).join("")}</div>`;
}

function gapsHtml(items: readonly string[]): string {
  const list = (some: readonly string[]): string => `<ul class="gaps">${some.join("")}</ul>`;
  if (items.length === 0) return '<p class="dim">No rule has reported a gap.</p>';
  if (items.length <= GAPS_SHOWN + 1) return list(items);
  return `${list(items.slice(0, GAPS_SHOWN))}<details class="more"><summary>${formatCount(items.length - GAPS_SHOWN)} more</summary>${list(items.slice(GAPS_SHOWN))}</details>`;
}

/** A fact begins with its subject, as in `Failover: 2 s`. */
function factHtml(fact: string): string {
  return `<li>${sentenceHtml(fact).replace(/^[^:.(]{1,40}:/, "<b>$&</b>")}</li>`;
}

/** Its first sentence says what is missing, and the others what to do about that. */
function gapHtml(gap: string): string {
  const [, first = gap, rest] = /^(.+?\.) (?=[A-Z])(.+)$/s.exec(gap) ?? [];
  const text =
    rest === undefined
      ? `<span>${sentenceHtml(first)}</span>`
      : `<details><summary>${sentenceHtml(first)}</summary><p>${sentenceHtml(rest)}</p></details>`;
  return `<li>${iconHtml("known")}${text}</li>`;
}

function unreachedHtml({ unreached }: TestedSystem): string[] {
  if (unreached.length === 0) return [];
  const names = unreached
    .slice(0, UNREACHED_SHOWN)
    .map(
      ({ name, place }) => `“${escapeHtml(name)}”${place === undefined ? "" : ` <code>${escapeHtml(place)}</code>`}`,
    );
  const more = unreached.length - names.length;
  const rest = more === 0 ? "" : `, and <a href="#f=never+reached">${formatCount(more)} more</a>`;
  return [
    `<li>${iconHtml("known")}<span>${plural(unreached.length, "assertion")} never reached: ${names.join(", ")}${rest}.</span></li>`,
  ];
}

/** The groups, and then the links. Of many, only a summary is in sight. */
function hitsHtml(shape: SystemShape | undefined, { parts, nodes }: SystemHits): string {
  const byPart = Map.groupBy(parts, ({ part }) => part);
  const members = shape?.groups.filter(({ isOfClients }) => !isOfClients) ?? [];
  const names = new Set(members.map(({ name }) => name));
  const hitNodes = new Set(nodes);
  const ofGroups = members.map(({ name, nodes: own }) => {
    const hit = own.filter((id) => hitNodes.has(id)).length;
    return { name, note: hit > 0 && hit < own.length ? `only ${hit} of ${own.length} nodes` : "" };
  });
  // A cut that isolates a node also lies on links that have no traffic. Faults rarely aim at the links of clients.
  const links =
    shape === undefined
      ? [...byPart.keys()]
      : shape.links.flatMap((link) =>
          link.every((name) => names.has(name)) || byPart.has(nameLink(link)) ? nameLink(link) : [],
        );
  const rows = [...ofGroups, ...links.map((name) => ({ name, note: "" }))];
  const items = rows.map(({ name, note }) => hitHtml(name, harmsHtml(byPart.get(name) ?? [], note)));
  const list = `<ul class="hits">${items.join("")}</ul>`;
  if (rows.length <= PARTS_SHOWN) return list;

  const summarize = (own: readonly string[], title: string): string => {
    const harms = HARMS.filter((harm) => own.some((name) => byPart.get(name)?.some((hit) => hit.harm === harm)));
    return hitHtml(title, harms.map((harm) => `<span class="harm">${harm}</span>`).join(" "));
  };
  const all = members.flatMap((group) => group.nodes);
  const missed = rows.flatMap(({ name }) => (byPart.has(name) ? [] : name));
  const more = missed.length - PARTS_SHOWN;
  const summary = [
    summarize([...names], `${all.filter((id) => hitNodes.has(id)).length} of ${plural(all.length, "node")}`),
    summarize(links, `${links.filter((name) => byPart.has(name)).length} of ${plural(links.length, "link")}`),
    missed.length === 0
      ? ""
      : hitHtml(
          "not hit",
          escapeHtml(listWords(more > 1 ? [...missed.slice(0, PARTS_SHOWN), `${more} more`] : missed)),
        ),
  ];
  return `<ul class="hits">${summary.join("")}</ul><details class="more"><summary>Each node and link</summary>${list}</details>`;
}

function hitHtml(name: string, html: string): string {
  return `<li><b>${escapeHtml(name)}</b><span>${html}</span></li>`;
}

function harmsHtml(hits: readonly Hit[], note: string): string {
  if (hits.length === 0) return '<span class="harm none">not hit</span>';
  const harms = hits
    .toSorted((a, b) => HARMS.indexOf(a.harm) - HARMS.indexOf(b.harm))
    .map(({ harm, runs }) => `<span class="harm">${escapeHtml(harm)} <b>${formatCount(runs)}</b></span>`);
  return [...harms, ...(note === "" ? [] : [`<span class="harm none">${note}</span>`])].join(" ");
}
