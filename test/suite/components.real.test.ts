// A harmful setting of each of the five components, against the accepted results in scenarios/suites.
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { createFolder } from "./folder.ts";

const FIVE_NODES = "count: 5 }";

it.each([
  [
    "detector",
    "ha-node",
    FIVE_NODES,
    "count: 5, config: { electionTimeout: 3s } }",
    "is.isolated",
    "time to detection",
  ],
  [
    "fence",
    "ha-node",
    FIVE_NODES,
    'count: 5, config: { leases: "off", durability: async, promotion: immediate } }',
    "is.isolated",
    "time with two writers",
  ],
  ["lock", "pos-adapter", "lockTtl: 5s", "lockTtl: 20s", "pos.is.killed", "time of a lock's handover"],
  [
    "breaker",
    "pos-adapter",
    "recoveryTimeout: 4s",
    "recoveryTimeout: 20s",
    "ofd.is.down",
    "time that a breaker stayed open",
  ],
  [
    "clock",
    "pos-adapter",
    "lockTtl: 5s",
    "lockTtl: 5s, maxOffset: 48h",
    "jumps.and.is.corrected",
    "largest lead of a stamp over the wall clock",
  ],
])("a harmful setting of the %s is worse, by its own metric", async (_, suite, old, now, row, metric) => {
  const files = ["yaml", "accepted"].map((ending) => `${suite}.${ending}`);
  const { runWarm, edit } = createFolder(
    Object.fromEntries(files.map((name) => [name, readFileSync(`scenarios/suites/${name}`, "utf8")])),
  );
  edit(`${suite}.yaml`, old, now);
  const { code, text } = await runWarm(`run ${suite}.yaml -t ${row} --no-report`);
  expect(text).toMatch(new RegExp(`got worse\\n(?: {2}.*\\n)* {2}${metric} `));
  expect(code).toBe(1);
});
