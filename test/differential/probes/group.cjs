// UDP multicast.
const dgram = require("dgram");
const { sleep, t, PEER, isServer } = require("./lib.cjs");
const [JOINED, LEFT, OF_OTHER_SOURCE] = ["239.1.1.1", "239.1.1.2", "232.1.1.3"];
const bind = (port, address) =>
  new Promise((resolve, reject) => {
    const s = dgram.createSocket({ type: "udp4", reuseAddr: true }).once("error", reject);
    s.bind(port, address, () => resolve(s));
  });
const ask = async (s, port, address) => {
  const got = [];
  const take = (m) => got.push(String(m));
  s.on("message", take).send("x", port, address);
  await sleep(200);
  s.off("message", take);
  return got.sort();
};
(async () => {
  if (isServer) {
    const echo = async (tag, port, address) => {
      const s = await bind(port, address);
      return s.on("message", (m, r) => s.send(tag, r.port, r.address));
    };
    const member = await echo("member", 5001);
    for (const group of [JOINED, LEFT]) member.addMembership(group);
    member.dropMembership(LEFT);
    member.addSourceSpecificMembership("10.77.77.77", OF_OTHER_SOURCE);
    await echo("neighbour", 5001);
    await echo("bound to the group", 5002, JOINED);
    await echo("bound to loopback", 5002, "127.0.0.1");
    return;
  }
  await sleep(700);
  const s = await bind(0);
  await t("to a group", () => ask(s, 5001, JOINED));
  await t("to a group that was left", () => ask(s, 5001, LEFT));
  await t("to a group that was joined for another source", () => ask(s, 5001, OF_OTHER_SOURCE));
  await t("to sockets with an address", () => ask(s, 5002, JOINED));
  await t("unicast to a socket bound to a group", () => ask(s, 5002, PEER));
  const own = await bind(5010);
  await t("comes back to no member", () => ask(own, 5010, JOINED));
  own.addMembership(JOINED);
  await t("comes back to a member", () => ask(own, 5010, JOINED));
  own.setMulticastLoopback(false);
  await t("comes back without loopback", () => ask(own, 5010, JOINED));
  s.setMulticastTTL(0);
  await t("TTL 0 from a machine with a member", () => ask(s, 5001, JOINED));
  await t("join twice", () => own.addMembership(JOINED));
  await t("leave twice", () => own.dropMembership(LEFT));
  await t("join a unicast address", () => own.addMembership("10.0.0.9"));
  await t("join no address", () => own.addMembership("group"));
  await t("join on a foreign interface", () => own.addMembership(LEFT, "10.77.77.77"));
  await t("send on a foreign interface", () => own.setMulticastInterface("10.77.77.77"));
  await t("TTL 256", () => own.setMulticastTTL(256));
  await t("TTL before bind", () => dgram.createSocket("udp4").setMulticastTTL(1));
  await t("join before bind", () => dgram.createSocket("udp4").addMembership(JOINED) ?? "ok");
  process.exit(0);
})();
