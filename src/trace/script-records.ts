// The records of a test's script.

/** The client on whose lane the steps appear, and which sends the requests. */
export const SCRIPT_NODE = "script";
/** Points of that client. Each has a sentence for the story under `text`. */
export const STEP_POINT = "script.step";
/** The name of the event in which the client of a test script records the response to `sim.fetch`. */
export const ANSWER_POINT = "script.answer";

/** The client that sends the requests of `ready`, with the same program as that of a script. */
export const PROBE_NODE = "ready-probe";
