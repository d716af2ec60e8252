// Removes faults from a list in which others depend on them. Those others keep the moments and the nodes that they had in a run.
import type { FaultOutcome } from "../../results/result.ts";
import { findFollowed, parseFaultMoment, parseReference } from "../../sim/faults/relations.ts";
import { isAtCall, parseSign, readAtCall, type AtCall } from "../../sim/faults/trigger.ts";
import { formatDuration, parseDuration } from "../../text/units.ts";
import type { Micros } from "../../trace/record.ts";
import type { FaultInput } from "./model.ts";

/** A fault that was still active at the end of a run lasts for so much longer. */
const AFTER_END: Micros = 1_000_000;

/** As far as a run tells what became of its faults. */
export interface PlayedFaults {
  readonly faults: readonly FaultOutcome[];
  readonly endTime: Micros;
}

type Fields = Record<string, unknown>;

/**
 * @param options.closesGap  True lets a fault that follows a removed one move up to the last fault before that.
 */
export function dropFaults(
  faults: readonly FaultInput[],
  ids: readonly (string | undefined)[],
  { run, closesGap = false }: { readonly run: PlayedFaults; readonly closesGap?: boolean },
): FaultInput[] {
  const gone = new Set(ids);
  return faults.flatMap((fault) => {
    if (gone.has(fault.id)) return [];
    const isLoose = (id: string): boolean => gone.has(id) && faults.some((other) => other.id === id);
    const moved = closesGap ? moveUp(fault, faults, isLoose) : fault;
    const pinned = pinFault(moved, run, isLoose);
    if (pinned === undefined) gone.add(fault.id);
    return pinned ?? [];
  });
}

function moveUp(fault: FaultInput, faults: readonly FaultInput[], isLoose: (id: string) => boolean): FaultInput {
  const findRoot = (id: string | undefined): FaultInput | undefined => {
    const own = id !== undefined && isLoose(id) ? faults.find((other) => other.id === id) : undefined;
    return own && (findRoot(findFollowed(own)?.fault) ?? own);
  };
  const { since: _, ...rest } = fault;
  const root = findRoot(findFollowed(fault)?.fault);
  const endRoot = findRoot(parseFaultMoment(fault.until)?.fault);
  const end = endRoot && findFollowed(endRoot) && { until: endRoot.since };
  if (root === undefined) return end ? { ...fault, ...end } : fault;
  const wait = isAtCall(root.at) ? root.at.since : root.at;
  const at = isAtCall(fault.at)
    ? { ...fault.at, ...(typeof wait === "string" && { since: wait }) }
    : (wait ?? fault.at);
  return {
    ...rest,
    ...(root.since !== undefined && { since: root.since }),
    ...(at !== undefined && { at }),
    ...end,
  };
}

/**
 * Replaces what a fault takes from others by the times and the nodes of a run.
 *
 * @param isLoose  True for the ids that it must not refer to. Default: all, and it then waits for no sign either.
 * @returns `undefined` if it depends on one of those, and never started.
 */
export function pinFault(
  fault: FaultInput,
  run: PlayedFaults,
  isLoose?: (id: string) => boolean,
): FaultInput | undefined {
  const outcome = run.faults.find(({ id }) => id === fault.id);
  const { startedAt = -1, stoppedAt = -1, origin = 0, roles = {} } = outcome ?? {};
  const isCut = (id: string | undefined): boolean =>
    id !== undefined && (isLoose?.(id) ?? run.faults.some((one) => one.id === id));
  const findNodes = (target: unknown): readonly string[] | undefined => {
    const { fault: id, part } = (typeof target === "string" && parseReference(target)) || {};
    if (!isCut(id)) return undefined;
    return (
      roles[target as string] ??
      (part === "node" ? run.faults.find((other) => other.id === id)?.groups[0] : undefined) ?? ["*"]
    );
  };
  const isSign = (step: unknown): boolean =>
    isLoose === undefined && isAtCall(step) && parseSign(readAtCall(step).text) !== undefined;
  const { since, at, until, ...rest } = fault;
  const losesOrigin =
    isCut(findFollowed(fault)?.fault) || (isLoose === undefined && (since === "served" || since === "ready"));
  const losesEnd =
    isCut(parseFaultMoment(until)?.fault) ||
    isSign(until) ||
    (losesOrigin && typeof until === "string" && parseDuration(until) !== undefined);
  const fields = replaceTargets(
    rest,
    isSign(at) ? (target) => findNodes(target) ?? roles[target as string] : findNodes,
  );
  let start: unknown = isAtCall(at) ? renameEnds(at, (name) => findNodes(name)?.[0] ?? name) : at;
  if (isSign(at) || (losesOrigin && !isAtCall(at) && fault.when === undefined))
    start = formatDuration(Math.max(0, startedAt));
  else if (losesOrigin && isAtCall(start))
    start = { ...start, since: formatDuration(origin + (parseDuration(start.since ?? "") ?? 0)) };
  const length = Math.max(1, (stoppedAt < 0 ? run.endTime + AFTER_END : stoppedAt) - startedAt);
  const pinned = {
    ...fields,
    ...(since !== undefined && !losesOrigin && { since }),
    ...(start !== undefined && { at: start }),
    ...(losesEnd ? { for: formatDuration(length) } : until !== undefined && { until }),
  } as FaultInput;
  const isSame = JSON.stringify([fields, start]) === JSON.stringify([rest, at]) && !losesOrigin && !losesEnd;
  if (isSame) return fault;
  return startedAt < 0 ? undefined : pinned;
}

/** Gives the nodes in the pattern of a step other names. */
export function renameEnds(at: AtCall, rename: (name: string) => string): AtCall {
  const { phase, text } = readAtCall(at);
  const ends = /^(?:([\w.*-]+?)\s*->\s*)?([\w.*-]+)(?=\s+\S)/;
  const named = (_: string, from: string | undefined, to: string): string =>
    (from === undefined ? "" : `${rename(from)} -> `) + rename(to);
  return { ...at, [phase]: text.replace(ends, named) };
}

function replaceTargets(fields: object, findNodes: (target: unknown) => readonly string[] | undefined): Fields {
  const expand = (value: unknown): unknown[] => [...(findNodes(value) ?? [value])];
  const visit = ([key, value]: [string, unknown]): [string, unknown] => {
    const nodes = findNodes(value);
    if (nodes !== undefined) return key === "node" && nodes.length > 1 ? ["nodes", nodes] : [key, nodes[0]];
    if (!Array.isArray(value))
      return [key, key === "shape" && typeof value === "object" ? replaceTargets(value as object, findNodes) : value];
    if (key === "groups") return [key, value.map((group: unknown[]) => group.flatMap(expand))];
    if (key !== "links") return [key, value.flatMap(expand)];
    return [
      key,
      value.flatMap(([from, to]: unknown[]) =>
        expand(from).flatMap((sender) => expand(to).map((receiver) => [sender, receiver])),
      ),
    ];
  };
  return Object.fromEntries(Object.entries(fields).map(visit));
}
