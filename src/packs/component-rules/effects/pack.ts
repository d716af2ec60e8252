// Rules for what a service does with its locks, fences and breakers. The other folders check that the components themselves behave.
//
// An example. A worker takes a lock and then writes 20 rows, without asking whether it still holds the lock. A partition cuts it off:
//
//   nodes:
//     - { name: w, run: ./worker.ts, count: 2 }
//     - { name: store, run: ./store.ts }
//     - { name: redis, program: redis }
//   faults: [{ kind: partition, shape: split, groups: [[w1], [redis]], at: 1s, for: 8s }]
//   duration: 15s
//
// 1. `activity.ts` collects its calls. `service.ts` adds the task of each, and the locks of that task, from the model in `service`.
// 2. `baseline.ts` learns from the scenario without faults which *sites* in the code always have a lock, a fence or a breaker.
//    `unawaited-writes.ts` and `lost-updates.ts` find the mistakes that are made even there.
// 3. `permits.ts` with `late-writes.ts`, `open-breakers.ts` and `stalls.ts` compare the run with that. `stale-effects.ts` checks the
//    order of the tokens that took effect, and `missed-failures.ts` what a breaker counts.
// 4. `judge-calls.ts` decides a suspicion in a run that follows the tasks, for `no-stale-token` and `breaker-open-zero`.
//    `work-resumes.ts` decides a stall in a longer run.
import { aboutComponents } from "../../../lab/checkers/checker.ts";
import type { Pack } from "../../../lab/pack/pack.ts";
import { BASELINE } from "./baseline.ts";
import { workResumes } from "./work-resumes.ts";
import { workStaysSolo } from "./work-stays-solo.ts";

/** What a service does with its locks, fences and breakers. */
export const serviceCalls: Pack = {
  name: "service-calls",
  checkers: aboutComponents([workResumes, workStaysSolo]),
  readLockBaseline: (runs) => runs.readBaseline(BASELINE),
};
