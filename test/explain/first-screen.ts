import { expect } from "vitest";
import { explainRun } from "../../src/examine/explain-run.ts";
import { show } from "../../src/history/phrases.ts";
import type { ClusterExplanation, Mark } from "../../src/results/cluster-explanation.ts";
import type { RunResult } from "../../src/results/result.ts";
import type { Trace } from "../../src/trace/trace.ts";

/** Everything that the first screen of a cluster's failure must show. It may show nothing else of these kinds. */
export interface FirstScreen {
  /** Their kinds, in the order of their starts. */
  readonly faults: readonly string[];
  /** `NODE LABEL` of each operation, with `#` for each number in the label. */
  readonly operations: readonly string[];
  /** `NODE FATE` of the contested write, for each other node. */
  readonly messages?: readonly string[];
  /** Parts of the sentences. */
  readonly says?: readonly (string | RegExp)[];
}

interface Run {
  readonly result: RunResult;
  readonly trace: Trace;
}

export function listMarks<Type extends Mark["type"]>(
  { steps }: ClusterExplanation,
  type: Type,
): (Mark & { type: Type })[] {
  return steps.flatMap(({ marks }) => marks).filter((mark): mark is Mark & { type: Type } => mark.type === type);
}

/** With the further runs that show which faults the failure needs. */
export async function explainWithTrials(run: Run): Promise<ClusterExplanation> {
  return run.result.clusterExplanation ?? (await explainRun(run)).result.clusterExplanation!;
}

export async function expectFirstScreen(run: Run, expected: FirstScreen): Promise<ClusterExplanation> {
  const explanation = await explainWithTrials(run);
  const text = explanation.steps.map((step) => step.text).join("\n");
  const operations = listMarks(explanation, "operation").map(
    ({ node, text }) => `${node} ${text.replace(/\d+/g, "#")}`,
  );
  const shown = {
    faults: listMarks(explanation, "fault").map(({ kind }) => kind),
    context: explanation.context?.map((line) => line.text),
    operations: operations.sort(),
    messages: listMarks(explanation, "message").map(({ node, fate }) => `${node} ${fate}`),
  };
  expect(shown, text).toEqual({
    faults: expected.faults,
    context: [],
    operations: expected.operations.toSorted(),
    messages: expected.messages ?? [],
  });
  for (const part of expected.says ?? []) expect(text).toMatch(part);
  expect(explanation.steps.length).toBeLessThanOrEqual(8);

  const cited = run.result.verdicts.find(({ checker }) => checker === explanation.rule)?.violation?.anomaly?.operations;
  for (const { value } of cited ?? []) if (typeof value !== "object") expect(text).toContain(show(value));
  return explanation;
}
