// What the programs share. Each has one mistake, which MISTAKE=yes turns on.
import { appendFileSync, existsSync, fsyncSync, openSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";

export const { ID } = process.env;
export const PEERS = process.env.PEERS?.split(",") ?? [];
export const MEMBERS = [ID, ...PEERS].sort();
export const hasMistake = process.env.MISTAKE === "yes";

/** A file of JSON lines. A torn line is left out. */
export function openLog({ syncs = true } = {}) {
  const lines = existsSync("log") ? readFileSync("log", "utf8").split("\n") : [];
  const file = openSync("log", "a");
  fsyncSync(file);
  fsyncSync(openSync(".", "r"));
  return {
    entries: lines.flatMap((line) => {
      try {
        return [JSON.parse(line)];
      } catch {
        return [];
      }
    }),
    append(entry) {
      appendFileSync(file, `\n${JSON.stringify(entry)}`);
      if (syncs) fsyncSync(file);
    },
  };
}

export async function post(node, path, body) {
  const init = { method: "POST", body: JSON.stringify(body), signal: AbortSignal.timeout(700) };
  const answer = await fetch(`http://${node}${path}`, init);
  if (!answer.ok) throw new Error(`${node} answered ${answer.status}`);
  return answer.json();
}

/** The handler returns `[status, body, headers]`. Whatever it throws is a 503. */
export function serve(handle) {
  createServer(async (request, response) => {
    try {
      const [, ...path] = request.url.split("/");
      const [status, body = {}, headers] = await handle({ method: request.method, path, body: await text(request) });
      const isText = typeof body === "string";
      response.writeHead(status, { "content-type": isText ? "text/plain" : "application/json", ...headers });
      response.end(isText ? body : JSON.stringify(body));
    } catch {
      response.writeHead(503).end();
    }
  }).listen(80);
}
