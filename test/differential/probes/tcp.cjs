const net = require("net");
const { sleep, once, t, PEER, isServer } = require("./lib.cjs");
const log = (s) => {
  const ev = [];
  for (const n of ["end", "error", "close", "timeout", "finish"])
    s.on(n, (a) => ev.push(n + (a?.code ? ":" + a.code : "")));
  return ev;
};
const conn = (port, o) =>
  new Promise((r, j) => {
    const s = net.connect({ port, host: PEER, ...o }, () => r(s));
    s.once("error", j);
  });
(async () => {
  if (isServer) {
    const srv = (port, o, f, host) =>
      net
        .createServer(o, (s) => {
          s.on("error", () => {});
          f(s);
        })
        .listen(port, host);
    srv(6001, { allowHalfOpen: true }, (s) =>
      s.resume().on("end", async () => {
        await sleep(100);
        s.end("late");
      }),
    );
    srv(6002, { pauseOnConnect: true }, () => {});
    srv(6003, {}, (s) => s.destroy());
    srv(6004, {}, (s) => setTimeout(() => s.resetAndDestroy(), 50));
    srv(6005, { pauseOnConnect: true }, (s) => setTimeout(() => s.destroy(), 200));
    srv(6006, {}, (s) =>
      s.end(
        JSON.stringify([
          s.remoteAddress.replace(/\d+\.\d+\.\d+\.\d+/, "IP"),
          s.remoteFamily,
          s.localAddress.replace(/\d+\.\d+\.\d+\.\d+/, "IP"),
        ]),
      ),
    );
    srv(6007, {}, (s) => s.end("x"), "localhost");
    const m = srv(6008, {}, () => {});
    m.maxConnections = 1;
    srv(6009, {}, (s) => {
      s.write("bye");
      setTimeout(() => s.resetAndDestroy(), 50);
    });
    srv(6010, {}, (s) => s.end("x"), "127.0.0.1");
    srv(6011, {}, (s) => {
      let n = 0;
      s.on("data", () => n++).on("end", () => s.end());
    });
    return;
  }
  await sleep(700);
  await t("half-open reply", async () => {
    const s = await conn(6001);
    const ev = log(s);
    s.on("data", (d) => ev.push("" + d));
    s.end("q");
    await sleep(400);
    return ev;
  });
  await t("kB that a silent reader accepts", async () => {
    const s = await conn(6002);
    let n = 0;
    const b = Buffer.alloc(16384);
    const w = () =>
      s.write(b, (e) => {
        if (!e) {
          n += 16;
          if (n < 65536) w();
        }
      });
    w();
    await sleep(800);
    s.destroy();
    return n;
  });
  await t("first write() of 64 kB returns", async () => {
    const s = await conn(6002);
    const r = s.write(Buffer.alloc(65536));
    const l = s.writableLength;
    s.destroy();
    return [r, l];
  });
  await t("sync writes of 1 kB until false", async () => {
    const s = await conn(6002);
    let n = 0;
    while (s.write(Buffer.alloc(1024)) && n < 1e5) n++;
    s.destroy();
    return n;
  });
  await t("sync writes of 100 B until false", async () => {
    const s = await conn(6002);
    let n = 0;
    while (s.write(Buffer.alloc(100)) && n < 2000) n++;
    s.destroy();
    return n;
  });
  await t("write, then destroy", async () => {
    const s = await conn(6011);
    const ev = [];
    s.write("a", (e) => ev.push(e?.code ?? "ok"));
    s.write("b", (e) => ev.push(e?.code ?? "ok"));
    s.destroy();
    await sleep(100);
    return ev;
  });
  await t("two writes after the peer closed, half-open", async () => {
    const s = await conn(6003, { allowHalfOpen: true });
    const ev = log(s);
    s.resume();
    await sleep(100);
    s.write("a");
    await sleep(100);
    s.write("b");
    await sleep(100);
    return ev;
  });
  await t("reset", async () => {
    const s = await conn(6004);
    const ev = log(s);
    s.resume();
    await sleep(300);
    return ev;
  });
  await t("close with unread data", async () => {
    const s = await conn(6005);
    const ev = log(s);
    s.resume();
    s.write("x");
    await sleep(500);
    return ev;
  });
  await t("peer's view of addresses", async () => {
    const s = await conn(6006);
    return "" + (await once(s, "data"))[0];
  });
  await t("server on localhost", () => conn(6007).then(() => "connected"));
  await t("server on 127.0.0.1", () => conn(6010).then(() => "connected"));
  await t("maxConnections", async () => {
    await conn(6008);
    const s = await conn(6008);
    const ev = log(s);
    s.resume();
    await sleep(200);
    return ev;
  });
  await t("no reader: FIN unseen", async () => {
    const s = await conn(6010 - 4);
    const ev = log(s);
    await sleep(300);
    return ev;
  });
  await t("timeout with a stuck write", async () => {
    const s = await conn(6002);
    const ev = log(s);
    s.setTimeout(300);
    s.write(Buffer.alloc(2e7));
    await sleep(1200);
    const r = [...ev];
    s.destroy();
    return r;
  });
  await t("localPort reused at once", async () => {
    const a = await conn(6011, { localPort: 7001 });
    a.resume().end();
    await once(a, "close");
    return conn(6001, { localPort: 7001 }).then(() => "connected");
  });
  await t(
    "listen on a foreign address",
    () =>
      new Promise((r) =>
        net
          .createServer()
          .on("error", (e) => r(e.code))
          .listen(6100, "10.77.77.77", () => r("ok")),
      ),
  );
  await t(
    "listen on the peer's address",
    () =>
      new Promise((r) =>
        net
          .createServer()
          .on("error", (e) => r(e.code))
          .listen(6100, PEER, () => r("ok")),
      ),
  );
  process.exit(0);
})();
