// The table of properties, which tables of incidents, sweeps and searches print alike.
import { findPropertyState, type Property, type PropertyState } from "../../results/properties.ts";
import { plural } from "../../text/words.ts";
import { pc } from "./output.ts";

/** A longer list shows only what needs attention. The JSON has all. */
const LISTED_MAX = 20;

const MARKS: Readonly<Record<PropertyState, () => string>> = {
  held: () => pc.green("✓"),
  reached: () => pc.green("✓"),
  broken: () => pc.red("✗"),
  "never reached": () => pc.yellow("!"),
};

/** Those of packages and components show only if they are broken. */
export function formatProperties(all: readonly Property[] = []): string[] {
  const own = all.filter(({ isForeign, broken }) => !isForeign || broken > 0);
  const needsAttention = (property: Property): boolean => /broken|never/.test(findPropertyState(property));
  const shown = own.length > LISTED_MAX ? own.filter(needsAttention) : own;
  const rows = shown.map((property) => {
    const state = findPropertyState(property);
    const runs = state === "broken" ? property.broken : property.reached;
    return { ...property, state, outcome: runs === 0 ? state : `${state} in ${plural(runs, "run")}` };
  });
  const widthOf = (key: "kind" | "outcome"): number => Math.max(...rows.map((row) => row[key].length));
  const lines = rows.map(({ state, outcome, kind, name, place }) => {
    const cells = [outcome.padEnd(widthOf("outcome")), kind.padEnd(widthOf("kind")), name];
    return `  ${MARKS[state]()} ${cells.join("  ")}${place === undefined ? "" : `  ${pc.dim(place)}`}`;
  });
  const hidden = own.length - shown.length;
  return hidden === 0 ? lines : [...lines, `  ${MARKS.held()} ${plural(hidden, "more assertion")} held or reached`];
}
