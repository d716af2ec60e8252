import "../catalog/all-packs.ts";
import type { FlagsOf, SWEEP } from "./flags.ts";
import { runMany } from "./many-runs.ts";

/** Runs scenarios with many seeds. */
export function run(flags: FlagsOf<typeof SWEEP>): Promise<number> {
  return runMany("sweep", flags, {
    choose: (scenarios, { seeds, plans }, last) => Promise.resolve(last ?? { scenarios, seeds, plans }),
  });
}
