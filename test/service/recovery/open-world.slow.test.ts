// A run that goes on in place has the result and the records of one whose long run is a repetition.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { LinePrinter } from "../../../src/output/console/printed-lines.ts";
import { runScenario } from "../../../src/index.ts";
import type { Steering } from "../../../src/lab/run/extension.ts";
import { toLoadedScenario } from "../../../src/examine/run-spec.ts";
import { createOtherRuns } from "../../../src/examine/runs/related-runs.ts";
import { encodeTrace } from "../../../src/trace/codec.ts";
import { createScenario } from "./scenarios.ts";

/** It posts every 5 s, gets one error at 10 s, and ends before its next turn. */
function createWorker({ atStart = "", onError = "", count = 1, expect: limits = [] as object[] }) {
  const folder = mkdtempSync(join(tmpdir(), "faultline-open-world-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const run = join(folder, "main.mjs");
  writeFileSync(
    run,
    `import { EventEmitter } from "node:events";
    ${atStart};
    for (;;) {
      const { ok } = await fetch("http://store/rows", { method: "POST" });
      console.log(ok);
      if (!ok) { ${onError} }
      await new Promise((resolve) => setTimeout(resolve, 5000));
    }`,
  );
  return toLoadedScenario(createScenario({ name: "w", run, count }, { duration: "12s", expect: limits }));
}

async function runForPage(loaded: ReturnType<typeof createWorker>, { allowsLongRun = true, isForPage = true } = {}) {
  const starts: Steering[] = [];
  const lines: string[] = [];
  const printer = new LinePrinter(loaded, (line) => lines.push(line));
  const { result, trace } = await runScenario(loaded, {
    seed: 1,
    keepTrace: true,
    isForPage,
    listeners: printer.createListeners,
    onExposed: printer.mute,
    extensions: [() => ({ connect: (steering) => void starts.push(steering) })],
    ...(!allowsLongRun && { createOtherRuns: (run) => createOtherRuns({ ...run, assume: undefined }) }),
  });
  return {
    shown: { result: { ...result, timing: undefined }, records: encodeTrace(trace!), origins: trace!.origins, lines },
    verdict: result.verdicts.find(({ checker }) => checker === "work-resumes"),
    wentOn: starts.map(({ cluster }) => cluster.kernel.now > result.endTime),
  };
}

it("goes on after its baseline, and shows nothing of that but the time of the recovery", async () => {
  const worker = createWorker({});
  const { shown, verdict, wentOn } = await runForPage(worker);
  expect(wentOn).toEqual([true]);
  expect(verdict?.learned).toEqual([expect.stringMatching(/succeeded again within 4\.\d s/)]);
  expect(shown).toEqual((await runForPage(worker, { allowsLongRun: false })).shown);
});

it("starts again if the work does not come back, and prints each line once", async () => {
  const { shown, verdict, wentOn } = await runForPage(createWorker({ onError: "break" }));
  expect(wentOn).toEqual([true, false]);
  expect(verdict?.verdict).toBe("violated");
  expect(shown.lines).toHaveLength(3);
});

it("goes on although a metric has a limit, if the longer run leaves that metric as it is", async () => {
  const worker = createWorker({ expect: [{ metric: "overlap", max: "0s" }], count: 2 });
  const { shown, wentOn } = await runForPage(worker);
  expect(wentOn).toEqual([true]);
  expect(shown).toEqual((await runForPage(worker, { allowsLongRun: false })).shown);
});

it("starts again if a limit covers an outage that ends after the run", async () => {
  const worker = createWorker({ expect: [{ metric: "downtime", max: "4s" }] });
  const { shown, wentOn } = await runForPage(worker);
  expect(wentOn).toEqual([true, false]);
  expect(shown.result.outcome).toBe("violated");
  expect(shown).toEqual((await runForPage(worker, { allowsLongRun: false })).shown);
});

it("spares a trial its further runs only if it has not broken the rule that is sought", async () => {
  const listViolated = async (soughtRule: string): Promise<string[]> => {
    const { result } = await runScenario(createWorker({ onError: "break" }), { seed: 1, proof: { soughtRule } });
    return result.verdicts.flatMap(({ checker, violation }) => (violation === undefined ? [] : checker));
  };
  expect(await listViolated("no-uncaught-exception")).toEqual([]);
  expect(await listViolated("work-resumes")).toEqual(["work-resumes"]);
});

it.each([
  ["a built-in object", "Math.mark"],
  ["a setting of Node.js", "EventEmitter.defaultMaxListeners"],
])("hides from the baseline what a program has changed in %s", async (_, member) => {
  const worker = createWorker({ atStart: `if (${member} === 77) process.exit()`, onError: `${member} = 77`, count: 2 });
  const { verdict, wentOn } = await runForPage(worker);
  expect(wentOn).toEqual([false]);
  expect(verdict?.learned).toEqual([expect.stringContaining("succeeded again")]);
});

it("keeps a polyfill for its process, and gives the baseline none", async () => {
  const atStart = `if ("mark" in Math) process.exit(); Math.mark = 1; setInterval(() => Math.mark.toFixed(), 1000)`;
  const { verdict, wentOn } = await runForPage(createWorker({ atStart }));
  expect(wentOn).toEqual([true]);
  expect(verdict?.learned).toEqual([expect.stringContaining("succeeded again")]);
});

it("prints the lines of a plain run if a program can see that it is followed", async () => {
  const worker = createWorker({
    atStart: "Error.stackTraceLimit = 2",
    onError: "setTimeout(() => console.log(new Error().stack), 1)",
  });
  const { shown, wentOn } = await runForPage(worker);
  expect(wentOn).toHaveLength(2);
  expect(shown.lines).toEqual((await runForPage(worker, { isForPage: false })).shown.lines);
});
