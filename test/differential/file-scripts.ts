/** Prints the result of each step, or the code and system call of its error. */
export const PRELUDE = `const fs = require("fs"), fsp = fs.promises;
const say = async (work) => {
  try { console.log(JSON.stringify(await work())); } catch (error) { console.log(error.code, error.syscall); }
};
const read = (path) => fs.readFileSync(path, "latin1");
const write = (path, text = "") => fs.writeFileSync(path, text);
const mode = (path) => (fs.lstatSync(path).mode & 0o777).toString(8);
process.umask(0o22);`;

/** Steps that run in order, in a folder that has only `old/a.txt` and `old/sub/b.txt`. */
export const FILE_SCRIPTS: Readonly<Record<string, readonly string[]>> = {
  "folders and their renames": [
    `fs.mkdirSync("a/b/c", { recursive: true }), write("a/b/f", "1"), fs.mkdirSync("e")`,
    `fs.renameSync("a", "old")`,
    `fs.renameSync("a", "a/b/d")`,
    `fs.renameSync("a", "old/a.txt")`,
    `fs.renameSync("old/a.txt", "e")`,
    `fs.renameSync("a", "e"), fs.readdirSync("e", { recursive: true }).sort()`,
    `fs.existsSync("a")`,
    `fs.unlinkSync("e/b/f"), fs.readdirSync("e/b")`,
    `fs.statSync("old/a.txt/x")`,
    `fs.mkdirSync("old/a.txt/x", { recursive: true })`,
    `fs.rmdirSync("old")`,
    `write("x".repeat(256))`,
  ],
  "files that were there before": [
    `fs.appendFileSync("old/a.txt", "+"), read("old/a.txt")`,
    `fs.renameSync("old", "new"), [fs.existsSync("old"), read("new/sub/b.txt"), read("new/a.txt")]`,
    `fs.mkdirSync("old"), fs.readdirSync("old")`,
    `fs.cpSync("new", "old", { recursive: true }), fs.rmSync("new", { recursive: true }), fs.readdirSync("old")`,
    `write("n", "new"), fs.cpSync("n", "old/a.txt", { force: false }), read("old/a.txt")`,
  ],
  "removed files that were there before": [
    `fs.unlinkSync("old/sub/b.txt"), fs.rmdirSync("old/sub"), fs.readdirSync("old")`,
    `fs.mkdirSync("old/sub"), fs.readdirSync("old/sub")`,
    `fs.renameSync("old/a.txt", "old/c"), fs.readdirSync("old")`,
    `write("old/a.txt", "again"), fs.unlinkSync("old/a.txt"), fs.existsSync("old/a.txt")`,
  ],
  links: [
    `fs.symlinkSync("old/sub", "s"), [read("s/b.txt"), read("s/../a.txt"), fs.readlinkSync("s")]`,
    `[fs.lstatSync("s").isSymbolicLink(), fs.statSync("s").isDirectory(), fs.realpathSync("s").endsWith("/old/sub")]`,
    `fs.symlinkSync("made", "dangling"), write("dangling", "x"), read("made")`,
    `fs.symlinkSync("loop", "loop"), read("loop")`,
    `fs.symlinkSync("old", "next"), fs.renameSync("next", "s"), fs.readdirSync("s")`,
    `fs.rmSync("s", { recursive: true }), fs.existsSync("old/a.txt")`,
    `fs.linkSync("made", "hard"), fs.appendFileSync("hard", "y"), [read("made"), fs.statSync("made").nlink]`,
    `fs.linkSync("made", "hard")`,
    `fs.unlinkSync("made"), [read("hard"), fs.statSync("hard").nlink]`,
  ],
  "open files and attributes": [
    `(globalThis.fd = fs.openSync("t", "w+")), fs.unlinkSync("t"), fs.writeSync(fd, "abc", 2), fs.readFileSync(fd, "hex")`,
    `fs.closeSync(fd), fs.fstatSync(fd)`,
    `fs.writeFileSync("key", "", { mode: 0o660 }), mode("key")`,
    `fs.chmodSync("key", "604"), fs.copyFileSync("key", "copy"), mode("copy")`,
    `fs.utimesSync("key", 1, 2), fs.renameSync("key", "k"), fs.statSync("k").mtimeMs`,
    `fs.statSync("k", { bigint: true }).mtimeNs === 2000000000n`,
    `fs.chmodSync("none", 0o600)`,
    `fs.truncateSync("k", 3), fs.readFileSync("k", "hex")`,
    `fs.readFileSync("fresh", { flag: "a+", encoding: "utf8" })`,
    `write("/dev/null", "x"), read("/dev/null")`,
    `process.chdir("none")`,
    `process.chdir("old"), read("a.txt")`,
  ],
  "promises and invalid arguments": [
    `fsp.writeFile("f", require("stream").Readable.from(["a", "b"])).then(() => read("f"))`,
    `fsp.writeFile("f", { a: 1 })`,
    `fsp.writeFile("f", "x", { signal: AbortSignal.abort() })`,
    `fsp.open("f").then((fd) => fs.createReadStream(null, { fd, encoding: "utf8" }).toArray())`,
    `fsp.open("f").then((handle) => handle.close().then(() => handle.stat()))`,
    `fsp.opendir("old").then(async (dir) => { const all = []; for await (const one of dir) all.push(one.isFile()); return all.sort(); })`,
    `fs.openSync("f", "q")`,
    `fs.closeSync(-1)`,
    `fs.statSync("a\\0")`,
    `fs.stat("f")`,
  ],
  watchers: [
    `new Promise((done) => { const w = fs.watch("old/a.txt", (...what) => (w.close(), done(what))); write("old/a.txt", "x"); })`,
    `new Promise((done) => { const w = fs.watch("old", (...what) => (w.close(), done(what))); write("old/n"); })`,
    `fs.watch("none")`,
    `new Promise((done) => {
      let size = 1;
      const timer = setInterval(() => write("old/n", "x".repeat(size++)), 20);
      fs.watchFile("old/n", { interval: 5 }, (now, before) => (fs.unwatchFile("old/n"), clearInterval(timer), done(now.size !== before.size || now.mtimeMs > before.mtimeMs)));
    })`,
  ],
};
