// Saved findings and stored runs keep the requests with which they were made.
import { describe, expect, it } from "vitest";
import type { ScenarioInput } from "../../../src/lab/scenario/model.ts";
import { withStoredRevision } from "../../../src/lab/scenario/workload-revision.ts";
import { asFound } from "../../../src/search/findings/shrunk-file.ts";
import { runStore } from "./run.ts";

const FOUND = { seed: "1", fingerprint: "I12:complete:delivered", version: "0.6.0" };
const INPUT: ScenarioInput = {
  name: "store",
  nodes: [{ name: "db", run: "./server.js" }],
  workload: [{ kind: "register", client: "./client.js" }, { run: "./script.js" }],
};

it.each(["register", "lock"])("a finding without a revision runs the first revision of %s", async (kind) => {
  const run = async (keys: string, rest = ""): Promise<string> =>
    (await runStore(kind, { count: 1, keys: `clients: 2, until: 500ms, ${keys}`, rest })).result.digest;
  const finding = await run("", `found: ${JSON.stringify(FOUND)}`);
  expect(finding).toBe(await run("revision: 1"));
  expect(finding).not.toBe(await run(""));
});

describe("a new finding", () => {
  const listRevisions = (input: ScenarioInput) => asFound(input, "found", FOUND).workload?.map((one) => one.revision);

  it("states the current revision of each generated workload", () => {
    expect(listRevisions(INPUT)).toEqual([3, undefined]);
  });

  it("keeps the revision of the finding that it was shrunk from", () => {
    expect(listRevisions({ ...INPUT, found: FOUND })).toEqual([1, undefined]);
  });
});

it("repeats a stored run with the first revision only if its clients had none", async () => {
  const { result } = await runStore("register", { count: 1, keys: "clients: 1, until: 100ms" });
  expect(withStoredRevision(INPUT, result)).toBeUndefined();
  const nodes = result.nodes.map((node) => ({ ...node, config: {} }));
  expect(withStoredRevision(INPUT, { nodes })?.workload?.[0]?.revision).toBe(1);
});
