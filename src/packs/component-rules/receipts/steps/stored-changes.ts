import { declaresComponent } from "../../../../lab/checkers/facts.ts";
import type { CheckerContext } from "../../../../lab/checkers/checker.ts";
import { configEntry, intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { reportStep } from "../../../../lab/checkers/wrong-step.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { PointRecord, StateRecord, TraceRecord } from "../../../../trace/record.ts";

/** Files of the hybrid clock, whose syncs say nothing about receipts. */
const CLOCK_FILES = "hlc/";

/** One life of a till or an OFD. */
interface Life {
  syncs: number;
  /** Syncs before the first request for each receipt arrived. */
  readonly syncsBefore: Map<string, number>;
  largestClaim: bigint;
  /** Keys that an OFD has on its disk, and the largest fencing token that it has answered. */
  readonly accepted: Set<string>;
  largestToken: bigint;
}

/** A receipt is on the disk before it counts as stored or accepted. A buffer takes no older claim, and no more than its capacity. */
export class StoredChanges implements TraceListener {
  readonly triggers = [
    "point:disk.sync",
    "delivered:pos.create",
    "point:ofd.*",
    "point:receipt.status",
    "point:receipt.recover",
    "state:buffer",
    "state:process",
  ];
  readonly #context: CheckerContext;
  readonly #lives = new Map<string, Life>();
  /** Nodes that have synced a journal in any life. */
  readonly #withJournal = new Set<string>();
  readonly #replicated: ReadonlySet<string>;
  readonly #capacity: number;

  constructor(context: CheckerContext) {
    const adapters = context.run.nodes.filter((node) => declaresComponent(node, "receipts"));
    this.#context = context;
    this.#replicated = new Set(
      adapters.filter(({ config }) => configEntry(config, "buffer") === "replicated").map(({ id }) => id),
    );
    this.#capacity = Math.max(...adapters.map(({ config }) => Number(configEntry(config, "capacity") ?? Infinity)));
  }

  on(record: TraceRecord): void {
    const life = this.#lifeOf(record.node);
    if (record.kind === "delivered") noteRequest(life, textOf(record.message["receipt"]));
    else if (record.kind === "point") this.#onPoint(life, record);
    else if (record.kind === "state" && record.key === "buffer") this.#onBuffer(record);
    else if (record.kind === "state" && record.value === "down") this.#lives.delete(record.node);
  }

  #onPoint(life: Life, record: PointRecord): void {
    const { name, fields, node } = record;
    if (name === "disk.sync" && !textOf(fields["path"]).startsWith(CLOCK_FILES)) {
      life.syncs++;
      this.#withJournal.add(node);
    } else if (name === "receipt.recover" && !this.#replicated.has(node)) this.#onRecovered(life, record);
    else if (name === "ofd.attempt") noteRequest(life, textOf(fields["key"]));
    else if (name === "ofd.refuse") this.#onRefusal(life, record);
    else if (name.startsWith("ofd.")) this.#onAnswered(life, record);
    else if (fields["to"] === "syncing") this.#onClaim(life, record);
    // Raft's own rules judge the disks of a replicated buffer.
    else if (fields["from"] === "" && !this.#replicated.has(node))
      this.#requireSync(life, record, textOf(fields["id"]));
  }

  /** A killed process may have left the receipt in the page cache. */
  #onRecovered({ syncs }: Life, record: PointRecord): void {
    if (syncs > 0 || !this.#withJournal.has(record.node)) return;
    reportStep(this.#context, record, {
      did: `treated receipt "${textOf(record.fields["id"])}" as stored`,
      although: "it had not synced the journal that it read",
      expected: "a sync first",
    });
  }

  #onAnswered(life: Life, record: PointRecord): void {
    const key = textOf(record.fields["key"]);
    const fencing = BigInt(textOf(record.fields["fencing"]));
    if (fencing > life.largestToken) life.largestToken = fencing;
    if (record.name === "ofd.accept") this.#requireSync(life, record, key);
    if (record.name !== "ofd.replay") life.accepted.add(key);
    if (life.accepted.has(key)) return;
    reportStep(this.#context, record, {
      did: `confirmed receipt "${key}" as a repetition`,
      although: "it had not stored it yet",
      expected: "the refusal OFD_IN_FLIGHT",
    });
  }

  /** Any refusal shows the largest token, long before an old one arrives. */
  #onRefusal({ largestToken }: Life, record: PointRecord): void {
    const largest = textOf(record.fields["largest"]);
    if (largest === "" || BigInt(largest) >= largestToken) return;
    reportStep(this.#context, record, {
      did: `treated ${largest} as the largest fencing token`,
      although: `it had answered the token ${largestToken}`,
      expected: "a token that counts from its first answer on, also after a restart",
    });
  }

  /** A program that never syncs keeps its receipts elsewhere. */
  #requireSync({ syncs, syncsBefore }: Life, record: PointRecord, id: string): void {
    if (syncs === 0 || syncsBefore.get(id) !== syncs) return;
    reportStep(this.#context, record, {
      did: `treated receipt "${id}" as stored`,
      although: "its disk had synced nothing since the receipt arrived",
      expected: "a sync first",
    });
  }

  #onClaim(life: Life, record: PointRecord): void {
    const claim = BigInt(textOf(record.fields["claim"]));
    if (claim >= life.largestClaim) life.largestClaim = claim;
    else
      reportStep(this.#context, record, {
        did: `gave receipt "${textOf(record.fields["id"])}" to the claim ${claim}`,
        although: `it knew the claim ${life.largestClaim}`,
        expected: "a refusal of the older claim",
      });
  }

  #onBuffer(record: StateRecord): void {
    const waiting = intOf(record.fields["pending"]) + intOf(record.fields["syncing"]);
    if (this.#capacity < 0 || waiting <= this.#capacity) return;
    reportStep(this.#context, record, {
      did: `had ${waiting} waiting receipts`,
      although: `its capacity is ${this.#capacity}`,
      expected: "a refusal of further receipts",
    });
  }

  #lifeOf(node: string): Life {
    const life = this.#lives.get(node) ?? {
      syncs: 0,
      syncsBefore: new Map<string, number>(),
      largestClaim: 0n,
      accepted: new Set<string>(),
      largestToken: 0n,
    };
    this.#lives.set(node, life);
    return life;
  }
}

function noteRequest({ syncs, syncsBefore }: Life, id: string): void {
  if (!syncsBefore.has(id)) syncsBefore.set(id, syncs);
}
