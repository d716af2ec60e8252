import { formatDuration } from "../../../text/units.ts";
import type { Beginning, StateRule, Wanted } from "./state-rule.ts";

/** `lock=held`, of a family `lock>job-7=held`, of several values `role=leader|candidate`. */
export function wantedText(wanted: Wanted, part = ""): string {
  return Object.entries(wanted)
    .map(([key, values]) => `${key}${part}=${values.join("|")}`)
    .join(" ");
}

/** `cut.stop` or `job=taken`. */
export function beginningText(after: Beginning): string {
  return "key" in after ? `${after.key}=${after.value}` : `${after.fault}.${after.phase}`;
}

/** A rule in one sentence. */
export function sentenceOf(rule: StateRule): string {
  const { kind, wanted, who, within = 0, after } = rule;
  const state = wantedText(wanted);
  const nodes = who?.nodes.join(", ") ?? "";
  const isOne = who?.nodes.length === 1;
  switch (kind) {
    case "never-decreases":
      return `The ${Object.keys(wanted).join()} of ${who === undefined ? "a node" : nodes} never decreases.`;
    case "survives-restart":
      return `After a restart, ${who === undefined ? "a node" : nodes} has the same ${Object.keys(wanted).join()} as before${rule.within === undefined ? "" : ` within ${formatDuration(within)}`}.`;
    case "nodes-agree":
      return `${who === undefined ? "All nodes" : nodes} agree on each ${Object.keys(wanted).join()}.`;
    case "nodes-converge":
      return `${who === undefined ? "All nodes" : nodes}${rule.among === undefined ? "" : ` with ${rule.among.key}=${rule.among.values.join(" or ")}`} have the same ${Object.keys(wanted).join()} within ${formatDuration(within)} after the faults and the writes.`;
    case "at-most-one":
      return `At most one ${who === undefined ? "node" : `of ${nodes}`} is ${state} ${rule.per === undefined ? "at any time" : `for each ${rule.per}`}.`;
    case "always":
      if (who === undefined) return `Every node that records it is always ${state}.`;
      if (isOne) return `${nodes} is always ${state}.`;
      return who.how === "some" ? `At least one of ${nodes} is always ${state}.` : `${nodes} are always ${state}.`;
    case "never":
      if (who === undefined) return `No node is ever ${state}.`;
      if (isOne) return `${nodes} is never ${state}.`;
      return who.how === "some" ? `None of ${nodes} is ever ${state}.` : `${nodes} are never all ${state} at once.`;
    case "eventually": {
      const begins = after === undefined ? "" : ` after ${beginningText(after)}`;
      const limit = `${state}${rule.fresh === undefined ? "" : " again"} within ${formatDuration(within)}${begins}`;
      if (who === undefined) return `Some node is ${limit}.`;
      if (isOne) return `${nodes} is ${limit}.`;
      return who.how === "some" ? `One of ${nodes} is ${limit}.` : `${nodes} are all ${limit}.`;
    }
  }
}
