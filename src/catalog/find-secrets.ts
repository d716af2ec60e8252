// The secrets of a run. Everything that shows or exports a run masks it with the one set that `findSecrets` collects: `maskRun` for
// the result, `maskRecords` for the records, and the set's `mask` and `maskData` for a text and for the body of one message.
import { DecodedSegments } from "../trace/calls/decoded-segments.ts";
import { replayTrace } from "../trace/listeners.ts";
import type { Origins } from "../trace/origins.ts";
import type { RunResult } from "../results/result.ts";
import type { Secrets } from "../text/secrets/secrets.ts";
import type { Trace } from "../trace/trace.ts";
import { findRunCatalog } from "./catalog.ts";
import { maskSource } from "../text/secrets/masks.ts";
import { isSettingName } from "../text/secrets/names.ts";
import { looksLikeKey } from "../text/secrets/spelling-index.ts";
import { maskTrace } from "../lab/secrets/mask-records.ts";
import { maskResult } from "../lab/secrets/mask-result.ts";
import { learnVariableSecrets } from "../lab/secrets/private-values.ts";
import { allowLockTokens, learnRecordSecrets } from "../lab/secrets/record-secrets.ts";
import { findScenarioSecrets, withReadFiles } from "../lab/secrets/scenario-secrets.ts";
import { SecretWatcher } from "../lab/secrets/secret-watcher.ts";

interface Run {
  readonly result: RunResult;
  readonly trace?: Trace | undefined;
}

/** The console, the page and the files of a run share one pass over its records. */
const found = new WeakMap<Trace, ReadRecords & { readonly origins?: Origins | undefined }>();

interface ReadRecords {
  readonly secrets: Secrets;
  /** The records with the messages of their segments. */
  readonly decoded: Trace;
}

interface RecordedRun extends Run {
  readonly trace: Trace;
}

/** Returns a run with a result that may be shown. Text that is made from its records still needs {@link findSecrets}. */
export function maskRun<Given extends Run>(run: Given): Given {
  return { ...run, result: maskResult(run.result, findSecrets(run)) };
}

/** Collects the secrets in a run's scenario and env files, and with its records those in messages, calls, printed lines and code. */
export function findSecrets({ result, trace }: Run): Secrets {
  return trace === undefined
    ? findScenarioSecrets(withReadFiles(result.scenario, result.dataFiles))
    : findRecords({ result, trace }).secrets;
}

/** Returns the records with the decoded messages of their segments. Text that is made from them still needs a mask. */
export function decodeRecords(run: RecordedRun): Trace {
  return findRecords(run).decoded;
}

/** Returns a copy of the records for a page or an export, with decoded messages and without secrets. */
export function maskRecords(run: RecordedRun): Trace {
  const { decoded, secrets } = findRecords(run);
  return maskTrace(decoded, secrets);
}

function findRecords({ result, trace }: RecordedRun): ReadRecords {
  const known = found.get(trace);
  const { secrets, decoded } = known ?? readRecords(result, trace);
  // An explaining run adds the origins later.
  if (known === undefined || known.origins !== trace.origins) for (const key of listSourceKeys(trace)) secrets.add(key);
  found.set(trace, { secrets, decoded, origins: trace.origins });
  return { secrets, decoded };
}

function readRecords(result: RunResult, trace: Trace): ReadRecords {
  const scenario = withReadFiles(trace.withheld?.scenario ?? result.scenario, result.dataFiles);
  const secrets = findScenarioSecrets(scenario);
  const nodes = result.nodes.map(({ id }) => id);
  for (const id of nodes) secrets.allow(id);
  allowLockTokens(trace, secrets);
  learnRecordSecrets(trace, secrets);
  learnVariableSecrets(trace, scenario, nodes, secrets);
  if (!trace.strings.some((text) => text === "tcp.data" || text === "stdout" || text === "stderr"))
    return { secrets, decoded: trace };
  const watcher = new SecretWatcher(secrets, findRunCatalog(result).decoders);
  const segments = new DecodedSegments(watcher.messages);
  replayTrace(trace, watcher.listeners);
  return { secrets: watcher.flush(), decoded: segments.addTo(trace) };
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
