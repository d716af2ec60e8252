// Findings of earlier releases state revisions of the kernel and the workloads. They still load, and the keys have no effect.
import { expect, it } from "vitest";
import { asFound } from "../../../src/search/findings/shrunk-file.ts";
import { runStore } from "./run.ts";

const FOUND = { seed: "1", fingerprint: "I12:complete:delivered", version: "0.6.0" };

it.each(["register", "lock"])("a finding of an earlier release runs today's %s", async (kind) => {
  const run = async (keys: string, rest = ""): Promise<string> =>
    (await runStore(kind, { count: 1, keys: `clients: 2, until: 500ms, ${keys}`, rest })).result.digest;
  const today = await run("");
  expect(await run("", `found: ${JSON.stringify(FOUND)}`)).toBe(today);
  expect(await run("revision: 1", "kernelRevision: 1")).toBe(today);
});

it("a new finding states no revision", () => {
  const workload = [{ kind: "register", client: "./client.js", revision: 2 as const }];
  const input = { name: "store", nodes: [{ name: "db", run: "./server.js" }], workload, kernelRevision: 2 as const };
  expect(JSON.stringify(asFound(input, "found", FOUND))).not.toMatch(/revision/i);
});
