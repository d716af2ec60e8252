// The steps of a violation whose rule knows the events that led to it.
import { nameCall, nameConnection } from "../../trace/calls/call.ts";
import type { AccountStep, EventMark } from "../../results/cluster-explanation.ts";
import { isComponentLine } from "../../trace/component-lines.ts";
import { preferProject, type Origin, type Origins, type SourceLine } from "../../trace/origins.ts";
import { maskSecrets } from "../../text/secrets/masks.ts";
import type { Violation } from "../../results/verdict.ts";
import { shorten } from "../../text/words.ts";
import { isSameLine } from "../code-locations.ts";
import type { Change } from "../service/stall-facts.ts";
import type { ClusterCore, CodeReference } from "./core.ts";
import type { ClusterRun } from "./cluster-run.ts";

const LABEL_MAX = 48;
const HELPER_FRAMES_MAX = 3;

export function describeToldSteps(violation: Violation, told: readonly Change[], run: ClusterRun): ClusterCore {
  const steps = told.map(({ record, time, node, text, label, isBad, others = [] }): AccountStep => {
    const at = record < 0 ? run.findMoment(time) : { time, record };
    const mark: EventMark = {
      type: "event",
      node,
      at,
      text: shorten(maskSecrets(label), LABEL_MAX),
      ...(isBad && { isBad }),
    };
    const alike = others.map((other) => ({
      ...mark,
      node: other.node,
      at: { time: other.time, record: other.record },
    }));
    return { ...at, text: maskSecrets(text), marks: [mark, ...alike], ...(isBad && { isBad }) };
  });
  const { time, record } = steps.findLast(({ isBad }) => isBad) as AccountStep;
  const since = violation.since === undefined ? { time, record } : run.findMoment(violation.since);
  return {
    steps,
    nodes: [...new Set([...violation.nodes, ...told.map(({ node }) => node)])],
    damage: { from: since, to: since },
    holders: new Map(),
    code: told.filter(({ hasCode, stack }) => hasCode ?? stack).flatMap((step) => referToCode(step, run)),
  };
}

/** A call that goes through a helper gets two lines: the one that calls the helper, and the one that sends. */
function referToCode(
  { record, node, label, call, stack: given, isAction }: Change,
  { trace }: ClusterRun,
): CodeReference[] {
  const { calls = [], unsent = [], points = [], sources = {} } = trace.origins ?? {};
  const listOwnFrames = (origin: Origin | undefined): SourceLine[] =>
    preferProject(origin?.stack ?? []).filter((frame) => !isComponentLine(frame) && !isPromiseWrapper(frame, sources));
  const words = maskSecrets(label);
  if (given !== undefined) return [{ record, role: `${node} ${words}`, stack: listOwnFrames({ stack: given }) }];
  if (call === undefined)
    return [{ record, role: `${node} ${words}`, stack: listOwnFrames(points.find((one) => one.record === record)) }];
  const attempt = unsent.find((one) => nameConnection(one) === call);
  const stack = listOwnFrames(attempt ?? calls.find((one) => nameCall(one) === call));
  const forks = calls.map(listOwnFrames).flatMap((other) => {
    const depth = stack.findIndex((frame, i) => !isSameLine(frame, other[i]));
    return depth > 0 && depth < other.length && depth <= HELPER_FRAMES_MAX ? depth : [];
  });
  const depth = Math.max(0, ...new Set(forks));
  const verb = attempt === undefined ? "sends" : "tries to send";
  const own = { record, role: `${node} ${isAction ? "" : `${verb} `}${words}`, stack: stack.slice(depth, depth + 1) };
  const other =
    depth === 0 ? { role: "called from here", stack: stack.slice(1, 2) } : { role: "through this line", stack };
  return [own, { record, role: other.role, isAside: true, stack: other.stack.slice(0, 1) }];
}

/** The line that wraps a callback in a promise says nothing about its caller. */
function isPromiseWrapper({ file, line }: SourceLine, sources: Origins["sources"]): boolean {
  return /new Promise\b.*[{>]\s*$/.test(sources[file]?.split("\n")[line - 1] ?? "");
}
