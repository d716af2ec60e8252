// Do two requests commute? This folder answers that for the rule `serializable`, and the like question for `atomic`.
//
// An example. `POST /likes` reads a counter, adds one, and writes it back. The counter is 0.
//
//   experiment       calls                                           likes afterwards
//   A, then B        A: GET 0, SET 1; B: GET 1, SET 2                2
//   B, then A        B: GET 0, SET 1; A: GET 1, SET 2                2
//   overlap          A: GET 0; B: GET 0, SET 1; A: SET 1             1
//
// In the overlap, A is held before its SET while B runs. No order leaves 1, so the rule is violated. The user wrote no expectation:
// the service itself, used one request at a time, is the specification.
//
// The words of the subject:
//
//   test case     Some steps that prepare the data, two requests, and reads to send afterwards (probes).
//   experiment    A test case with a schedule: in turn, overlapping, or interrupted by a fault.
//   breakpoint    The call of a request at which it is held or interrupted.
//   observation   The answers of an experiment, and its changes to the stores.
//   reference     The observation of the same test case in turn. An overlap must equal one of its references.
//   location      A table, a key without its ids, or a value in one of them: `users`, `order:*`, `users.settings.theme`.
//   conflict      Two requests conflict if one writes a location that the other reads.
//   noise         The locations whose values differ between two equal runs, such as tokens and times.
//
// The parts, from the world up to the verdict:
//
//   testbed.ts            A run whose client follows a script. It sends steps, dumps the stores and rolls them back.
//   experiment-runner.ts  Turns an experiment into an observation, on a testbed.
//   noise.ts, compare.ts  Compare two observations.
//   references.ts         Judges an observation, and requests only the references that the verdict needs.
//   violation.ts          Turns a verdict into a headline and a table.
//
// `examine/runs/compared.ts` judges a scenario that has an `overlap` or an `interrupt`, with a fresh run for each experiment.
//
// A judge is a generator that yields experiments and receives observations. The same judge therefore works with fresh runs, and
// with the rollbacks by which `search/strategies/pairs` screens many pairs in one run.

export { followWrittenExperiment } from "./scripted-client.ts";
