// The plumbing that the clusters in Node.js share: a durable log, and JSON over HTTP, TCP and UDP.
import { createSocket } from "node:dgram";
import { appendFileSync, fsyncSync, ftruncateSync, openSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { createServer as createHttpServer, request } from "node:http";
import { connect, createServer as createTcpServer } from "node:net";
import { hostname } from "node:os";
import { createInterface } from "node:readline";

export const self = hostname();
export const peers = (process.env.PEERS ?? "").split(",").filter((name) => name !== "");
export const isFixed = process.env.FIXED === "1";
export const isMajority = (count) => count > (peers.length + 1) / 2;

/** A file of JSON lines. `records` has those of earlier processes. */
export function openLog() {
  if (isFixed) rewriteLog();
  const file = openSync("log.jsonl", "a");
  const sync = () => exitOnError(() => fsyncSync(file));
  sync();
  fsyncSync(openSync(".", "r"));
  const bytes = readFileSync("log.jsonl");
  const lines = String(bytes).split("\n");
  // A power loss may have torn the last line.
  if (lines.pop() !== "") ftruncateSync(file, bytes.lastIndexOf("\n") + 1);
  const write = (record) => exitOnError(() => appendFileSync(file, `${JSON.stringify(record)}\n`));
  const save = (record) => {
    write(record);
    sync();
  };
  return { records: lines.map((line) => JSON.parse(line)), write, sync, save };
}

/** A full disk may have left half a line, and a failed sync lines that are only in the page cache. */
function rewriteLog() {
  const text = readFileSync("log.jsonl", { encoding: "utf8", flag: "a+" });
  writeFileSync("log.new", text.slice(0, text.lastIndexOf("\n") + 1), { flush: true });
  renameSync("log.new", "log.jsonl");
}

/** After an error of the disk, memory is ahead of the log. A fixed version therefore stops. */
function exitOnError(change) {
  try {
    change();
  } catch (error) {
    if (!isFixed) throw error;
    console.error(error.message);
    process.exit(1);
  }
}

/** An error after which the request certainly had no effect. */
export class Refusal extends Error {}

/** Answers `POST /NAME` with the result of that function. The body is the list of its arguments. */
export function serve(functions) {
  createHttpServer(async (incoming, response) => {
    try {
      const result = await functions[incoming.url.slice(1)](...(await readJson(incoming)));
      response.end(JSON.stringify(result ?? null));
    } catch (error) {
      response.writeHead(error instanceof Refusal ? 421 : 503).end(JSON.stringify(error.message));
    }
  }).listen(8000);
}

export function call(host, name, parameters, timeoutMs = 500) {
  let timer;
  return new Promise((resolve, reject) => {
    const sent = request({ host, port: 8000, method: "POST", path: `/${name}` }, (response) => {
      const { statusCode: status } = response;
      const settle = (result) =>
        status === 200 ? resolve(result) : reject(Object.assign(new Error(result), { status }));
      readJson(response).then(settle, reject);
    });
    timer = setTimeout(() => sent.destroy(new Error(`${host} does not answer`)), timeoutMs);
    sent.on("error", reject).end(JSON.stringify(parameters));
  }).finally(() => clearTimeout(timer));
}

function readJson(stream) {
  let text = "";
  return new Promise((resolve, reject) => {
    stream.on("data", (bytes) => (text += bytes)).on("error", reject);
    stream.on("end", () => resolve(JSON.parse(text)));
  });
}

/** @returns a function that sends a message as one datagram. */
export function openUdp(receive) {
  const socket = createSocket("udp4").on("error", () => {});
  socket.on("message", (bytes) => receive(JSON.parse(bytes))).bind(7000);
  return (to, message) => socket.send(JSON.stringify({ ...message, from: self }), 7000, to, () => {});
}

/** @returns a function that sends a message as one line. A connection that stays silent for 2 s is made anew. */
export function openTcp(receive) {
  createTcpServer((socket) => {
    const lines = createInterface({ input: socket }).on("error", () => {});
    lines.on("line", (line) => {
      socket.write(".");
      if (line.endsWith("}")) receive(JSON.parse(line));
    });
  }).listen(7000);
  const links = new Map();
  return (to, message) => {
    let link = links.get(to);
    if (link === undefined || link.socket.destroyed || performance.now() - link.waitsSince > 2000) {
      link?.socket.destroy();
      const fresh = { socket: connect({ host: to, port: 7000, noDelay: true }), waitsSince: Infinity };
      fresh.socket.on("error", () => {}).on("data", () => (fresh.waitsSince = Infinity));
      links.set(to, fresh);
      link = fresh;
    }
    link.waitsSince = Math.min(link.waitsSince, performance.now());
    link.socket.write(`${JSON.stringify({ ...message, from: self })}\n`);
  };
}

/** @returns a function that runs tasks one after another. */
export function createQueue() {
  let last = Promise.resolve();
  return (task) => {
    const result = last.then(task);
    last = result.catch(() => {});
    return result;
  };
}
