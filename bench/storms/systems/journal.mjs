// A file of JSON records that survives a power loss. All four systems keep their data in one.
import fs from "node:fs";

const format = (records) => records.map((record) => `${JSON.stringify(record)}\n`).join("");

function sync(path) {
  const descriptor = fs.openSync(path, "r");
  fs.fsyncSync(descriptor);
  fs.closeSync(descriptor);
}

/** Opens or creates a journal. `recovered` has the records that it held, without a torn last one. */
export function openJournal(path) {
  fs.appendFileSync(path, "");
  const text = fs.readFileSync(path, "utf8");
  const whole = text.slice(0, text.lastIndexOf("\n") + 1);
  fs.truncateSync(path, Buffer.byteLength(whole));
  // A killed process may have left records that are visible, but not yet durable.
  sync(path);
  sync(".");
  return {
    recovered: whole
      .split("\n")
      .slice(0, -1)
      .map((line) => JSON.parse(line)),
    append(records, { flush = true } = {}) {
      fs.appendFileSync(path, format(records));
      if (flush) sync(path);
    },
    /** Replaces all records atomically. */
    rewrite(records) {
      fs.writeFileSync(`${path}.new`, format(records));
      sync(`${path}.new`);
      fs.renameSync(`${path}.new`, path);
      sync(".");
    },
  };
}
