// Small stores of a set of numbers. Each has one classic mistake, and `fixed` switches to its fix. A store stops at every error that
// it does not handle. `open` returns the stored numbers, and `add` returns when a new one may be acknowledged.
const fs = require("node:fs");
const { promisify } = require("node:util");

const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const format = (numbers) => numbers.map((number) => `<${number}>`).join("");
const parse = (text) => [...text.matchAll(/<(\d+)>/g)].map(([, number]) => Number(number));
const readText = (path) => (fs.existsSync(path) ? fs.readFileSync(path, "latin1") : "");
const read = (path) => parse(readText(path));
const listFiles = (prefix, folder = ".") => fs.readdirSync(folder).filter((name) => name.startsWith(prefix));
/** A line of JSON that spans a page. */
const formatLong = (number) => `${JSON.stringify({ number, padding: "x".repeat(5000) })}\n`;
/** Every fourth of these crosses a page boundary. After a failed sync, the next append saves any other. */
const formatPadded = (numbers) => numbers.map((number) => format([number]).padEnd(1000)).join("");

/** A full disk can cut a write short. */
function write(fd, text, position) {
  for (let done = 0; done < text.length;)
    done += fs.writeSync(fd, text.slice(done), position === undefined ? null : position + done);
}

function sync(path) {
  const fd = fs.openSync(path, "r");
  fs.fsyncSync(fd);
  fs.closeSync(fd);
}

function writeSynced(path, text) {
  fs.writeFileSync(path, text);
  sync(path);
}

function replace(path, text) {
  writeSynced("new", text);
  fs.renameSync("new", path);
  sync(".");
}

/** The page cache may show data that a failed sync has given up, so a start writes the file again. */
function reopen(path, text, flags = "a") {
  replace(path, text);
  return fs.openSync(path, flags);
}

let log;

function openLog() {
  const numbers = read("log");
  log = reopen("log", format(numbers));
  return numbers;
}

function append(text) {
  write(log, text);
  fs.fsyncSync(log);
}

/** Only the last line can be damaged, because each is synced before the next is written. */
function readLongLines({ dropsTorn, dropsZeros }) {
  const lines = readText("log")
    .split(/(?<=\n)/)
    .filter(Boolean);
  if ((dropsTorn && !lines.at(-1)?.endsWith("\n")) || (dropsZeros && lines.at(-1)?.includes("\0"))) lines.pop();
  return lines;
}

function openLongLog(options) {
  const lines = readLongLines(options);
  const numbers = lines.map((line) => JSON.parse(line).number);
  log = reopen("log", lines.join(""));
  return numbers;
}

function openState() {
  const numbers = read("state");
  replace("state", format(numbers));
  return numbers;
}

/** Joins the log and all snapshots. */
function openWithSnapshots() {
  const numbers = [...new Set([...listFiles("snapshot").flatMap(read), ...read("log")])];
  log = reopen("log", format(numbers));
  return numbers;
}

function emptyLog() {
  fs.ftruncateSync(log, 0);
  fs.fsyncSync(log);
}

const SLOT_BYTES = 8192;
/** The same text at both ends shows that a slot is whole. */
const formatSlot = (numbers) =>
  format(numbers)
    .padEnd(SLOT_BYTES / 2)
    .repeat(2);
const RECORD_BYTES = 16;
const formatRecord = (number) => format([number]).padEnd(RECORD_BYTES);
const formatCount = (count) => String(count).padStart(RECORD_BYTES);

function readCounted(count, records) {
  const numbers = parse(records).slice(0, count);
  if (numbers.length < count) throw new Error(`${count} records are announced, but ${numbers.length} exist`);
  return numbers;
}

let index;
let slot = 0;
let groupSync;
let queue = Promise.resolve();

