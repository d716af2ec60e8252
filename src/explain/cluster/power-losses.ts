// The words for a power loss: the last sync of each node, and those losses of its disk that the records link to the violation.
import type { EventMark, Moment } from "../../results/cluster-explanation.ts";
import { describeMissingStep } from "../../trace/disk-loss.ts";
import { isProcessRecord } from "../../trace/process-ends.ts";
import type { PointRecord, StateRecord } from "../../trace/record.ts";
import { formatSeconds } from "../../text/units.ts";
import { formatCount, listWords, plural, shorten } from "../../text/words.ts";
import { momentOf, type ClusterRun } from "./cluster-run.ts";
import { fact } from "./evidence.ts";

const FILE_MAX = 32;
const FILES_NAMED = 3;
/** Folders whose files no program expects to find again. */
const SCRATCH = /^\/?(tmp|run|var\/(tmp|run|log)|dev)\/|\.(pid|lock)$/;

interface Suspects {
  /** The nodes that had the contested write, each since a moment. */
  readonly holders: ReadonlyMap<string, Moment>;
  /** The nodes that are known not to have had it. */
  readonly missers?: readonly string[] | undefined;
  /** The nodes that were stopped in the middle of a task, each with the start of that task. */
  readonly interrupted?: ReadonlyMap<string, Moment> | undefined;
  /** The arrival of the contested write, and the nodes whose answers contradict it. */
  readonly contest?:
    | { readonly write: { readonly from: Moment }; readonly wrong: readonly { readonly node: string }[] }
    | undefined;
  /** True if the failure needs this fault. Its losses are then part of its step, although no record links them. */
  readonly areLossesNeeded?: boolean;
}

interface PowerLoss {
  readonly node: string;
  readonly crash: StateRecord;
  readonly sync: PointRecord | undefined;
  /** The records of its losses, with a linked one first. Empty if none is linked to the violation. */
  readonly lost: readonly PointRecord[];
  /** Its losses, if none of them is linked. */
  readonly unlinked: readonly PointRecord[];
  /** True if it had the contested write, and has not synced since. */
  readonly isUnsynced: boolean;
}

function isEnd(state: StateRecord): boolean {
  return isProcessRecord(state) && state.value === "down";
}

export function isPowerLoss(state: StateRecord): boolean {
  return isEnd(state) && state.fields["reason"] === "crash";
}

/**
 * @returns the rest of the sentence about a fault, which is empty unless it took the power from a node that matters. `context` has a
 * sentence for the losses that nothing links to the violation.
 */
export function describePowerLosses(
  run: ClusterRun,
  { targets, at }: { readonly targets: readonly string[]; readonly at: Moment },
  suspects: Suspects,
): { text: string; marks: EventMark[]; context: string[] } {
  const losses = targets.flatMap((node) => findPowerLoss(run, { node, at }, suspects) ?? []);
  const marks = losses.flatMap(markPowerLoss);
  const context = losses.flatMap(({ node, unlinked }) =>
    unlinked.length === 0 ? [] : `${describeLosses(node, unlinked)}.`,
  );
  const [only, another] = losses.filter(
    ({ lost, unlinked, isUnsynced }) => lost.length > 0 || unlinked.length === 0 || isUnsynced,
  );
  if (only === undefined) return { text: "", marks: [], context };
  return {
    text: another === undefined ? describeOne(only, targets) : describeSeveral(losses, targets),
    marks,
    context,
  };
}

function findPowerLoss(
  run: ClusterRun,
  { node, at }: { readonly node: string; readonly at: Moment },
  { holders, missers = [], interrupted, contest, areLossesNeeded = false }: Suspects,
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
  const all = listLosses(run, crash);
  const isUnsynced = since !== undefined && (sync?.id ?? -1) < since.record;
  // Beside a contested write, a node that is not known to have lost anything is no part of the failure.
  if (holders.size > 0 && !isUnsynced && all.length === 0) return undefined;
  const asked = contest?.wrong.some((answer) => answer.node === node) === true ? contest.write.from : undefined;
  const linked = listLinkedLosses(run, crash, since ?? asked ?? interrupted?.get(node));
  const named = linked.length > 0 || !areLossesNeeded ? linked : all;
  if (named.length === 0) return { node, crash, sync, lost: [], unlinked: all, isUnsynced };
  const others = all.filter((loss) => named.every(({ id }) => id !== loss.id));
  return { node, crash, sync, lost: [...joinFiles(named), ...others], unlinked: [], isUnsynced };
}

