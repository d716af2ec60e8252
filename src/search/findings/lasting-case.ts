// The form of a kept case that edits of the service break least: it has the nodes and the steps of its scenario, so that it can
// inherit them, and its faults wait for no call that has nothing to do with the bug.
import type { FinishedRun } from "../../lab/run/run-once.ts";
import { pairEntries } from "../../lab/scenario/case-variants.ts";
import { createNodeNames } from "../../lab/scenario/check-calls.ts";
import { hasComparedStep } from "../../lab/scenario/check-list-rules.ts";
import type { FaultInput, LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { checkScenario } from "../../lab/scenario/validate.ts";
import { isAtCall, readAtCall } from "../../sim/faults/trigger.ts";
import { parseCallPattern } from "../../trace/calls/pattern.ts";
import { formatDuration } from "../../text/units.ts";
import { identifyFailures } from "../../examine/failure/failure-ids.ts";
import { fingerprintOf } from "../../examine/failure/failure.ts";
import { isSameSignature } from "../../examine/failure/stored-names.ts";
import type { FindingOrigin } from "./shrunk-file.ts";
import { TARGET_KEYS } from "./variants.ts";
import { isService } from "../../lab/scenario/services.ts";
import { examine } from "../../examine/examine.ts";

interface FailedCase {
  readonly loaded: LoadedScenario;
  readonly run: FinishedRun;
}

/** @param base  The scenario in which it was found. */
export async function findLastingCase(
  shrunk: ScenarioInput,
  base: LoadedScenario,
  signal: AbortSignal,
): Promise<ScenarioInput> {
  const found = shrunk.found as FindingOrigin;
  const findFailing = async (candidates: readonly ScenarioInput[]): Promise<FailedCase | undefined> => {
    for (const candidate of new Map(candidates.map((one) => [JSON.stringify(one), one])).values()) {
      const { loaded } = checkScenario(candidate, base.scenario.catalog);
      if (loaded === undefined || signal.aborted) continue;
      // With its origins, the run need not be repeated to identify its failures.
      const run = await examine({ scenario: loaded, seed: found.seed, keepTrace: true, isForPage: true, signal });
      if (
        run.result.exitCode !== 0 &&
        run.trace !== undefined &&
        isSameSignature(found.fingerprint, fingerprintOf(run.result, run.trace))
      )
        return { loaded, run };
    }
    return undefined;
  };
  const withNodes = restoreNodes(shrunk, base);
  let best = await findFailing([restoreSteps(withNodes, base), withNodes, shrunk]);
  if (best === undefined) return shrunk;
  const failures = await identifyFailures(best.run, { written: best.loaded, signal });
  const calls = failures.flatMap(({ id }) => /^\S+: (\S+ -> .*?)…?$/.exec(id)?.[1] ?? []);
  for (const index of (shrunk.faults ?? []).keys())
    best = (await findFailing(listOwnTriggers(best, index, calls))) ?? best;
  return { ...best.loaded.input, found: { ...found, failures: failures.map(({ id }) => id) } };
}

/** A variant cannot leave out a node. */
export function restoreNodes(input: ScenarioInput, base: LoadedScenario): ScenarioInput {
  return { ...input, nodes: pairEntries(base.input.nodes, input.nodes).flatMap(([old, own]) => own ?? old ?? []) };
}

function restoreSteps(input: ScenarioInput, base: LoadedScenario): ScenarioInput {
  const { loaded } = checkScenario(input, base.scenario.catalog);
  if (input.workload === undefined || loaded === undefined || hasComparedStep(loaded.scenario)) return input;
  const workload = pairEntries(base.input.workload ?? [], input.workload).flatMap(([old = {}, own]) =>
    own === undefined ? [] : "steps" in old ? { ...own, steps: old.steps } : own,
  );
  return { ...input, workload };
}

/** Other starts for a fault that waits for the call of a node which the failure does not name: a call of the failure, or its time. */
function listOwnTriggers(
  { loaded: { input, scenario }, run: { result } }: FailedCase,
  index: number,
  calls: readonly string[],
): ScenarioInput[] {
  const { faults = [] } = input;
  const { at } = scenario.faults[index] ?? {};
  const { startedAt = -1, roles = {} } = result.faults[index] ?? {};
  if (!isAtCall(at) || startedAt < 0) return [];
  const { phase, text } = readAtCall(at);
  const { from = "", to = "" } = parseCallPattern(text) ?? {};
  const failing = result.verdicts.flatMap(({ violation }) => violation?.nodes ?? []);
  // A failure of the data or of a client may be about any call.
  const services = failing.filter((node) =>
    scenario.nodeList.members.some(({ id, group }) => id === node && isService(group)),
  );
  const names = services.flatMap(createNodeNames(scenario));
  if (names.length === 0 || names.includes(from) || names.includes(to)) return [];
  const resolve = (target: unknown): unknown =>
    Array.isArray(target)
      ? target.map(resolve)
      : roles[target as string]?.length === 1
        ? roles[target as string]?.[0]
        : target;
  const entries = Object.entries(faults[index] ?? {}).map(([key, value]): [string, unknown] => [
    key,
    TARGET_KEYS.includes(key) ? resolve(value) : value,
  ]);
  const since = formatDuration(startedAt);
  const starts = [...calls.map((call) => ({ [phase]: call, since })), since];
  return starts.map((start) => ({
    ...input,
    faults: faults.with(index, { ...Object.fromEntries(entries), at: start } as FaultInput),
  }));
}
