// What a row that has failed or warned tells its reader to do.
import { findRunCatalog } from "../../lab/catalog/catalog.ts";
import type { IncidentRemedies } from "../../lab/pack/incident-kind.ts";
import type { RunResult } from "../../trace/result.ts";
import { listWarnings } from "../../trace/warnings.ts";
import { findReason } from "../../runner/failures/failure.ts";
import type { Incident } from "./incident.ts";

type Symptom = Exclude<keyof IncidentRemedies, "onlyAfter">;

/** The rules that are not in the catalog, by the first word of their names. */
const SYMPTOMS: ReadonlyMap<string, Symptom> = new Map([
  ["clients-succeed", "stuck"],
  ["no-uncaught-exception", "crashed"],
  ["at-most-once", "repeated"],
]);

/** @returns its lines. */
export function adviseOnIncident({ name, remedies = [], unless }: Incident, result: RunResult): string[] {
  const [rule = ""] =
    result.outcome === "violated"
      ? findReason(result).what
      : listWarnings(result).flatMap((warning) => warning.rule ?? []);
  const symptom = findSymptom(rule.replace(/ .*/s, ""), result);
  const fitting = remedies.filter(
    ({ onlyAfter }) =>
      onlyAfter === undefined || result.faults.some(({ kind, touched }) => kind === onlyAfter && touched > 0),
  );
  const [remedy] = fitting.flatMap((own) => (symptom && own[symptom]) ?? []);
  return [
    ...(remedy === undefined ? [] : [`Usual remedy: ${remedy}`]),
    ...(unless === undefined
      ? []
      : [`If ${unless}, leave this row out: incidents: { skip: [${JSON.stringify(name)}] }`]),
  ];
}

/** A rule of the user's own may fail for any reason, and has none. */
function findSymptom(rule: string, result: RunResult): Symptom | undefined {
  const checker = findRunCatalog(result).checkers.find(({ name }) => name === rule);
  return checker?.isAboutStoppedWork === true ? "stuck" : SYMPTOMS.get(rule);
}
