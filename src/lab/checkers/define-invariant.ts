import { defineChecker, type Checker } from "./checker.ts";
import { generalize } from "./sites.ts";
import { isLink, StateTable, type NodeStates, type StateFields } from "../../trace/state-table.ts";
import { sentence, shorten } from "../../text/words.ts";

const VALUE_MAX = 120;
const WITHOUT_WORDS: readonly Partial<Parameters<FailInvariant>>[] = [[]];

/**
 * Fails an invariant in its own words.
 *
 * @param details.nodes  Those that break it. Default: the node whose state has just changed.
 * @param details.key  The state, or the key in its data, that is wrong. The table of the failure begins with it.
 */
export type FailInvariant = (
  message: string,
  details?: { readonly nodes?: readonly string[]; readonly key?: string | number },
) => false;

/**
 * Defines a rule from one sentence and a predicate over the states of all nodes. The predicate runs after every change
 * of a state. A state that was an object, a list, a Map or a Set arrives as one, and any other state as a text.
 *
 * @param name   Unique name in kebab-case, for `checks`.
 * @param rule   The rule in one sentence.
 * @param holds  True if the rule passes for these nodes and clients. A predicate that takes `fail` may also return nothing then.
 * @example
 * defineInvariant("one-leader", "At most one node leads.", (nodes) => nodes.filter((n) => n.role === "leader").length < 2);
 */
// eslint-disable-next-line @typescript-eslint/no-unnecessary-type-parameters -- The caller states the types of its data.
export function defineInvariant<States extends object = NodeStates>(
  name: string,
  rule: string,
  // eslint-disable-next-line @typescript-eslint/no-invalid-void-type -- A predicate may only call `fail`.
  holds: (nodes: readonly (States & StateFields & { readonly id: string })[], fail: FailInvariant) => boolean | void,
): Checker {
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
          context.judged();
          const failures: Parameters<FailInvariant>[] = [];
          const fail: FailInvariant = (...failure) => {
            failures.push(failure);
            return false;
          };
          const answer = holds(table.snapshot(ids) as never, fail);
          if (failures.length === 0 && (answer ?? holds.length > 1)) return;
          const reported = `${record.node} reported \`${record.key}: ${shorten(record.value, VALUE_MAX)}\`.`;
          for (const [words, { nodes = [record.node], key } = {}] of failures.length > 0 ? failures : WITHOUT_WORDS)
            context.violated({
              record: record.id,
              time: record.time,
              nodes,
              message: `Rule failed: ${sentence(rule)} ${words === undefined ? reported : sentence(words)}`,
              ...(words !== undefined && { headline: words, site: generalize(words, context.run) }),
              ...(key !== undefined && { facts: { key: String(key) } }),
              expected: rule,
              observed: (words === undefined ? ids : nodes).map((id) => describe(id, table)).join("; "),
            });
        },
      };
    },
  });
}

function describe(id: string, table: StateTable): string {
  const shown = [...table.of(id)].filter(
    ([key, entry]) => !["process", "clock", "id"].includes(key) && !isLink(key, entry),
  );
  return [id, ...shown.map(([key, { value }]) => `${key}=${shorten(value, VALUE_MAX)}`)].join(" ");
}
