import type { Call } from "../../../trace/calls/call.ts";
import { CallTracker } from "../../../trace/calls/tracker.ts";
import { truncate } from "../../../trace/decoder.ts";
import type { RunFacts } from "../facts.ts";
import { defineView } from "./views.ts";

/** The calls of a run, for rules: `context.views.of(callsView).listen((call, phase) => …)`. */
export const callsView = defineView(({ run }) => new CallTracker(run.decoders ?? []));

/** Returns the name of a node's group. */
export function findGroup({ names }: RunFacts, node: string): string {
  return names?.(node)[1] ?? node;
}

/** Returns a name that is equal for the nodes that run the same program, also in different groups. */
export function findProgram({ nodes, stack }: RunFacts, node: string): string {
  const { program = node, cluster = program } = nodes.find(({ id }) => id === node) ?? {};
  // All commands have one program, and only their clusters tell their code apart.
  const isCommand = stack?.services?.includes(node) === true && stack.files?.includes(node) !== true;
  return isCommand ? cluster : program;
}

/** `api1 → pay POST /charges` */
export function formatCall({ from, to, request }: Call): string {
  return `${from} → ${to} ${truncate(request.operation, 60)}`;
}

/** A sentence without its full stop, for a finding that rests on what a rule has learned about a kind of call. */
export function suggestExemption(run: RunFacts, server: string, kind: string): string {
  const pattern = `${findGroup(run, server)} ${truncate(kind, 40).replace(/…$/, "*")}`;
  return `To exempt the call, add protectedCalls: [{ call: ${JSON.stringify(pattern)}, by: none }]`;
}
