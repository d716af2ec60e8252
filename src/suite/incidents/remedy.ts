// What a row that has failed or warned tells its reader to do.
import { readAccount } from "../../results/account.ts";
import { findRunCatalog } from "../../catalog/catalog.ts";
import type { ClientLibrary, IncidentRemedies } from "../../lab/pack/incident-kind.ts";
import type { RunResult } from "../../results/result.ts";
import { listWarnings } from "../../results/warnings.ts";
import { findReason } from "../../examine/failure/failure.ts";
import type { Incident } from "./incident.ts";
import { TWO_LEADERS_REMEDY } from "../../explain/remedies.ts";
import { hasTwoLeaders, NO_REPEATED_WORK } from "../../results/damage.ts";
import { findOverlap } from "../../results/metrics.ts";

type Symptom = Exclude<keyof IncidentRemedies, "onlyAfter" | "librarySetting" | "removes">;

/** The rules that are not in the catalog, by the first word of their names. */
const SYMPTOMS: ReadonlyMap<string, Symptom> = new Map([
  ["no-uncaught-exception", "crashed"],
  ["at-most-once", "repeated"],
  [NO_REPEATED_WORK, "repeated"],
]);

const DEPLOYMENT_REMEDY =
  "If your deployments stop the old process before they start the new one, give the node `surge: false`. Otherwise let only the holder of a lease do this work.";
const SPLIT_BRAIN_REMEDY =
  "Let a leader acknowledge a write only after a majority has stored it, or while it holds a lease that ends before a successor can be elected.";
const LEAVE_OUT = "leave this row out";
/** A 4xx, except those that say "not now": a timeout, a conflict, a lock and a rate limit. */
const CLIENT_MISTAKE = /^4(?!08|09|23|25|29)\d\d\b/;

/** @returns its lines. */
export function adviseOnIncident(incident: Incident, result: RunResult): string[] {
  const { name, unless, target } = incident;
  const { text, librarySetting } = chooseRemedy(incident, result) ?? {};
  const setting = librarySetting && findLibrary(result, target)?.settings[librarySetting];
  return [
    ...(text === undefined ? [] : [`Usual remedy: ${text}${setting === undefined ? "" : ` ${setting}`}`]),
    ...(unless === undefined ? [] : [`If ${unless}, ${LEAVE_OUT}: incidents: { skip: [${JSON.stringify(name)}] }`]),
  ];
}

export function advisesToSkip(advice: string): boolean {
  return advice.includes(`, ${LEAVE_OUT}: `);
}

export function chooseRemedy(
  { remedies = [] }: Incident,
  result: RunResult,
): { text: string; onlyAfter?: string | undefined; librarySetting?: IncidentRemedies["librarySetting"] } | undefined {
  const symptom = findSymptom(result);
  // Two leaders explain repeated work and a warning, but no crash or stall.
  const overlap = (symptom ?? "repeated") === "repeated" ? findOverlap(result.metrics) : undefined;
  if (overlap?.isOfDeployment === true) return { text: DEPLOYMENT_REMEDY };
  if (overlap !== undefined && overlap.nodes === undefined) return { text: TWO_LEADERS_REMEDY };
  if (hasTwoLeaders(result)) return { text: SPLIT_BRAIN_REMEDY };
  const fitting = remedies.filter(
    ({ onlyAfter }) =>
      onlyAfter === undefined || result.faults.some(({ kind, touched }) => kind === onlyAfter && touched > 0),
  );
  const [remedy] = fitting.flatMap((own) => {
    const text = symptom && (own[symptom] ?? (symptom === "rejected" ? own.crashed : undefined));
    const librarySetting = symptom === "stuck" ? own.librarySetting : undefined;
    return text === undefined ? [] : { text, onlyAfter: own.onlyAfter, librarySetting };
  });
  return remedy;
}

/** The only loaded library that can own the connection: to the incident's target, or else to the server of the call that failed. */
function findLibrary(result: RunResult, target: string): ClientLibrary | undefined {
  const all = findRunCatalog(result).packs.flatMap(({ clientLibraries = [] }) => clientLibraries);
  const listOwners = (server: string): ClientLibrary[] =>
    all.filter(({ programs }) =>
      result.nodes.some(({ id, group, program }) => [id, group].includes(server) && programs.includes(program)),
    );
  const { calls, server } = readAccount(result)?.main.violation.facts ?? {};
  const callee = String(server ?? / -> (\S+)/.exec(String(calls))?.[1] ?? "");
  // A failed request of a client names only the service itself, so any of its stores may be the one.
  const ofCall =
    callee === "" || callee === target ? result.nodes.flatMap(({ id }) => listOwners(id)) : listOwners(callee);
  const owners = listOwners(target).length > 0 ? listOwners(target) : ofCall;
  const files = Object.keys(result.files ?? {});
  const [only, ...others] = [...new Set(owners)].filter(({ name }) =>
    files.some((file) => file.includes(`node_modules/${name}/`)),
  );
  return others.length === 0 ? only : undefined;
}

/** A rule of the user's own may fail for any reason, and has none. */
export function findSymptom(result: RunResult): Symptom | undefined {
  const [named = ""] =
    result.outcome === "violated"
      ? findReason(result).what
      : listWarnings(result).flatMap((warning) => warning.rule ?? []);
  const rule = named.replace(/ .*/s, "");
  if (rule === "clients-succeed") return findSymptomOfClient(result);
  if (SYMPTOMS.get(rule) === "crashed" && result.errors?.[0]?.isRejection === true) return "rejected";
  const checker = findRunCatalog(result).checkers.find(({ name }) => name === rule);
  return checker?.isAboutStoppedWork === true ? "stuck" : SYMPTOMS.get(rule);
}

/** A wrong answer is no stopped work, and neither is a script that fails. */
function findSymptomOfClient({ verdicts, faults }: RunResult): Symptom | undefined {
  const violation = verdicts.find(({ checker }) => checker === "clients-succeed")?.violation;
  if (violation === undefined || violation.facts?.isStall === true) return "stuck";
  const { observed, message, time } = violation;
  // A step with `until` "still got" its answer when its time ran out.
  if (/^(?:5\d\d|no answer|an answer after)\b/.test(observed) || message.includes(" still got ")) return "stuck";
  // After the fault, the answer may be right: the dependency may have lost the data.
  const isDuringFault = faults.some(
    ({ startedAt, stoppedAt, touched }) => touched > 0 && startedAt <= time && (stoppedAt < 0 || time <= stoppedAt),
  );
  return isDuringFault && CLIENT_MISTAKE.test(observed) ? "misreported" : undefined;
}
