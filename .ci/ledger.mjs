// Reads and writes the ledger, the committed list from which a gate chooses its tests.
//
//   commit  the commit at which it was last updated. Only people read it: the hashes say what has changed since.
//   next    the name of the entry at which the slice begins
//   times   name => { wall, cpu, isMeasured }, in seconds
//   hashes  folder or test file => { hash, wasChanged }; `wasChanged` compares with the update before
import { existsSync, readFileSync, writeFileSync } from "node:fs";

export const LEDGER = "test/ledger.tsv";

const HEADER = `# Written by \`.ci/run update\`; see docs/internals/testing.md. After a merge conflict, take either side.
# time: an entry, its wall seconds, its CPU seconds, and whether they were measured
# hash: a folder or a test file, the hash of its content, and whether that changed before the last update`;

export function readLedger() {
  const ledger = { commit: "", next: "", times: new Map(), hashes: new Map() };
  const lines = existsSync(LEDGER) ? readFileSync(LEDGER, "utf8").split(/\r?\n/) : [];
  for (const [index, line] of lines.entries()) {
    if (line === "" || line.startsWith("#")) continue;
    const [kind, name = "", ...fields] = line.split("\t");
    if (kind === "commit" || kind === "next") {
      ledger[kind] = name;
    } else if (kind === "time" && /^\d+(\.\d+)? \d+(\.\d+)? (measured|estimate)$/.test(fields.join(" "))) {
      const [wall, cpu, basis] = fields;
      ledger.times.set(name, { wall: Number(wall), cpu: Number(cpu), isMeasured: basis === "measured" });
    } else if (kind === "hash" && /^\w+ (changed|same)$/.test(fields.join(" "))) {
      ledger.hashes.set(name, { hash: fields[0], wasChanged: fields[1] === "changed" });
    } else {
      throw new SyntaxError(`${LEDGER}:${index + 1}: invalid line "${line}"; the top of the file lists the columns.`);
    }
  }
  return ledger;
}

export function writeLedger({ commit, next, times, hashes }) {
  const timeRows = [...times.keys()].sort().map((name) => {
    const { wall, cpu, isMeasured } = times.get(name);
    return ["time", name, wall.toFixed(1), cpu.toFixed(1), isMeasured ? "measured" : "estimate"];
  });
  const hashRows = [...hashes.keys()].sort().map((path) => {
    const { hash, wasChanged } = hashes.get(path);
    return ["hash", path, hash, wasChanged ? "changed" : "same"];
  });
  const rows = [[HEADER], ["commit", commit], ["next", next], ...timeRows, ...hashRows];
  writeFileSync(LEDGER, rows.map((row) => `${row.join("\t")}\n`).join(""));
}
