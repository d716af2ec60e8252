// A summary starts from the violation: its rule, its node, the message that this node handled, and the lines that it printed last.
import { expect, it } from "vitest";
import { formatAccount } from "./screen.ts";
import { explainCluster } from "../../src/explain/cluster/explain-cluster.ts";
import { describeViolation } from "../../src/results/headline.ts";
import { whySlice } from "../../src/results/why/slice.ts";
import { runStack, type Ran } from "../packs/http/stack.ts";
import { explainWithTrials, listMarks } from "./first-screen.ts";

/** Each node sends heartbeats, and prints every other message as its term. */
const createMember = (own: string): string => `import { createSocket } from "node:dgram";
const me = process.env.ME;
const udp = createSocket("udp4").bind(7000).on("message", (text) => String(text) !== "beat" && console.log("term " + text));
setInterval(() => process.env.PEERS.split(",").forEach((peer) => udp.send("beat", 7000, peer)), 250);
const at = (ms, ...lines) => setTimeout(() => lines.forEach((line) => console.log(line)), ms);
${own}`;
const MEMBERS = 'name: n, count: 3, run: ./member.mjs, env: { ME: "{id}", PEERS: "{peers}" }';

function runTerms(own: string, faults: readonly string[], rest = ""): Promise<Ran> {
  const scenario = `nodes: [{ ${MEMBERS}, observe: { term: 'term (\\d+)' } }]
faults: [${faults.join(", ")}]
checks: [{ never-decreases: term }]
duration: 4s
${rest}`;
  return runStack(scenario, { "member.mjs": createMember(own) });
}

const LATE_TERM = 'if (me === "n1") setTimeout(() => udp.send("1", 7000, "n2"), 600); at(1500, "term 2");';
const HARMLESS = [500, 1_700, 1_900, 2_100].map(
  (ms) => `{ id: d${ms}, kind: delay, links: all, by: 1ms, at: ${ms}ms }`,
);

it.each([
  ["hold", "links: [[n1, n2]], at: 500ms, until: 3s"],
  ["delay", "links: [[n1, n2]], by: 2s, at: 550ms, for: 100ms"],
])("finds the %s of the message that broke the rule, among harmless delays on its link", async (kind, keys) => {
  const run = await runTerms(LATE_TERM, [`{ id: cause, kind: ${kind}, ${keys} }`, ...HARMLESS]);
  const explanation = await explainWithTrials(run);
  expect(listMarks(explanation, "fault").map((mark) => mark.kind)).toEqual([kind]);
  expect(explanation.steps.at(-2)?.text).toMatch(/^n2 receives "1" from n1, which was sent at 0\.6\d+ s/);
  expect(explanation.omitted.unneeded).toBe(HARMLESS.length);
  const { faults } = whySlice(run.trace, run.result.verdicts.find(({ violation }) => violation)!.violation!);
  expect(faults.filter(({ isOnTheWay }) => isOnTheWay).map(({ id }) => id)).toEqual(["cause"]);
});

const OWN_MISTAKE = `at(1100, "election begins", "candidate asks", "candidate waits", "leader is known", "follower rests", "term 3");
if (me === "n2") at(3000, "accepts an outdated reply", "term 2");`;
const CUT = "{ id: cut, kind: partition, shape: split, groups: [[n1], [n2, n3]], at: 1s, for: 5s }";

it("shows the last lines of the node that broke the rule, and calls no fault a cause for being active", async () => {
  const run = await runTerms(OWN_MISTAKE, [CUT]);
  const explanation = explainCluster(run)!;
  expect(explanation.printed.slice(-2).map(({ node, text }) => `${node} ${text}`)).toEqual([
    "n2 accepts an outdated reply",
    "n2 term 2",
  ]);
  expect(listMarks(explanation, "fault")).toEqual([]);
  expect(formatAccount({ ...run.result, clusterExplanation: explanation })).toMatch(
    /No fault is shown to be a cause[^]*Context[^]*n1 is cut off/,
  );
});

it.each([
  ["1", ["partition"]],
  ["2", []],
])("believes the shrinker's trials only at their own seed (%s)", async (seed, kinds) => {
  const found = `found: { seed: "${seed}", fingerprint: any, version: 0.7.0, needs: [cut] }`;
  const explanation = explainCluster(await runTerms(OWN_MISTAKE, [CUT], found))!;
  expect(listMarks(explanation, "fault").map(({ kind }) => kind)).toEqual(kinds);
});

it("links a restart after which a node contradicts itself, and not the restart of another node", async () => {
  const forgetful = 'at(0, "term 1"); if (me === "n2") at(500, "term 2");';
  const kills = ["{ kind: kill, node: n3, at: 700ms, for: 50ms }", "{ kind: kill, node: n2, at: 1s, for: 50ms }"];
  const explanation = await explainWithTrials(await runTerms(forgetful, kills));
  expect(listMarks(explanation, "fault").map(({ text }) => text)).toEqual(["The process of n2 is killed"]);
});

