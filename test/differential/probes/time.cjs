const tp = require("timers/promises"),
  dns = require("dns");
const { sleep, t, isServer } = require("./lib.cjs");
const block = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
process.on("warning", () => {});
(async () => {
  if (isServer) return void setInterval(() => {}, 1e3);
  await t("ticks missed in a block are not made up", async () => {
    let n = 0;
    const i = setInterval(() => n++, 100);
    block(1000);
    await sleep(30);
    clearInterval(i);
    return n;
  });
  await t("promise interval queues ticks", async () => {
    let n = 0;
    const end = Date.now() + 590;
    for await (const _ of tp.setInterval(100)) {
      if (n++ === 0) await sleep(430);
      if (Date.now() > end) break;
    }
    return n;
  });
  await t("overflow", async () => {
    const ev = [];
    for (const d of [2 ** 31, Infinity, NaN, -5]) setTimeout(() => ev.push(String(d)), d);
    await sleep(50);
    return ev;
  });
  await t("refresh after firing", async () => {
    let n = 0;
    const x = setTimeout(() => n++, 20);
    await sleep(80);
    x.refresh();
    await sleep(80);
    return n;
  });
  await t("refresh after clear", async () => {
    let n = 0;
    const x = setTimeout(() => n++, 20);
    clearTimeout(x);
    x.refresh();
    await sleep(80);
    return n;
  });
  await t("clear by number", async () => {
    let n = 0;
    clearTimeout(+setTimeout(() => n++, 20));
    await sleep(60);
    return n;
  });
  await t("order after a block", async () => {
    const ev = [];
    setTimeout(() => ev.push("a100"), 100);
    block(60);
    setTimeout(() => ev.push("b70"), 70);
    block(50);
    setTimeout(() => ev.push("c100"), 100);
    block(300);
    await sleep(20);
    return ev;
  });
  await t("timer ever early by performance.now", async () => {
    let early = 0;
    for (let i = 0; i < 300; i++) {
      const a = performance.now();
      await sleep(2);
      if (performance.now() - a < 2) early++;
    }
    return early > 0;
  });
  await t("lookup of an IP", () => dns.promises.lookup("10.1.2.3"));
  await t("lookup of localhost", () => dns.promises.lookup("LOCALHOST", { family: 4 }));
  await t("lookup of an empty name", () => dns.promises.lookup(""));
  process.exit(0);
})();
