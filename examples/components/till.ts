import { HlcClock } from "faultline/components/hlc";
import { nodeId, ReceiptDesk, silentObserver, SqliteReceiptBuffer } from "faultline/components/receipts";
import { FsDisk, openNodeSqlite, SystemClock, SystemTimers } from "faultline/live";

const folder = process.argv[2] ?? "data/pos";
const observer = silentObserver;
const clock = new SystemClock();
const timers = new SystemTimers();
const disk = await FsDisk.open(folder);
const engine = await openNodeSqlite(`${folder}/receipts.db`);
const buffer = SqliteReceiptBuffer.open({ engine, observer, capacity: 50_000 });
const hlc = await HlcClock.open({ nodeId: nodeId("pos-1"), clock, timers, disk, observer });
const desk = new ReceiptDesk({ posId: nodeId("pos-1"), hlc, buffer, observer });

await desk.create("pos-1:000017", JSON.stringify({ total: 1299 }));
await desk.create("pos-1:000018", JSON.stringify({ total: 450 }));
console.log("created", await buffer.counts());

// The holder of lock 7 sends the first receipt, and then pauses.
const [first] = await buffer.claim({ claim: 7n, limit: 50 });
await buffer.settle(first?.id ?? "", 7n, { status: "synced", serverHlc: "019a0b1c2d3e0000-ofd" });
// The next holder takes the rest over.
const rest = await buffer.claim({ claim: 8n, limit: 50 });
console.log("taken over", rest.length, "late", await buffer.settle("pos-1:000018", 7n, { status: "failed" }));

hlc.close();
timers.close();
engine.close();
await disk.close();

// Output:
// created { pending: 2, syncing: 0, synced: 0, failed: 0 }
// taken over 1 late false
