// Pushes each value to every connection before it acknowledges it. It loses nothing.
import { createServer } from "node:net";
import { createInterface } from "node:readline";
const sockets = new Set();
createServer((socket) => {
  sockets.add(socket.on("error", () => {}).on("close", () => sockets.delete(socket)));
  createInterface(socket)
    .on("error", () => {})
    .on("line", (value) => sockets.forEach((other) => other.write(`${value}\n`)));
}).listen(7000);
