import { hasTwoLeaders } from "../../results/damage.ts";
import type { RunResult } from "../../results/result.ts";
import type { Annotations } from "../../trace/annotations.ts";

/** The times in which two nodes acknowledged writes. A trace may come from a repetition that read no baseline, so the result decides. */
export function listTwoLeaders(
  result: RunResult,
  { twoLeaders = [] }: Annotations,
): NonNullable<Annotations["twoLeaders"]> {
  return hasTwoLeaders(result) ? twoLeaders : [];
}
