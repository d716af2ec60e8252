// The expected lines are those of Node.js 24 on Linux, in a network namespace with the address 10.0.0.1/8.
import { expect, it } from "vitest";
import { worldOf } from "../../loader/hosted-world.ts";

const PRELUDE = `
  const net = require("net"), dgram = require("dgram"), os = require("os");
  const own = os.networkInterfaces().eth0[0].address, peer = "10.49.0.2";
  const connect = (options) => new Promise((resolve) =>
    net.connect(options, () => resolve("connected")).on("error", (error) => resolve(error.syscall + " " + error.code)));
  const bind = (options, port, address) => new Promise((resolve) => {
    const socket = dgram.createSocket(options).once("error", (error) => resolve(error.code));
    socket.bind(port, address, () => resolve(socket));
  });
  const hear = (socket) => new Promise((resolve) => socket.once("message", (_, { address }) => resolve(address)));`;

it.each<[string, string, string]>([
  ["lists the node's address as an interface", `return os.networkInterfaces().eth0[0].cidr`, "10.49.0.1/8"],
  [
    "refuses a connection to 127.0.0.1 if the server has only the node's address",
    `net.createServer().listen(80, own);
     return [await connect({ host: "127.0.0.1", port: 80 }), await connect({ host: own, port: 80 })]`,
    "connect ECONNREFUSED,connected",
  ],
  [
    "reaches no other node from a loopback address",
    `return connect({ host: peer, port: 80, localAddress: "127.0.0.1" })`,
    "connect EINVAL",
  ],
  [
    "binds no client to a foreign address",
    `return connect({ host: own, port: 80, localAddress: "10.9.9.9" })`,
    "bind EADDRNOTAVAIL",
  ],
  [
    "gives a connected UDP socket the address of its interface",
    `const socket = await bind("udp4", 0);
     await new Promise((resolve) => socket.connect(5, peer, resolve));
     return socket.address().address`,
    "10.49.0.1",
  ],
  [
    "tells two UDP sockets of one port apart by their addresses",
    `const heard = [await bind("udp4", 53, "127.0.0.1"), await bind("udp4", 53, own)].map(hear);
     const sender = await bind("udp4", 0);
     for (const address of [own, "127.0.0.1"]) sender.send("x", 53, address);
     return [...(await Promise.all(heard)), await bind("udp4", 53)]`,
    "127.0.0.1,10.49.0.1,EADDRINUSE",
  ],
  [
    "shares a UDP port between IPv4 and IPv6 only with ipv6Only",
    `await bind({ type: "udp6", ipv6Only: true }, 53);
     await bind("udp6", 54);
     return [typeof (await bind("udp4", 53)), await bind("udp4", 54)]`,
    "object,EADDRINUSE",
  ],
  [
    "doubles the size of a receive buffer",
    `return (await bind({ type: "udp4", recvBufferSize: 8192 }, 0)).getRecvBufferSize()`,
    "16384",
  ],
])("%s", async (_name, body, expected) => {
  const source = `${PRELUDE} if (os.hostname() === "n1") (async () => { ${body} })().then((value) => console.log(String(value)));`;
  const { printed } = await worldOf(source, { nodes: ["n1", "n2"] }).run(1_000);
  expect(printed.map((line) => line.replace(/^\S+ n1 /, ""))).toEqual([expected]);
});
