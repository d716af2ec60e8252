// The records of a test's script.

/** The client on whose lane the steps appear, and which sends the requests. */
export const SCRIPT_NODE = "script";
/** Points of that client. Each has a sentence for the story under `text`. */
export const STEP_POINT = "script.step";
export const ANSWER_POINT = "script.answer";
