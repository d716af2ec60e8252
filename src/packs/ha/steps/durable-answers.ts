import { intOf } from "../../../lab/checkers/views/fields.ts";
import { reportStep } from "../../../lab/checkers/wrong-step.ts";
import type { TraceListener } from "../../../trace/listeners.ts";
import type { TraceRecord } from "../../../trace/record.ts";
import { type RecordPlace, rowReader } from "../../../trace/rows.ts";
import type { ClusterContext } from "../rule.ts";
import { REPLY_SENT, SYNC } from "../views/layouts.ts";
import { LOGS } from "../views/views.ts";

/** A member acknowledges only entries that are on its disk, and asks for votes only when its own vote is. */
export class DurableAnswers implements TraceListener {
  readonly triggers = [
    ...REPLY_SENT.triggers,
    ...SYNC.triggers,
    "sent:raft.install-reply",
    "sent:raft.vote",
    "state:role",
  ];
  readonly rowReaders = [
    rowReader(REPLY_SENT, (head, { matchIndex }) => this.#onAcknowledged(head, head.member, matchIndex)),
    rowReader(SYNC, ({ member }, { path }) => {
      if (path.startsWith("raft/")) this.#hasUnsyncedVote[member] = 0;
    }),
  ];
  readonly #context: ClusterContext;
  readonly #logs;
  readonly #hasUnsyncedVote: Uint8Array;

  constructor(context: ClusterContext) {
    this.#context = context;
    this.#logs = context.views.of(LOGS);
    this.#hasUnsyncedVote = new Uint8Array(context.cluster.size);
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    if (member < 0) return;
    if (record.kind === "state") this.#hasUnsyncedVote[member] = record.value === "candidate" ? 1 : 0;
    if (record.kind !== "sent") return;
    const { message } = record;
    if (message.type === "raft.install-reply") this.#onAcknowledged(record, member, intOf(message["matchIndex"]));
    else if (this.#hasUnsyncedVote[member] === 1)
      reportStep(this.#context, record, {
        did: `asked for votes in term ${intOf(message["term"])}`,
        although: "its own vote was not on its disk",
        expected: "a sync before the request",
      });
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
