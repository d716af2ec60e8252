// Error answers of working servers, such as 404 or NOSCRIPT. An empty queue may answer so too, so only a run without faults can show
// whether one is a part of the normal work.
import type { Call, CallPhase } from "../../trace/calls/call.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { RunFacts } from "../../lab/checkers/facts.ts";
import type { Reading } from "../../lab/checkers/other-runs.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";
import { callsView, findGroup } from "../../lab/checkers/views/calls-view.ts";

/** Returns a function that names the calls of one kind from one group to another. Workloads and final checks count as one caller. */
export function createKindNamer(run: RunFacts): (call: Call) => string {
  const clients = new Set(run.nodes.flatMap(({ id, role }) => (role === "client" ? id : [])));
  return ({ from, to, request }) =>
    `${clients.has(from) ? "clients" : findGroup(run, from)} → ${findGroup(run, to)} ${request.kind}`;
}

/** The code of a refusal, such as `404`; `undefined` for any other answer. */
export function findRefusal({ answered }: Call): string | undefined {
  return answered?.outcome === "rejected" && answered.isError === true ? answered.text.split(" ", 1)[0] : undefined;
}

/** True if the caller has just given up a call that had reached its server. */
export function isAbandoned({ lost, received, answered }: Call, phase: CallPhase): boolean {
  return phase === "lost" && lost?.by === "caller" && received !== undefined && answered === undefined;
}

class Refusals implements TraceListener {
  readonly triggers = [];
  /** A kind of call and a code. A request to try again is never the end of normal work. */
  readonly usual = new Set<string>();
  readonly succeeded = new Set<string>();
  readonly failed = new Set<string>();

  constructor(views: Views) {
    const nameKind = createKindNamer(views.run);
    views.of(callsView).listen((call, phase) => {
      if (isAbandoned(call, phase) || call.answered?.outcome === "failed") this.failed.add(nameKind(call));
      if (phase !== "answered") return;
      if (call.answered?.outcome === "ok") this.succeeded.add(nameKind(call));
      const code = findRefusal(call);
      if (code !== undefined && call.answered?.retryKind === undefined) this.usual.add(`${nameKind(call)} ${code}`);
    });
  }

  on(): void {
    // The view delivers the calls.
  }
}

/** Plain data. */
export interface UsualCalls {
  /** Each a kind of call and a code. */
  readonly refusals: readonly string[];
  /** The kinds of call that have succeeded, and never failed. */
  readonly reliable: readonly string[];
}

export const USUAL_CALLS: Reading<Refusals, UsualCalls> = {
  sharedAs: "usual calls",
  view: defineView((views) => new Refusals(views)),
  read: ({ usual, succeeded, failed }) => ({ refusals: [...usual], reliable: [...succeeded.difference(failed)] }),
};

/** True for the answer to a client whose session or data went with a process. A person would log in and start again. */
export function suggestsLostState(answer = ""): boolean {
  return /^(401|403|404|410)\b/.test(answer);
}
