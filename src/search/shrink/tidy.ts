// Takes the traces of a search out of its finding.
import type { RunResult } from "../../results/result.ts";
import { isServiceStack } from "../../survey/fault-permissions.ts";
import { measureDisruption, withTimeToSettle } from "../../plans/settling.ts";
import type { Scenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { findWorkload } from "../../lab/pack/lookups.ts";
import { canonicalJson } from "../../data/plain.ts";
import type { SearchedScenario } from "../../plans/variations.ts";

/** The forms of a shrunk scenario, the tidiest first. The last one changes nothing that its failure may need. @param result  Of its run. */
export function listTidyForms(shrunk: ScenarioInput, result: RunResult, searched: SearchedScenario): ScenarioInput[] {
  const strict = withRequiredFaults(shrunk, result);
  const tidied = withOwnSettings(strict, result, searched);
  // The crash that hid this one may be gone with its faults.
  const { allowErrors: _, ...unallowed } = tidied;
  const { allowErrors } = searched.template.input;
  const forms = [{ ...unallowed, ...(allowErrors !== undefined && { allowErrors }) }, tidied, strict];
  const texts = forms.map((form) => canonicalJson(form));
  return forms.filter((_form, i) => texts.lastIndexOf(texts[i] as string) === i);
}

/** A kept fault that no longer acts must be noticed. */
function withRequiredFaults(input: ScenarioInput, { faults: outcomes }: RunResult): ScenarioInput {
  const faults = input.faults?.map((fault, i) => {
    const { optional: _, ...required } = fault;
    return (outcomes[i]?.touched ?? 0) > 0 ? required : fault;
  });
  return { ...input, ...(faults && { faults }) };
}

/** Takes back what the search changed for faults that are gone. The boot times stay. */
function withOwnSettings(
  input: ScenarioInput,
  result: RunResult,
  { template, survey }: SearchedScenario,
): ScenarioInput {
  if (!isServiceStack(template.scenario, survey) || template.input.plan?.vary !== undefined) return input;
  const own = withTimeToSettle(template, survey, measureDisruption(input.faults ?? [], template.scenario.catalog));
  const hasCrashed =
    result.errors !== undefined || result.verdicts.some((one) => one.checker === "no-failed-exit" && one.violation);
  const hasAllWorkloads = input.workload?.length === own.workload?.length;
  const workload = input.workload?.map((entry, i) =>
    hasAllWorkloads ? withSettlingOf(entry, own.workload?.[i] ?? {}, template.scenario) : entry,
  );
  const { explore, ...rest } = input;
  const { window, writeBack, baseline, tail } = explore ?? {};
  const limits = {
    ...own.explore,
    ...(window && { window }),
    ...(baseline && { baseline }),
    ...(tail && { tail }),
    ...(writeBack !== undefined && { writeBack }),
  };
  const ownNodes = template.input.nodes.map((group, i) => {
    const stagger = input.nodes[i]?.stagger;
    return stagger === undefined ? group : { ...group, stagger };
  });
  return {
    ...rest,
    nodes: hasCrashed ? input.nodes : ownNodes,
    ...(workload && { workload }),
    ...(Object.keys(limits).length > 0 && { explore: limits }),
  };
}

type WorkloadInput = NonNullable<ScenarioInput["workload"]>[number];

/** A workload with the time to settle that another form of it has, or with none if that has none. */
function withSettlingOf(entry: WorkloadInput, source: object, scenario: Scenario): WorkloadInput {
  const key = entry.kind === undefined ? undefined : findWorkload(scenario, entry.kind).settling?.key;
  const kept = Object.entries(entry).filter(([name]) => name !== key);
  const settling = Object.entries(source).filter(([name]) => name === key);
  return Object.fromEntries([...kept, ...settling]);
}
