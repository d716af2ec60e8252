import { expect, it, onTestFinished, vi } from "vitest";
import { announceFailure, StatusLine } from "../../../src/output/console/progress.ts";
import type { RunResult } from "../../../src/results/result.ts";

function announce(verdicts: readonly object[], { isTTY }: { readonly isTTY: boolean }) {
  vi.useFakeTimers({ toFake: ["Date"] }).stubEnv("CI", undefined);
  onTestFinished(() => void vi.useRealTimers().unstubAllEnvs());
  const written: string[] = [];
  const stream = { isTTY, columns: 200, write: (text: string) => written.push(text) };
  const result = {
    scenarioName: "shop",
    seed: "7",
    scenario: {},
    nodes: [{ id: "api", role: "node" }],
    verdicts,
  } as unknown as RunResult;
  return { written, onTime: announceFailure(result, new StatusLine(stream as unknown as NodeJS.WriteStream)) };
}

const HOLDS = { checker: "recovers" };
const WORDS = { nodes: ["api"], message: "It failed.", observed: "1" };
const CRASH = { checker: "no-failed-exit", violation: { ...WORDS, time: 1 } };
const DAMAGE = { checker: "finally", violation: { ...WORDS, time: 2 } };

it("shows the main failure at once on a terminal", () => {
  const { written } = announce([HOLDS, CRASH, DAMAGE], { isTTY: true });
  expect(written).toEqual(["\r\u001b[2Kshop seed 7: no-failed-exit failed; looking for the cause"]);
});

it("writes the verdict to a log only if its explanation takes long", () => {
  const { written, onTime } = announce([DAMAGE], { isTTY: false });
  onTime?.({ purpose: "baseline", seed: "survey", now: 1_000_000 });
  vi.advanceTimersByTime(5_000);
  onTime?.({ purpose: "baseline", seed: "survey", now: 2_000_000 });
  expect(written).toEqual([
    "shop seed 7: finally failed; looking for the cause, baseline at 2 s, to learn the usual work\n",
  ]);
});

it("announces nothing for a run that passes", () => {
  expect(announce([HOLDS], { isTTY: true })).toEqual({ written: [], onTime: undefined });
});

it("writes a line to a log for each new phase, and otherwise every 30 s", () => {
  vi.useFakeTimers({ toFake: ["Date"] });
  onTestFinished(() => void vi.useRealTimers());
  const written: string[] = [];
  const line = new StatusLine({ write: (text: string) => written.push(text) } as unknown as NodeJS.WriteStream);
  for (let second = 1; second <= 100; second++) {
    vi.advanceTimersByTime(1_000);
    const phase = second < 80 ? "rows" : "cause";
    line.update(() => `${phase} ${second}`, phase);
  }
  expect(written).toEqual(["rows 5\n", "rows 35\n", "rows 65\n", "cause 80\n"]);
});
