// The defaults of an entry of `workload`, for the code that applies them and for the descriptions of its keys.
import { SECOND } from "../../text/units.ts";

export const WORKLOAD_DEFAULTS = {
  prefix: "c",
  /** For a workload that states no number of its own. */
  keys: 10,
  operationsPerSecond: 10,
  /** With a `client`. Fewer clients seldom overlap on a key. */
  clientsMin: 6,
  clientsPerNode: 2,
  /** For a workload whose end does not follow from `duration`. */
  until: 20 * SECOND,
  /** With a `client`: time for which the load goes on after the last fault, so that it meets the recovery too. */
  afterFaults: 5 * SECOND,
  /** The most that is left of a run for healing. */
  healingMax: 20 * SECOND,
  /** Time without load at the end of a run, in which the last writes can reach every node. */
  rest: 2 * SECOND,
  /** A shorter run has no such rest. */
  restingRunMin: 10 * SECOND,
};
