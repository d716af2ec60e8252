// The words for a power loss: the last sync of each node, and the data that its disk lost.
import type { EventMark, Moment } from "../../trace/cluster-explanation.ts";
import { describeMissingStep } from "../../trace/disk-loss.ts";
import { groupBy } from "../../trace/maps.ts";
import { isProcessRecord } from "../../trace/process-ends.ts";
import type { PointRecord, StateRecord } from "../../trace/record.ts";
import { formatSeconds } from "../../trace/units.ts";
import { formatCount, listWords, plural, shorten } from "../../trace/words.ts";
import { momentOf, type ClusterRun } from "./cluster-run.ts";
import { fact } from "./evidence.ts";

const FILE_MAX = 32;
/** The time after its arrival in which a node stores a write, µs. */
const STORING = 100_000;
/** Folders whose files no program expects to find again. */
const SCRATCH = /^\/?(tmp|run|var\/(tmp|run|log)|dev)\/|\.(pid|lock)$/;
const COMPLAINT = /error|exception|fatal|panic|fail|corrupt|empty|missing|invalid|not? .*found/i;

interface Suspects {
  /** The nodes that had the contested write, each since a moment. */
  readonly holders: ReadonlyMap<string, Moment>;
  /** The nodes that are known not to have had it. */
  readonly missers?: readonly string[] | undefined;
}

interface PowerLoss {
  readonly node: string;
  readonly crash: StateRecord;
  readonly sync: PointRecord | undefined;
  /** The records of its losses, the most relevant first. */
  readonly lost: readonly PointRecord[];
  /** True if it had the contested write, and has not synced since. */
  readonly isUnsynced: boolean;
}

function isEnd(state: StateRecord): boolean {
  return isProcessRecord(state) && state.value === "down";
}

export function isPowerLoss(state: StateRecord): boolean {
  return isEnd(state) && state.fields["reason"] === "crash";
}

/** @returns the rest of the sentence about a fault, which is empty unless it took the power from a node that matters. */
export function describePowerLosses(
  run: ClusterRun,
  { targets, at }: { readonly targets: readonly string[]; readonly at: Moment },
  suspects: Suspects,
): { text: string; marks: EventMark[] } {
  const losses = targets.flatMap((node) => findPowerLoss(run, { node, at }, suspects) ?? []);
  const marks = losses.flatMap(markPowerLoss);
  const [only, another] = losses;
  if (only === undefined) return { text: "", marks };
  return { text: another === undefined ? describeOne(only, targets) : describeSeveral(losses, targets), marks };
}

function findPowerLoss(
  run: ClusterRun,
  { node, at }: { readonly node: string; readonly at: Moment },
  { holders, missers = [] }: Suspects,
): PowerLoss | undefined {
  const crash = run
    .statesOf(node)
    .findLast((state) => isPowerLoss(state) && state.time === at.time && state.id > at.record);
  const since = holders.get(node);
  // A node that never had the contested write has lost nothing of it.
  if (crash === undefined || missers.includes(node) || (since?.record ?? -1) > crash.id) return undefined;
  // A real server that has its own pack may keep its files apart from the simulated disk, so that no sync is recorded.
  // The same goes for any node of a live run.
  const hasRealFiles = !run.isOwnCode(node) || run.result.live !== undefined;
  if (hasRealFiles && run.diskOf(node).length === 0 && run.writesOf(node).length === 0) return undefined;
  const disk = run.diskOf(node);
  const sync = disk.findLast(({ name, id }) => name === "disk.sync" && id < crash.id);
  const lost = disk.filter(({ name, time }) => name === "disk.lost" && time === crash.time);
  const isUnsynced = since !== undefined && (sync?.id ?? -1) < since.record;
  // Beside a contested write, a node that is not known to have lost anything is no part of the failure.
  if (holders.size > 0 && !isUnsynced && lost.length === 0) return undefined;
  return { node, crash, sync, lost: rankLosses(lost, run, { crash, since }), isUnsynced };
}

/**
 * First comes a file whose next sync a kill prevented, and then the file that the next start complains about. The one that received the
 * contested write follows, and then one that the next start uses. Of the rest, the largest loss outside of temporary folders.
 */
