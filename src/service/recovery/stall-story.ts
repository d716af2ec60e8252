// Stopped work in words. They say what was observed, and never whether a process or its data is stuck.
import type { Call } from "../../trace/calls/call.ts";
import type { Micros } from "../../trace/record.ts";
import { formatDuration, formatSeconds } from "../../text/units.ts";
import type { Violation, ViolationStep } from "../../results/verdict.ts";
import { plural, sentence, shorten } from "../../text/words.ts";
import { listDoing, listIdTallies } from "../regular/normal.ts";
import type { RegularWork } from "../regular/regular-work.ts";
import { hasSucceeded, type SuccessLog } from "../regular/success-log.ts";
import type { Sighting } from "../regular/tally.ts";
import { type Remedy, type Silence } from "./probes.ts";
import type { Suspicion } from "./suspicion.ts";
import {
  adviseOnBound,
  startSentence,
  createWorkStep,
  describeExemption,
  describeLateRemedy,
  nameWork,
  describeMoment,
  formatRoughly,
  listSome,
} from "./words.ts";
import { findGroup } from "../../lab/checkers/views/calls-view.ts";

const ID_MAX = 40;

export interface Stall {
  readonly work: RegularWork;
  /** The same in a control. */
  readonly usual: RegularWork;
  /** It has either stayed silent, or come back late. */
  readonly silence?: Silence;
  readonly backAt?: Micros;
}

export type StallEnd =
  | Remedy
  | { readonly type: "late" }
  | { readonly type: "bound"; readonly bound: Micros }
  | { readonly type: "moved"; readonly operation: string }
  | { readonly type: "bypassed"; readonly effects: readonly string[] }
  | { readonly type: "provisional" }
  | { readonly type: "undecided"; readonly problem: string };

export interface StallStory {
  readonly stall: Stall;
  /** The work that has stopped with it. */
  readonly others: readonly Stall[];
  readonly end: StallEnd;
  /** The end of the wait. */
  readonly until: Micros;
}

export function describeStall(
  { log, endTime, rules }: Pick<Suspicion, "log" | "endTime"> & Partial<Pick<Suspicion, "rules">>,
  story: StallStory,
): Violation {
  const { stall, others, end } = story;
  const { work, usual, backAt = Infinity } = stall;
  const { subject, last } = findSubject(stall, log);
  const success = last !== undefined && last.time < backAt && backAt > endTime ? last : undefined;
  const stop = success ? `stopped at ${formatSeconds(success.time)}` : last ? "stopped" : "never succeeded in the run";
  const start = stall.silence?.mayHavePings === true ? "became so rare that they may be only pings" : stop;
  const ending = describeEnd(story, { endTime, hasBegun: last !== undefined });
  const rhythm = `at least every ${formatRoughly(usual.gapMax)}`;
  const attempts = describeAttempts([stall, ...others]);
  const message = `${subject} ${start}, and ${ending}. Without faults there is a success ${rhythm}${attempts}`;

  const { node, peer } = success ?? work.latest;
  const service = work.type === "request" ? peer : node;
  const steps = [
    success && createWorkStep(work, success, ", the last one that succeeds"),
    describeLastAttempt([stall, ...others], log, success),
    ...listExits(work, log),
  ].filter((step) => step !== undefined);
  const facts = {
    isStall: true,
    ...(work.type !== "request" && { work: `${work.cluster} ${work.name}` }),
    operation: work.operation,
    calls: [...new Set([stall, ...others].map((stopped) => nameWork(stopped.work, log.run)))].join("\n"),
    ...(end.type === "provisional" && { isProvisional: true }),
    ...(last === undefined && { isSilenced: true }),
  };
  const text = sentence(startSentence(message));
  return {
    record: -1,
    time: endTime,
    since: success?.time ?? 0,
    nodes: [service],
    headline: startSentence(
      `${subject} ${backAt < Infinity ? "came back too late" : `never succeeded${last ? " again" : ""}`}`,
    ),
    message,
    hint: adviseOnBound(end, rules?.stopped) ?? describeExemption(work, log.run),
    expected: `a success ${rhythm}, as without faults`,
    observed: ending,
    facts,
    related: steps.map(({ record }) => record),
    steps: [
      ...steps.sort((a, b) => a.record - b.record),
      { record: -1, time: endTime, node: service, text, label: "no progress", isBad: true },
    ],
  };
}

