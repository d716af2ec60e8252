import { describe, expect, it } from "vitest";
import { checkHistory } from "../../../src/history/check-history.ts";
import { readHistory } from "../../../src/history/files/read-history.ts";
import { ednHistories } from "../../../src/report/exports/edn-history.ts";
import { runStack } from "../../packs/http/stack.ts";
import { CRASH, runStore, STORE } from "../../packs/workloads/run.ts";

describe("the history of a run as EDN", () => {
  it.each([
    ["register", "none", "holds"],
    ["set", "forgets", "violated"],
    ["counter", "none", "holds"],
    ["bank", "none", "holds"],
    ["queue", "forgets", "violated"],
    ["lock", "forgets", "violated"],
    ["unique-ids", "forgets", "violated"],
    ["list-append", "none", "holds"],
    ["list-append", "forgets", "violated"],
  ])("of %s with the bug %s is judged as in the run: %s", async (kind, bug, verdict) => {
    const { result, trace } = await runStore(kind, { bug, keys: "until: 2s, settle: 2s", rest: `faults: [${CRASH}]` });
    const files = ednHistories(result, trace);
    expect([...files.keys()]).toEqual(["run.edn"]);
    expect(result.outcome).toBe(verdict);
    expect(checkHistory(readHistory([...files.get("run.edn")!].join("")).operations)).toMatchObject({
      model: kind,
      verdict,
    });
  });

  it("has a file for each model", async () => {
    const yaml = `nodes: [{ name: db, count: 2, run: ./server.js, env: { ID: "{id}", BUG: none } }]
workload:
  - { kind: set, client: ./client.js, env: { KIND: set }, until: 1s, settle: 1s }
  - { kind: counter, client: ./client.js, env: { KIND: counter }, until: 1s, settle: 1s }`;
    const { result, trace } = await runStack(yaml, STORE);
    const models = [...ednHistories(result, trace)].map(([name, pieces]) => [
      name,
      checkHistory(readHistory([...pieces].join("")).operations).model,
    ]);
    expect(Object.fromEntries(models)).toEqual({ "run.set.edn": "set", "run.counter.edn": "counter" });
  });
});
