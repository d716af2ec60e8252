// An incident names the usual cures of its failures. Further runs show whether they fit the failure at hand.
import { readAccount } from "../../results/account.ts";
import type { Obstacle } from "../../results/verdict.ts";
import { findReason } from "../../examine/failure/failure.ts";
import type { Trial, TrialOptions } from "../../runner/failures/trial.ts";
import type { Incident } from "./incident.ts";
import { chooseRemedy, findSymptom } from "./remedy.ts";
import { examine } from "../../examine/examine.ts";
import { failsWithout } from "../../examine/without.ts";

/** They follow from the evidence, whatever the incident. A kept lock has too many causes for one. */
const OBSTACLE_REMEDIES: Readonly<Partial<Record<Obstacle, string>>> = {
  "lost-subscription":
    "A subscription ends with its connection. Subscribe again on every new connection, and then fetch what was missed in between.",
  "endless-wait":
    "Give the call or the subscription that still waits a time limit or a ping in the client, and connect again when that fails.",
};

/** @returns the incident with only the remedies that the evidence of this trial allows. */
export async function fitRemedies(incident: Incident, trial: Trial, options: TrialOptions): Promise<Incident> {
  if (trial.result.outcome !== "violated") return incident;
  const obstacle = await findObstacleOf(trial, options);
  if (obstacle === undefined) return omitUnfoundedRemedy(incident, trial, options);
  const fitting = (incident.remedies ?? []).filter(({ removes }) => removes?.includes(obstacle) !== false);
  const stuck = OBSTACLE_REMEDIES[obstacle];
  const remedies = stuck === undefined ? fitting : [...fitting, { stuck }];
  return omitUnfoundedRemedy({ ...incident, remedies }, trial, options);
}

/** A timing keeps no records, so it is repeated. */
async function findObstacleOf({ result, trace, written }: Trial, options: TrialOptions): Promise<Obstacle | undefined> {
  const violation = readAccount(result)?.main.violation;
  if (violation?.facts?.isStall !== true || findSymptom(result) !== "stuck") return undefined;
  const repeat = {
    purpose: "explanation",
    keepTrace: true,
    strict: false,
    proof: { ...options.proof, confirmedRules: findReason(result).what },
  } as const;
  const records = trace ?? (await examine({ scenario: written(), ...options, ...repeat })).trace;
  if (records === undefined || options.signal?.aborted === true) return undefined;
  const { findObstacle } = await import("../../explain/service/stall.ts");
  return findObstacle({ result, trace: records }, violation);
}

/** An incident may have two faults, such as a refusal and a restart. The remedy for one is wrong if the other alone gives the failure. */
async function omitUnfoundedRemedy(
  incident: Incident,
  { result, written }: Trial,
  { signal }: TrialOptions,
): Promise<Incident> {
  const kind = chooseRemedy(incident, result)?.onlyAfter;
  const ids = result.faults.flatMap((fault) => (fault.kind === kind ? fault.id : []));
  const known = { signal, proof: { confirmedRules: findReason(result).what } };
  if (ids.length === 0 || (await failsWithout({ written: written(), result }, ids, known)) !== "fails too")
    return incident;
  return { ...incident, remedies: (incident.remedies ?? []).filter(({ onlyAfter }) => onlyAfter !== kind) };
}
