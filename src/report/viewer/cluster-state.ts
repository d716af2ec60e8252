// The cluster at one moment, as its map shows it.
import type { ReportModel } from "../model/model.ts";
import { bandAt, stepAt } from "../model/state-at.ts";
import { listFaultPeriods } from "./draw-faults.ts";
import { describeNode, findHeadKey, formatOffset } from "../model/lane-bands.ts";

/** A failure that is no state marks its nodes for this long, µs. */
const FAILURE_US = 1_000;

export interface NodeState {
  /** Index in the names of the model. */
  readonly index: number;
  readonly name: string;
  readonly look: "failed" | "down" | "lead" | "guard" | "plain" | "client";
  /** Its state in a few words, the most important first. */
  readonly words: readonly string[];
  /** The offset of its wall clock; `""` if that is right. */
  readonly clock: string;
}

export function describeNodeAt(model: ReportModel, index: number, at: number): NodeState {
  const name = model.names[index] ?? "";
  const lane = model.nodes[index];
  const bands =
    lane?.states.flatMap(({ key }) => {
      const band = bandAt(lane, key, at);
      return band === undefined ? [] : [{ ...band, key }];
    }) ?? [];
  const hasFailed = model.findings.some(
    ({ nodes, time, record }) =>
      nodes.includes(index) && time <= at && (at <= time + FAILURE_US || bands.some((band) => band.record === record)),
  );
  if (lane === undefined) return { index, name, look: hasFailed ? "failed" : "client", words: ["client"], clock: "" };
  const offset = stepAt(lane.clock, at, 0);
  const state = describeNode(lane, at);
  const has = (kind: string, tone: string): boolean =>
    bands.some((band) => band.key.split(">")[0] === kind && band.tone === tone);
  const isAbsent = lane.process.some(({ from, to }) => from <= at && at < to);
  const leads = bandAt(lane, findHeadKey(lane), at)?.tone === "leader";
  const holds = has("lock", "access");
  const guards = [has("fence", "fence") && "fenced", has("breaker", "fence") && "breaker open"].filter(
    (word) => word !== false,
  );
  const own = [state !== "up" && state, holds && "lock"].filter((word) => word !== false);
  const isLead = leads || holds || has("writable", "access");
  const words = isAbsent ? [state] : isLead ? [...own, ...guards] : [...guards, ...own];
  return {
    index,
    name,
    look: hasFailed ? "failed" : isAbsent ? "down" : isLead ? "lead" : guards.length > 0 ? "guard" : "plain",
    words: words.length > 0 ? words : [state],
    clock: offset === 0 ? "" : formatOffset(offset),
  };
}

/** The pairs that exchange any message in the run, the smaller index first. */
export function listUsedLinks({ messages: { from, to }, names }: ReportModel): [number, number][] {
  const isUsed = new Uint8Array(names.length * names.length);
  for (let row = 0; row < from.length; row++) isUsed[(from[row] as number) * names.length + (to[row] as number)] = 1;
  return [...names.keys()].flatMap((a) =>
    [...names.keys()].flatMap((b): [number, number][] =>
      a < b && (isUsed[a * names.length + b] === 1 || isUsed[b * names.length + a] === 1) ? [[a, b]] : [],
    ),
  );
}

export function countActiveFaults(model: ReportModel, at: number): number {
  const isActive = ({ from, to }: { from: number; to: number }): boolean =>
    from <= at && (at < to || to >= model.endTime);
  return model.faults.filter((fault) => listFaultPeriods(fault).some(isActive)).length;
}
