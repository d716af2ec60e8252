import { writeEdn } from "../../history/files/write-edn.ts";
import { RecordedOperations } from "../../lab/checkers/history/recorded-operations.ts";
import { maskRecords } from "../../catalog/find-secrets.ts";
import { replayTrace } from "../../trace/listeners.ts";
import type { RunResult } from "../../results/result.ts";
import type { Trace } from "../../trace/trace.ts";

/**
 * The clients' operations as Jepsen's history.edn, for Elle, Knossos and `faultline check`. A checker takes one model,
 * so a run with several has a file for each.
 *
 * @returns The pieces of each file by its name; none if no client recorded a history.
 */
export function ednHistories(result: RunResult, trace: Trace): Map<string, Iterable<string>> {
  const recorded = new RecordedOperations(result);
  replayTrace(maskRecords({ result, trace }), [recorded]);
  const models = recorded.models();
  const nameOf = (model: string): string => (models.length === 1 ? "run.edn" : `run.${model.replace(/\W/g, "-")}.edn`);
  return new Map(models.map((model) => [nameOf(model), writeEdn(recorded.list(model))]));
}
