// Takes the traces of a search and of chance out of a finding.
import type { RunResult } from "../../results/result.ts";
import { isServiceStack } from "../../survey/fault-permissions.ts";
import { measureDisruption, withTimeToSettle } from "../../plans/settling.ts";
import type { FaultInput, Scenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { findWorkload } from "../../lab/pack/lookups.ts";
import { canonicalJson } from "../../data/plain.ts";
import type { SearchedScenario } from "../../plans/variations.ts";
import { isProcessRecord, isStart } from "../../trace/process-ends.ts";
import type { Trace } from "../../trace/trace.ts";
import type { Course } from "./course.ts";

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

/**
 * Writes down the file that each fault has chosen, and the bytes that it has cut.
 *
 * @param options.isExact  False keeps a `*` behind the path of `bit-rot`, which then draws the same bits as before.
 */
export function pinFiles(input: ScenarioInput, { of }: Course, { isExact }: { isExact: boolean }): ScenarioInput {
  const pin = (fault: FaultInput): FaultInput => {
    const { damage } = of(fault);
    const [{ path, how, bytes } = {}] = damage;
    if (typeof path !== "string" || damage.some((other) => other["path"] !== path)) return fault;
    if (fault.kind === "damage") {
      const isCut = how === "truncate" && damage.length === 1 && Number(bytes) > 0;
      return { ...fault, path, ...(isCut && { bytes }) } as FaultInput;
    }
    const choosesFile = "path" in fault && String(fault.path).includes("*");
    return choosesFile ? { ...fault, path: isExact ? path : `${path}*` } : fault;
  };
  return input.faults === undefined ? input : { ...input, faults: input.faults.map(pin) };
}

/**
 * Takes the spares that never ran out of the faults. They are left over when the fault that added them has gone.
 *
 * @returns `undefined` if no fault names one beside other nodes.
 */
export function withoutAbsentNodes(
  input: ScenarioInput,
  { scenario, trace }: { readonly scenario: Scenario; readonly trace: Trace },
): ScenarioInput | undefined {
  const absent = new Set(scenario.nodeList.memberIds);
  for (const record of trace) {
    if (isProcessRecord(record) && isStart(record)) absent.delete(record.node);
    if (absent.size === 0) return undefined;
  }
  const isPresent = (node: unknown): boolean => typeof node !== "string" || !absent.has(node);
  const prune = (fault: FaultInput): FaultInput => {
    const { nodes, groups, links } = fault as { nodes?: unknown; groups?: unknown; links?: unknown };
    const changed = {
      ...(Array.isArray(nodes) && { nodes: nodes.filter(isPresent) }),
      ...(Array.isArray(groups) && { groups: (groups as string[][]).map((group) => group.filter(isPresent)) }),
      ...(Array.isArray(links) && { links: links.filter((link) => [link].flat().every(isPresent)) }),
    };
    const lists = [...Object.values(changed), ...(changed.groups ?? [])];
    return lists.some(({ length }) => length === 0) ? fault : { ...fault, ...changed };
  };
  const faults = (input.faults ?? []).map(prune);
  return JSON.stringify(faults) === JSON.stringify(input.faults ?? []) ? undefined : { ...input, faults };
}
