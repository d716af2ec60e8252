// The table of properties, which tables of incidents, sweeps and searches print alike.
import {
  describePropertyState,
  findPropertyState,
  UNDECLARED_NOTE,
  type Property,
  type PropertyState,
} from "../../results/properties.ts";
import { plural } from "../../text/words.ts";
import { pc } from "./output.ts";

/** Of a longer list, only so many that need attention are shown. The JSON has all. */
const LISTED_MAX = 20;

const MARKS: Readonly<Record<PropertyState, () => string>> = {
  held: () => pc.green("✓"),
  reached: () => pc.green("✓"),
  broken: () => pc.red("✗"),
  inconclusive: () => pc.yellow("?"),
  "never reached": () => pc.yellow("!"),
};

/** Those of packages and components show only if they are broken. */
export function formatProperties(all: readonly Property[] = []): string[] {
  const own = all.filter(({ isForeign, broken }) => !isForeign || broken > 0);
  const byState = Map.groupBy(own, findPropertyState);
  const listOf = (...states: PropertyState[]): Property[] => states.flatMap((state) => byState.get(state) ?? []);
  const urgent = listOf("broken", "inconclusive", "never reached");
  const shown = own.length > LISTED_MAX ? own.filter((one) => urgent.slice(0, LISTED_MAX).includes(one)) : own;
  const rows = shown.map((property) => ({
    ...property,
    state: findPropertyState(property),
    outcome: describePropertyState(property),
  }));
  const widthOf = (key: "kind" | "outcome"): number => Math.max(...rows.map((row) => row[key].length));
  const lines = rows.map(({ state, outcome, kind, name, place }) => {
    const cells = [outcome.padEnd(widthOf("outcome")), kind.padEnd(widthOf("kind")), name.replace(/\s+/g, " ")];
    return `  ${MARKS[state]()} ${cells.join("  ")}${place === undefined ? "" : `  ${pc.dim(place)}`}`;
  });
  const countHidden = (...states: [PropertyState, ...PropertyState[]]): string[] => {
    const { length } = listOf(...states).filter((one) => !shown.includes(one));
    return length === 0 ? [] : [`  ${MARKS[states[0]]()} ${plural(length, "more assertion")} ${states.join(" or ")}`];
  };
  return [
    ...lines,
    ...countHidden("broken"),
    ...countHidden("inconclusive"),
    ...countHidden("never reached"),
    ...countHidden("held", "reached"),
    ...(all.some(({ isUndeclared }) => isUndeclared) ? [`  ${MARKS["never reached"]()} ${UNDECLARED_NOTE}.`] : []),
  ];
}
