import type { Call } from "../../trace/calls/call.ts";
import type { Plain } from "../../trace/plain.ts";
import type { PointRecord } from "../../trace/record.ts";
import type { RunResult } from "../../trace/result.ts";
import { isSecretName } from "../../trace/secrets/masks.ts";
import { Secrets } from "../../trace/secrets/secrets.ts";

interface Steps {
  readonly calls: readonly { readonly call: Call }[];
  readonly points: readonly { readonly point: PointRecord }[];
}

/** Collects the secrets in a run's scenario, calls and printed lines. */
export function findSecrets(result: RunResult, log: Steps, secrets = new Secrets()): Secrets {
  learnData(secrets, result.scenario, "");
  for (const { call } of log.calls) learnCall(secrets, call);
  for (const { point } of log.points) secrets.learn(String(point.fields["text"] ?? ""));
  return secrets;
}

function learnData(secrets: Secrets, data: Plain | undefined, name: string): void {
  if (typeof data === "string") {
    if (isSecretName(name)) secrets.add(data);
    secrets.learn(data);
  } else if (typeof data === "object" && data !== null)
    for (const [key, value] of Object.entries(data)) learnData(secrets, value, key);
}

function learnCall(secrets: Secrets, { request, answered }: Call): void {
  secrets.learn(request.summary ?? request.operation);
  learnData(secrets, request.details, "");
  learnData(secrets, answered?.details, "");
  for (const { name, value } of request.findSecrets?.(answered) ?? [])
    if (name === undefined || isSecretName(name)) secrets.add(value);
}