/** One record for the bytes of several files, since nothing shows which of them mattered. A failed sync keeps its own words. */
function joinFiles(losses: readonly PointRecord[]): readonly PointRecord[] {
  const [first, second] = losses;
  if (first === undefined || second === undefined || losses.some(hasRareReason)) return losses;
  const names = [...Map.groupBy(losses, nameFile)].map(([name, { length }]) =>
    length === 1 ? name : name.startsWith("a ") ? `${length} ${name.slice(2)}s` : `${length} files named ${name}`,
  );
  const files = names.length > FILES_NAMED ? plural(losses.length, "file") : listWords(names);
  return [{ ...first, fields: { ...first.fields, bytes: countBytes(losses), files } }];
}

function listLosses(run: ClusterRun, crash: StateRecord): PointRecord[] {
  const lost = run.diskOf(crash.node).filter(({ name, time }) => name === "disk.lost" && time === crash.time);
  return joinLosses(lost).sort((a, b) => weighLoss(b) - weighLoss(a));
}

/**
 * The losses of a power loss that the records link to the violation, the largest first. Without a contested write, those are the files
 * that the next start complains about. Otherwise they are the files that can have held the write: those without a sync since its arrival.
 * If the sync of one of these has failed, that one stands alone.
 *
 * @param since  The arrival of that write.
 */
export function listLinkedLosses(run: ClusterRun, crash: StateRecord, since: Moment | undefined): PointRecord[] {
  const { node } = crash;
  const nextEnd = run.listEnds(node).find(({ id }) => id > crash.id);
  const isBlamed = run.createBlameTest(node, { from: crash.id, to: nextEnd?.id ?? Infinity });
  const losses = listLosses(run, crash);
  if (since === undefined) return losses.filter((loss) => isBlamed(readPath(loss)));
  const syncs = run.diskOf(node).filter(({ name, id }) => name === "disk.sync" && id > since.record && id < crash.id);
  // A sync saves neither the name of a file, nor the pages that an earlier sync has given up.
  const possible = losses.filter(
    (loss) => !SCRATCH.test(readPath(loss)) && (hasRareReason(loss) || !syncs.some((sync) => isSameFile(sync, loss))),
  );
  const errors = run.diskErrors.filter((error) => error.node === node && error.id < crash.id);
  const ofFailedSyncs = possible.filter(
    (loss) => hasRareReason(loss) && errors.some((error) => isSameFile(error, loss)),
  );
  if (ofFailedSyncs.length > 0) return ofFailedSyncs;
  const ofBytes = possible.filter((loss) => !isOfName(loss));
  return ofBytes.length > 0 ? ofBytes : possible;
}

/** A rename that is undone takes a whole file with it. */
function weighLoss(loss: PointRecord): number {
  return loss.fields["what"] === "rename" ? Number.MAX_SAFE_INTEGER : countBytes([loss]);
}

/** One record for the bytes of each file, which may have lost several ranges. */
function joinLosses(lost: readonly PointRecord[]): PointRecord[] {
  const groups = Map.groupBy(lost, (loss) => (loss.fields["what"] === "bytes" ? readPath(loss) : loss));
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
  const file = loss.fields["files"]?.toString() ?? nameFile(loss);
  if (what === "bytes") return `${plural(countBytes([loss]), "unsynced byte")} of ${file}`;
  if (what === "wipe" || what === "create") return `the file ${file}`;
  return `the ${what === "remove" ? "removal" : String(what)} of ${file}`;
}

function labelLoss(loss: PointRecord): string {
  return "files" in loss.fields ? plural(countBytes([loss]), "byte") : nameLoss(loss).replace("unsynced ", "");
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
