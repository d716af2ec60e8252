import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { reportStep } from "../../../../lab/checkers/wrong-step.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { PointRecord, SentRecord, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { type RecordPlace, type RowHead, rowReader } from "../../../../trace/rows.ts";
import type { ClusterContext } from "../../group/rule.ts";
import { REPLY_SENT, type SentReply, SYNC } from "../../group/views/layouts.ts";
import { LOGS } from "../../group/views/views.ts";

interface Disk {
  /** Term of the member's last role in this life. */
  term: number | undefined;
  unsyncedTerm: number | undefined;
  /** True if this life has read entries, which a killed process may have left in the page cache. */
  hasRecovered: boolean;
  isWiped: boolean;
  /** True once a life has begun on a disk that lacks the member's first promises. */
  isReplaced: boolean;
}

/**
 * A member acknowledges only entries that are on its disk, and answers or asks for votes only in a term that is. With an empty disk it answers
 * under a new name, because it has lost its promises.
 */
export class DurableAnswers implements TraceListener {
  readonly triggers = [
    ...REPLY_SENT.triggers,
    ...SYNC.triggers,
    "sent:raft.install-reply",
    "sent:raft.vote",
    "point:raft.recover",
    "point:disk.lost",
    "state:role",
    "state:process",
  ];
  readonly rowReaders = [
    rowReader(REPLY_SENT, (head, row) => this.#onReply(head, row)),
    rowReader(SYNC, ({ member }, { path }) => {
      if (path.startsWith("raft/")) (this.#disks[member] as Disk).unsyncedTerm = undefined;
    }),
  ];
  readonly #context: ClusterContext;
  readonly #logs;
  readonly #disks: readonly Disk[];

  constructor(context: ClusterContext) {
    this.#context = context;
    this.#logs = context.views.of(LOGS);
    this.#disks = context.cluster.ids.map(() => ({
      term: undefined,
      unsyncedTerm: undefined,
      hasRecovered: false,
      isWiped: false,
      isReplaced: false,
    }));
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    const disk = this.#disks[member];
    if (disk === undefined) return;
    if (record.kind === "state") onState(disk, record);
    else if (record.kind === "point") onPoint(disk, record);
    else if (record.kind === "sent") this.#onSent(member, disk, record);
  }

  #onSent(member: number, { unsyncedTerm }: Disk, record: SentRecord): void {
    const { message } = record;
    if (message.type === "raft.install-reply") this.#onAcknowledged(record, member, intOf(message["matchIndex"]));
    else if (unsyncedTerm === intOf(message["term"]))
      reportStep(this.#context, record, {
        did: `asked for votes in term ${unsyncedTerm}`,
        although: "its own vote was not on its disk",
        expected: "a sync before the request",
      });
  }

  #onReply(head: RowHead, { term, matchIndex, disk }: SentReply): void {
    const { unsyncedTerm, isReplaced } = this.#disks[head.member] as Disk;
    if (term === unsyncedTerm)
      reportStep(this.#context, head, {
        did: `answered ${head.peer} in term ${term}`,
        although: "it had not synced that term",
        expected: "an answer after the sync",
      });
    else if (isReplaced && disk === "")
      reportStep(this.#context, head, {
        did: `answered ${head.peer} as a founder`,
        although: "its first disk was wiped",
        expected: "an answer with the name of its new disk",
      });
    else this.#onAcknowledged(head, head.member, matchIndex);
  }

  #onAcknowledged(place: RecordPlace, member: number, matchIndex: number): void {
    const length = this.#logs.length(member);
    if (matchIndex <= length) return;
    reportStep(this.#context, place, {
      did: `acknowledged entry ${matchIndex}`,
      although: `its disk had only ${length} entries`,
      expected: "an answer after the sync",
    });
  }
}

function onState(disk: Disk, { key, value, fields }: StateRecord): void {
  if (key === "role") {
    const term = intOf(fields["term"]);
    if (disk.term === undefined ? disk.hasRecovered : term > disk.term) disk.unsyncedTerm = term;
    disk.term = term;
  } else if (value === "down") {
    disk.term = undefined;
    disk.unsyncedTerm = undefined;
  }
}

function onPoint(disk: Disk, { name, fields }: PointRecord): void {
  if (name === "raft.recover") {
    disk.hasRecovered = intOf(fields["index"]) > 0;
    disk.isReplaced = disk.isWiped;
  } else if (fields["what"] === "wipe" && textOf(fields["path"]) === "raft/log") disk.isWiped = true;
}
