import { runStack, server, type Ran } from "../http/stack.ts";

/** The start of a client. `call("add", 7)` asks its node for /add/7, and returns the JSON of the answer. */
const CALL = `let host = "n";
async function call(...path) {
  const response = await fetch("http://" + host + ":3000/" + path.join("/"));
  if (!response.ok) throw new Error("status " + response.status);
  return response.json();
}
`;
export const OPEN = "export const open = (node) => void (host = node);\n";

export interface Program {
  /**
   * Body of the server's function that returns an answer. It sees the parts of the path as `f`, `a` and `b`, and `state`, `now`,
   * `id` and `hasRestarted`. It may await, and an error gives the status 503.
   */
  readonly handler: string;
  /** The exports of the client, which may use `call`. */
  readonly client: string;
  /** More code for the top level of the server. */
  readonly more?: string;
}

/** Runs a scenario whose nodes have `run: ./server.cjs`, and whose workload has `client: ./client.mjs`. */
export function runProgram(yaml: string, { handler, client, more = "" }: Program, seed?: string): Promise<Ran> {
  const answer = `const [, f, a, b] = q.url.split("/"), now = Date.now();
(async () => { ${handler} })().then((value) => s.end(JSON.stringify(value ?? null)), () => s.writeHead(503).end());`;
  const top = `const fs = require("node:fs"), id = process.env.ID, hasRestarted = fs.existsSync("started");
fs.writeFileSync("started", "");
${more}`;
  return runStack(yaml, { "server.cjs": server(answer, top), "client.mjs": CALL + client, "job.cjs": "" }, seed);
}

export function listWarnings({ result }: Ran): string[] {
  return result.verdicts.flatMap(({ checker, warnings = [] }) => warnings.map((text) => `${checker}: ${text}`));
}
