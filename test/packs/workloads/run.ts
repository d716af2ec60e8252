import { readFileSync } from "node:fs";
import type { Anomaly } from "../../../src/history/anomaly.ts";
import { runStack, type Ran } from "../http/stack.ts";

export const STORE = Object.fromEntries(
  ["package.json", "server.js", "connection.js", "client.js"].map((name) => [
    name,
    readFileSync(new URL(`store/${name}`, import.meta.url), "utf8"),
  ]),
);

export const CRASH = "{ kind: crash, node: db1, at: 1s, for: 200ms }";

interface StoreOptions {
  /** A mutant of store/server.js. */
  readonly bug?: string;
  readonly count?: number;
  /** More variables for store/client.js, more keys of the workload, and more of the scenario. */
  readonly env?: string;
  readonly keys?: string;
  readonly rest?: string;
  /** Text of another client, and the name of its file. */
  readonly client?: string;
  readonly file?: string;
}

/** Runs a workload for two seconds against the test store. */
export function runStore(kind: string, options: StoreOptions = {}): Promise<Ran> {
  const { bug = "none", count = 2, env = "", keys = "until: 2s", rest = "", client, file = "client.js" } = options;
  const yaml = `nodes: [{ name: db, count: ${count}, run: ./server.js, env: { ID: "{id}", BUG: ${bug} } }]
workload: [{ kind: ${kind}, client: ./${file}, env: { KIND: ${kind}, ${env} }, ${keys} }]
${rest}`;
  return runStack(yaml, client === undefined ? STORE : { ...STORE, [file]: client });
}

export function findAnomaly({ result }: Ran, rule: string): Anomaly | undefined {
  return result.verdicts.find(({ checker }) => checker === rule)?.violation?.anomaly;
}

export function findVerdict({ result }: Ran, rule: string): string | undefined {
  return result.verdicts.find(({ checker }) => checker === rule)?.verdict;
}
