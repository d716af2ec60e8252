// The rows that break single calls to a dependency. `../call-sweep.ts` plays them.
import type { Draft } from "../../../lab/pack/incident.ts";
import type { Step } from "../../../trace/calls/step.ts";
import type { CallWay } from "../incident.ts";
import { REPEATED, type Row } from "./row.ts";
import type { Dependency } from "./subjects.ts";

export const CALL_NAMES = {
  calls: "each call to {target} fails once",
  messages: "a message of {target} is cut short by a reset",
} as const;

/** Inside a transaction, a lost answer undoes the call, as the reset before it has done. */
function hasEffect({ request = { operation: "", kind: "" } }: Step): boolean {
  const { control, isRead = false, isTentative = false, isOfSession = false } = request;
  return control === undefined ? !(isRead || isTentative || isOfSession) : control === "commit";
}

/** @param error  The fault by which the dependency answers one call with an error. A driver may hide a reset by sending the call again. */
export function listCallRows(dependency: Dependency, error: Draft | undefined): Row<Dependency>[] {
  const { nodes, sites, requests } = dependency;
  const calls = sites.filter(({ type, to }) => type === "call" && nodes.includes(to));
  const messages = sites.filter(({ type, from }) => type === "write" && nodes.includes(from));
  // A blocking call may have no answer for minutes.
  const isAnswered = ({ request }: Step): boolean => request?.mayWait !== true;
  const isRequest = ({ protocol }: Step): boolean => requests.some((site) => site.protocol === protocol);
  const ofCalls: CallWay[] = [
    { name: "is reset before it is sent", phase: "before", fault: { kind: "reset" } },
    {
      name: "loses its answer",
      phase: "after",
      fault: { kind: "reset" },
      fits: (step) => hasEffect(step) && isAnswered(step),
    },
    ...(error === undefined ? [] : [{ name: "gets an error", phase: "before", fault: error } as const]),
    { name: "gets only a part of its answer", phase: "after", fault: { kind: "cut-short" }, fits: isAnswered },
    // A store answers in order, so it cannot skip one answer.
    { name: "is never answered", phase: "after", fault: { kind: "no-answer" }, fits: isRequest },
  ];
  const common = {
    families: ["losses"],
    length: "none",
    faults: () => [{ kind: "reset" }],
    needsConnections: true,
    timingsMax: 1,
    remedies: { repeated: REPEATED },
  } as const;
  return [
    {
      ...common,
      kind: "calls",
      name: CALL_NAMES.calls,
      ways: ofCalls,
      sites: () => calls,
      fits: () => calls.length > 0,
    },
    {
      ...common,
      kind: "messages",
      name: CALL_NAMES.messages,
      ways: [{ name: "is cut short", phase: "before", fault: { kind: "cut-short" } }],
      sites: () => messages,
      fits: () => messages.length > 0,
    },
  ];
}
