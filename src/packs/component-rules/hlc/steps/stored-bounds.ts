import type { CheckerContext } from "../../../../lab/checkers/checker.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { reportStep } from "../../../../lab/checkers/wrong-step.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { PointRecord, RecordId, TraceRecord } from "../../../../trace/record.ts";
import { clockOf, givenStamp, nameStamp } from "../hlc-view.ts";

interface Clock {
  /** The last bound that it called durable; 0 for none. */
  storedMs: number;
  /** True if its present life has stored one. A clock without a disk never does. */
  isDurable: boolean;
  /** The record of its last bound. */
  storedBy: RecordId;
  /** The bound that this life found. */
  foundMs: number;
}

interface Node {
  readonly clocks: Map<string, Clock>;
  /** False while no record shows a disk: a program may give its clock one of its own. */
  hasDisk: boolean;
  /** The last sync of a new bound, and the last one after which a folder was synced too. */
  synced: RecordId;
  named: RecordId;
}

/** The order across restarts rests on a bound: no stamp reaches it, it is on the disk before it counts, and the next life begins above it. */
export class StoredBounds implements TraceListener {
  readonly triggers = [
    "point:hlc",
    "point:hlc.bound",
    "point:hlc.open",
    "point:disk.write",
    "point:disk.sync",
    "point:disk.sync-dir",
    "state:process",
  ];
  readonly #context: CheckerContext;
  readonly #nodes = new Map<string, Node>();

  constructor(context: CheckerContext) {
    this.#context = context;
  }

  on(record: TraceRecord): void {
    const node = this.#findNode(record.node);
    if (record.kind === "state" && record.value === "down") node.clocks.clear();
    if (record.kind !== "point") return;
    node.hasDisk ||= record.name.startsWith("disk.");
    if (record.name === "hlc") this.#onStamp(findClock(node, record), record);
    else if (record.name === "hlc.bound") this.#onBound(node, record);
    else if (record.name === "hlc.open") findClock(node, record).foundMs = intOf(record.fields["boundMs"]);
    else if (record.name === "disk.sync" && textOf(record.fields["path"]).endsWith(".new")) node.synced = record.id;
    else if (record.name === "disk.sync-dir") node.named = node.synced;
  }

  #onBound(node: Node, record: PointRecord): void {
    const clock = findClock(node, record);
    const isOnDisk = node.named > clock.storedBy;
    clock.storedMs = intOf(record.fields["boundMs"]);
    clock.isDurable = true;
    clock.storedBy = record.id;
    if (isOnDisk || !node.hasDisk) return;
    reportStep(this.#context, record, {
      did: `relied on the bound ${clock.storedMs}`,
      although: "its file and its name were not both synced",
      expected: "a bound that is on the disk",
    });
  }

  #onStamp({ isDurable, storedMs, foundMs }: Clock, record: PointRecord): void {
    const stamp = givenStamp(record);
    const did = `issued the stamp ${nameStamp(stamp)}`;
    if (isDurable && stamp.ms >= storedMs)
      reportStep(this.#context, record, {
        did,
        although: `the bound on its disk was ${storedMs}`,
        expected: "a stamp below the bound",
      });
    else if (stamp.ms < foundMs)
      reportStep(this.#context, record, {
        did,
        although: `its last life had the bound ${foundMs}`,
        expected: "a stamp from that bound on",
      });
  }

  #findNode(id: string): Node {
    let node = this.#nodes.get(id);
    if (node === undefined) {
      const hasDisk = this.#context.run.nodes.some((facts) => facts.id === id && facts.components !== undefined);
      this.#nodes.set(id, (node = { clocks: new Map(), hasDisk, synced: -1, named: -1 }));
    }
    return node;
  }
}

function findClock({ clocks }: Node, record: PointRecord): Clock {
  const name = clockOf(record);
  const clock = clocks.get(name) ?? { storedMs: 0, isDurable: false, storedBy: -1, foundMs: 0 };
  clocks.set(name, clock);
  return clock;
}
