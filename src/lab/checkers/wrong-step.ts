// A harm, such as two leaders, often needs a wrong step and then luck. A rule that also judges the step finds the bug in every run in which
// it acts: a voter that helps a rival while its leader's lease runs is reported at that vote, whether or not the rival wins.
import type { RecordPlace } from "../../trace/rows.ts";
import { formatSeconds } from "../../text/units.ts";
import type { CheckerContext } from "./checker.ts";
import type { Exposure } from "./assumption.ts";

/** The parts of the sentence "n2 *voted for n3* at 2.100 s, although *it had heard its leader at 2.050 s*". */
export interface WrongStep {
  readonly did: string;
  readonly although: string;
  readonly expected: string;
  /** The assumptions on which it depends. */
  readonly exposures?: readonly Exposure[];
}

/** Reports a violation of the form "NODE did this at TIME, although that", at the given record. */
export function reportStep(context: CheckerContext, { id, time, node }: RecordPlace, step: WrongStep): void {
  const { did, although, expected, exposures = [] } = step;
  const message = `${node} ${did} at ${formatSeconds(time)}, although ${although}`;
  context.violated({ record: id, time, nodes: [node], message, expected, observed: did }, ...exposures);
}
