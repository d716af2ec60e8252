import { describe, expect, it } from "vitest";
import { explainWithTrials } from "../../explain/first-screen.ts";
import { CRASH, findAnomaly, findVerdict, runStore } from "./run.ts";

const PARTITION = "{ kind: partition, shape: split, groups: [[db1], [db2]], at: 1500ms, for: 3s }";
const AFTER_CRASH = { bug: "forgets", rest: `faults: [${CRASH}]` };

describe("a correct store, under a crash and a partition", () => {
  it.each([
    ["register", "linearizable", ""],
    ["set", "set-complete", ""],
    ["counter", "counter-adds-up", ""],
    ["bank", "bank-balances", ""],
    ["queue", "queue-delivers", "exactlyOnce: true"],
    ["lock", "lock-excludes", "lease: 500ms"],
    ["unique-ids", "ids-unique", ""],
    ["list-append", "isolation", ""],
  ])("breaks no rule of the workload %s", async (kind, rule, keys) => {
    const ran = await runStore(kind, { keys: `until: 5s, ${keys}`, rest: `faults: [${CRASH}, ${PARTITION}]` });
    // This queue forgets a message when it sends it, so a dequeue without an answer takes one for good.
    const verdict = kind === "queue" ? "inconclusive" : "holds";
    expect(ran.findings).toMatch(kind === "queue" ? /^queue-delivers: .*may have taken .*isDefinite[^\n]*$/ : /^$/);
    expect(ran.outcome).toBe(verdict);
    expect(findVerdict(ran, rule)).toBe(verdict);
    expect(ran.result.counts.info).toBeGreaterThan(0);
    expect(ran.result.summary.find(({ name }) => name === "during faults")?.value).toMatch(/^\d+ of \d+ succeeded/);
  });
});

describe("a store with a bug", () => {
  it.each([
    ["set", "set-complete", "lost-write", AFTER_CRASH],
    ["set", "set-complete", "resurrected", { bug: "keeps-deleted" }],
    ["set", "replicas-agree", "divergence", { bug: "split" }],
    ["register", "replicas-agree", "divergence", { bug: "split" }],
    ["list-append", "replicas-agree", "divergence", { bug: "split" }],
    ["counter", "counter-adds-up", "lost-write", AFTER_CRASH],
    ["counter", "counter-adds-up", "unexpected-value", { bug: "repeats" }],
    ["bank", "bank-balances", "wrong-total", { env: "IS_TORN: 1" }],
    [
      "bank",
      "bank-balances",
      "lost-write",
      { keys: "until: 2s, keys: 2, rate: 300/s, settle: 2s", bug: "drops-transfers" },
    ],
    ["queue", "queue-delivers", "lost-write", AFTER_CRASH],
    ["queue", "queue-delivers", "duplicate", { bug: "repeats", keys: "until: 3s, exactlyOnce: true" }],
    ["lock", "lock-excludes", "token-order", AFTER_CRASH],
    ["lock", "lock-excludes", "two-holders", { bug: "split", env: "HAS_NO_TOKENS: 1" }],
    ["unique-ids", "ids-unique", "duplicate", AFTER_CRASH],
  ])("fails the workload %s: %s finds %s", async (kind, rule, anomaly, options) => {
    const ran = await runStore(kind, { keys: "until: 2s, settle: 2s", ...options });
    expect(ran.outcome).toBe("violated");
    expect(findAnomaly(ran, rule)?.kind).toBe(anomaly);
  });

  it.each(["blind-cas", "keeps-deleted"])("fails the workload register for %s", async (bug) => {
    const ran = await runStore("register", { bug, keys: "until: 2s, keys: 1, rate: 200/s" });
    expect(findVerdict(ran, "linearizable")).toBe("violated");
  });

  it("names the node that each operation of an anomaly asked", async () => {
    const ran = await runStore("set", { bug: "split", keys: "until: 1s, settle: 1s" });
    const operations = findAnomaly(ran, "replicas-agree")?.operations.map(({ f, node }) => `${f} at ${node ?? ""}`);
    expect(operations).toEqual(["add at db1", "read at db1", "read at db2"]);
  });
});

