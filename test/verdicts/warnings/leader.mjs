// Answers the workload `unique-ids` on n1. n2 takes over while it hears nothing, and n1 never notices.
import { createSocket } from "node:dgram";
import { createServer } from "node:http";
import { hostname } from "node:os";

let count = 0;
let heardAt = performance.now();
const socket = createSocket("udp4").on("error", () => {});
socket.bind(7000).on("message", () => (heardAt = performance.now()));
if (hostname() === "n1") setInterval(() => socket.send("beat", 7000, "n2", () => {}), 100);
createServer((request, response) => {
  if (hostname() === "n1" || performance.now() - heardAt > 500) response.end(`${hostname()}-${++count}`);
  else request.socket.destroy();
}).listen(80);
