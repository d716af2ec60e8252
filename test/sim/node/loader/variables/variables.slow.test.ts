import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { maskRecords } from "../../../../../src/catalog/find-secrets.ts";
import { loadFile } from "../../../../../src/cli/scenario-files.ts";
import { writeRun } from "../../../../../src/report/write-run.ts";
import { buildPageContent } from "../../../../../src/report/model/page-content.ts";
import { explainRun } from "../../../../../src/examine/explain-run.ts";
import { formatAccount } from "../../../../explain/screen.ts";
import { runFile, runStack, type Ran } from "../../../../packs/http/stack.ts";

const ELECTION = join(import.meta.dirname, "../../../../verdicts/damage/election");

function writeFiles(files: Record<string, string>): string {
  const folder = mkdtempSync(join(tmpdir(), "faultline-variables-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}

async function runForPage(yaml: string, files: Record<string, string> = {}) {
  const folder = writeFiles({ ...files, "case.yaml": yaml });
  const run = await explainRun(await runFile(join(folder, "case.yaml")), { isForPage: true });
  return { ...run, folder, log: run.trace.origins?.variables };
}

const listStates = ({ trace }: Ran, key: string) =>
  [...trace].flatMap((one) => (one.kind === "state" && one.key === key ? { time: one.time, value: one.value } : []));

describe("the variables of a page", () => {
  const kinds = `nodes: [{ name: n1, run: ${join(import.meta.dirname, "kinds.mts")} }]\nduration: 350ms`;

  it("are found in modules, closures, classes and collections, with their lines, and no code of the program runs", async () => {
    const { log, lines } = await runForPage(kinds);
    const readLast = (path: string) => {
      const { value, line = -1 } = log!.paths[path]?.at(-1) ?? {};
      return `${value} ${log!.lines[line]?.file.replace(/.*\//, "")}:${log!.lines[line]?.line}`;
    };
    const expected = {
      top: "3 kinds.mts:56",
      "plain.deep.field": "3 kinds.mts:57",
      "list>2": "3 kinds.mts:58",
      "members>n1": "true kinds.mts:59",
      "machine.phase": "busy parts.mts:7",
      "machine.#peers>n1": "3 parts.mts:8",
      "Machine.total": "3 parts.mts:8",
      "createCounter(6).calls": "3 parts.mts:14",
      exported: "3 parts.mts:19",
      "Orphan.#beats": "3 kinds.mts:15",
      "loop.rounds": "3 kinds.mts:24",
    };
    expect(Object.fromEntries(Object.keys(expected).map((path) => [path, readLast(path)]))).toEqual(expected);
    expect(lines.filter((line) => line.startsWith("ran "))).toEqual([]);
  });

  it("are dropped if the probes change what the program prints", async () => {
    const program = "let n = 0;\nconst step = () => {\n  n++;\n};\nsetInterval(step, 100);\nconsole.log(String(step));";
    const { log, result } = await runForPage("nodes: [{ run: a.js }]\nduration: 1s", { "a.js": program });
    expect(result.exitCode).toBe(0);
    expect(log).toBeUndefined();
  });

  it("survive code without semicolons, and a constructor that returns the same object twice", async () => {
    const program = `let n = 0
const shared = {}
class Base { constructor() { return shared } }
class Heir extends Base {}
setInterval(() => {
  if (n >= 0) n++
  else n--
  ;[new Heir(), new Heir()].forEach(() => shared.list?.push(n))
}, 100)`;
    const { log } = await runForPage("nodes: [{ run: a.js }]\nduration: 250ms", { "a.js": program });
    expect(log!.paths["n"]!.map(({ value }) => value)).toEqual([0, 1, 2]);
  });

  it("have the line that changed them, and no later one with the same name", async () => {
    const program = `const state = { role: "follower" };
let ready = false;
setTimeout(() => {
  state.role = "leader";
  ready = true;
  const message = {};
  message.role = "observer";
  state.role = "leader";
  for (let ready = 0; ready < 2; ready++) message.last = ready;
  message.none && (ready = false);
}, 100);`;
    const { log } = await runForPage("nodes: [{ run: a.js }]\nduration: 200ms", { "a.js": program });
    const lines = ["state.role", "ready"].map((path) => log!.lines[log!.paths[path]!.at(-1)!.line!]!.line);
    expect(lines).toEqual([4, 5]);
  });

  it("are there beside constant objects that link to each other, and the log counts what had no room", async () => {
    const program = (own: string) => `const places = Array.from({ length: 60 }, (_, id) => ({ id }));
for (const place of places) place.links = Array.from({ length: 100 }, (_, i) => ${own});
const state = { role: "follower" };
setTimeout(() => (state.role = "leader"), 100);`;
    const run = (own: string) => runForPage("nodes: [{ run: a.js }]\nduration: 200ms", { "a.js": program(own) });
    expect((await run("i < 20 ? places[i] : undefined).filter(Boolean")).log!.paths["state.role"]).toHaveLength(2);
    expect((await run("i")).log!.omitted).toBeGreaterThan(0);
  });

  it("leave the columns of a printed stack, and the parameters in the text of a class, as they are", async () => {
    const program = `class Base { constructor(clock) { this.clock = clock; } }
class Heir extends Base { name = "heir"; }
const state = { ticks: 0 };
const trace = (count) => { if (count > 0 && state.ticks++ >= 0) console.log(new Error("here").stack, /constructor/.test(Heir)); };
setInterval(() => state.ticks < 9 && trace([new Heir()].length), 100);`;
    const { log, lines } = await runForPage("nodes: [{ run: a.js }]\nduration: 250ms", { "a.js": program });
    expect(lines.join()).toMatch(/a\.js:4:77.* false/s);
    expect(log!.paths["state.ticks"]!.at(-1)!.value).toBe(2);
  });

  it("show no secret in any file of a report, and a bare page has none", async () => {
    const program = `const { randomUUID } = require("node:crypto");
let accessToken, current, header, user, otp = 0, code = 0, pin = 0, limit = 0, word, phase = "calm";
const sessions = new Map(), byMail = {}, invites = new Set();
let n = 0;
setInterval(() => {
  n++;
  const fresh = "hid" + "den" + randomUUID();
  [accessToken, current, header, user] = [fresh, fresh + 1, "Bearer " + fresh, { password: fresh, card: fresh + 2 }];
  sessions.set(fresh, { user: n });
  byMail[fresh + "@example.test"] = n;
  invites.add("hid" + "den");
  otp = 777000 + n;
  code = Number(process.env.DOOR_PIN);
  limit = Number(process.env.LIMIT);
  word = process.env.COLOUR;
  phase = n % 2 ? "busy" : "calm";
}, 200);`;
    const yaml = `nodes: [{ run: a.js, env: { DOOR_PIN: "4711" }, envFile: a.env }]\nduration: 1s`;
    const run = await runForPage(yaml, { "a.js": program, "a.env": "LIMIT=90417\nCOLOUR=mauve" });
    const { directory } = await writeRun(run.folder, run.result, run.trace);
    const { variables } = JSON.parse(readFileSync(join(directory, "origins.json"), "utf8")) as { variables: object };
    expect(JSON.stringify(variables)).not.toMatch(/hidden|77700[1-5]|4711|90417|mauve/);
    expect(run.log!.paths["phase"]!.at(1)!.value).toBe("busy");
    expect(run.log!.paths["word"]!.at(-1)!.value).toMatch(/^‹\d+›$/);
    expect(buildPageContent(run.result, run.trace, { isBare: true }).model.variables).toBeUndefined();
  });

  it("show no long number and no key that came from a data file", async () => {
    const program = `const file = JSON.parse(require("node:fs").readFileSync("people.json", "utf8"));
let vault = 0, retries = 0, n = 0;
const byId = new Map(), byName = {};
setInterval(() => {
  n++;
  vault = n % 2 ? file.vault : 0;
  retries = n % 2 ? file.retries : 0;
  byId.set(file.id, n);
  for (const name of Object.keys(file.people)) byName[name] = n;
}, 200);`;
    const people = '{ "vault": 73918264, "retries": 250, "id": "123456789", "people": { "Nordmann": 1 } }';
    const { log } = await runForPage("nodes: [{ run: a.js }]\nduration: 1s", {
      "a.js": program,
      "people.json": people,
    });
    expect(JSON.stringify(log)).not.toMatch(/73918264|123456789|Nordmann/);
    expect(log!.paths["vault"]!.map(({ value }) => value)).toContainEqual(expect.stringMatching(/^‹\d+›$/));
    expect(log!.paths["retries"]!.map(({ value }) => value)).toContain(250);
  });

  it("hide the private values of named variables, although rules see them", async () => {
    const program = `let code = 0, limit = 0, beats = 118, settings = {};
const words = new Map();
setInterval(() => {
  code = Number(process.env.DOOR_PIN);
  limit = Number(process.env.LIMIT) + Number(process.env.ID === "n2");
  settings = { colour: process.env.COLOUR, account: Number(process.env.ACCOUNT) };
  words.set(process.env.TREE, true);
  beats++;
}, 200);`;
    const yaml = `nodes:
  - name: n
    count: 2
    run: a.js
    env: { DOOR_PIN: "4711", ID: "{id}" }
    envFile: a.env
    observe:
      code: { variable: code }
      limit: { expression: limit + 0 }
      beats: { variable: beats }
      settings: { variable: settings }
      "word>{name}": { variable: words }
checks: [{ nodes-converge: { state: limit, within: 300ms } }]
duration: 1s`;
    const env = "LIMIT=90417\nCOLOUR=mauve\nACCOUNT=55500012\nTREE=larch\nPAGE_SIZE=120";
    const run = await runForPage(yaml, { "a.js": program, "a.env": env });
    expect(run.result.outcome).toBe("violated");
    expect(listStates(run, "code").at(-1)!.value).toBe("4711");
    const { directory } = await writeRun(run.folder, run.result, run.trace);
    const shown = [
      ...["result.json", "origins.json", "overview.svg"].map((file) => readFileSync(join(directory, file), "utf8")),
      JSON.stringify([...maskRecords(run)]),
      JSON.stringify(buildPageContent(run.result, run.trace, { isBare: false }).model),
    ];
    for (const text of shown) expect(text).not.toMatch(/(?<![\w.])(4711|90417|55500012)\b|mauve|larch/);
    expect(shown[0]).toContain("90418");
    expect(listStates({ ...run, trace: maskRecords(run) }, "beats").map(({ value }) => value)).toContain("120");
  });
});

describe("a failure", () => {
  it("says on which condition the old leader answered, and when it last set its variable", async () => {
    const { result } = await explainRun(await runFile(join(ELECTION, "cluster.yaml")));
    const text = formatAccount(result);
    expect(text).toMatch(/isLeader +true \* +true \* +false/);
    expect(text).toMatch(/7\.\d+ s +n2 sets isLeader for the last time .* at least every \d+ ms\. +\S*peer\.mjs:38/);
    expect(text).toMatch(/10\.\d+ s +n2 answers: isLeader is true\. +\S*peer\.mjs:29/);
  });

  it("names the function that replaced an acknowledged value by an older one", async () => {
    const program = `const { json } = require("node:stream/consumers");
const store = { value: null, first: null };
function restoreFirst() {
  store.value = store.first;
}
require("node:http").createServer(async (request, response) => {
  if (request.method === "PUT") {
    const { value } = await json(request);
    store.value = value;
    if ((store.first ??= value) !== value) setTimeout(restoreFirst);
  }
  response.setHeader("content-type", "application/json").end(JSON.stringify({ value: store.value }));
}).listen(8000);`;
    const yaml = `nodes: [{ name: n, count: 2, run: a.js }]
workload:
  - kind: http
    target: http://n1:8000
    clients: 1
    rate: 2/s
    steps:
      - { request: PUT /x, json: { value: "{n}" }, as: { write: x, value: json.value } }
      - { request: GET /x, as: { read: x, value: json.value } }
duration: 3s`;
    const { result } = await runForPage(yaml, { "a.js": program });
    expect(formatAccount(result)).toMatch(/n1 replaces 2 by 1 in store.value in restoreFirst\(\)\. +\S*a\.js:4/);
  });

  it("has no table if no variable bears on it", async () => {
    const program = "let ticks = 0;\nsetInterval(() => { if (++ticks > 5) throw new Error('worn out'); }, 100);";
    const { result } = await runForPage("nodes: [{ run: a.js }]\nduration: 1s", { "a.js": program });
    expect(result.account).toMatchObject({ checker: "no-uncaught-exception" });
    expect(result.account!.beliefs).toBeUndefined();
  });
});

describe("a named variable", () => {
  const elect = (file: string, source: string) =>
    runStack(`
nodes: [{ name: n, count: 3, run: ${join(ELECTION, file)}, env: { ID: "{id}", PEERS: "{peers}" }, observe: { leads: ${source} } }]
faults: [{ kind: partition, shape: isolate, when: { leads: true }, for: 8s }]
checks: [{ at-most-one: { leads: true } }]
duration: 15s`);

  it("catches two leaders, and a computed one passes their fix", async () => {
    expect((await elect("peer.mjs", "{ variable: isLeader }")).findings).toMatch(/^at-most-one leads=true: /);
    const fixed = await elect("fixed-peer.mjs", '{ expression: "performance.now() < leadsUntil" }');
    expect(fixed.outcome).toBe("holds");
    expect(listStates(fixed, "leads").filter(({ value }) => value === "true").length).toBeGreaterThan(1);
  });

  it("lists the nearest paths if it matches nothing", async () => {
    const { findings } = await elect("peer.mjs", "{ variable: isleading }");
    expect(findings).toMatch(/n1 … n3 had no variable isleading, .* The nearest paths are isLeader/);
  });

  it("changes at the moment at which a clock passes it, also in a paused process, and the program runs as without it", async () => {
    const program =
      "const until = performance.now() + 1234;\nsetInterval(() => console.log(performance.now(), Math.random()), 400);";
    const run = (observe: string) =>
      runStack(`nodes: [{ run: a.js${observe} }]\nfaults: [{ kind: pause, node: n1, at: 1s, for: 1s }]\nduration: 3s`, {
        "a.js": program,
      });
    const watched = await run(', observe: { early: { expression: "performance.now() < until" } }');
    const [first, second] = listStates(watched, "early");
    expect([first!.value, second!.value]).toEqual(["true", "false"]);
    expect(second!.time - first!.time).toBeCloseTo(1_234_000, -1);
    expect(watched.lines).toEqual((await run("")).lines);
  });

  it.each([
    ['{ expression: "lead()" }', /without lead\(\), which could change the run/],
    ['{ expression: "term = 3" }', /without term = 3/],
    ['{ variable: "a < b" }', /write expression in place of variable/],
  ])("refuses %s", async (source, message) => {
    const folder = writeFiles({
      "a.js": "",
      "case.yaml": `nodes: [{ run: a.js, observe: { x: ${source} } }]\nduration: 1s`,
    });
    await expect(loadFile(join(folder, "case.yaml"))).rejects.toThrow(message);
  });

  it("gives a state for each entry of a Map, and a fault can wait for it from some time on", async () => {
    const program =
      'const jobs = new Map();\nlet n = 0;\nsetInterval(() => { jobs.delete(n); jobs.set(++n, "taken"); }, 400);';
    const run = await runStack(
      `nodes: [{ run: a.js, observe: { "job>{id}": { variable: jobs } } }]
faults: [{ kind: kill, when: { job: taken }, since: 1s }]\nduration: 2s`,
      { "a.js": program },
    );
    expect(listStates(run, "job>1").map(({ value }) => value)).toEqual(["taken", "none"]);
    expect(run.result.faults[0]!.startedAt).toBeCloseTo(1_200_000, -4);
  });
});

describe("survives-restart", () => {
  const keeper = (save: string) => `import { open, readFile } from "node:fs/promises";
let vote = "nobody";
vote = await readFile("vote", "utf8").catch(() => vote);
const file = await open("vote", "a+");
await (await open(".")).sync();
setInterval(async () => { vote = "n" + (1000 + Math.floor(performance.now())); ${save} }, 700);`;
  const SAVE = "await file.truncate(); await file.write(vote); await file.sync();";
  const run = (save: string, at = "2s") =>
    runStack(
      `nodes: [{ run: a.mjs, observe: { vote: { variable: vote } } }]
faults: [{ kind: crash, node: n1, at: ${at}, for: 200ms }]\nchecks: [{ survives-restart: vote }]\nduration: 4s`,
      { "a.mjs": keeper(save) },
    );

  it("catches a value that was not saved, and passes the fix", async () => {
    expect((await run("")).findings).toMatch(
      /^survives-restart vote: n1 has vote=.* but had vote=n\d+ when its process ended/,
    );
    expect((await run(SAVE)).outcome).toBe("holds");
  });

  it("accepts the earlier value while a write is under way", async () => {
    expect((await run(SAVE, "{ before: n1 disk sync vote, nth: 2 }")).findings).not.toMatch(/vote=n\d+ at/);
  });
});

describe("data as a state", () => {
  it("reaches an invariant of a file in use whole, which names the nodes and the key", async () => {
    const program = `import { channel } from "node:diagnostics_channel";
const items = new Map([[6, new Set(["a"])], [7, new Set(["b"])]]);
channel("faultline:role").publish({ value: "primary", epoch: 3 });
channel("faultline:copy").publish({ items });
setTimeout(() => { if (process.env.ID === "n3") channel("faultline:copy").publish({ items: items.set(6, new Set(["z"])) }); }, 500);
setInterval(() => {}, 1000);`;
    const rules = `import { defineInvariant } from "faultline";
export const match = defineInvariant("copies-match", "Copies match.", ([first, ...others], fail) => {
  const other = others.find(({ copy }) => copy && first.copy && !copy.items.get(6).has([...first.copy.items.get(6)][0]));
  if (other) fail("key 6 differs in epoch " + other.fields.role.epoch, { nodes: [first.id, other.id], key: 6 });
});`;
    const yaml = `use: [rules.mjs]\nnodes: [{ count: 3, run: a.mjs, env: { ID: "{id}" } }]\nchecks: [copies-match]\nduration: 1s`;
    const { result } = await runForPage(yaml, { "a.mjs": program, "rules.mjs": rules });
    expect(result.account!.headline).toBe("key 6 differs in epoch 3");
    expect(result.verdicts.find(({ violation }) => violation)!.violation!.nodes).toEqual(["n1", "n3"]);
    expect(result.account!.beliefs!.rows[0]).toEqual({ name: "copy.items.6.0", values: ["a", "a", "z"], odd: ["n3"] });
  });
});

describe("nodes-converge on a variable that differs between the nodes", () => {
  const run = async (value: string, more = "") => {
    const observe = `observe: { data: { variable: data${more} } }`;
    const yaml = `nodes: [{ name: n, count: 2, run: ./n.mjs, env: { ID: "{id}" }, ${observe} }]
checks: [{ nodes-converge: { state: data, within: 1s } }]
duration: 2s`;
    const program = `const own = Number(process.env.ID.slice(1)); const data = ${value}; setTimeout(() => data, 9_000);`;
    const folder = writeFiles({ "case.yaml": yaml, "n.mjs": program });
    return (await runFile(join(folder, "case.yaml"))).result;
  };

  it.each([
    ["a large Map", "new Map(Array.from({ length: 11_000 }, (_, key) => [key, key === 0 ? own : 0]))", 1],
    ["a typed array", "Uint32Array.of(own)", 1],
    ["a Proxy", "new Proxy({ own }, {})", 3],
    ["an object with a Proxy", "{ inner: new Proxy({ own }, {}) }", 3],
  ])("does not pass for %s", async (_, value, exitCode) => {
    expect((await run(value)).exitCode).toBe(exitCode);
  });

  it("warns of a package that the nodes never load", async () => {
    const { warnings } = await run("1", ", package: nope");
    expect(warnings?.map(({ text }) => text).join()).toContain('names the package "nope"');
  });
});
