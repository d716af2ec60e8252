// What a row that has failed or warned tells its reader to do.
import type { IncidentRemedies } from "../../../lab/pack/incident-kind.ts";
import type { RunResult } from "../../../trace/result.ts";
import { listWarnings } from "../../../trace/warnings.ts";
import { findReason } from "../../findings/failure.ts";
import type { Incident } from "./incident.ts";

/** By the first word of a rule's name. A rule of the user's own may fail for any reason, and gets no remedy. */
const SYMPTOMS: ReadonlyMap<string, Exclude<keyof IncidentRemedies, "onlyAfter">> = new Map([
  ["work-resumes", "stuck"],
  ["recovers", "stuck"],
  ["requests-end", "stuck"],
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
  const symptom = SYMPTOMS.get(rule.replace(/ .*/s, ""));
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
