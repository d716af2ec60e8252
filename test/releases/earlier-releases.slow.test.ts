// What any release has stored, this one opens.
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { compareRuns } from "../../src/runner/replay.ts";
import { checkRegressionCase, runRegressionCase } from "../../src/search/findings/corpus.ts";
import { runScenario } from "../../src/examine/examine.ts";
import { loadFile } from "../../src/cli/scenario-files.ts";
import { loadStoredRun, readStored } from "../../src/cli/stored-run.ts";
import { writeReport } from "../../src/report/write-report.ts";
import { HlcClock } from "../../src/components/hlc/index.ts";
import {
  JournalReceiptBuffer,
  nodeId,
  ReceiptDesk,
  silentObserver,
  SqliteReceiptBuffer,
} from "../../src/components/receipts/index.ts";
import { WriteFence } from "../../src/components/split-brain/index.ts";
import { FsDisk, openNodeSqlite, SystemClock, SystemTimers } from "../../src/live/index.ts";
import { RELEASES, releasesSince } from "./releases.ts";

const here = import.meta.dirname;
const copy = mkdtempSync(join(tmpdir(), "faultline-release-"));
afterAll(() => {
  rmSync(copy, { recursive: true });
});

/** Changes the working directory until the test ends. */
function enter(folder: string): void {
  const before = process.cwd();
  onTestFinished(() => process.chdir(before));
  process.chdir(folder);
}

const filesIn = (folder: string): string[] =>
  RELEASES.filter((release) => existsSync(join(here, release, folder))).flatMap((release) =>
    readdirSync(join(here, release, folder)).map((name) => join(release, folder, name)),
  );

describe("a file of an earlier release", () => {
  it.each(filesIn("corpus"))("is kept as the failure that it was: %s", async (file) => {
    const [loaded] = await loadFile(join(here, file));
    const { found } = loaded!.input;
    expect(checkRegressionCase(found!, await runRegressionCase(loaded!, found!.seed))).toMatchObject({
      state: /^0\.[12]\.|^0\.8\.0.corpus.careless|^0\.9\.0.corpus.stall|^0\.10\.0.corpus.shop/.test(file)
        ? "fixed"
        : "open",
      isAsKept: true,
    });
  });

  it.each(filesIn("runs"))("is read as a stored run, and drawn: %s", async (folder) => {
    const stored = readStored(join(here, folder));
    const { html } = await writeReport(join(copy, folder), stored.result, stored.trace!);
    expect(html).toBe(join(copy, folder, "timeline.html"));
  });

  it("is the same run when it runs again", async () => {
    // The result names its scenario by the path that the file had then.
    cpSync(join(here, "0.1.0/two-leaders.ts"), join(copy, "test/releases/e06ae3f/two-leaders.ts"));
    mkdirSync(join(copy, "node_modules"));
    symlinkSync(process.cwd(), join(copy, "node_modules/faultline"), "junction");
    enter(copy);
    const stored = await loadStoredRun(join(here, "0.1.0/runs/two-leaders-1"), undefined);
    const again = await runScenario(stored.loaded, { seed: stored.seed, keepTrace: true });
    expect(compareRuns({ result: stored.result!, trace: stored.trace! }, again)).toMatchObject({ isSame: true });
  });
});

it("refuses to repeat the run of a later version", async () => {
  const result = JSON.parse(readFileSync(join(here, "0.1.0/runs/two-leaders-1/result.json"), "utf8")) as object;
  writeFileSync(
    join(copy, "result.json"),
    JSON.stringify({ ...result, tool: { name: "faultline", version: "0.100.0" } }),
  );
  await expect(loadStoredRun(copy, undefined)).rejects.toThrow("written by version 0.100.0");
});

it.each(RELEASES)("receipts and the clock that %s stored open whole, in order", async (release) => {
  const folder = join(copy, release, "till");
  cpSync(join(here, release, "stored/till"), folder, { recursive: true });
  const observer = silentObserver;
  const clock = new SystemClock();
  const timers = new SystemTimers();
  const disk = await FsDisk.open(folder);
  const engine = await openNodeSqlite(join(folder, "receipts.db"));
  const buffer = SqliteReceiptBuffer.open({ engine, observer, capacity: 50_000 });
  const journal = await JournalReceiptBuffer.open({ disk, observer, capacity: 1_000 });
  const hlc = await HlcClock.open({ nodeId: nodeId("pos-1"), clock, timers, disk, observer });
  expect(await buffer.counts()).toEqual({ pending: 3, syncing: 1, synced: 1, failed: 0 });
  expect(await journal.counts()).toEqual({ pending: 3, syncing: 0, synced: 0, failed: 0 });
  expect((await journal.claim({ claim: 9n, limit: 9 })).map(({ id }) => id)).toEqual([
    "pos-1:j1",
    "pos-1:j2",
    "pos-1:j3",
  ]);
  // A stamp after the restart is later than all before it.
  await new ReceiptDesk({ posId: nodeId("pos-1"), hlc, buffer, observer }).create("pos-1:000099", "{}");
  const claimed = (await buffer.claim({ claim: 8n, limit: 50 })).map(({ id }) => id.slice(-2));
  expect(claimed).toEqual(["12", "13", "14", "15", "99"]);
  hlc.close();
  timers.close();
  engine.close();
  await disk.close();
});

it.each(releasesSince("0.7.0"))(
  "a fence with default ports stays closed in the epoch that %s stored",
  async (release) => {
    const folder = join(copy, release, "fence");
    cpSync(join(here, release, "stored/fence"), folder, { recursive: true });
    enter(folder);
    const fence = new WriteFence();
    await fence.open();
    expect(fence.isFenced).toBe(true);
    expect(fence.fenceEpoch).toBe(4294967298);
    expect(fence.pass()).toBeUndefined();
  },
);
