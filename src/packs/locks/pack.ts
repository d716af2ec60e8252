import type { Pack } from "../../lab/pack/pack.ts";
import { fencingGrows } from "./rules/fencing-grows.ts";
import { lockMutex } from "./rules/lock-mutex.ts";
import { lockOwnership } from "./rules/lock-ownership.ts";
import { lockProgress } from "./rules/lock-progress.ts";
import { LOCK, LockStory } from "./story.ts";

/** Distributed locks with fencing tokens, whichever server grants them. */
export const locks: Pack = {
  name: "locks",
  checkers: [fencingGrows, lockMutex, lockOwnership, lockProgress],
  story: ({ log }) => Promise.resolve(new LockStory(log)),
  page: { components: [{ name: LOCK, state: { key: "lock", words: { held: "holds the lock" } } }] },
};
