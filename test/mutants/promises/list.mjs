// What the components promise, each with a bug that breaks the promise.
//
// `change` is [file below src, text that stands there once, its replacement]. In the replacement, `bug(differs)` is the probe and the
// switch at once: `differs` is true where the bug would act otherwise than the sound code, and the call returns true only while the bug is on.
// `rule` must object. `scenario` is one of scenarios/random, and cases.yaml has the written faults for it. `reason` says why the rules cannot
// report the bug in half of the runs in which it acts, and `isHidden` that no known run lets them report it.
// A promise with `catalogued` has its bug in catalogue.json, with a scenario of its own. The bugs of tested.mjs are caught by tests, not by rules.
import { breakers } from "./breakers.mjs";
import { clocks } from "./clocks.mjs";
import { locks } from "./locks.mjs";
import { raft } from "./raft.mjs";
import { receipts } from "./receipts.mjs";
import { replication } from "./replication.mjs";
import { splitBrain } from "./split-brain.mjs";
import { tested } from "./tested.mjs";

export const promises = [
  ...raft,
  ...splitBrain,
  ...replication,
  ...locks,
  ...breakers,
  ...clocks,
  ...receipts,
  ...tested,
];
export { tested };

/** The promises whose bugs are in the build with probes. */
export const probed = promises.filter(({ change }) => change !== undefined);
