import { defineChecker, type Checker } from "./checker.ts";
import { isLink, StateTable, type NodeStates } from "../../trace/state-table.ts";
import { sentence } from "../../text/words.ts";

/**
 * Defines a rule from one sentence and a predicate over the states of all nodes. The predicate runs after every change
 * of a state.
 *
 * @param name   Unique name in kebab-case, for `checks`.
 * @param rule   The rule in one sentence.
 * @param holds  True if the rule passes for these nodes and clients.
 * @example
 * defineInvariant("one-leader", "At most one node leads.", (nodes) => nodes.filter((n) => n.role === "leader").length < 2);
 */
export function defineInvariant(name: string, rule: string, holds: (nodes: readonly NodeStates[]) => boolean): Checker {
  return defineChecker(name, {
    title: rule.replace(/\.$/, ""),
    rule,
    triggers: ["state"],
    create(context) {
      const table = new StateTable({ programKeys: context.run.stateKeys });
      const ids = context.run.nodes.map(({ id }) => id);
      return {
        on(record) {
          if (record.kind !== "state" || isLink(record.key, record)) return;
          table.on(record);
          const now = table.snapshot(ids);
          context.judged();
          if (holds(now)) return;
          context.violated({
            record: record.id,
            time: record.time,
            nodes: [record.node],
            message: `Rule failed: ${sentence(rule)} ${record.node} reported \`${record.key}: ${record.value}\`.`,
            expected: rule,
            observed: now.map((one) => describe(one)).join("; "),
          });
        },
      };
    },
  });
}

function describe({ id, ...states }: NodeStates): string {
  const shown = Object.entries(states).filter(([key]) => key !== "process" && key !== "clock");
  return `${id} ${shown.map(([key, value]) => `${key}=${value ?? ""}`).join(" ")}`.trimEnd();
}
