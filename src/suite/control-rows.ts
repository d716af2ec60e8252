// A control run that breaks a promise is a row of its table, whichever incidents are chosen. So it has a seed, a page and an accepted
// result like any failure. The other controls show nothing, and get no row.
import type { PromiseName } from "../history/promises/names.ts";
import type { ControlName, Lesson } from "../history/promises/learn.ts";
import type { Accepted, PlannedRow } from "./suite.ts";

const NAMES: Readonly<Record<ControlName, string>> = {
  calm: "control run without faults",
  slow: "control run with slow links",
  stalled: "control run with a stalled member",
  restart: "control run with a restart of all members",
};

/** Each promise is shown by the first control that breaks it. An accepted row stays, so that its fix shows as better. */
export function planControlRows(
  { broken = {} }: Lesson,
  { held, accepted }: { readonly held: readonly PromiseName[]; readonly accepted: Accepted },
): Pick<PlannedRow, "name" | "title" | "target" | "timings" | "control">[] {
  const controls = Object.keys(NAMES) as ControlName[];
  // What is lost without a fault is lost at a restart too.
  const own = broken.calm?.includes("kept") && held.includes("kept") ? held.filter((name) => name !== "durable") : held;
  const firsts = own.map((promise) => controls.find((control) => broken[control]?.includes(promise)));
  return controls
    .filter((control) => firsts.includes(control) || accepted.has(NAMES[control]))
    .map((control) => ({ name: NAMES[control], title: NAMES[control], target: "", timings: 1, control }));
}