/** The work with the ids that it lacks, and their last success in the judged run. */
function findSubject(
  { work, usual, silence }: Stall,
  log: SuccessLog,
): { subject: string; last: Sighting | undefined } {
  if (usual.ids === undefined) return { subject: work.label, last: findLatest(listLastSuccesses(work, log)) };
  const { field, values } = usual.ids;
  const missing = values.filter((value) => silence?.served.includes(value) === false);
  const tallies = listIdTallies(work, log).filter(([value]) => missing.includes(value));
  const ids = missing.length === 0 ? `some ${field}` : listSome(missing.map((id) => `${field}=${shorten(id, ID_MAX)}`));
  return { subject: `${work.label} for ${ids}`, last: findLatest(tallies.map(([, { latest }]) => latest)) };
}

/** A server and its client may run one file. A message in the opposite direction is then of the same kind, but is not the work. */
function listLastSuccesses(work: RegularWork, log: SuccessLog): (Sighting | undefined)[] {
  const kinds = listDoing(work, log);
  const sender = findGroup(log.run, work.latest.peer);
  if (work.type !== "message" || sender === findGroup(log.run, work.latest.node))
    return kinds.map(({ successes }) => successes.latest);
  return kinds.flatMap(({ byNode }) =>
    [...byNode].map(([node, { latest }]) => (findGroup(log.run, node) === sender ? undefined : latest)),
  );
}

function findLatest(sightings: readonly (Sighting | undefined)[]): Sighting | undefined {
  return sightings.filter((sighting) => sighting !== undefined).sort((a, b) => b.record - a.record)[0];
}

function describeEnd(
  { stall: { backAt }, end, until }: StallStory,
  { endTime, hasBegun }: { readonly endTime: Micros; readonly hasBegun: boolean },
): string {
  const came = hasBegun ? "came back" : "began";
  const waited = `had not ${hasBegun ? "come back" : "begun"} ${describeMoment(until, endTime)}`;
  const state = backAt === undefined ? waited : `${came} only at ${formatSeconds(backAt)}`;
  switch (end.type) {
    case "restart":
      return `${came} only after a restart of the service, which Faultline tried ${describeMoment(until, endTime)}`;
    case "none":
      return `${waited}. A restart did not help`;
    case "long-stop":
    case "long-lease":
    case "clock-step":
      return `${waited}. ${describeLateRemedy(end)}`;
    case "dead-session":
      return (
        `${waited}. It ${came} once ${end.server} had dropped a dead connection of ${end.client}. ` +
        "Let the server end such sessions sooner, as with idle_session_timeout, tcp_keepalives_idle or wait_timeout"
      );
    case "moved":
      return `${waited}. The work may have moved to ${shorten(end.operation, 60)}, which is new`;
    case "bypassed":
      return `${waited}. What followed them still succeeds, so they may only have woken a worker early: ${listSome(end.effects)}`;
    case "bound":
      return `${state}, although the bound is ${formatDuration(end.bound)}`;
    case "undecided":
      return `${state}. Whether that lasts is unknown, because ${end.problem}`;
    case "late":
    case "provisional":
      return state;
  }
}

/** A worker that no longer sends its work may still ask for its lock in vain. */
function describeAttempts(stalls: readonly Stall[]): string {
  const tried = stalls.find(({ silence }) => silence?.isStillTried);
  const { attempts = 0, refusal = "no answer" } = tried?.silence ?? {};
  if (tried === undefined) return "";
  const subject = tried === stalls[0] ? "It" : tried.work.label;
  return `. ${subject} was tried ${plural(attempts, "more time")}, and last got ${refusal}`;
}

/** The last call of the stopped work in the judged run, if it came after the last success and failed. */
function describeLastAttempt(
  stalls: readonly Stall[],
  log: SuccessLog,
  success: Sighting | undefined,
): ViolationStep | undefined {
  const isFailed = (call: Call | undefined): call is Call =>
    call !== undefined && call.sent.record > (success?.record ?? -1) && !(call.returned && hasSucceeded(call));
  for (const { work } of stalls.filter((stall) => stall.work.ids === undefined)) {
    const call = listDoing(work, log)
      .map(({ lastCall }) => lastCall)
      .find(isFailed);
    if (call === undefined) continue;
    const answer = call.returned !== undefined && call.lost === undefined ? call.answered?.text : undefined;
    const sighting = { ...call.sent, node: call.from, peer: call.to, call: call.id };
    return createWorkStep(work, sighting, `, the last attempt, and gets ${answer ?? "no answer"}`);
  }
  return undefined;
}

function listExits({ cluster }: RegularWork, log: SuccessLog): ViolationStep[] {
  return [...log.down.values()]
    .filter(
      ({ node, fields }) =>
        fields["code"] === 0 && log.run.stack?.extras?.includes(node) !== true && log.findCluster(node) === cluster,
    )
    .slice(-2)
    .map(({ id, time, node }) => ({ record: id, time, node, text: `${node} exits with code 0.`, label: "exits" }));
}
