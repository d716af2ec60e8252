// The resource of all three services. It checks fencing tokens, numbers the lives of Redis, and grants the leases of own-election.mjs.
import * as fs from "node:fs";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { decodeStamp, encodeStamp, HlcClock, HlcOffsetError } from "faultline/components/hlc";
import { EpochBook, FencingGuard } from "faultline/components/lock";

const LEASE_MS = 1500;
const { MISUSE } = process.env;
const saved = fs.existsSync("state") ? JSON.parse(fs.readFileSync("state", "utf8")) : {};
const { highest = {}, epochs = "" } = saved;
const book = EpochBook.fromText(epochs);
const guard = new FencingGuard({ name: "store", highest });
const hlc = new HlcClock(MISUSE === "same-clock-name" ? { nodeId: "service" } : {});
// After a restart, an earlier lease may still be running.
let lease = { holder: "", epoch: saved.epoch ?? 0, until: performance.now() + (saved.epoch ? LEASE_MS : 0) };

function save() {
  fs.writeFileSync("state.new", JSON.stringify({ highest, epochs: book.toText(), epoch: lease.epoch }), {
    flush: true,
  });
  fs.renameSync("state.new", "state");
  const folder = fs.openSync(".", "r");
  fs.fsyncSync(folder);
  fs.closeSync(folder);
}

const routes = {
  "/epoch"({ server }) {
    const epoch = book.epochOf(server);
    save();
    return [200, { epoch }];
  },
  "/lease"({ holder, epoch }) {
    const now = performance.now();
    if (now < lease.until && (lease.holder !== holder || lease.epoch !== epoch)) return [409, {}];
    const isNew = now >= lease.until;
    lease = { holder, epoch: lease.epoch + (isNew ? 1 : 0), until: now + LEASE_MS };
    if (isNew) save();
    return [200, { epoch: lease.epoch, leaseMs: LEASE_MS }];
  },
  "/write"({ key, token, stamp }) {
    const answer = { stamp: encodeStamp(hlc.receive(decodeStamp(stamp))) };
    if (!guard.admit(token, key)) return [409, answer];
    if (highest[key] !== String(token)) {
      highest[key] = String(token);
      save();
    }
    return [200, answer];
  },
};

createServer(async (request, response) => {
  const body = await json(request).catch(() => undefined);
  try {
    const [status, answer] = body === undefined ? [400, {}] : routes[request.url](body);
    response.writeHead(status).end(JSON.stringify(answer));
  } catch (error) {
    if (!(error instanceof HlcOffsetError)) throw error;
    response.writeHead(400).end("{}");
  }
}).listen(80);
