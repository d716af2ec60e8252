// After 0.9 s, the server's machine returns with another address.
const net = require("net");
const { sleep, once, PEER, isServer } = require("./lib.cjs");
const failureOf = async (socket, ms) => (await once(socket, "error", ms))[0].code ?? "none";
(async () => {
  if (isServer) return net.createServer((s) => s.on("error", () => {}).pipe(s)).listen(6001);
  await sleep(300);
  const open = net.connect(6001, PEER).resume();
  const probed = net.connect(6001, PEER, () => probed.setKeepAlive(true, 1000, 10_000, 7)).resume();
  const late = failureOf(probed, 90_000);
  await sleep(2000);
  const t0 = Date.now();
  const vacant = await failureOf(net.connect(6001, "10.77.77.77"), 9000);
  console.log("P connect to an address that nobody has:", vacant, ((Date.now() - t0) / 1000).toFixed(1));
  open.write("x");
  const connecting = failureOf(net.connect(6001, PEER), 90_000);
  console.log("P error within 10 s of a write to the old address:", await failureOf(open, 10_000));
  console.log("P connect to the old address:", await connecting);
  console.log("P keepalive that outlasts the ARP cache:", await late);
  process.exit(0);
})();
