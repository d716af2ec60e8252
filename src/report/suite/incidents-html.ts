// The section of a search's page that says which incidents a service survives, and what each costs.
import { formatCount } from "../../trace/words.ts";
import { escapeHtml } from "../page/escape.ts";
import type { SuiteIncident, SuiteModel } from "./suite-model.ts";
import { commandHtml, filterAttributes, iconHtml } from "./suite-parts.ts";

const ICONS = {
  passed: "passed",
  failed: "failed",
  warned: "inconclusive",
  inconclusive: "inconclusive",
  "not-tried": "untested",
} as const;

export function incidentsHtml({ scenarios }: SuiteModel, isBare: boolean): string {
  const sections = scenarios.map(({ name, incidents = [] }) => {
    if (incidents[0] === undefined) return "";
    const title = scenarios.length > 1 ? `Incidents of ${escapeHtml(name)}` : "Incidents";
    if (incidents.every(({ run }) => run === undefined))
      return `<h2>${title}</h2><p class="dim">None was tried: ${escapeHtml(incidents[0].reason ?? "")}.</p>`;
    const hasRequests = incidents.some(({ requests }) => requests !== "");
    const columns = [
      "Incident",
      "Verdict",
      ...(hasRequests ? ["Unserved"] : []),
      "Downtime",
      "Back to normal",
      "Replay",
    ];
    const head = columns.map((column) => `<th scope="col">${column}</th>`).join("");
    const rows = incidents.map((incident) => rowHtml(incident, { name, hasRequests, isBare })).join("");
    return `<h2>${title} <span class="dim">${summarize(incidents)}</span></h2><div class="card incidents" tabindex="0" role="region" aria-label="${title}"><table><thead><tr>${head}</tr></thead><tbody>${rows}</tbody></table></div>`;
  });
  return sections.join("");
}

function summarize(incidents: readonly SuiteIncident[]): string {
  const tried = incidents.filter(({ verdict }) => verdict !== "not-tried");
  const survived = tried.filter(({ verdict }) => verdict === "passed");
  const untried = incidents.length - tried.length;
  return `${formatCount(survived.length)} of ${formatCount(tried.length)} survived${untried > 0 ? `, ${formatCount(untried)} not tried` : ""}`;
}

interface RowOptions {
  readonly name: string;
  readonly hasRequests: boolean;
  readonly isBare: boolean;
}

function rowHtml(incident: SuiteIncident, { name, hasRequests, isBare }: RowOptions): string {
  const { title, verdict, verdictText, requests, downtime, recovery, run } = incident;
  const reason = isBare && verdict !== "not-tried" ? "" : (incident.reason ?? "");
  const cells = [
    `<span class="row">${iconHtml(ICONS[verdict])}<span>${escapeHtml(title)}${reason && `<small>${escapeHtml(reason)}</small>`}</span></span>`,
    verdict === "failed" ? `<b class="bad">${verdictText}</b>` : verdictText,
    ...(hasRequests ? [requests] : []),
    downtime,
    recovery,
    run === undefined ? "" : commandHtml(run.command),
  ];
  return `<tr ${filterAttributes([verdict], [name, title, reason])}>${cells.map((cell) => `<td>${cell}</td>`).join("")}</tr>`;
}
