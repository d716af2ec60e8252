// Start here. What kind of system is this? This folder answers each such question once, for every command.
//
// An example. Three peers elect a leader, and a storm cuts it off 3 ms after the start. Later, n2 and n3 both acknowledge writes:
//
// 1. `answers.ts` keeps the answer to each request, and decides which answers acknowledge a write.
// 2. Two writers are a split brain only if one writer is the design. The storm has no calm moment that could show the design, so the
//    rule asks the model.
// 3. `calm-load.ts` watches the scenario without faults, with a prober at each node. `writers.ts` finds that only n1 acknowledges
//    there. That is a *fact*, and the failure quotes it.
//
// `clusters.ts`, `groups.ts` and `sessions.ts` say which nodes work together, `failover.ts` how long a leader's replacement takes,
// `storage.ts` where data lives, and `audit.ts` whether it is judged. `describe.ts` prints the facts of a table.
//
// No judge learns the design from the run that it judges. A guess may choose faults and their lengths, but it never sets a bound and
// never removes a judge. A fact is measured only when somebody asks for it, and `examine` makes the runs.

/** An answer of the model with its source. `evidence` and `reason` are clauses, which are printed as they are. */
export type Fact<Value> =
  | { readonly source: "declared" | "accepted" | "measured"; readonly value: Value; readonly evidence: string }
  | { readonly source: "unknown"; readonly value?: undefined; readonly reason: string };
