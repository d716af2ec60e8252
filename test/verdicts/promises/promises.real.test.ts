// The table of a cluster without a leader, which judges its data from plain steps.
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { stringify } from "yaml";
import { createFolder } from "../../suite/folder.ts";

const STORE = readFileSync(new URL("store.mjs", import.meta.url), "utf8");
const KEYS = [
  { request: "PUT /kv/{key}", json: { value: "{n}" } },
  { request: "GET /kv/{key}" },
  { request: "DELETE /kv/{key}" },
];
const COUNTERS = [
  { request: "POST /counters/{key}", json: { value: { between: [1, 3] } } },
  { request: "GET /counters/{key}" },
];
const NOTES = [
  { request: "POST /notes", json: { value: "note {uuid}" }, keep: { id: "json.id" } },
  { request: "GET /notes/{id}" },
  { request: "GET /notes" },
];

interface Options {
  readonly steps?: object[];
  readonly env?: object;
  readonly only?: string[];
  readonly more?: object;
  readonly load?: object;
}

function open() {
  const folder = createFolder({ "store.mjs": STORE });
  const run = async (options: Options, code: number, line = "run s.yaml") => {
    const { steps = KEYS, env = {}, only = ["a member of n is isolated"], more = {}, load = {} } = options;
    const nodes = [{ name: "n", count: 3, run: "./store.mjs", env: { ID: "{id}", PEERS: "{peers}", ...env } }];
    const workload = [{ kind: "http", target: "http://n:8000", clients: 3, rate: "3/s", until: "8s", steps, ...load }];
    folder.write("s.yaml", stringify({ nodes, workload, incidents: { timings: 1, only }, ...more }));
    const ended = await folder.runWarm(`${line} --no-report`);
    expect(ended.code, ended.text).toBe(code);
    return ended.text;
  };
  return { ...folder, run };
}

describe("the table of a cluster without a leader", () => {
  it("has the rows of its members, passes a correct store, and prints its promises", async () => {
    const text = await open().run({ only: ["*"], steps: [...KEYS, ...COUNTERS] }, 0);
    expect(text).toContain("s: 17 survived");
    expect(text).toContain(
      "Promises: members agree in the end; acknowledged writes stay; additions count once; data survives a restart. Not judged: reads are fresh",
    );
    expect(text).not.toMatch(/leader|failover|Checked only|not counted/);
  });

  it.each([
    ["no-repair", "a member of n is isolated", KEYS, /members-agree failed|writes-stay failed/],
    ["no-fsync", "all of n loses power twice", KEYS, /data-survives-restart failed/],
    ["wall-clock", "the clock of a member of n jumps", KEYS, /writes-stay failed/],
    ["retry-twice", "messages of a member of n are held", COUNTERS, /additions-count-once failed/],
  ])("finds %s in the row %s", async (BUG, row, steps, rule) => {
    expect(await open().run({ env: { BUG }, only: [row], steps }, 1)).toMatch(rule);
  });

  it("says that a list lacks an entry", async () => {
    const steps = NOTES.filter(({ request }) => !request.includes("{id}"));
    const text = await open().run({ steps, env: { BUG: "no-repair" } }, 1);
    expect(text).toMatch(/n\d shows only other entries for GET \/notes, although/);
  });

  it("shows the cut as the cause, although the members talk for five minutes", async () => {
    const steps = NOTES.filter(({ request }) => !request.includes("{id}"));
    const text = await open().run(
      { steps, env: { BUG: "no-repair", CHAT_MS: 180 } },
      1,
      "run s.yaml --seed incident.a-member-of-n-is-isolated.1 --reporter verbose",
    );
    expect(text).toMatch(/n\d shows only other entries for GET \/notes, although/);
    expect(text).toMatch(/^ {2}\d{3},\d{3} records/m);
    expect(text).toMatch(/is needed: the failure vanished in a run without it/);
  });

  it("names the write, its member and the last answers, with ids that the server chooses and a header", async () => {
    const steps = NOTES.map((step) => ({ ...step, headers: { authorization: "letmein" } }));
    const folder = open();
    expect(await folder.run({ steps, env: { TOKEN: "letmein" } }, 0)).toContain(
      "acknowledged writes stay; additions count once; data survives",
    );
    expect(await folder.run({ steps, env: { TOKEN: "letmein", BUG: "no-repair" } }, 1)).toMatch(
      /n\d shows nothing for GET \/notes\S*, although n\d acknowledged POST \/notes with \S+ at [\d.]+ s\. In the end, n\d.* nothing/,
    );
  });

  it("prepares its own keys with the steps of setup", async () => {
    const setup = [{ request: "POST /counters/{key}", json: { value: 100 } }];
    const options = { steps: COUNTERS, load: { setup }, only: ["messages of * are held"] };
    expect(await open().run(options, 0)).toContain("additions count once");
  });

  it("says what it could not judge, and which step to add", async () => {
    const folder = open();
    expect(await folder.run({ steps: KEYS.slice(0, 1) }, 0)).toMatch(
      /"GET \/kv\/\{key\}"[^]*1 survived; no data was judged/,
    );
    expect(await folder.run({ steps: [...KEYS, ...COUNTERS.slice(0, 1)] }, 0)).toContain(
      'No read shows the effect of POST /counters/{key}. Add a step that reads it back, such as { request: "GET /counters/{key}" }',
    );
  });

  it("does not take a store for fresh that waits for its copies only briefly", async () => {
    const text = await open().run({ env: { MODE: "best-effort" } }, 0);
    expect(text).toContain("Not judged: reads are fresh");
    expect(text).toContain("The workloads log and queue can");
  });
});

