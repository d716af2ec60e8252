import { listedRules } from "../pack/lookups.ts";
import { ALWAYS_JUDGED, hasJudged } from "../../results/findings.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { TraceRecord } from "../../trace/record.ts";
import type { EndedRun, RunFindings, RunHooks } from "./extension.ts";
import type { Warning } from "../../results/warning-kinds.ts";
import { hasComparedStep } from "../scenario/check-list-rules.ts";
import type { LoadedScenario } from "../scenario/model.ts";
import { listRequiredRules } from "./listed-rules.ts";

/** Leaves a run undecided if no rule had anything to check, or if a workload did nothing. */
export class MissingEvidence implements TraceListener, RunHooks {
  readonly triggers = ["invoke"];
  readonly listeners = [this];
  readonly #invokingClients = new Set<string>();

  on({ node }: TraceRecord): void {
    this.#invokingClients.add(node);
  }

  review(findings: RunFindings, run: EndedRun): RunFindings {
    const reasons = [...describeIdleRules(findings, run), ...this.#describeIdleWorkloads(run)];
    return { ...findings, unproven: [...findings.unproven, ...reasons] };
  }

  /** A client is active if it began an operation, or sent a message of its own. */
  #describeIdleWorkloads({ loaded, cluster }: EndedRun): string[] {
    const active = new Set([...this.#invokingClients, ...cluster.senders()]);
    return loaded.scenario.nodeList.workloads.flatMap(({ spec: { kind, run }, ids }) => {
      if (run !== undefined || ids.some((id) => active.has(id))) return [];
      const clients = ids.length === 1 ? (ids[0] as string) : `${ids[0] as string} … ${ids.at(-1) as string}`;
      return `The workload "${kind}" (${clients}) made no operation.`;
    });
  }
}

function describeIdleRules({ verdicts, expects }: RunFindings, { loaded: { source, input } }: EndedRun): string[] {
  const asksForAll = (source?.checks ?? input.checks) === "all";
  if (
    !asksForAll ||
    input.script !== undefined ||
    hasJudged({ verdicts, expects: expects.map(({ outcome }) => outcome) })
  )
    return [];
  return [
    "None of the rules that `checks: all` asks for had anything to check: name rules about these programs, such as `at-most-one role=leader`.",
  ];
}

/** Warns of a run that would pass although nothing judged it. */
export function warnIfUnchecked(
  { verdicts, expects, unproven }: RunFindings,
  { input, scenario }: LoadedScenario,
): Warning[] {
  // A script asserts for itself, a finding tests only its own failure, and further runs judge the other two.
  const isJudgedElsewhere =
    input.script !== undefined ||
    input.found !== undefined ||
    hasComparedStep(scenario) ||
    // A smoke test says that it looks only for crashes.
    listedRules(scenario).includes(ALWAYS_JUDGED) ||
    listRequiredRules(input).length > 0;
  const isSilent =
    unproven.length === 0 &&
    verdicts.every(
      ({ verdict, warnings }) => (verdict === "holds" || verdict === "not-exercised") && warnings === undefined,
    );
  if (isJudgedElsewhere || !isSilent || hasJudged({ verdicts, expects: expects.map(({ outcome }) => outcome) }))
    return [];
  const text = "Nothing was checked: no rule applied to this run, and it has no expectations.";
  return [{ kind: "nothing-checked", text, nodes: [] }];
}
