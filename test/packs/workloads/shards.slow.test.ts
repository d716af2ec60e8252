import { describe, expect, it } from "vitest";
import { Ownership } from "../../../src/packs/workloads/client/ownership.ts";
import { runStack, server, type Ran } from "../http/stack.ts";
import { findAnomaly } from "./run.ts";

/** Each of three nodes owns every third key, and names the owner of the others. With LOSES, db3 forgets every change. */
const SHARD = server(`const [f, key, value] = JSON.parse(body), owner = "db" + (1 + (key % 3));
  if (owner !== process.env.ID) return s.writeHead(421).end(process.env.ANSWER + " " + owner);
  const values = (state[key] ??= []);
  if (f === "add" && !(process.env.LOSES && owner === "db3")) values.push(value);
  s.end(JSON.stringify(values));`);

const CLIENT = `import { request as post } from "node:http";
import { text as readText } from "node:stream/consumers";
let node;
export const open = (given) => void (node = given);
async function call(request, at = node) {
  const response = await new Promise((resolve) => post("http://" + at + ":3000", { method: "POST" }, resolve).end(JSON.stringify(request)));
  const text = await readText(response);
  if (response.statusCode === 200) return JSON.parse(text);
  if (process.env.FOLLOWS) return call(request, text.split(" ").at(-1));
  throw Object.assign(new Error(text), { definite: true });
}
const toResult = (values) => (process.env.KIND === "set" ? values : values.reduce((sum, value) => sum + value, 0));
export const add = process.env.NO_KEY ? (value) => call(["add", 1, value]) : (key, value) => call(["add", key, value]);
export const read = (key = 1) => call(["read", key]).then(toResult);`;

function run(kind: string, { nodes = "ANSWER: ask", client = "" } = {}): Promise<Ran> {
  const yaml = `nodes: [{ name: db, count: 3, run: ./shard.cjs, env: { ID: "{id}", ${nodes} } }]
workload: [{ kind: ${kind}, client: ./client.mjs, until: 3s, settle: 1s, env: { KIND: ${kind}, ${client} } }]`;
  return runStack(yaml, { "shard.cjs": SHARD, "client.mjs": CLIENT });
}

describe.each([
  ["set", "set-complete"],
  ["counter", "counter-adds-up"],
])("the workload %s on three shards", (kind, rule) => {
  it("holds without a warning if the client follows", async () => {
    const { outcome, result, trace } = await run(kind, { client: "FOLLOWS: 1" });
    expect(outcome).toBe("holds");
    expect(result.notes ?? []).toEqual([]);
    expect(new Set([...trace].flatMap((one) => (one.kind === "invoke" ? one.key : []))).size).toBe(8);
  });

  it("is judged key by key if it does not, and warns", async () => {
    const { outcome, result } = await run(kind);
    expect(outcome).toBe("holds");
    expect(result.notes?.[0]).toMatch(
      /^\d+ of \d+ operations were refused at a node that does not own their key \(ask db\d\)/,
    );
  });

  it("finds the loss of one shard", async () => {
    const anomaly = findAnomaly(await run(kind, { nodes: "ANSWER: ask, LOSES: 1" }), rule);
    expect(anomaly?.kind).toBe("lost-write");
    expect(Number(anomaly?.key) % 3).toBe(2);
  });
});

it("warns that a client without a key tests one shard", async () => {
  const { result } = await run("set", { nodes: "ANSWER: MOVED 9842", client: "NO_KEY: 1" });
  expect(result.notes?.[0]).toContain("it tests only one shard");
});

it("quotes a redirection, and not the error of a cluster that was still forming", () => {
  const ownership = new Ownership();
  for (const error of ["CLUSTERDOWN", ...Array(10).fill("MOVED 9842 db2")])
    ownership.add({ node: "db1", key: undefined }, { outcome: "fail", error });
  expect(ownership.findMisrouting()?.error).toBe("MOVED 9842 db2");
});
