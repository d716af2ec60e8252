import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { loadFile } from "../../../../src/cli/scenario-files.ts";
import { toLoadedScenario } from "../../../../src/examine/run-spec.ts";
import { runReliably } from "../../../../src/lab/run/run-reliably.ts";
import { followScript } from "../../../../src/races/scripted-client.ts";
import { List } from "../../../../src/search/strategies/pairs/list.ts";
import type { Testbed } from "../../../../src/races/testbed.ts";
import { listChanges } from "../../../../src/races/stores.ts";
import { isUnreachable, linkPackages } from "../../../e2e/npm.ts";
import { testFolder } from "../../../e2e/run-cli.ts";
import { explainFailure, listLines } from "../../../explain/screen.ts";
import { tryPairs } from "../../../races/shop.ts";
import { hasServer } from "../../../hosts/threaded/installed.ts";
import { fixture } from "./database.ts";
import type { ScenarioInput } from "../../../../src/lab/scenario/model.ts";

const folder = testFolder();
const init = `db.t.createIndex({ n: 1 }, { unique: true, sparse: true });
  db.t.insertMany([{ _id: 1, n: 1, 9: NumberLong(9) }, { _id: NumberLong(2), n: 2 }, { _id: { a: "ü" }, at: new Date(0) }]);`;

function createShop(steps: readonly object[], count = 1, file = fixture("shop.mjs")): ScenarioInput {
  const db = { name: "db", program: "mongodb", config: { init }, count };
  return {
    name: "shop",
    nodes: [
      db,
      {
        name: "api",
        run: file,
        after: "db",
        env: { URL: `mongodb://${count > 1 ? "db1" : "db"}/test` },
      },
    ],
    workload: [{ kind: "http", target: "http://api", clients: 1, rounds: 1, steps }],
  } as unknown as ScenarioInput;
}

describe.runIf(hasServer("mongodb"))("MongoDB under a search", () => {
  it.each([1, 3])("shows each change, and brings back every document in its place, with %i members", async (count) => {
    const seen: Record<string, unknown> = {};
    function* run(testbed: Testbed) {
      function* send(...texts: string[]) {
        for (const text of texts) yield* testbed.advance({ request: `POST /eval/${encodeURIComponent(text)}` }, 1);
      }
      function* read() {
        const { dumps } = yield* testbed.takeCheckpoint();
        return [...dumps.values()].flatMap(({ places }) => [...(places.get("t")?.values() ?? [])]);
      }
      const update = (id: number, n: number): string =>
        `db.collection("t").updateOne({ _id: ${id} }, { $set: { n: ${n} } })`;
      const before = yield* testbed.takeCheckpoint();
      seen["before"] = yield* read();
      yield* send(update(2, 5), 'db.collection("t").deleteOne({ _id: 1 })', 'db.collection("late").insertOne({})');
      const changes = listChanges(before.dumps, (yield* testbed.takeCheckpoint()).dumps);
      seen["changes"] = changes.map(({ type, location, column = "" }) => `${type} ${location} ${column}`.trim()).sort();
      yield* testbed.rollBack(before);
      seen["left"] = listChanges(before.dumps, (yield* testbed.takeCheckpoint()).dumps);
      seen["after"] = yield* read();
      yield* send(update(1, 3), update(2, 1), update(1, 2));
      yield* testbed.rollBack(before);
      seen["afterSwap"] = yield* read();
      yield* send('db.collection("t").drop()');
      seen["failed"] = yield* testbed.stores.restore(before.dumps);
    }
    const list = await List.load(toLoadedScenario(createShop([{ request: "GET /" }], count)));
    const { result } = await runReliably(list.testbedScenario, {
      seed: "1",
      extensions: [followScript({ endsRun: true, run })],
    });
    expect(result.error).toBeUndefined();
    expect(seen["before"]).toMatchObject([{}, { key: { _id: 2 } }, { value: { at: "1970-01-01T00:00:00.000Z" } }]);
    expect(seen).toMatchObject({
      changes: ["gone t", "new late", "set t n"],
      left: [],
      after: seen["before"],
      afterSwap: seen["before"],
      failed: expect.stringMatching(/^db1?$/),
    });
  });

  it("explains the race of a service on mongoose with its lines, and finds none in a transaction", async () => {
    const { input } = (await loadFile(fixture("race.yaml")))[0]!;
    const transfer = { request: "POST /transfers", json: { from: 1, to: 6, amount: 30 } };
    const steps = [{ overlap: [transfer, transfer], hold: "api -> db update accounts" }];
    const { pattern, screen } = await explainFailure({
      ...input,
      workload: [{ ...input.workload![0], steps }],
    });
    expect([pattern, listLines(screen, "bank.mjs")]).toEqual(["lost-update", [17, 19, 25]]);
    const { result, reports } = await tryPairs((await loadFile(fixture("no-race.yaml")))[0]!);
    expect([result.failures, reports.map(({ verdict }) => verdict)]).toEqual([[], ["holds"]]);
  });

  it("explains two inserts after one check", async () => {
    const steps = [
      { overlap: [{ request: "POST /register" }, { request: "POST /register" }], hold: "api -> db insert t" },
    ];
    const { pattern, screen } = await explainFailure({ ...createShop(steps), checks: ["serializable"] });
    expect([pattern, listLines(screen, "shop.mjs")]).toEqual(["check-then-insert", [10]]);
    expect(screen).toContain("both found no row in t (name ann)");
  });

  it("names the lines of a service on mongoose 5", async ({ skip }) => {
    skip(isUnreachable(linkPackages(folder.path, "mongoose-5")));
    const file = join(folder.path, "legacy.cjs");
    copyFileSync(fixture("legacy.cjs"), file);
    const steps = [{ overlap: [{ request: "POST /" }, { request: "POST /" }], hold: "api -> db insert t" }];
    const { pattern, screen } = await explainFailure({ ...createShop(steps, 1, file), checks: ["serializable"] });
    expect([pattern, listLines(screen, "legacy.cjs")]).toEqual(["check-then-insert", [7, 9]]);
  });

  it("explains a write that waits for its own transaction", async () => {
    const { pattern, screen } = await explainFailure(
      createShop([{ request: "POST /forgetSession", timeout: "1s", expect: 200 }]),
    );
    expect([pattern, listLines(screen, "shop.mjs")]).toEqual(["split-transaction", [15, 16]]);
    expect(screen).toContain("Pass the session");
  });
});
