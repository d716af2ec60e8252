const dgram = require("dgram"),
  os = require("os");
const { sleep, once, t, PEER, isServer } = require("./lib.cjs");
let own = Object.values(os.networkInterfaces())
  .flat()
  .find((a) => !a.internal && a.family === "IPv4");
const bind = (o, port, address) =>
  new Promise((r, j) => {
    const s = dgram.createSocket(o);
    s.once("error", j);
    s.bind(port, address, () => r(s));
  });
const send = (s, m, ...a) => new Promise((r) => s.send(m, ...a, (e, n) => r(e ? e.code : n)));
const collect = async (s, fn, ms = 200) => {
  const got = [];
  const h = (m) => got.push(String(m).slice(0, 20));
  s.on("message", h);
  const sent = await fn();
  await sleep(ms);
  s.off("message", h);
  return { sent, got: got.sort() };
};
(async () => {
  if (!own) {
    console.log("P no external interface");
    own = { address: (await require("dns").promises.lookup(os.hostname())).address, netmask: "255.0.0.0" };
  }
  if (isServer) {
    const echo = async (tag, o, port, address) => {
      try {
        const s = await bind(o, port, address);
        s.on("message", (m, r) =>
          s.send(tag + (o === "udp6" ? r.family + r.address.slice(0, 7) : ""), r.port, r.address),
        );
      } catch (e) {
        console.log("P bind", tag, e.code);
      }
    };
    await echo("any", "udp4", 5001);
    await echo("own", "udp4", 5002, own.address);
    await echo("lo", "udp4", 5003, "127.0.0.1");
    await echo("r1", { type: "udp4", reuseAddr: true }, 5004);
    await echo("r2", { type: "udp4", reuseAddr: true }, 5004);
    await echo("six", "udp6", 5005);
    let n = 0;
    const b = await bind({ type: "udp4", recvBufferSize: 8192 }, 5006);
    b.on("message", (m, r) => {
      if (String(m) === "block") Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 700);
      else if (String(m) === "count") b.send(n < 100 ? "fewer than 100" : String(n), r.port, r.address);
      else n++;
    });
    return;
  }
  await sleep(700);
  const s = await bind("udp4", 0);
  const B = "255.255.255.255";
  const mask = own.netmask.split(".");
  const sub = own.address
    .split(".")
    .map((x, i) => x | (255 ^ mask[i]))
    .join(".");
  await t("broadcast without setBroadcast", () => collect(s, () => send(s, "x", 5001, B)));
  s.setBroadcast(true);
  await t("broadcast", () => collect(s, () => send(s, "x", 5001, B)));
  await t("subnet broadcast from os.networkInterfaces", () => collect(s, () => send(s, "x", 5001, sub)));
  await t("broadcast to a socket bound to its own address", () => collect(s, () => send(s, "x", 5002, B)));
  await t("unicast to a socket bound to 127.0.0.1", () => collect(s, () => send(s, "x", 5003, PEER)));
  await t("broadcast to two reuseAddr sockets", () => collect(s, () => send(s, "x", 5004, B)));
  await t("unicast to two reuseAddr sockets", () => collect(s, () => send(s, "x", 5004, PEER)));
  await t("udp6 dual stack", () => collect(s, () => send(s, "x", 5005, PEER)));
  await t("own broadcast comes back", async () => {
    const me = await bind("udp4", 5010);
    me.setBroadcast(true);
    return collect(me, () => send(me, "self", 5010, B));
  });
  await t("65507 bytes", () => collect(s, () => send(s, Buffer.alloc(65507), 5001, PEER)));
  await t("65508 bytes", () => collect(s, () => send(s, Buffer.alloc(65508), 5001, PEER)));
  await t("connected, closed port", async () => {
    const c = await bind("udp4", 0);
    await new Promise((r) => c.connect(5999, PEER, r));
    c.send("x");
    return (await once(c, "error", 300))[0].code ?? "no error";
  });
  await t("receive buffer overflows", async () => {
    await send(s, "block", 5006, PEER);
    await sleep(100);
    for (let i = 0; i < 500; i++) await send(s, Buffer.alloc(1000), 5006, PEER);
    await sleep(1000);
    return (await collect(s, () => send(s, "count", 5006, PEER))).got;
  });
  await t("setBroadcast before bind", () => dgram.createSocket("udp4").setBroadcast(true) ?? "ok");
  await t("bind to a foreign address", () => bind("udp4", 5020, "10.77.77.77").then(() => "ok"));
  await t("bind twice", () => bind("udp4", 5010).then(() => "ok"));
  await t("send from 127.0.0.1 to peer", async () => {
    const c = await bind("udp4", 0, "127.0.0.1");
    return collect(c, () => send(c, "x", 5001, PEER));
  });
  process.exit(0);
})();
