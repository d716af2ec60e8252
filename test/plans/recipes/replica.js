// A store whose member n1 answers a write once one other member has it too. BUG plants a bug.
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { call, openLog, peers, Refusal, self, serve } from "./kit.js";

const { BUG = "" } = process.env;
const log = openLog();
const entries = new Map(log.records);
let isStuck = false;

// The first boot writes a file that it never syncs, and later boots need.
if (BUG.includes("bootstrap")) {
  if (log.records.length === 0) writeFileSync("identity", self);
  else if (!existsSync("identity") || readFileSync("identity", "utf8") !== self) throw new Error("no identity");
}

function keep(key, value) {
  entries.set(key, value);
  if (BUG.includes("unsynced")) log.write([key, value]);
  else log.save([key, value]);
}

function requireLeader() {
  if (self !== "n1") throw new Refusal("not the leader");
}

serve({
  append() {
    if (isStuck) throw new Error("stuck");
  },
  async write(key, value) {
    requireLeader();
    await Promise.any(peers.map((peer) => call(peer, "append", [])));
    keep(key, value);
  },
  read(key) {
    requireLeader();
    return entries.get(key);
  },
});

if (BUG.includes("stuck") && self === "n3") setTimeout(() => (isStuck = true), 2_000);
if (self === "n1")
  setInterval(
    () => call("n3", "append", []).catch(() => BUG.includes("loud") && console.log("sent snapshot 7 to n3")),
    100,
  );