it("raises no alarm about the leaders of two terms when the failure is an outage", async () => {
  const own = `at(0, me === "n1" ? "leader in term 1" : "follower in term 1");
if (me === "n2") at(1500, "leader in term 2");
if (me === "n1") at(1900, "follower in term 2");
let count = 0;
(await import("node:http")).createServer((_, response) => void (performance.now() < 2000 && response.end(me + count++))).listen(8000);`;
  const run = await runStack(
    `nodes: [{ ${MEMBERS}, observe: { role: '(?<role>\\w+) in term (?<term>\\d+)' } }]
workload: [{ kind: unique-ids, client: ./client.mjs, rate: 5/s, timeout: 500ms, until: 8s, settle: 1s }]
faults: [{ kind: partition, shape: split, groups: [[n1], [n2, n3]], at: 1s, for: 1s }]
checks: [{ majority-serves: { bound: 4s } }]`,
    {
      "member.mjs": createMember(own),
      "client.mjs": `let url;
export const open = (node) => void (url = "http://" + node + ":8000");
export const generate = () => fetch(url).then((response) => response.text());`,
    },
  );
  const explanation = explainCluster(run)!;
  expect(explanation.headline).toBe("Nobody got an id for 4s");
  expect(listMarks(explanation, "conflict")).toEqual([]);
  expect(explanation.steps[0]?.text).toBe("n2 takes over from n1 as leader.");
});

it("speaks of the lock and its last holder when nobody gets it any more", async () => {
  const { result } = await runStack(
    `nodes: [{ name: n, run: ./lock.mjs }]
workload: [{ kind: lock, client: ./client.mjs, clients: 2, timeout: 500ms, until: 8s, settle: 1s }]
checks: [{ majority-serves: { bound: 3s } }]`,
    {
      "lock.mjs": `import { createServer } from "node:http";
let grants = 0;
createServer(({ url }, response) => void ((url !== "/acquire" || grants++ === 0) && response.end("true"))).listen(8000);`,
      "client.mjs": `const call = (path) => fetch("http://n:8000/" + path, { method: "POST" }).then((response) => response.json());
export const acquire = () => call("acquire");
export const release = () => call("release");`,
    },
  );
  const verdict = result.verdicts.find(({ checker }) => checker === "majority-serves")!;
  expect(describeViolation(verdict, result)).toMatch(/^Nobody got the lock for 3s; its last holder was c[12]$/);
  expect(verdict.violation?.message).toMatch(
    /^No request for the lock was answered .* The last holder was c[12], from/,
  );
});

it("begins with the rule of its finding, if the run also breaks another", async () => {
  // A second failed start would end the run before the other rule breaks.
  const own = `import { existsSync, writeFileSync } from "node:fs";
if (me === "n3" && !existsSync("started")) setTimeout(() => (console.log("Assertion is_voter failed"), process.exit(1)), 1000);
writeFileSync("started", "");
${OWN_MISTAKE}`;
  const headlines = [];
  for (const rule of ["no-failed-exit", "never-decreases term"]) {
    const found = `found: { seed: "1", fingerprint: any, version: 0.7.0, rule: ${rule} }`;
    const scenario = `nodes: [{ ${MEMBERS}, observe: { term: 'term (\\d+)' }, restart: and-report }]
checks: [all, { never-decreases: term }]
duration: 3500ms
${found}`;
    headlines.push(explainCluster(await runStack(scenario, { "member.mjs": createMember(own) }))?.headline);
  }
  expect(headlines).toEqual(['n3 exited with code 1: "Assertion is_voter failed"', "The term of a node went back"]);
});

/** n1 leads until it restarts, and acknowledges at once. n2 takes over when their connection ends, or when `own` calls `takeOver`. */
function runPair({ encode = "String(element)", own = "" }, faults = ""): Promise<Ran> {
  return runStack(
    `nodes: [{ name: n, count: 2, run: ./member.mjs, env: { ME: "{id}" }, observe: { role: 'now (leader|follower)' } }]
workload: [{ kind: set, client: ./client.mjs, clients: 1, rate: 20/s, until: 2s, settle: 1s }]
faults: [${faults}]`,
    {
      "member.mjs": `import { existsSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import * as net from "node:net";
const elements = [];
let leads = process.env.ME === "n1" && !existsSync("started"), link;
writeFileSync("started", "");
console.log(leads ? "now leader" : "now follower");
const takeOver = () => (link.destroy(), (leads = true), console.log("now leader"));
if (leads) setTimeout(() => (link = net.connect({ host: "n2", port: 7000, noDelay: true }).on("error", () => {})), 10);
else net.createServer((socket) => (link = socket).on("end", takeOver).on("data", (line) => elements.push(Number(line)))).listen(7000);
${own}
createServer(({ url }, response) => {
  const element = Number(url.slice(1) || NaN);
  if (!leads || link === undefined) response.statusCode = 421;
  else if (element >= 0) elements.push(element), process.env.ME === "n1" && link.write((${encode}) + "\\n");
  response.end(JSON.stringify(elements.filter(Number.isInteger)));
}).listen(8000);`,
      "client.mjs": `let node;
export const open = (name) => void (node = name);
async function ask(path) {
  const response = await fetch("http://" + node + ":8000/" + path);
  if (!response.ok) throw new Error("no leader");
  return response.json();
}
export const add = async (element) => void (await ask(element));
export const read = () => ask("");`,
    },
  );
}

it("does not say that a node receives a write which arrives after it has closed the connection", async () => {
  const slowClose = "{ kind: delay, links: [[n2, n1]], by: 200ms, at: 900ms }";
  const { steps } = explainCluster(await runPair({ own: "if (!leads) setTimeout(takeOver, 1000);" }, slowClose))!;
  expect(steps.map(({ text }) => text).find((text) => text.startsWith("n1 acknowledges"))).toMatch(
    /^n1 acknowledges the add of \d+, but it reaches n2 on a connection that is already closed/,
  );
});

it("names the end of a leader if its successor lacks a write that no message shows", async () => {
  const run = await runPair({ encode: 'element < 10 ? element : "sealed"' }, "{ kind: kill, node: n1, at: 1s }");
  expect(listMarks(await explainWithTrials(run), "fault").map(({ kind }) => kind)).toEqual(["kill"]);
});
