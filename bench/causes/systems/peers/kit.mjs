// A peer's file, and the server for its clients.
import { closeSync, existsSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";

export const BEAT_MS = 250;
export const CALL_MS = 1000;

export const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

export function load(initial) {
  return existsSync("peer.json") ? JSON.parse(readFileSync("peer.json", "utf8")) : initial;
}

export function save(value) {
  writeFileSync("peer.new", JSON.stringify(value), { flush: true });
  renameSync("peer.new", "peer.json");
  const folder = openSync(".", "r");
  fsyncSync(folder);
  closeSync(folder);
}

/** `GET /kv/KEY` reads, and `PUT /kv/KEY/VALUE` writes. @param serve  Gives the status, and a value, an error or a leader's name. */
export function listen(serve) {
  const answer = async ({ url }, response) => {
    const [, , key, value] = url.split("/");
    const [status, body] = await serve(key, value);
    if (status === 307) return response.writeHead(307, { location: `http://${body}:8000${url}` }).end();
    response.statusCode = status;
    response.setHeader("content-type", "application/json");
    response.end(JSON.stringify(status === 200 ? { value: body } : { error: body }));
  };
  createServer((request, response) => void answer(request, response)).listen(8000);
}
