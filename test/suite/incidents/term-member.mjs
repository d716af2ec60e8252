// n1 leads in term 1 without any vote, and sends heartbeats. With TAKEOVER=broken, n2 crashes when they stop.
import { createSocket } from "node:dgram";
import { channel } from "node:diagnostics_channel";
import { createServer } from "node:http";

const { ID, PEERS, TAKEOVER } = process.env;
let heardAt = performance.now();
const socket = createSocket("udp4").on("error", () => {});
socket.bind(7000).on("message", () => (heardAt = performance.now()));
createServer((_, response) => response.end()).listen(80);

channel("faultline:role").publish({ value: ID === "n1" ? "leader" : "follower", term: 1 });
setInterval(() => {
  if (ID === "n1") for (const peer of PEERS.split(",")) socket.send("beat", 7000, peer, () => {});
  if (ID === "n2" && TAKEOVER === "broken" && performance.now() - heardAt > 1500)
    throw new Error("the takeover is broken");
}, 250);
