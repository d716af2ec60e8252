import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { reportStep } from "../../../../lab/checkers/wrong-step.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { PointRecord, TraceRecord } from "../../../../trace/record.ts";
import { type RecordPlace, rowReader } from "../../../../trace/rows.ts";
import type { ClusterContext } from "../../group/rule.ts";
import { SYNC } from "../../group/views/layouts.ts";

/** Files of one life of a member. */
interface Files {
  /** Written as a whole, and not synced since. */
  readonly unsynced: Set<string>;
  /** Created or renamed, in a folder that was not synced since. */
  readonly unnamed: Set<string>;
}

/**
 * A missing sync loses data only if the power fails in the next milliseconds. This judges the order itself, in the folders of one component. A
 * file is synced before it takes the place of another, and its name is on the disk before anything rests on it.
 */
export class DurableNames implements TraceListener {
  readonly triggers = [
    ...SYNC.triggers,
    "point:disk.write",
    "point:disk.rename",
    "point:disk.sync-dir",
    "point:lost-found",
    "state:process",
  ];
  readonly rowReaders = [rowReader(SYNC, (head, { path }) => this.#onSync(head, head.member, path))];
  readonly #context: ClusterContext;
  readonly #folders: readonly string[];
  readonly #files: Files[];

  constructor(context: ClusterContext, folders: readonly string[]) {
    this.#context = context;
    this.#folders = folders;
    this.#files = context.cluster.ids.map(newFiles);
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    const files = this.#files[member];
    if (files === undefined) return;
    if (record.kind === "point") this.#onPoint(files, record);
    else if (record.kind === "state" && record.value === "down") this.#files[member] = newFiles();
  }

  #onPoint(files: Files, record: PointRecord): void {
    const path = textOf(record.fields["path"]);
    if (record.name === "disk.rename") this.#onRename(files, record);
    else if (record.name === "disk.sync-dir") {
      for (const name of files.unnamed) if (folderOf(name) === path) files.unnamed.delete(name);
    } else if (record.name === "lost-found") this.#requireName(files, record, path);
    else if (this.#folders.includes(folderOf(path)) && intOf(record.fields["bytes"]) > 0) {
      files.unsynced.add(path);
      // A file of Node.js records its first content, and not its creation, which may have been synced long before.
      const isNew = path.endsWith(".new") || this.#context.run.stack?.files?.includes(record.node) !== true;
      if (isNew) files.unnamed.add(path);
    }
  }

  #onRename({ unsynced, unnamed }: Files, record: PointRecord): void {
    const from = textOf(record.fields["from"]);
    const to = textOf(record.fields["to"]);
    if (unnamed.delete(from)) unnamed.add(to);
    if (!unsynced.delete(from)) return;
    reportStep(this.#context, record, {
      did: `renamed ${from} to ${to}`,
      although: "its content was not on the disk",
      expected: "a sync of the file first",
    });
  }

  /** The first sync of a new file may come before that of its name. A further one belongs to appended data. */
  #onSync(place: RecordPlace, member: number, path: string): void {
    const files = this.#files[member] as Files;
    if (!files.unsynced.delete(path)) this.#requireName(files, place, path);
  }

  #requireName({ unnamed }: Files, place: RecordPlace, path: string): void {
    if (!unnamed.has(path)) return;
    reportStep(this.#context, place, {
      did: `relied on ${path}`,
      although: "its name was not on the disk",
      expected: "a sync of the folder first",
    });
  }
}

function folderOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf("/")));
}

function newFiles(): Files {
  return { unsynced: new Set(), unnamed: new Set() };
}
