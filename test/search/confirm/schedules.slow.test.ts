// A schedule must hit the same roles at the same points of a run whose start-up takes another time. Other seeds stand for such runs.
import { describe, expect, it } from "vitest";
import { defineProgram, defineScenario, every } from "../../../src/index.ts";
import { loadFile } from "../../../src/cli/scenario-files.ts";
import type { FaultInput, LoadedScenario } from "../../../src/lab/scenario/model.ts";
import { findLiveOptions } from "../../../src/runner/live.ts";
import { runScenario } from "../../../src/examine/examine.ts";
import { toLoadedScenario } from "../../../src/examine/run-spec.ts";
import { noteCues } from "../../../src/search/confirm/cues.ts";
import { prepareScenario, SchedulePlayer } from "../../../src/search/confirm/schedule-player.ts";
import { describeSchedule, listSchedules, type Schedule } from "../../../src/search/confirm/schedule.ts";

const SECOND = 1_000_000;
const world = { leader: "n1", electedAtMs: 500 };
const elected = defineProgram("elected", ({ id, timers, observer }) => {
  let beats = 0;
  every(timers, { name: "beat", periodMs: 100 }, () => {
    observer.state("beat", String(++beats));
    if (beats * 100 === world.electedAtMs) observer.state("role", id === world.leader ? "leader" : "follower");
  });
});

function load(faults: object[], more = {}) {
  const nodes = [{ program: elected, count: 3 }];
  return toLoadedScenario({
    ...defineScenario({ name: "elected", nodes, faults: faults as FaultInput[], duration: "4s" }),
    ...more,
  });
}

async function translate(finding: LoadedScenario) {
  Object.assign(world, { leader: "n1", electedAtMs: 500 });
  const { cues, extension } = noteCues();
  const { result } = await runScenario(finding, { seed: "1", extensions: [extension] });
  return listSchedules(finding, result, cues, await findLiveOptions(finding)) as [Schedule, ...Schedule[]];
}

async function play(finding: LoadedScenario, schedule: Schedule, changes = {}) {
  Object.assign(world, changes);
  const loaded = prepareScenario(finding, schedule)!;
  const player = new SchedulePlayer(loaded.scenario, schedule);
  const { result } = await runScenario(loaded, { seed: "2", extensions: [() => player.hooks] });
  const hits = result.faults.map(({ groups, startedAt }) => `${groups.join()} at ${(startedAt / SECOND).toFixed(1)}`);
  return { result, hits, player, written: player.write(loaded.input, result.endTime) };
}

const pause = (node: string, at: string, more = {}) => ({ kind: "pause", node, at, for: "300ms", ...more });

