import { allOf } from "../../../../lab/pack/program.ts";
import type { KnownStates } from "../../../../lab/scenario/state-words.ts";
import type { RaftRole } from "../../../../components/raft/member-state.ts";

/** States of every program with a Raft member. */
export const RAFT_STATES: KnownStates = {
  role: allOf<RaftRole>({ follower: true, "pre-candidate": true, candidate: true, leader: true }),
  lease: ["valid", "expired"],
  snapshot: ["installing", "idle"],
};