/** `model` is the mildest one under which the mistake shows. */
module.exports = {
  "never-syncs": {
    model: "ext4",
    open: openLog,
    add(number, _all, fixed) {
      write(log, format([number]));
      if (fixed) fs.fsyncSync(log);
    },
  },
  "syncs-before-writing": {
    model: "ext4",
    open: openLog,
    add(number, _all, fixed) {
      if (!fixed) fs.fsyncSync(log);
      write(log, format([number]));
      if (fixed) fs.fsyncSync(log);
    },
  },
  "answers-before-the-sync": {
    model: "ext4",
    open: openLog,
    async add(number, _all, fixed) {
      write(log, format([number]));
      const synced = sleep(50).then(() => fs.fsyncSync(log));
      if (fixed) await synced;
    },
  },
  "syncs-another-file": {
    model: "ext4",
    open: openLog,
    add(number, _all, fixed) {
      write(log, format([number]));
      sync(fixed ? "log" : ".");
    },
  },
  "joins-a-running-sync": {
    model: "ext4",
    open: openLog,
    async add(number, _all, fixed) {
      write(log, format([number]));
      const syncLog = () => promisify(fs.fsync)(log).then(() => sleep(100));
      if (fixed) await (queue = queue.then(() => promisify(fs.fsync)(log)));
      else await (groupSync ??= syncLog().then(() => (groupSync = undefined)));
    },
  },
  "rewrites-in-place": {
    model: "ext4",
    open: openState,
    add: (_number, all, fixed) => (fixed ? replace : writeSynced)("state", format(all)),
  },
  "renames-without-syncing-the-folder": {
    model: "ext4",
    open: openState,
    add(_number, all, fixed) {
      writeSynced("new", format(all));
      fs.renameSync("new", "state");
      if (fixed) sync(".");
    },
  },
  "removes-before-renaming": {
    model: "ext4",
    open: openState,
    add(_number, all, fixed) {
      if (!fixed) fs.rmSync("state", { force: true });
      replace("state", format(all));
    },
  },
  "cannot-read-a-torn-tail": {
    model: "ext4",
    open: (fixed) => openLongLog({ dropsTorn: fixed }),
    add: (number) => append(formatLong(number)),
  },
  "appends-after-a-torn-tail": {
    model: "ext4",
    open(fixed) {
      const text = readLongLines({ dropsTorn: fixed }).join("");
      log = reopen("log", text);
      return [...text.matchAll(/^\{"number":(\d+),"padding":"x+"\}$/gm)].map(([, number]) => Number(number));
    },
    add: (number) => append(formatLong(number)),
  },
  "counts-a-record-before-it-is-synced": {
    model: "ext4",
    open() {
      const text = readText("log");
      const numbers = readCounted(Number(text.slice(0, RECORD_BYTES)), text);
      log = reopen("log", formatCount(numbers.length) + numbers.map(formatRecord).join(""), "r+");
      return numbers;
    },
    add(number, all, fixed) {
      write(log, formatRecord(number), all.length * RECORD_BYTES);
      if (fixed) fs.fsyncSync(log);
      write(log, formatCount(all.length), 0);
      fs.fsyncSync(log);
    },
  },
  "expects-an-order-between-two-files": {
    model: "ext4",
    open() {
      const numbers = readCounted(Number(readText("index")), readText("log"));
      index = reopen("index", formatCount(numbers.length), "r+");
      log = reopen("log", format(numbers));
      return numbers;
    },
    add(number, all, fixed) {
      write(log, format([number]));
      if (fixed) fs.fsyncSync(log);
      write(index, formatCount(all.length), 0);
      fs.fsyncSync(index);
      fs.fsyncSync(log);
    },
  },
  "overwrites-two-pages": {
    model: "ext4",
    open() {
      const text = readText("slots");
      const halves = [0, 1, 2, 3].map((half) => text.slice((half * SLOT_BYTES) / 2, ((half + 1) * SLOT_BYTES) / 2));
      const whole = [0, 2].filter((half) => halves[half] === halves[half + 1]).map((half) => parse(halves[half]));
      const [numbers = []] = whole.sort((a, b) => b.length - a.length);
      log = reopen("slots", formatSlot(numbers) + formatSlot([]), "r+");
      return numbers;
    },
    add(_number, all, fixed) {
      if (fixed) slot = 1 - slot;
      write(log, formatSlot(all), slot * SLOT_BYTES);
      fs.fsyncSync(log);
    },
  },
  "empties-the-log-before-the-snapshot": {
    model: "ext4",
    open: openWithSnapshots,
    add(number, all, fixed) {
      append(format([number]));
      if (all.length % 4 !== 0) return;
      if (!fixed) emptyLog();
      replace("snapshot", format(all));
      if (fixed) emptyLog();
    },
  },
  "does-not-sync-the-snapshot": {
    model: "ext4",
    open: openWithSnapshots,
    add(number, all, fixed) {
      append(format([number]));
      if (all.length % 8 !== 0) return;
      (fixed ? writeSynced : fs.writeFileSync)(`snapshot-${number}`, format(all));
      sync(".");
      emptyLog();
    },
  },
  "repairs-the-log-in-place": {
    model: "ext4",
    open(fixed) {
      if (fixed || !fs.existsSync("log")) return openLog();
      const numbers = read("log");
      writeSynced("log", format(numbers));
      log = fs.openSync("log", "a");
      return numbers;
    },
    add: (number) => append(format([number])),
  },
  "repeats-a-failed-sync": {
    model: "ext4",
    open: openLog,
    async add(number, _all, fixed) {
      write(log, formatPadded([number]));
      for (;;) {
        try {
          return fs.fsyncSync(log);
        } catch (error) {
          if (fixed) throw error;
          await sleep(50);
        }
      }
    },
  },
  "trusts-the-cache-after-a-failed-sync": {
    model: "ext4",
    open(fixed) {
      const text = readText("log");
      // A hole ends the log, as the tail of a file that was allocated ahead does.
      const numbers = parse(text.split("\0")[0]);
      const whole = formatPadded(numbers);
      log = fixed || text !== whole || text === "" ? reopen("log", whole) : fs.openSync("log", "a");
      return numbers;
    },
    add: (number) => append(formatPadded([number])),
  },
  "ignores-a-full-disk": {
    model: "ext4",
    open: openLog,
    add(number, _all, fixed) {
      try {
        write(log, format([number]));
      } catch (error) {
        if (fixed) throw error;
      }
      fs.fsyncSync(log);
    },
  },
  "renames-before-syncing": {
    model: "posix",
    open: openState,
    add(_number, all, fixed) {
      (fixed ? writeSynced : fs.writeFileSync)("new", format(all));
      fs.renameSync("new", "state");
      sync(".");
    },
  },
  "creates-without-syncing-the-folder": {
    model: "posix",
    open() {
      sync(".");
      return listFiles("item").map((name) => Number(name.slice("item".length)));
    },
    add(number, _all, fixed) {
      writeSynced(`item${number}`, "x");
      if (fixed) sync(".");
    },
  },
  "does-not-sync-the-parent-folder": {
    model: "posix",
    open() {
      const numbers = [...new Set([...read("state"), ...listFiles("part").flatMap((part) => read(`${part}/data`))])];
      replace("state", format(numbers));
      return numbers;
    },
    add(number, _all, fixed) {
      fs.mkdirSync(`part${number}`);
      writeSynced(`part${number}/data`, format([number]));
      sync(`part${number}`);
      if (fixed) sync(".");
    },
  },
  "trusts-the-size-of-the-log": {
    model: "posix",
    open: (fixed) => openLongLog({ dropsTorn: !readText("log").endsWith("\0") || fixed, dropsZeros: fixed }),
    add: (number) => append(formatLong(number)),
  },
};
