const fs = require("fs");
const { sleep, t, isServer } = require("./lib.cjs");
const C = fs.constants;
(async () => {
  if (isServer) return void setInterval(() => {}, 1e3);
  fs.rmSync("data", { recursive: true, force: true });
  fs.mkdirSync("data");
  const p = (n) => "data/" + n;
  const w = (n, s) => fs.writeFileSync(p(n), s),
    r = (n) => fs.readFileSync(p(n), "latin1");
  await t("fsync folder", () => {
    const d = fs.openSync("data", "r");
    fs.fsyncSync(d);
    fs.fdatasyncSync(d);
    fs.closeSync(d);
    return "ok";
  });
  await t("O_DIRECTORY on file", () => {
    w("a", "1");
    return fs.openSync(p("a"), C.O_RDONLY | C.O_DIRECTORY) > 0;
  });
  await t("open folder r+", () => fs.openSync("data", "r+") > 0);
  await t("handle sync folder", async () => {
    const h = await fs.promises.open("data");
    await h.sync();
    await h.close();
    return "ok";
  });
  await t("old fd after rename over", () => {
    w("s", "old");
    const f = fs.openSync(p("s"), "a+");
    w("t", "new");
    fs.renameSync(p("t"), p("s"));
    fs.writeSync(f, "+x");
    const b = Buffer.alloc(9);
    const n = fs.readSync(f, b, 0, 9, 0);
    return [r("s"), b.toString("latin1", 0, n), fs.fstatSync(f).nlink, fs.fstatSync(f).ino === fs.statSync(p("s")).ino];
  });
  await t("fd follows rename", () => {
    const f = fs.openSync(p("u"), "w");
    fs.renameSync(p("u"), p("v"));
    fs.writeSync(f, "z");
    return r("v");
  });
  await t("link as lock", () => {
    w("l0", "1");
    fs.linkSync(p("l0"), p("l1"));
    fs.appendFileSync(p("l0"), "2");
    let e;
    try {
      fs.linkSync(p("l0"), p("l1"));
    } catch (x) {
      e = x.code;
    }
    return [e, r("l1"), fs.statSync(p("l1")).nlink];
  });
  await t("position in append mode", () => {
    w("ap", "abc");
    const f = fs.openSync(p("ap"), "a");
    fs.writeSync(f, "X", 0);
    return r("ap");
  });
  await t("write after ftruncate leaves a hole", () => {
    const f = fs.openSync(p("h"), "w");
    fs.writeSync(f, "abcd");
    fs.ftruncateSync(f, 0);
    fs.writeSync(f, "e");
    return r("h");
  });
  await t("append after ftruncate", () => {
    const f = fs.openSync(p("h2"), "a");
    fs.writeSync(f, "abcd");
    fs.ftruncateSync(f, 1);
    fs.writeSync(f, "e");
    return r("h2");
  });
  await t("ftruncate read-only fd", () => fs.ftruncateSync(fs.openSync(p("a"), "r"), 0) ?? "ok");
  await t("rename folder onto full folder", () => {
    fs.mkdirSync(p("d1"));
    fs.mkdirSync(p("d2"));
    w("d2/x", "");
    return fs.renameSync(p("d1"), p("d2")) ?? "ok";
  });
  await t("rename file onto folder", () => fs.renameSync(p("a"), p("d1")) ?? "ok");
  await t("fsync closed fd", () => {
    const f = fs.openSync(p("a"), "r");
    fs.closeSync(f);
    return fs.fsyncSync(f) ?? "ok";
  });
  await t("fd number is reused", () => {
    const f = fs.openSync(p("a"), "r");
    fs.closeSync(f);
    return fs.openSync(p("s"), "r") === f;
  });
  await t("stale fd writes into the next file", () => {
    const f = fs.openSync(p("w1"), "w");
    fs.closeSync(f);
    fs.openSync(p("w2"), "w");
    fs.writeSync(f, "oops");
    return r("w2");
  });
  await t("watch file across atomic replace", async () => {
    w("cfg", "1");
    const ev = [];
    const x = fs.watch(p("cfg"), (e) => ev.push(e));
    for (const v of "23") {
      w("cfg.tmp", v);
      fs.renameSync(p("cfg.tmp"), p("cfg"));
      await sleep(100);
      ev.push("|");
    }
    x.close();
    return ev;
  });
  await t("readdir order", () => {
    fs.mkdirSync(p("o"));
    for (const n of ["10", "9", "2"]) w("o/" + n, "");
    return fs.readdirSync(p("o"));
  });
  await t("copyFile EXCL", () => fs.copyFileSync(p("a"), p("s"), C.COPYFILE_EXCL) ?? "ok");
  await t("name of 256 bytes", () => w("n".repeat(256), "") ?? "ok");
  await t("stream flush", async () => {
    const s = fs.createWriteStream(p("ws"), { flush: true });
    s.end("q");
    await new Promise((r) => s.on("close", r));
    return r("ws");
  });
  process.exit(0);
})();
