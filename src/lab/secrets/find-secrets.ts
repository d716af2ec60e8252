// The secrets of a run. Everything that shows or exports a run masks it with the one set that `findSecrets` collects: `maskRun` for
// the result, `maskTrace` for the records, and the set's `mask` and `maskData` for a text and for the body of one message.
import { replayTrace } from "../../trace/listeners.ts";
import type { Origins } from "../../trace/origins.ts";
import type { RunResult } from "../../trace/result.ts";
import type { Secrets } from "../../trace/secrets/secrets.ts";
import type { Trace } from "../../trace/trace.ts";
import { findRunCatalog } from "../catalog/catalog.ts";
import { isSettingName, maskSource } from "../../trace/secrets/masks.ts";
import { looksLikeKey } from "../../trace/secrets/spelling-index.ts";
import { maskResult } from "./mask-result.ts";
import { allowLockTokens, learnRecordSecrets } from "./record-secrets.ts";
import { findScenarioSecrets } from "./scenario-secrets.ts";
import { SecretWatcher } from "./secret-watcher.ts";

interface Run {
  readonly result: RunResult;
  readonly trace?: Trace | undefined;
}

/** The console, the page and the files of a run share one pass over its records. */
const found = new WeakMap<Trace, { readonly secrets: Secrets; readonly origins?: Origins | undefined }>();

/** Returns a run with a result that may be shown. Text that is made from its records still needs {@link findSecrets}. */
export function maskRun<Given extends Run>(run: Given): Given {
  return { ...run, result: maskResult(run.result, findSecrets(run)) };
}

/** Collects the secrets in a run's scenario and files of `envFile`, and with its records those in messages, calls, printed lines and code. */
export function findSecrets({ result, trace }: Run): Secrets {
  if (trace === undefined) return findScenarioSecrets(result.scenario);
  const known = found.get(trace);
  const secrets = known?.secrets ?? readRecords(result, trace);
  // An explaining run adds the origins later.
  if (known === undefined || known.origins !== trace.origins) for (const key of listSourceKeys(trace)) secrets.add(key);
  found.set(trace, { secrets, origins: trace.origins });
  return secrets;
}

function readRecords(result: RunResult, trace: Trace): Secrets {
  const secrets = findScenarioSecrets(trace.withheld?.scenario ?? result.scenario);
  for (const { id } of result.nodes) secrets.allow(id);
  allowLockTokens(trace, secrets);
  learnRecordSecrets(trace, secrets);
  if (!trace.strings.some((text) => text === "tcp.data" || text === "stdout" || text === "stderr")) return secrets;
  const watcher = new SecretWatcher(secrets, findRunCatalog(result).decoders);
  replayTrace(trace, watcher.listeners);
  return watcher.flush();
}

/** The keys that a run's source files assign to the names of secrets. */
export function listSourceKeys({ origins, withheld }: Trace): string[] {
  const keys = [...(withheld?.keys ?? [])];
  for (const line of Object.values(origins?.sources ?? {}).flatMap((code) => code.split("\n")))
    maskSource(line, (value, before) => {
      if (looksLikeKey(value) && !/[\s$]/.test(value) && !isSettingName(before.replace(/\W+$/, ""))) keys.push(value);
      return true;
    });
  return keys;
}

/** Masks the known secrets of all these runs. */
export function createMask(...runs: readonly Run[]): (text: string) => string {
  const all = runs.map(findSecrets);
  return (text) => all.reduce((masked, secrets) => secrets.maskValues(masked), text);
}
