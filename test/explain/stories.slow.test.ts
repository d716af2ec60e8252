// Failures whose true chain is known, from the programs of the tutorials. Each story must have the step that did the damage.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { explainRun } from "../../src/examine/explain-run.ts";
import { explainCluster } from "../../src/explain/cluster/explain-cluster.ts";
import { runFile } from "../packs/http/stack.ts";
import { formatAccount } from "./screen.ts";

/** The files of a tutorial as it first shows them. */
function readTutorial(name: string): Record<string, string> {
  const blocks = readFileSync(`docs/start/${name}.md`, "utf8").matchAll(/```[jt]s\n\/\/ (\S+)\n(.*?)```/gs);
  return Object.fromEntries([...blocks].reverse().map(([, file = "", text = ""]) => [file, text]));
}

async function tell(yaml: string, files: Record<string, string>) {
  const folder = mkdtempSync(join(tmpdir(), "faultline-stories-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, "node_modules"));
  symlinkSync(resolve("."), join(folder, "node_modules/faultline"));
  for (const [name, text] of Object.entries({ ...files, "case.yaml": yaml })) writeFileSync(join(folder, name), text);
  const run = await runFile(join(folder, "case.yaml"));
  const { result } = await explainRun(run);
  const { steps, code } = result.account!;
  return {
    run,
    steps: steps.map(({ text }) => text),
    code: code.map((line) => line.code),
    screen: formatAccount(result),
  };
}

const LOG = `nodes: [{ name: n, count: 3, run: ./log.mjs, env: { ID: "{id}" } }]
workload: [{ kind: log, client: ./client.mjs, keys: 1, clients: 3, rate: 10/s, until: 4s }]
faults:
  - { kind: crash, at: { before: n1 point before a save, nth: 3 }, for: 1s }
  - { kind: partition, shape: links, links: [[n2, n3]], at: 1500ms, for: 1s }
duration: 5s`;

it("follows a record from the node that took it, through its copy, to the power loss that destroyed it", async () => {
  const files = readTutorial("test-a-log");
  const program = `import { agree, faultPoint } from "faultline/components";\n${files["log.mjs"]!}`
    .replace("  await writeFile(", '  faultPoint("before a save");\n$&')
    .replace("  saved = count;", "  for (let i = saved; i < count; i++) agree(`offset ${i}`, records[i]);\n$&");
  const { steps, code, screen } = await tell(LOG, { ...files, "log.mjs": program });
  expect(steps.join("\n")).toMatch(
    /^n1 receives the send of (\d+) .*\nn1 hands \1 to (n\d) before it has saved it\.\n\2 reports \1 as offset (\d+)\.\nn1 loses power \(for 1 s\); it loses \1, which it has not saved\.\nn1 reports \d+ as offset \3, at .*$/,
  );
  expect(code).toEqual([expect.stringContaining("records.slice(number)"), expect.stringContaining("agree(")]);
  expect(screen).not.toMatch(/cut|Context/);
});

const RENAMES = `import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
const values = existsSync("data") ? JSON.parse(readFileSync("data", "utf8")) : {};
createServer(async (request, response) => {
  const key = request.url.split("/")[2];
  const { value } = await json(request).catch(() => ({}));
  if (value !== undefined) {
    values[key] = value;
    writeFileSync("data.tmp", JSON.stringify(values), { flush: true });
    renameSync("data.tmp", "data");
  }
  response.setHeader("content-type", "application/json").end(JSON.stringify({ value: values[key] }));
}).listen(8000);`;

const STORE = `nodes: [{ name: db, run: ./store.mjs }]
workload:
  - kind: http
    target: http://db:8000
    rate: 2/s
    until: 10s
    steps: [{ request: "PUT /kv/{n}", json: { value: "{n}" } }, { request: "GET /kv/{n}" }]
faults: [{ kind: crash, node: db, at: 4s, for: 1s }, { kind: kill, node: db, at: 7s, for: 1s }]`;

it("says what a power loss has undone, and names no fault before further runs have shown it to be needed", async () => {
  const { run, steps, code, screen } = await tell(STORE, { "store.mjs": RENAMES });
  expect(steps).toContain(
    "db loses power (for 1 s), which undoes the rename of data.tmp to data, since the folder was not synced.",
  );
  expect(code).toEqual(['renameSync("data.tmp", "data");']);
  expect(screen).toContain("1 other fault is not needed.");
  expect(screen).not.toContain("is killed");
  const untried = explainCluster(run)!;
  expect(untried.steps.flatMap(({ marks }) => marks.filter(({ type }) => type === "fault"))).toEqual([]);
  expect(untried.context).toHaveLength(2);
});

it("names a flush that Node.js has ignored", async () => {
  const program = RENAMES.replace(
    / +writeFileSync\("data.tmp".*\n.*\n/,
    'writeFileSync("data", JSON.stringify(values), { flush: true, encoding: "utf8" });\n',
  ).replace('readFileSync("data", "utf8")', 'readFileSync("data", "utf8") || "{}"');
  const { steps } = await tell(STORE, { "store.mjs": program });
  expect(steps.join("\n")).toMatch(/db loses power .*Node\.js ignores flush: true/);
});

it("has the message on which a node took over, and the old value on which the other went on", async () => {
  const { steps } = await tell(
    `nodes: [{ name: n, count: 3, run: ./peer.mjs, env: { ID: "{id}", PEERS: "{peers}" } }]
workload: [{ kind: http, target: "http://n:8000", clients: 3, rate: 6/s, steps: [{ request: POST /bookings }] }]
faults: [{ kind: partition, shape: isolate, node: leader, at: 5s, for: 6s }]
duration: 12s`,
    readTutorial("test-your-cluster"),
  );
  expect(steps.join("\n")).toMatch(
    /^(n\d) is cut off .*\nn\d receives the answer 200 .* from n\d, and sets isLeader to true\.\n.*\n\1 finds that isLeader is true\. It has not changed isLeader since 4\.\d+ s\.\n/,
  );
});
