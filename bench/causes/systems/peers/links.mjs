// The messages between peers, over UDP or as HTTP requests on kept connections. Neither way reports a loss.
import { createSocket } from "node:dgram";
import { Agent, createServer, request } from "node:http";
import { text } from "node:stream/consumers";

const PORT = 7000;
const TIMEOUT_MS = 1000;

/** @returns `send(to, note)`. */
export function openLinks(transport, onNote) {
  return transport === "http" ? openHttp(onNote) : openUdp(onNote);
}

function openUdp(onNote) {
  // An isolated node has no DNS, and a deaf one gets no answer from it.
  const addresses = new Map();
  const socket = createSocket("udp4").on("error", () => {});
  socket.bind(PORT).on("message", (bytes, { address }) => {
    const note = JSON.parse(bytes);
    addresses.set(note.from, address);
    onNote(note);
  });
  return (to, note) => socket.send(JSON.stringify(note), PORT, addresses.get(to) ?? to, () => {});
}

function openHttp(onNote) {
  const agent = new Agent({ keepAlive: true });
  createServer((incoming, response) => {
    const onBody = (body) => {
      response.end();
      onNote(JSON.parse(body));
    };
    text(incoming).then(onBody, () => {});
  }).listen(PORT);
  return (host, note) => {
    const sent = request({ host, port: PORT, method: "POST", agent }, (response) => response.resume());
    const timer = setTimeout(() => sent.destroy(), TIMEOUT_MS);
    sent.on("error", () => {}).on("close", () => clearTimeout(timer));
    sent.end(JSON.stringify(note));
  };
}