function rankLosses(
  lost: readonly PointRecord[],
  run: ClusterRun,
  { crash, since }: { readonly crash: StateRecord; readonly since: Moment | undefined },
): PointRecord[] {
  const { node } = crash;
  const nextEnd = run.statesOf(node).find((state) => isEnd(state) && state.id > crash.id);
  const isOfNextStart = ({ id }: PointRecord): boolean => id > crash.id && id < (nextEnd?.id ?? Infinity);
  const printed = run
    .printedBy(node)
    .filter(isOfNextStart)
    .map(({ fields }) => String(fields["text"]));
  const listWordsOf = (lines: readonly string[]): Set<string> => new Set(lines.join(" ").split(/[^\w.-]+|\.(?!\w)/));
  const mentioned = listWordsOf(printed);
  const blamed = listWordsOf(printed.filter((line) => COMPLAINT.test(line)));
  const writes = run.writesOf(node);
  const used = new Set([...writes, ...run.diskOf(node)].filter(isOfNextStart).map(readPath));
  const holdsWrite = ({ id, time }: PointRecord): boolean =>
    since !== undefined && id > since.record && id < crash.id && time <= since.time + STORING;
  const holding = new Set(writes.filter(holdsWrite).map(readPath));
  const wasLeftUnsynced = (loss: PointRecord): boolean => {
    const isItsSync = (one: PointRecord): boolean =>
      one.name === "disk.sync" && one.id < crash.id && readPath(one) === readPath(loss);
    const sync = run.diskOf(node).findLast(isItsSync);
    const end = sync && run.statesOf(node).find((state) => isEnd(state) && state.id > sync.id);
    return end !== undefined && !isPowerLoss(end);
  };
  const rate = (loss: PointRecord): number => {
    const path = readPath(loss);
    const name = path.replace(/^.*\//, "");
    const isScratch = SCRATCH.test(path);
    const isNamed = /[a-z]/i.test(name) && (blamed.has(name) || blamed.has(name.replace(/[-.][\da-f]+$/, "")));
    const isUsed = used.has(path) || mentioned.has(name);
    const signs = [wasLeftUnsynced(loss) && !isScratch, isNamed, holding.has(path) && !isScratch, !isScratch, isUsed];
    return signs.reduce((rating, sign) => 2 * rating + Number(sign), 0);
  };
  const rated = joinLosses(lost).map((loss) => ({ loss, rating: rate(loss) }));
  return rated.sort((a, b) => b.rating - a.rating || weighLoss(b.loss) - weighLoss(a.loss)).map(({ loss }) => loss);
}

/** A rename that is undone takes a whole file with it. */
function weighLoss(loss: PointRecord): number {
  return loss.fields["what"] === "rename" ? Number.MAX_SAFE_INTEGER : countBytes([loss]);
}

/** One record for the bytes of each file, which may have lost several ranges. */
function joinLosses(lost: readonly PointRecord[]): PointRecord[] {
  const groups = groupBy(lost, (loss) => (loss.fields["what"] === "bytes" ? readPath(loss) : loss));
  return [...groups.values()].map((same) => {
    const first = (same.find(hasRareReason) ?? same[0]) as PointRecord;
    return { ...first, fields: { ...first.fields, bytes: countBytes(same) } };
  });
}

function markPowerLoss({ node, crash, sync, lost, isUnsynced }: PowerLoss): EventMark[] {
  const marks: EventMark[] = [];
  if (sync !== undefined) marks.push({ type: "event", node, at: momentOf(sync), text: "last sync", looksBack: true });
  const [first] = lost;
  if (first === undefined && !isUnsynced) return marks;
  const text = first === undefined ? "no sync since the write" : `loses ${labelLoss(first)}`;
  return [
    ...marks,
    { type: "event", node, at: momentOf(crash), text, isBad: true, evidence: fact(lost.map(momentOf)) },
  ];
}

function describeOne({ node, sync, lost, isUnsynced }: PowerLoss, targets: readonly string[]): string {
  const isAlone = targets.length === 1;
  const subject = isAlone ? "it" : node;
  const [first] = lost;
  // The time of a file's last sync says nothing about a name.
  if (first !== undefined && isOfName(first)) return `; ${describeLosses(node, lost)}`;
  const isOfOther = first !== undefined && sync !== undefined && !isUnsynced && !isSameFile(sync, first);
  const before = isUnsynced ? ", before the write arrived" : "";
  const synced =
    sync === undefined
      ? `${subject} has never synced its disk`
      : `${isAlone ? "its" : `${node}'s`} last sync${isOfOther ? ", of another file," : ""} was at ${formatSeconds(sync.time)}${before}`;
  return `; ${synced}${first === undefined ? "" : `, and ${describeLosses("it", lost)}`}`;
}

function describeSeveral(losses: readonly PowerLoss[], targets: readonly string[]): string {
  const unsynced = losses.filter(({ isUnsynced }) => isUnsynced).map(({ node }) => node);
  const clauses: string[] = [];
  if (unsynced.length === targets.length) clauses.push("none of them has synced since the write arrived");
  else if (unsynced.length > 0)
    clauses.push(`${listWords(unsynced)} ${unsynced.length > 1 ? "have" : "has"} not synced since the write arrived`);
  const losing = losses.filter(({ lost }) => lost.length > 0);
  // One node's loss is spelled out: that of a node which had the write, if there is one.
  const example = losing.find(({ isUnsynced }) => isUnsynced) ?? losing[0];
  if (example !== undefined) {
    const others = losing.filter((loss) => loss !== example);
    const bytes = countBytes(others.flatMap(({ lost }) => lost));
    const amount = bytes === 0 ? "unsynced changes too" : `another ${plural(bytes, "byte")}`;
    const ofOthers = `, and ${listWords(others.map(({ node }) => node))} ${others.length > 1 ? "lose" : "loses"} ${amount}`;
    clauses.push(describeLosses(example.node, example.lost) + (others.length === 0 ? "" : ofOthers));
  }
  return clauses.map((clause) => `; ${clause}`).join("");
}

/** A clause about all losses of one node: `it loses 5,000 unsynced bytes of state (and 8 more bytes)`. */
function describeLosses(subject: string, lost: readonly PointRecord[]): string {
  const [first, ...others] = lost as [PointRecord, ...PointRecord[]];
  const bytes = countBytes(others);
  const names = others.filter(isOfName).length;
  const rest = listWords([
    ...(bytes > 0 ? [`${plural(bytes, "byte")}${isOfName(first) ? "" : " of other files"}`] : []),
    ...(names > 0
      ? [
          `${formatCount(names)} ${isOfName(first) ? "more " : ""}${names > 1 ? "changes of names" : "change of a name"}`,
        ]
      : []),
  ]);
  const step = describeMissingStep(first.fields) ?? "";
  if (isOfName(first)) return `${step}, so ${subject} loses that change${rest === "" ? "" : `, with ${rest}`}`;
  const reason = hasRareReason(first) ? `: ${step}` : "";
  return `${subject} loses ${nameLoss(first)}${rest === "" ? "" : ` (and ${rest})`}${reason}`;
}

/** "Unsynced" already names the usual missing step. */
function hasRareReason({ fields }: PointRecord): boolean {
  return describeMissingStep(fields)?.endsWith("was written, but not synced") === false;
}

/** The records of one disk may name a file from different folders. */
function isSameFile(one: PointRecord, other: PointRecord): boolean {
  return readPath(one).replace(/^.*\//, "") === readPath(other).replace(/^.*\//, "");
}

function isOfName({ fields: { what } }: PointRecord): boolean {
  return what !== "bytes" && what !== "wipe";
}

/** `34 unsynced bytes of log`, `the rename of state.json`. */
function nameLoss(loss: PointRecord): string {
  const { what } = loss.fields;
  const file = nameFile(loss);
  if (what === "bytes") return `${plural(countBytes([loss]), "unsynced byte")} of ${file}`;
  if (what === "wipe" || what === "create") return `the file ${file}`;
  return `the ${what === "remove" ? "removal" : String(what)} of ${file}`;
}

function labelLoss(loss: PointRecord): string {
  return nameLoss(loss).replace("unsynced ", "");
}

function nameFile(loss: PointRecord): string {
  const name = readPath(loss).replace(/^.*\//, "");
  const ending = /\.\w{1,8}$/.exec(name)?.[0];
  if (name.length > FILE_MAX && ending !== undefined && loss.fields["what"] === "bytes") return `a ${ending} file`;
  // A bare number would read as an amount.
  return shorten(/[a-z]/i.test(name) ? name : readPath(loss).split("/").slice(-2).join("/"), FILE_MAX);
}

function readPath({ fields: { path, to } }: PointRecord): string {
  return String(path ?? to);
}

function countBytes(losses: readonly PointRecord[]): number {
  return losses.reduce((sum, { fields }) => sum + (Number(fields["bytes"]) || 0), 0);
}
