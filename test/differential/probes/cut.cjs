const net = require("net");
const { sleep, PEER, isServer } = require("./lib.cjs");
(async () => {
  if (isServer) return net.createServer((s) => s.on("error", () => {}).resume()).listen(6001);
  const t0 = Date.now();
  const at = () => ((Date.now() - t0) / 1000).toFixed(1);
  await sleep(300);
  const k = net
    .connect(6001, PEER, () => k.setKeepAlive(true, 1000))
    .on("error", (e) => console.log("P keepalive", e.code, at()))
    .resume();
  const u = net
    .connect(6001, PEER, () => u.setKeepAlive(true, 1000))
    .on("error", (e) => console.log("P keepalive+data", e.code, at()))
    .resume();
  await sleep(900);
  u.write("x");
  await sleep(10500);
  const s = Date.now();
  net
    .connect(6001, PEER, () =>
      console.log("P connect across a cut of 3.5 s took", ((Date.now() - s) / 1000).toFixed(1)),
    )
    .on("error", (e) => console.log("P connect", e.code));
  await sleep(8000);
  process.exit(0);
})();
