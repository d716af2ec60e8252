// Sends each of STEPS to the server on a connection of its own, and prints the answer. A number waits until that second.
import { once } from "node:events";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

async function send(line) {
  const socket = connect(7000, process.env.HOST);
  socket.write(`${line}\n`);
  const [answer] = await once(socket, "data");
  socket.end();
  return String(answer).trim();
}

for (const step of process.env.STEPS.split(";")) {
  if (/^\d+$/.test(step)) await sleep(step * 1000 - performance.now());
  else console.log((await Promise.all(step.split("&").map(send))).join(" "));
}