describe("a promise", () => {
  it("that the user denies is not judged, by the line that its failure prints", async () => {
    const folder = open();
    const options = { env: { BUG: "no-fsync" }, only: ["all of n loses power twice"] };
    expect(await folder.run(options, 1)).toContain("add promises: { durable: false }");
    expect(await folder.run({ ...options, more: { promises: { durable: false } } }, 0)).toContain("restart (denied)");
  });

  it("that the user declares fails a single run whatever the controls showed, or leaves it inconclusive", async () => {
    const folder = open();
    const faults = [{ kind: "partition", shape: "isolate", node: "n1", at: "2s", for: "3s" }];
    const single = (promises: object) => ({ more: { incidents: undefined, faults, promises } });
    await folder.run(single({}), 0);
    expect(await folder.run(single({ fresh: true }), 1)).toContain("reads-are-fresh failed");
    expect(await folder.run(single({ counted: true }), 3)).toContain("no read shows a sum or a list of the writes");
  });

  it("of fresh reads is broken by a copy that lags for 20 ms, and kept by a store that waits for it", async () => {
    const faults = [{ kind: "delay", links: [["n1", "n2"]], by: "20ms", at: "0s", for: "8s" }];
    const options = { steps: KEYS.slice(0, 2), more: { incidents: undefined, faults, promises: { fresh: true } } };
    const text = await open().run(options, 1);
    expect(text).toContain("reads-are-fresh failed");
    expect(text).toMatch(/observed n\d shows .* at [\d.]+ s\n/);
    await open().run({ ...options, env: { MODE: "sync" } }, 0);
  });

  it("that is accepted makes a change worse that loses it, with the evidence", async () => {
    const folder = open();
    const only = ["the links within n are slow", "all of n restarts"];
    await folder.run({ only, env: { MODE: "sync" } }, 0, "run s.yaml --update");
    expect(folder.read("s.accepted")).toContain("promises: [agree, kept, durable, fresh]");
    expect(await folder.run({ only }, 1)).toMatch(/although n\d acknowledged[^]*reads-are-fresh failed/);
    expect(await folder.run({ only, env: { MODE: "sync", BUG: "never-loads" } }, 1)).toContain("data-survives-restart");
  });

  it("that only a control run breaks is a row, which its seed repeats and an update accepts", async () => {
    const folder = open();
    const only = ["a member of n is paused"];
    const forgetful = { only, env: { BUG: "never-loads" } };
    const row =
      /✗ control run with a restart of all members +failed +control\.restart\n.* although n\d acknowledged (PUT \S+)/;
    const [, write] = row.exec(await folder.run(forgetful, 1, "run s.yaml --output-file.junit=junit.xml"))!;
    expect(folder.read("junit.xml")).toMatch(/control run with a restart[^>]*>\s*<failure/);
    expect(await folder.run(forgetful, 1, "run s.yaml --seed control.restart")).toContain(write);
    await folder.run(forgetful, 0, "run s.yaml --update");
    await folder.run(forgetful, 0);
    expect(await folder.run({ only }, 0)).toContain("control run with a restart of all members got better");
  });

  it("only warns beside the accepted results of 0.12.0, like a new row", async () => {
    const folder = open();
    const add = [{ name: "cut", faults: [{ kind: "partition", shape: "isolate", node: "n1", for: "5.3s" }] }];
    const more = { incidents: { timings: 1, only: ["a member of n is isolated"], add } };
    await folder.run({ more }, 0, "run s.yaml --update");
    const rows = /^ {2}a member of n is isolated:\n(?: {4}.*\n)*/m;
    folder.write(
      "s.accepted",
      folder
        .read("s.accepted")
        .replace(/revision: \d+/, "revision: 3")
        .replace(/^promises.*\n/m, "")
        .replace(rows, ""),
    );
    expect(await folder.run({ more, env: { BUG: "no-repair" } }, 0)).toContain("so this only warns");
    expect(await folder.run({ more, env: { BUG: "loads-with-holes" } }, 0)).toContain("control run with a restart");
  });

  it("is judged by explore too", async () => {
    const options = { env: { BUG: "no-repair" }, more: { incidents: undefined } };
    expect(await open().run(options, 1, "explore s.yaml --runs 12 --shrink-for 1s")).toMatch(
      /members-agree|writes-stay/,
    );
  });
});
