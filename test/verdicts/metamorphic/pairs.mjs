// For each built-in rule, a small broken program and its fix. `run.mjs` runs both under changes that are irrelevant to the bug.
//
// To add a pair, add a row to the file of its family in `pairs`, and try it with `node test/verdicts/metamorphic/run.mjs --plain RULE`.
// Its bug must show with every seed. Build the scenario from the functions of `setting.mjs`, so that the changes reach it.
import { callPairs } from "./pairs/calls.mjs";
import { clusterPairs } from "./pairs/cluster.mjs";
import { componentPairs } from "./pairs/components.mjs";
import { damagePairs } from "./pairs/damage.mjs";
import { servicePairs, workPairs } from "./pairs/services.mjs";
import { workloadPairs } from "./pairs/workloads.mjs";

/**
 * @typedef {object} Pair
 * @property {string} rule
 * @property {string} [variant]  Tells several pairs of one rule apart.
 * @property {(setting: import("./setting.mjs").Setting) => object} scenario  Faults on its nodes must start at `setting.at(0)` or later.
 * @property {string} [bug]  For our own components: an id of `bugs.mjs` or of `test/mutants/promises`. It is switched on at
 *   `setting.at(0)`, so that an earlier fault cannot be what shows it. Any other scenario reads `setting.isBroken`.
 * @property {string} [broken]  The verdict for the broken program. Default `violated`.
 * @property {string} [fixed]  The verdict for its fix. Default `holds`; `absent` for a rule that has a verdict only when it fails.
 * @property {Record<string, string>} [except]  Changes that do not apply to this pair, each with the reason. A key is the name of a
 *   change, or `earlierFault:KIND`.
 * @property {boolean} [needsDeclaration]  The rule reads the settings of a program that declares its `components`, so a renamed
 *   program keeps that declaration. Any other loses it, as a user's program has none.
 * @property {boolean} [hasLoop]  Its program passes `setting.loop` on, so the changes of a loop apply to it.
 * @property {number} [weight]  Relative frequency in a sample, lower for an expensive pair. Default 4.
 */

/** @type {readonly Pair[]} */
export const pairs = [
  ...clusterPairs,
  ...componentPairs,
  ...servicePairs,
  ...workloadPairs,
  ...callPairs,
  ...workPairs,
  ...damagePairs,
];

/** @param {Pair} pair */
export function nameOf({ rule, variant }) {
  return variant === undefined ? rule : `${rule}/${variant}`;
}