describe("a schedule", () => {
  it("moves the faults and the end with the election, and gives the leader's part to the new leader", async () => {
    const finding = load([pause("n1", "1s"), pause("n3", "2s", { for: undefined, until: "2500ms" })]);
    const [plain] = await translate(finding);
    const { hits, result, player, written } = await play(finding, plain, { leader: "n3", electedAtMs: 7_500 });
    expect(hits).toEqual(["n3 at 8.0", "n1 at 9.0"]);
    expect(result.endTime / SECOND).toBeCloseTo(11, 1);
    expect(written.faults).toMatchObject([{ for: "300ms" }, { for: "500ms" }]);
    expect(player.swaps[0]).toMatch(/^Another node led at 8 s, so pause-1 has n3 for n1\.$/);
    expect(describeSchedule(plain)).toEqual(["The faults and the end of the run are timed from the first election."]);
  });

  it("keeps the times of faults that come before every milestone, and the name of a node that they have singled out", async () => {
    const finding = load([pause("n1", "100ms"), pause("n1", "2s")]);
    const [plain] = await translate(finding);
    expect((await play(finding, plain, { leader: "n2" })).hits).toEqual(["n1 at 0.1", "n1 at 2.0"]);
  });

  it("starts a fault whose calls count from a time no earlier than that time", async () => {
    const at = { after: "n1 state beat=*", since: "2s" };
    const finding = load([{ kind: "pause", node: "n3", at, for: "300ms" }]);
    const [plain] = await translate(finding);
    expect((await play(finding, plain, { electedAtMs: 1_500 })).hits).toEqual([
      expect.stringMatching(/^n3 at 3\.[01]$/),
    ]);
  });

  it("leaves out a fault that had no effect, and says so", async () => {
    const idle = { id: "cut", kind: "partition", shape: "isolate", node: "n2", at: "1s", for: "1s", optional: true };
    const [plain] = await translate(load([idle, pause("n1", "1s")]));
    expect(plain.faults.map(({ kind }) => kind)).toEqual(["pause"]);
    expect(describeSchedule(plain)).toContain("cut had no effect in the simulator, and is left out.");
  });

  it("ends a run that never reaches its milestone, and names that", async () => {
    const finding = load([pause("n1", "1s")]);
    const [plain] = await translate(finding);
    const { result, player } = await play(finding, plain, { leader: "none" });
    expect(result.endTime).toBe(120 * SECOND);
    expect(player.describeShortfall(result.faults)).toBe("The run did not get as far as the first election.");
  });

  it("goes on without a fault whose state never comes, and names that fault", async () => {
    const finding = load([pause("n1", "1s"), pause("n2", "2s", { id: "late" }), pause("n3", "3s")]);
    const [plain] = await translate(finding);
    const fields = { node: "n2", when: { role: "candidate" } };
    const faults = plain.faults.map((fault) => (fault.origin === "late" ? { ...fault, fields } : fault));
    const { result, hits, player } = await play(finding, { ...plain, faults });
    expect(hits.at(-1)).toBe("n3 at 18.0");
    expect(player.describeShortfall(result.faults)).toBe("late had no effect.");
  });

  it("has wider forms only where they are fair", async () => {
    const list = async (finding: LoadedScenario) =>
      (await translate(finding)).map(({ widenings }) => widenings.slice(1).join(" + "));
    const rounds = ["3 rounds of the faults", "8 rounds of the faults"];
    expect(await list(load([pause("n1", "1s")]))).toEqual(["", "", "faults that last twice as long", ...rounds]);
    expect(await list(load([{ kind: "kill", node: "n1", at: "1s" }]))).toEqual(["", ""]);
    const checks = [{ never: { role: "candidate" } }];
    expect(await list(load([{ kind: "crash", node: "n1", at: "1s", for: "1s" }], { checks }))).toEqual([
      "",
      "",
      ...rounds,
      ...rounds.map((text) => `${text} + syncs that take 50 ms longer`),
    ]);
  });

  it("repeats its faults after a warm-up, with time to recover", async () => {
    const finding = load([pause("n1", "1s")]);
    const thrice = (await translate(finding)).find(({ faults }) => faults.length === 3)!;
    const { hits, result } = await play(finding, thrice);
    expect(hits).toEqual(["n1 at 7.0", "n1 at 10.3", "n1 at 13.6"]);
    expect(result.endTime / SECOND).toBeCloseTo(16.6, 1);
  });

  it("is not made for a scenario with expectations, whose times are fixed", async () => {
    const finding = load([pause("n1", "1s")], { expect: [{ node: "n1", state: { role: "leader" }, by: "2s" }] });
    expect(prepareScenario(finding, (await translate(finding))[0])).toBeUndefined();
  });

  it("starts a fault at the next matching step, and keeps the clients at work through all rounds", async () => {
    const finding = (await loadFile("test/clusters/shown/unsynced-decision.yaml"))[0]!;
    const schedules = await translate(finding);
    expect(describeSchedule(schedules[0])).toEqual([
      "The faults and the end of the run are timed from the first successful operation.",
      'crash starts at the next step that matches "coordinator -> shard2 write".',
    ]);
    const { result, written } = await play(
      finding,
      schedules.find(({ faults }) => faults.length === 3)!,
    );
    expect(result.faults.map(({ touched }) => touched)).toEqual([1, 1, 1]);
    const untilSeconds = parseFloat(written.workload![0]!.until as string) / 1_000;
    expect(untilSeconds).toBeGreaterThan(result.faults[2]!.startedAt / SECOND);
    expect(untilSeconds).toBeLessThan(18);
  });
});
