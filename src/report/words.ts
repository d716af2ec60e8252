import type { Plain } from "../data/plain.ts";
import { describeRunsWithout } from "../results/findings.ts";
import { formatSeconds } from "../text/units.ts";
import { formatCount, listWords, plural, shorten } from "../text/words.ts";
import type { MessageTone, MessageType } from "./model/model.ts";
import type { LaneFigure } from "../results/run-account.ts";

/** `checked once`, `checked 90 times in 8 runs`. */
export function describeChecks(count: number, runs?: number): string {
  const times = count === 1 ? "once" : plural(count, "time");
  return `checked ${times}${runs === undefined ? "" : ` in ${plural(runs, "run")}`}`;
}

/** A message type in words, hyphens as spaces; for the bare protocols without their prefix. */
export function messageWords(
  type: string,
  bareProtocols: readonly string[] = [],
): { readonly one: string; readonly many: string; readonly isReply: boolean } {
  const dot = type.indexOf(".");
  const protocol = dot < 0 ? "" : type.slice(0, dot);
  const name = type.slice(dot + 1).replaceAll("-", " ") || type;
  const one =
    protocol === "" || bareProtocols.includes(protocol) ? name.replace(/^(pre) /, "$1-") : `${protocol} ${name}`;
  return { one, many: pluralize(one), isReply: /(?:^|[.-])(?:reply|ack|response|answer)$/.test(type) };
}

/** `heartbeats`, `replies`. A name that is no countable noun gets one: `data messages`, `GET /orders messages`. */
export function pluralize(name: string, noun = "messages"): string {
  if (!/^[a-z -]+$/.test(name) || /(data|[sxz]|[cs]h|ed)$/.test(name)) return `${name} ${noun}`;
  return /[^aeiou]y$/.test(name) ? `${name.slice(0, -1)}ies` : `${name}s`;
}

export function messageTone(type: string): MessageTone {
  if (/vote|timeout-now|transfer|elect/.test(type)) return "decisive";
  if (/append|replicat|entries/.test(type)) return "append";
  if (/^detector\.|\.(?:ping|pong|gossip|probe)\b/.test(type)) return "background";
  return "routine";
}

/** True for the periodic messages that the timeline hides at first: heartbeats, pings and TCP acknowledgements. */
export function isHeartbeatType({ name, tone, isNamed = false }: MessageType): boolean {
  return tone === "background" || (name === "ack" && !isNamed) || /^[\w.-]*heartbeat[\w.-]*$/i.test(name);
}

/** Why a message did not arrive. @param isOnlyCut  True if only one fault of the run cuts links, which then needs no name. */
export function dropWords(reason: string, fault: string, isOnlyCut: boolean): string {
  const by = fault === "" ? "" : ` (${fault})`;
  switch (reason) {
    case "partition":
      return isOnlyCut || fault === "" ? "dropped by a partition" : `dropped by ${fault}`;
    case "loss":
      return `dropped by packet loss${by}`;
    case "crashed":
      return "dropped, receiver down";
    case "stale-connection":
      return "dropped, stale connection";
    case "queue-full":
      return `dropped, queue full${by}`;
    case "undelivered":
      return "not delivered";
    case "unknown-node":
      return "dropped, unknown node";
    default:
      return `dropped, ${reason}${by}`;
  }
}

/** An operation on its bar: `x=26`, `x` for a read, the operation's name when it has no key. */
export function operationWords(name: string, key: string, value: Plain): string {
  const inner =
    value !== null && typeof value === "object" && "value" in value
      ? (value as { readonly value: Plain }).value
      : value;
  const subject = key === "" ? name : name === "write" ? key : `${name} ${key}`;
  if (inner === null) return subject;
  return shorten(`${subject}=${typeof inner === "string" ? inner : JSON.stringify(inner)}`, 24);
}

/** Stands in place of a node's name for an event of the simulator, such as a fault. */
export const THE_WORLD = "simulator";
/** The same in a live run. */
export const THE_LIVE_WORLD = "Faultline";

/** Where a record is: its node, or sender and receiver of a message. */
export function whoWords(record: { readonly kind: string; readonly node: string; readonly other: string }): string {
  const { kind, node, other } = record;
  if (node === "") return THE_WORLD;
  if (other === "") return node;
  return kind === "sent" ? `${node} → ${other}` : `${other} → ${node}`;
}

/** Milliseconds with an explicit sign, `0` for none. */
export function signedMillis(micros: number): string {
  const millis = Math.round(micros / 1_000);
  return millis === 0 ? "0" : `${millis < 0 ? "−" : "+"}${Math.abs(millis)}`;
}

/** Letter of a group by its number from 0: A, B … Z, then AA, AB … */
export function groupLetter(group: number): string {
  const letter = String.fromCharCode(65 + (group % 26));
  return group < 26 ? letter : groupLetter(Math.floor(group / 26) - 1) + letter;
}

/** One sentence for the faults that were left out of equally many runs. */
function describeTrials(trials: NonNullable<LaneFigure["trials"]>): string[] {
  return [...Map.groupBy(trials, ({ runs, isNeeded }) => `${runs} ${isNeeded}`).values()].map((faults) => {
    const [{ runs, isNeeded }] = faults as [(typeof trials)[number]];
    const times = listWords([...new Set(faults.map(({ time }) => formatSeconds(time)))]);
    const subject = faults.length === 1 ? `The fault at ${times}` : `Each of the faults at ${times}`;
    return `${subject} ${isNeeded ? "is" : "may be"} needed: ${describeRunsWithout(runs, isNeeded)}.`;
  });
}

/** A remark under the steps of a cluster's failure: which faults it needs, and what the picture has no room for. */
export function describeOmitted({
  omitted: { nodes, faults, unneeded = 0 },
  steps,
  context = [],
  trials = [],
  failsWithoutFaults,
}: LaneFigure): string | undefined {
  const hasFault = steps.some(({ marks }) => marks.some(({ type }) => type === "fault"));
  const parts = [faults > 0 && plural(faults, "more fault"), nodes > 0 && plural(nodes, "more node")];
  const named = parts.filter((part) => part !== false);
  const remarks = [
    !hasFault && context.length === 0 && "No fault is involved.",
    !hasFault && context.length > 0 && "No fault is shown to be a cause.",
    failsWithoutFaults === true && "A run without any fault fails too.",
    failsWithoutFaults === false && "A run without any fault has no such failure, so each of several may be enough.",
    ...describeTrials(trials),
    hasFault && unneeded > 0 && `${plural(unneeded, "other fault")} ${unneeded === 1 ? "is" : "are"} not needed.`,
    named.length > 0 && `The timeline has ${named.join(" and ")}.`,
  ];
  return remarks.filter((remark) => remark !== false).join(" ") || undefined;
}

/** `100 ok, 100 failed, of which 100 may have taken effect`. An error such as 503 does not say whether the server has done the work. */
export function describeOutcomes({ ok, fail, info }: Readonly<Record<"ok" | "fail" | "info", number>>): string {
  const counts = `${formatCount(ok)} ok, ${formatCount(fail + info)} failed`;
  return info === 0 ? counts : `${counts}, of which ${formatCount(info)} may have taken effect`;
}

/** `peer.mjs:38`, where there is no room for the folders. */
export function formatPlace({ file, line }: { readonly file: string; readonly line: number }): string {
  return `${file.replace(/.*\//, "")}:${line}`;
}
