import { callerFile } from "../sim/node/loader/caller-file.ts";
import { defineFault as defineKind } from "../sim/faults/define-fault.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { define } from "../lab/scenario/definitions.ts";
import { BUILT_IN_FAULTS } from "./all-packs.ts";

const KIND = /^[a-z][a-z0-9-]{0,31}$/;

/**
 * Defines a kind of fault of your own, and registers it as {@link definePack} does. It then works like a built-in kind:
 * in scenarios and their JSON Schema, in the console and the report, in replay and shrinking, and in plans that name
 * it.
 *
 * @throws {ScenarioError} `SCENARIO_FAULT_KIND` for an invalid name, or one that another kind has.
 * @example
 * export const priceFeedStops = defineFault({
 *   kind: "price-feed-stops",
 *   family: "services",
 *   about: "Lets the price feed send nothing. Its end lets it go on.",
 *   touches: "A feed that was told.",
 *   on: { program: "price-feed" },
 *   begins: ({ who }) => `${who} sends no more prices.`,
 *   start: ({ cluster, groups, touch }) => { … },
 * });
 */
export const defineFault = ((definition: Parameters<typeof defineKind>[0]) => {
  const kind = defineKind(definition);
  const { kind: name } = kind;
  const refuse = (message: string, expected: string): ScenarioError =>
    new ScenarioError([{ code: "SCENARIO_FAULT_KIND", path: [], message, expected }]);
  if (!KIND.test(name))
    throw refuse(
      `Invalid name "${name}" of a fault kind.`,
      "at most 32 lower-case letters, digits and dashes, such as slow-disk",
    );
  if (BUILT_IN_FAULTS.find(name) !== undefined)
    throw refuse(`The fault kind "${name}" is already defined.`, "a unique name");
  define({ kind: "fault", name, code: kind, origin: callerFile(defineFault) ?? "" });
  return kind;
}) as typeof defineKind;
