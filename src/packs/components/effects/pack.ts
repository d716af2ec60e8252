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
// 1. `activity.ts` collects its calls. Each has a *strand*, the chain of events that led to it, and `holdings.ts` knows which locks,
//    fences and breakers its node held when it began.
// 2. `baseline.ts` learns *habits* from the scenario without faults: which calls are always made under a lock, a fence or a breaker,
//    and which work is regular.
// 3. `late-writes.ts`, `open-breakers.ts` and `stalls.ts` compare the run with those habits. `stale-effects.ts` checks the order of
//    the tokens that took effect.
// 4. `judge-calls.ts` confirms a suspicion in the explaining run, for `no-stale-token` and `breaker-open-zero`. `work-resumes.ts`
//    decides a stall in a longer run.
import { aboutComponents } from "../../../lab/checkers/checker.ts";
import type { Pack } from "../../../lab/pack/pack.ts";
import { workResumes } from "./work-resumes.ts";

/** What a service does with its locks, fences and breakers. */
export const serviceCalls: Pack = { name: "service-calls", checkers: aboutComponents([workResumes]) };