describe("the rule isolation", () => {
  const run = (checks: string): ReturnType<typeof runStore> =>
    runStore("list-append", { env: "IS_TORN: 1", keys: "until: 1s, rate: 200/s", rest: `checks: [${checks}]` });

  it("is serializable by default, and shows a cycle", async () => {
    expect(findAnomaly(await run("all"), "isolation")?.rulesOut).toContain("serializable");
  });

  it.each(["{ isolation: read-committed }", "{ isolation: { level: read-committed } }"])("takes %s", async (checks) => {
    expect(findAnomaly(await run(checks), "isolation")?.rulesOut).toContain("read-committed");
  });

  it("refuses an unknown level", async () => {
    await expect(run("{ isolation: { level: serialisable } }")).rejects.toThrow(/Did you mean "serializable"/);
  });
});

it("judges only the final balances of a bank whose transfers are not atomic", async () => {
  const keys = "until: 2s, settle: 2s, atomic: false";
  expect((await runStore("bank", { env: "IS_TORN: 1", keys })).outcome).toBe("holds");
  const dropping = await runStore("bank", { bug: "drops-transfers", keys: `${keys}, keys: 2, rate: 300/s` });
  expect(findAnomaly(dropping, "bank-balances")?.kind).toBe("lost-write");
});

it("does not call a transfer lost that the client may have skipped in silence", async () => {
  const ran = await runStore("bank", { env: "IS_SILENT: 1", keys: "until: 2s, keys: 2, rate: 300/s" });
  expect(ran.outcome).toBe("inconclusive");
  expect(ran.findings).toContain("let transfer return false whenever it moves no money");
});

it("leaves out the rules about services unless they are listed", async () => {
  const run = (checks: string): ReturnType<typeof runStore> =>
    runStore("unique-ids", { count: 1, keys: "until: 500ms", rest: `checks: ${checks}` });
  expect(findVerdict(await run("all"), "requests-end")).toBe("not-exercised");
  expect(findVerdict(await run("[all, requests-end]"), "requests-end")).toBe("holds");
});

it.each([
  ["damage, how: truncate", "The file log on the disk of db1 is cut short"],
  ["damage, how: remove, path: 'l*'", "The file log on the disk of db1 is removed"],
])("names the file that the seed chose for %s", async (fault, words) => {
  const faults = `faults: [{ kind: kill, node: db1, at: 1s, for: 200ms }, { kind: ${fault}, node: db1, at: 1100ms }]`;
  const { result, trace } = await runStore("set", { keys: "until: 1100ms, settle: 2s", rest: faults });
  expect(JSON.stringify((await explainWithTrials({ result, trace })).steps)).toMatch(new RegExp(words, "i"));
});

describe("the final reads", () => {
  it("decide nothing if the run's duration ends them before the nodes agree", async () => {
    const ran = await runStore("set", { bug: "split", keys: "", rest: "duration: 3s" });
    expect(ran.outcome).toBe("inconclusive");
    expect(ran.findings).toContain("into the final reads, before they agreed; remove duration");
  });

  it.each([
    [1, "set-complete", /without \d+ in the end/],
    [2, "replicas-agree", /some reads lack \d+, and those at db\d keep changing/],
  ])("see a bad copy that serves only some of the reads, with %i nodes", async (count, rule, text) => {
    const ran = await runStore("set", { bug: "bad-copy", count, keys: "until: 2s, settle: 30s" });
    expect(findVerdict(ran, rule)).toBe("violated");
    expect(ran.findings).toMatch(text);
  });

  it("fit into a duration if the nodes agree", async () => {
    const ran = await runStore("set", { keys: "", rest: "duration: 3s" });
    expect(ran.outcome).toBe("holds");
  });

  it("wait for the end of a fault that has none, and for the node that it took down", async () => {
    const ran = await runStore("set", { rest: "faults: [{ kind: crash, node: db1, at: 1s }]" });
    expect(ran.outcome).toBe("holds");
    expect(findVerdict(ran, "replicas-agree")).toBe("holds");
  });
});
