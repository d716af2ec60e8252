// A regression as its page shows it.
import { listPlaces, type GrownCost, type Regression, type RunSketch } from "../../results/regression.ts";
import type { RunResult } from "../../results/result.ts";
import type { Disclosure } from "../../text/secrets/masks.ts";
import type { Trace } from "../../trace/trace.ts";
import { labelCost, sketchRun } from "./sketch.ts";

export interface ShownCost extends GrownCost {
  readonly label: string;
}

export interface ShownRegression extends Regression {
  readonly costs: readonly ShownCost[];
  readonly sketch: RunSketch;
}

export function showRegression(result: RunResult, trace: Trace, { isBare }: Disclosure): ShownRegression | undefined {
  const { regression } = result;
  if (regression === undefined) return undefined;
  const { blame, onBase } = regression;
  const costs = regression.costs.map((cost) => ({ ...cost, label: labelCost(result, cost.metric) }));
  const reasons = blame && {
    proven: ` because of ${listPlaces(blame)}`,
    partial: `, in part because of ${listPlaces(blame)}`,
    none: "",
  };
  const headline = regression.headline + (reasons?.[blame?.status ?? "none"] ?? "");
  const shown = { ...regression, headline, costs, sketch: sketchRun({ result, trace }, regression) };
  if (!isBare) return shown;
  const strip = (sketch: RunSketch): RunSketch => ({ ...sketch, work: "the work", locks: [] });
  return {
    ...shown,
    details: [],
    costs: costs.map((cost) => ({ ...cost, work: undefined })),
    sketch: strip(shown.sketch),
    onBase: onBase && { ...onBase, sketch: strip(onBase.sketch) },
    ...(blame && { blame: { ...blame, hunks: blame.hunks.map((hunk) => ({ ...hunk, lines: [] })), conclusion: "" } }),
  };
}
