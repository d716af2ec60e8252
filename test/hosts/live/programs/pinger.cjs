// Asks the node PEER over UDP and TCP every 50 ms, and answers both. It prints "udp" or "tcp", the time of its question, and the delay.
const { createSocket } = require("node:dgram");
const { connect, createServer } = require("node:net");

const { PEER, MARK = "" } = process.env;
const report = (protocol, sentAt) => console.log(protocol, Math.round(sentAt), Math.round(performance.now() - sentAt));

const socket = createSocket("udp4").on("error", () => {});
socket.on("message", (bytes, { address, port }) => {
  const [type, sentAt, mark] = bytes.toString().split(" ");
  if (mark !== MARK) console.log("stranger", mark);
  if (type === "ask") socket.send(`answer ${sentAt} ${MARK}`, port, address);
  else report("udp", Number(sentAt));
});
socket.bind(9);
createServer((connection) => connection.on("error", () => {}).end()).listen(9);

if (PEER !== undefined)
  setInterval(() => {
    const sentAt = performance.now();
    socket.send(`ask ${sentAt} ${MARK}`, 9, PEER);
    connect(9, PEER, () => report("tcp", sentAt))
      .on("error", () => {})
      .resume();
  }, 50);
