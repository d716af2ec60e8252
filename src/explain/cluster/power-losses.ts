// What the end of a process has destroyed: the changes that a power loss undid, and a value that was not saved yet.
import type { AccountStep, EventMark, Moment } from "../../results/cluster-explanation.ts";
import { describeMissingStep } from "../../trace/disk-loss.ts";
import { preferProject } from "../../trace/origins.ts";
import { isProcessRecord } from "../../trace/process-ends.ts";
import type { PointRecord, StateRecord } from "../../trace/record.ts";
import { formatSeconds } from "../../text/units.ts";
import { listWords, plural, shorten } from "../../text/words.ts";
import { momentOf, type ClusterRun } from "./cluster-run.ts";
import type { ClusterCore, CodeReference } from "./core.ts";
import { fact } from "./evidence.ts";

const FILE_MAX = 32;
const FILES_NAMED = 3;
/** Folders whose files no program expects to find again. */
const SCRATCH = /^\/?(tmp|run|var\/(tmp|run|log)|dev)\/|\.(pid|lock)$/;

interface PowerLoss {
  readonly node: string;
  readonly crash: StateRecord;
  readonly sync: PointRecord | undefined;
  /** The records of its losses. Those that can have held the contested write come first. */
  readonly lost: readonly PointRecord[];
  /** True if it had the contested write, and has not synced since. */
  readonly isUnsynced: boolean;
}

export function isPowerLoss(state: StateRecord): boolean {
  return isProcessRecord(state) && state.value === "down" && state.fields["reason"] === "crash";
}

/** @returns the rest of the sentence about a needed fault, which is empty unless it has destroyed something. */
export function describeLosses(
  run: ClusterRun,
  { targets, at }: { readonly targets: readonly string[]; readonly at: Moment },
  core: ClusterCore,
): { text: string; marks: EventMark[] } {
  const losses = targets.flatMap((node) => findPowerLoss(run, { node, at }, core) ?? []);
  const [only, another] = losses;
  const unsaved = losses.some(({ lost }) => lost.length > 0) ? undefined : describeUnsaved(run, { targets, at }, core);
  if (unsaved !== undefined || only === undefined) return unsaved ?? { text: "", marks: [] };
  const text = another === undefined ? describeOne(only, targets) : describeSeveral(losses, targets);
  return { text, marks: losses.flatMap(markPowerLoss) };
}

/** For the node that took a value and later contradicts it, if it had not begun or not finished to save it. */
function describeUnsaved(
  run: ClusterRun,
  { targets, at }: { readonly targets: readonly string[]; readonly at: Moment },
  { contest }: ClusterCore,
): { text: string; marks: EventMark[] } | undefined {
  if (contest?.unsaved === undefined) return undefined;
  const { node, from } = contest.write;
  const end = run.listEnds(node).find(({ id }) => id > from.record);
  const isLoser = targets.includes(node) && contest.wrong.some((answer) => answer.node === node);
  if (!isLoser || end?.time !== at.time || !run.hasDisk(node)) return undefined;
  const hasBegun = run.writesOf(node).some(({ id }) => id > from.record && id < end.id);
  const isSyncing = run
    .diskOf(node)
    .some(({ id, cause, name }) => name === "disk.sync" && cause < end.id && id > end.id);
  if (run.hasSynced(node, { from, to: momentOf(end) }) || (hasBegun && !isSyncing)) return undefined;
  return {
    text: `; ${targets.length === 1 ? "it" : node} loses ${contest.unsaved}, which it has not ${hasBegun ? "finished saving" : "saved"}`,
    marks: [{ type: "event", node, at: momentOf(end), text: `loses ${contest.unsaved}`, isBad: true }],
  };
}

/** The lines that wrote the file whose loss a step names. */
export function referToLosses({ marks }: AccountStep, run: ClusterRun): CodeReference[] {
  const [record = -1] = marks.flatMap((mark) =>
    mark.type === "event" && mark.isBad ? (mark.evidence?.records ?? []) : [],
  );
  const loss = record < 0 ? undefined : run.trace.record(record);
  if (loss?.kind !== "point" || loss.name !== "disk.lost") return [];
  const change = findLostChange(loss, run);
  const stack = preferProject(run.trace.origins?.points.find((point) => point.record === change?.id)?.stack ?? []);
  const role = `${loss.node} ${change?.name === "disk.rename" ? "renames the file to" : "writes"} ${nameFile(loss)}`;
  const caller = stack.filter(({ file }) => file !== stack[0]?.file).slice(0, 1);
  return [
    { record, role, stack: stack.slice(0, 1) },
    { record, role: "called from here", stack: caller, isAside: true },
  ];
}

