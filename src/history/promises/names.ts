// The promises by name. Every scenario is checked against this list, and few need the rest of this folder.

export const PROMISES = ["agree", "kept", "counted", "durable", "fresh"] as const;
export type PromiseName = (typeof PROMISES)[number];
