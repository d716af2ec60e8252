import type { Micros, PointRecord, RecordId, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { formatToken } from "../../../../text/tokens.ts";
import { formatDuration } from "../../../../text/units.ts";
import { list } from "../../../../sim/faults/words.ts";
import type { Chapter, Narrator } from "../../../../lab/pack/pack.ts";
import { StoryLog, type StoryFault, type Line } from "../../../../lab/pack/story-log.ts";
import { BREAKER } from "../../circuit-breaker/story.ts";
import { BreakerTale } from "./breakers.ts";
import { ReceiptCounts, summarize } from "./summary.ts";

/** Manual syncs that are requested within this time share one line. */
const TOGETHER: Micros = 100_000;

/** Manual syncs asked for together. */
interface Together {
  readonly line: Line;
  readonly nodes: string[];
  skipped: number;
  /** Result of the only one. */
  result: string;
}

/**
 * Narrates receipts from the records of OFD, buffers and adapters: sync requests, senders and their tokens, lost locks,
 * rejections, and breaker changes. A run without receipts gets no lines.
 */
export class ReceiptStory implements Narrator {
  readonly #hasOneBuffer: boolean;
  readonly #involved: readonly string[];
  readonly triggers = [
    "point:receipt.create",
    "point:ofd.attempt",
    "point:ofd.accept",
    "point:ofd.recover",
    "point:ofd.replay",
    "point:ofd.refuse",
    "point:sync.trigger",
    "point:sync.done",
    "point:sync.dead",
    "point:lock.unavailable",
    "point:breaker.config",
    "point:hlc",
    "state:lock>*",
    "state:breaker>ofd",
  ];
  /** A chapter of its own; the summary counts what it leaves out. */
  readonly #log = new StoryLog({ linesMax: 40, alikeMax: 4 });
  readonly #breakers = new BreakerTale();
  readonly #counts = new ReceiptCounts();
  /** Manual syncs last asked for, by adapter. */
  readonly #asked = new Map<string, Together>();
  readonly #unreachable = new Set<string>();
  /** Till of each receipt that was made. */
  readonly #tills = new Map<string, string>();
  #together: Together | undefined;
  #sender = "";
  /** Adapters take turns all the time. After its first, an adapter's turn gets a line only if something has happened since. */
  #isNews = false;
  readonly #senders = new Set<string>();
  #lastAccept: { readonly time: Micros; readonly id: RecordId } = { time: 0, id: -1 };
  #lastGivenUp = this.#lastAccept;

  /**
   * @param options.hasOneBuffer  Whether each adapter sends what all of them hold; else its own receipts alone.
   * @param options.involved      The adapters and their servers.
   */
  constructor(options: { readonly hasOneBuffer: boolean; readonly involved?: readonly string[] }) {
    this.#involved = options.involved ?? [];
    this.#hasOneBuffer = options.hasOneBuffer;
  }

  begins({ fault }: StoryFault): string {
    const hit = fault.groups.flat();
    this.#isNews ||= hit.length === 0 || hit.some((id) => this.#involved.includes(id));
    return "";
  }

  on(record: TraceRecord): void {
    if (record.kind === "state") this.#state(record);
    else if (record.kind === "point") this.#point(record);
  }

  #state(record: StateRecord): void {
    const text = record.key.startsWith("lock>") ? this.#lock(record) : this.#breakers.changed(record);
    if (text === "") return;
    this.#isNews = true;
    const component = record.value === "open" ? BREAKER : undefined;
    this.#log.add(record, text, { weight: record.key.startsWith("lock>") ? 0 : 1, component });
  }

  #lock({ node, value, fields }: StateRecord): string {
    if (value === "held") this.#unreachable.delete(node);
    const reason = fields["reason"];
    if (value !== "free" || (reason !== "expired" && reason !== "taken")) return "";
    if (!this.#log.room(`${node} loses`)) return "";
    return `${node} loses the lock: ${reason === "expired" ? "it could not be extended in time" : "its server gave it to somebody else"}.`;
  }

  #point(record: PointRecord): void {
    const { name, node, fields } = record;
    const counts = this.#counts;
    switch (name) {
      case "receipt.create":
        counts.created.add(String(fields["id"]));
        this.#tills.set(String(fields["id"]), String(fields["pos"]));
        return;
      case "ofd.attempt":
        counts.attempts++;
        this.#attempt(record);
        return;
      case "ofd.accept":
        this.#accept(record);
        return;
      case "ofd.recover":
        // A receipt that became durable just before the process ended was never reported as accepted.
        if (!counts.accepted.has(String(fields["key"]))) this.#accept(record);
        return;
      case "ofd.replay":
        counts.replays++;
        this.#log.addFew(
          "replay",
          record,
          `The OFD already has ${String(fields["key"])}, and repeats its first answer to ${String(fields["by"])}.`,
          { weight: 2 },
        );
        return;
      case "ofd.refuse":
        this.#refuse(record);
        return;
      case "sync.trigger":
        if (fields["by"] === "manual") this.#manualSync(record);
        return;
      case "sync.done":
        this.#syncDone(record);
        return;
      case "sync.dead":
        counts.dead.add(String(fields["id"]));
        this.#lastGivenUp = { time: record.time, id: record.id };
        this.#log.addFew(
          "dead",
          record,
          `${node} gives ${String(fields["id"])} up after ${String(fields["retries"])} attempts.`,
        );
        return;
      case "lock.unavailable":
        if (this.#unreachable.has(node) || !this.#log.room(`${node} unreachable`)) return;
        this.#unreachable.add(node);
        this.#log.add(record, `${node} cannot ask Redis for the lock, so it sends nothing.`, { weight: 2 });
        return;
      case "breaker.config":
        if (record.fields["name"] === "ofd") this.#breakers.made(record);
        return;
      default:
        this.#stamp(record);
    }
  }

  /** Names the sender if it changed. */
  #attempt(record: PointRecord): void {
    const { key, by, fencing } = record.fields;
    const sender = `${String(by)} ${String(fencing)}`;
    const isOther = !this.#sender.startsWith(`${String(by)} `);
    const isNewer = BigInt(String(fencing)) >= BigInt(this.#sender.split(" ")[1] ?? "0");
    if (!isNewer || sender === this.#sender) return;
    this.#sender = sender;
    const isTold = this.#senders.has(String(by)) && !this.#isNews;
    if (!isOther || isTold || !this.#log.room(`${String(by)} sends`)) return;
    this.#senders.add(String(by));
    this.#isNews = false;
    const left = this.#waitingFor(String(by), String(key));
    const waiting = `${left} pending ${left === 1 ? "receipt" : "receipts"}`;
    this.#log.add(
      record,
      `${String(by)} holds the lock and sends ${waiting} (fencing token ${formatToken(String(fencing))}).`,
      {
        weight: 1,
      },
    );
  }

  /** Receipts that wait for this sender: the one it begins with, whatever the OFD has of it, and those that the OFD lacks. */
  #waitingFor(sender: string, first: string): number {
    const { accepted, dead } = this.#counts;
    let waiting = 1;
    for (const [id, till] of this.#tills) {
      const isIts = this.#hasOneBuffer || till === sender;
      if (id !== first && isIts && !accepted.has(id) && !dead.has(id)) waiting++;
    }
    return waiting;
  }

  #accept(record: PointRecord): void {
    const { accepted, ordered } = this.#counts;
    const { fields } = record;
    const key = String(fields["key"]);
    accepted.set(key, (accepted.get(key) ?? 0) + 1);
    const pos = String(fields["pos"]);
    const hlc = String(fields["receiptHlc"]);
    if (hlc < (ordered.get(pos) ?? "")) this.#counts.isOrdered = false;
    ordered.set(pos, hlc);
    this.#lastAccept = { time: record.time, id: record.id };
  }

  #refuse(record: PointRecord): void {
    const { key, by, reason, fencing, largest } = record.fields;
    if (reason !== "OFD_STALE_TOKEN") return;
    this.#counts.staleRefusals++;
    this.#log.addFew(
      "stale",
      record,
      `The OFD refuses ${String(key)} from ${String(by)}: its token ${formatToken(String(fencing))} is smaller than ${formatToken(String(largest))}.`,
    );
  }

  #manualSync(record: PointRecord): void {
    const { node, time } = record;
    this.#counts.manualSyncs++;
    this.#isNews = true;
    let together = this.#together;
    if (together === undefined || time - together.line.time > TOGETHER) {
      const line = this.#log.add(record, "", { weight: 2 });
      this.#together = together = { line, nodes: [], skipped: 0, result: "" };
    }
    together.nodes.push(node);
    this.#asked.set(node, together);
    together.line.text = togetherText(together);
  }

  #syncDone({ node, fields }: PointRecord): void {
    const together = this.#asked.get(node);
    if (together === undefined || fields["by"] !== "manual") return;
    if (fields["result"] === "skipped") {
      this.#counts.skippedManually++;
      together.skipped++;
    } else together.result = outcomeOf(String(fields["result"]), Number(fields["synced"]));
    together.line.text = togetherText(together);
  }

  #stamp({ node, fields }: PointRecord): void {
    const { stampedBy } = this.#counts;
    const stamp = String(fields["stamp"]);
    this.#counts.stamps++;
    if (stamp <= (stampedBy.get(node) ?? "")) this.#counts.isMonotonic = false;
    stampedBy.set(node, stamp);
  }

  finish(endTime: Micros): Chapter {
    const { created, accepted, dead } = this.#counts;
    if (created.size === 0) return {};
    const lacking = [...created].filter((id) => !accepted.has(id));
    const missing = lacking.filter((id) => !dead.has(id));
    const text =
      missing.length === 0
        ? `The OFD has ${hasText(accepted.size, lacking)}.`
        : `${missing.length} of ${created.size} receipts never reached the OFD in ${formatDuration(endTime)}: ${list(missing)}.`;
    const last = lacking.length === 0 ? this.#lastAccept : this.#lastGivenUp;
    this.#log.add(missing.length === 0 ? last : { time: endTime, id: -1 }, text);
    return { story: this.#log.lines(), summary: summarize(this.#counts, this.#breakers.paths()) };
  }
}

function hasText(accepted: number, givenUp: readonly string[]): string {
  if (givenUp.length === 0) return accepted === 1 ? "the one receipt" : `all ${accepted} receipts`;
  return `${accepted} ${accepted === 1 ? "receipt" : "receipts"}; ${list(givenUp)} ${givenUp.length === 1 ? "was" : "were"} given up`;
}

function togetherText({ nodes, skipped, result }: Together): string {
  const where = list([...new Set(nodes)]);
  if (nodes.length === 1) return `A manual sync at ${where}${skipped === 1 ? " finds the lock taken" : result}.`;
  const others =
    skipped === 0 ? "" : `; ${skipped} ${skipped === 1 ? "finds" : "find"} the lock taken and send nothing`;
  return `${nodes.length} manual syncs at once at ${where}${others}.`;
}

function outcomeOf(result: string, synced: number): string {
  switch (result) {
    case "drained":
      return synced === 0 ? " finds nothing to send" : ` sends ${synced}`;
    case "failed":
      return synced === 0 ? ": the OFD fails" : ` sends ${synced}, then the OFD fails`;
    case "breaker-open":
      return ": the breaker lets nothing through";
    case "unavailable":
      return ": the lock cannot be asked for";
    default:
      return " ends without all being sent";
  }
}
