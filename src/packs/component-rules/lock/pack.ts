// Rules for distributed locks, whichever server grants them.
//
// An example. Two points of sale share one lock in Redis. The first is paused for longer than the lock lasts:
//
//   nodes:
//     - { program: pos-adapter, name: pos, count: 2, config: { lockTtl: 1s } }
//     - { program: redis, prefix: redis }
//     - { program: ofd, prefix: ofd }
//   workload: [{ kind: receipts, rate: 8/s }]
//   faults: [{ kind: pause, node: pos1, at: 3s, for: 2s }]
//   duration: 15s
//
// A *holder* has the lock for a *lease*, after which the server may grant it again. A paused holder may still believe that it has the
// lock. Each grant therefore comes with a larger *fencing token*, by which the protected service refuses the earlier holder.
import { aboutComponents } from "../../../lab/checkers/checker.ts";
import type { Pack } from "../../../lab/pack/pack.ts";
import { AnnouncedLeases } from "../lease-source.ts";
import { LockCalls } from "./lock-calls.ts";
import { fencingGrows } from "./rules/fencing-grows.ts";
import { lockMutex } from "./rules/lock-mutex.ts";
import { lockOwnership } from "./rules/lock-ownership.ts";
import { lockProgress } from "./rules/lock-progress.ts";
import { noStaleToken } from "./rules/no-stale-token.ts";
import { LOCK, LockStory } from "./story.ts";
import { explainLock } from "./reactions.ts";
import { lockMeter } from "./metrics.ts";

/** Distributed locks with fencing tokens, whichever server grants them. */
export const locks: Pack = {
  name: "locks",
  checkers: aboutComponents([fencingGrows, lockMutex, lockOwnership, lockProgress, noStaleToken]),
  leases: [() => new AnnouncedLeases(), () => new LockCalls()],
  meters: [lockMeter],
  story: ({ log, nodes }) => Promise.resolve(new LockStory(log, nodes)),
  page: {
    explainReaction: explainLock,
    components: [{ name: LOCK, state: { key: "lock", words: { held: "holds the lock" } } }],
    events: {
      "lock.grant": 'grants the lock "{key}" with fencing token {fencing}',
      "lock.extend": 'extends the lock "{key}" by {ttlMs} ms',
      "lock.release": 'releases the lock "{key}"',
      "lock.expire": 'lets the lock "{key}" expire',
      "lock.forget": 'loses the last {what} of the lock "{key}"',
      "lock.apply": 'applies a command for the lock "{key}": {what}',
      "lock.unavailable": 'cannot get an answer for the lock "{key}": {error}',
      "lock.eviction": "finds that Redis may evict its locks, by the policy {policy}",
      "token.accept": "accepts a write with fencing token {fencing}",
      "token.reject": "refuses a write with the stale fencing token {fencing}",
    },
  },
};