function findLostChange(loss: PointRecord, run: ClusterRun): PointRecord | undefined {
  const changes = loss.fields["what"] === "rename" ? run.renames : run.writesOf(loss.node);
  const isOwn = (change: PointRecord): boolean => change.node === loss.node && change.id < loss.id;
  // An open file is still written under the name that it had before a rename.
  const { from } = run.renames.findLast((rename) => isOwn(rename) && isSameFile(rename, loss))?.fields ?? {};
  return changes.findLast(
    (change) => isOwn(change) && (isSameFile(change, loss) || change.fields["path"] === (from ?? null)),
  );
}

function findPowerLoss(
  run: ClusterRun,
  { node, at }: { readonly node: string; readonly at: Moment },
  { holders, missers = [], interrupted, contest }: ClusterCore,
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
  if (hasRealFiles && !run.hasDisk(node)) return undefined;
  const disk = run.diskOf(node);
  const sync = disk.findLast(({ name, id }) => name === "disk.sync" && id < crash.id);
  const all = listLosses(run, crash);
  const isUnsynced = since !== undefined && (sync?.id ?? -1) < since.record;
  if (!isUnsynced && all.length === 0) return undefined;
  const asked = contest?.wrong.some((answer) => answer.node === node) === true ? contest.write.from : undefined;
  const linked = listLinkedLosses(run, crash, since ?? asked ?? interrupted?.get(node));
  const named = linked.length > 0 ? linked : all;
  const others = all.filter((loss) => named.every(({ id }) => id !== loss.id));
  return { node, crash, sync, lost: [...joinFiles(named), ...others], isUnsynced };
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
  const addSource = (loss: PointRecord): PointRecord => {
    const from = loss.fields["what"] === "rename" ? findLostChange(loss, run)?.fields["from"] : undefined;
    return from === undefined ? loss : { ...loss, fields: { ...loss.fields, from } };
  };
  return joinLosses(lost)
    .map(addSource)
    .sort((a, b) => weighLoss(b) - weighLoss(a));
}

/**
 * The losses of a power loss that the records link to the violation, the largest first. Without a contested write, those are the files
 * that the next start complains about. Otherwise they are the files that can have held the write: those without a sync since its arrival.
 * If the sync of one of these has failed, that one stands alone.
 *
 * @param since  The arrival of that write.
 */
function listLinkedLosses(run: ClusterRun, crash: StateRecord, since: Moment | undefined): PointRecord[] {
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
  if (first !== undefined && isOfName(first)) return `, which ${describeUndoing(lost, isAlone ? "" : ` on ${node}`)}`;
  if (!isUnsynced) return `; ${describeFiles(subject, lost)}`;
  const synced =
    sync === undefined
      ? `${subject} has never synced its disk`
      : `${isAlone ? "its" : `${node}'s`} last sync was at ${formatSeconds(sync.time)}, before the write arrived`;
  return `; ${synced}${first === undefined ? "" : `, and ${describeFiles("it", lost)}`}`;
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
    clauses.push(describeFiles(example.node, example.lost) + (others.length === 0 ? "" : ofOthers));
  }
  return clauses.map((clause) => `; ${clause}`).join("");
}

/** A clause about all losses of one node: `it loses 5,000 unsynced bytes of state (and 8 bytes of other files)`. */
function describeFiles(subject: string, lost: readonly PointRecord[]): string {
  const [first] = lost as [PointRecord];
  if (isOfName(first)) return `that ${describeUndoing(lost, ` on ${subject}`)}`;
  const reason = hasRareReason(first) ? `: ${describeMissingStep(first.fields) ?? ""}` : "";
  return `${subject} loses ${nameLoss(first)}${describeRest(lost)}${reason}`;
}

/** `undoes the rename of data.tmp to data.gz, since the folder was not synced`. */
function describeUndoing(lost: readonly PointRecord[], where: string): string {
  const [first] = lost as [PointRecord];
  const { what, from } = first.fields;
  const change = what === "rename" ? "rename" : what === "remove" ? "removal" : "creation";
  // Such as an option that Node.js has ignored.
  const [remarks = ""] = / \(.*\)$/.exec(describeMissingStep(first.fields) ?? "") ?? [];
  const source = typeof from === "string" ? `${shorten(from.replace(/^.*\//, ""), FILE_MAX)} to ` : "";
  return `undoes the ${change} of ${source}${nameFile(first)}${where}${describeRest(lost)}, since the folder was not synced${remarks}`;
}

function describeRest([, ...others]: readonly PointRecord[]): string {
  const bytes = countBytes(others);
  const names = others.filter(isOfName).length;
  const rest = [
    bytes > 0 && `${plural(bytes, "byte")} of other files`,
    names > 0 && plural(names, "change of a name", "changes of names"),
  ].filter((part) => part !== false);
  return rest.length === 0 ? "" : ` (and ${listWords(rest)})`;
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
