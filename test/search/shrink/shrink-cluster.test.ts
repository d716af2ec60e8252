import { describe, expect, it } from "vitest";
import { createCatalog } from "../../../src/catalog/catalog.ts";
import { hashText } from "../../../src/data/hash.ts";
import type { FaultInput, ScenarioInput } from "../../../src/lab/scenario/model.ts";
import { checkScenario } from "../../../src/lab/scenario/validate.ts";
import { asFound } from "../../../src/search/findings/shrunk-file.ts";
import { chooseTiming, cutOut } from "../../../src/search/shrink/changes.ts";
import type { Course, PlayedFault } from "../../../src/search/shrink/course.ts";
import { endWhenDue, retime } from "../../../src/search/shrink/retime.ts";
import { shrink, type ShrinkProgress, type ShrinkStage } from "../../../src/search/shrink/shrink.ts";
import { pinFiles } from "../../../src/search/shrink/tidy.ts";
import { findTypicalFailover } from "../../../src/runner/faults/failover.ts";
import { parseDuration } from "../../../src/text/units.ts";

const BASE: ScenarioInput = {
  name: "c",
  nodes: [{ program: "ha-node", count: 3 }],
  workload: [{ kind: "kv" }],
  duration: "60s",
};
const { scenario } = checkScenario(BASE, createCatalog()).loaded!;
const withFaults = (...faults: object[]): ScenarioInput => ({ ...BASE, faults: faults as FaultInput[] });
const outage = (id: string, second: number, kind = "pause") => ({ id, kind, node: "n1", at: `${second}s`, for: "1s" });

const SECOND = 1_000_000;

/** Each fault acts from its `at` for its `for`, unless `facts` says otherwise. Each second of the run has a thousand records. */
function createCourse(
  input: ScenarioInput,
  facts: Record<string, Partial<PlayedFault>> = {},
  more: Partial<Course> = {},
): Course {
  const of = ({ id }: FaultInput): PlayedFault => {
    const { at, for: length = "1s" } = input.faults!.find((fault) => fault.id === id)!;
    const from = facts[id!]?.from ?? parseDuration(at as string)!;
    return { from, to: from + parseDuration(length as string)!, hadEffect: true, damage: [], ...facts[id!] };
  };
  const faults = input.faults!.map((fault) => ({ id: fault.id, startedAt: of(fault).from, stoppedAt: of(fault).to }));
  const failedAt = Math.max(0, ...faults.map(({ stoppedAt }) => stoppedAt)) + SECOND;
  const run = { faults, endTime: failedAt } as unknown as Course["run"];
  const countRecords = (time: number): number => Math.min(time, failedAt) / 1_000;
  return {
    scenario,
    run,
    readyAt: SECOND,
    failedAt,
    isSeenInLoad: true,
    hasEndedEarly: true,
    of,
    countRecords,
    ...more,
  };
}

describe("the faults after a cut", () => {
  const atCall = { id: "b", kind: "crash", node: "n2", at: { answered: "c1 -> n2 PUT /*", nth: 24 }, for: "1s" };
  const split = { id: "c", kind: "partition", shape: "split", groups: [["n2"], ["n1", "n3"]], at: "9s", until: "11s" };
  const input = withFaults(outage("a", 2), atCall, split);
  const course = createCourse(input, {
    a: { leader: "n1" },
    b: { from: 8 * SECOND, leader: "n2" },
    c: { to: 11 * SECOND },
  });
  const change = cutOut(input, course, { from: 2 * SECOND, to: 8 * SECOND });

  it("move up together, count their calls from a time, and have a shorter run with a deadline", () => {
    const { input: shorter, deadline } = retime(input, course, change);
    expect(shorter.faults).toEqual([
      { ...atCall, at: { answered: "c -> n2 PUT /*", since: "1950ms" } },
      { ...split, at: "3s", until: "5s" },
    ]);
    expect(shorter.duration).toBe("54s");
    expect(deadline).toBe(9 * SECOND);
  });

  it("follow the leader at their first trial, and keep their nodes at the second", () => {
    const place = (attempt: number) =>
      retime(input, course, { ...change, ...chooseTiming({ input, course }, change, attempt) });
    expect(place(0).input.faults).toMatchObject([{ node: "n1" }, { groups: [["n1"], ["n2", "n3"]] }]);
    expect(place(1).input.faults).toMatchObject([{ node: "n2" }, { groups: split.groups }]);
  });

  it("are the only ones that change", () => {
    expect(retime(input, course, { removed: input.faults!.slice(2) }).input.faults).toEqual([outage("a", 2), atCall]);
  });

  it("lose the part of their time that lay in it, and their links across it", () => {
    const jitter = { id: "j", kind: "jitter", upTo: "9ms", at: "2s", for: "20s" };
    const linked = withFaults(jitter, { id: "k", kind: "kill", node: "n1", since: "j.start", at: "15s", for: "1s" });
    const played = createCourse(linked, { k: { from: 17 * SECOND } });
    expect(retime(linked, played, cutOut(linked, played, { from: SECOND, to: 17 * SECOND })).input.faults).toEqual([
      { ...jitter, at: "1s", for: "5s" },
      { id: "k", kind: "kill", node: "n1", at: "1s", for: "1s" },
    ]);
  });

  it("get no deadline if only the end of a run shows the failure", () => {
    expect(retime(input, { ...course, hasEndedEarly: false }, change).deadline).toBeUndefined();
  });
});

it.each([
  ["ends soon after a violation that it showed", true, "7s"],
  ["stays for a violation that only the final reads showed", false, "30s"],
])("the load of a trial %s", (_, isSeenInLoad, until) => {
  const { duration: __, ...open } = withFaults(outage("a", 2));
  const input = { ...open, workload: [{ kind: "counter", client: "./client.js", until: "30s" }] };
  expect(endWhenDue(input, createCourse(input, {}, { isSeenInLoad })).workload).toMatchObject([{ until }]);
});

it("pins the file and the bytes that a fault has chosen", () => {
  const input = withFaults(
    { id: "a", kind: "damage", how: "truncate", at: "1s" },
    { id: "b", kind: "bit-rot", path: "*", at: "1s" },
  );
  const course = createCourse(input, {
    a: { damage: [{ path: "log", how: "truncate", bytes: 7 }] },
    b: { damage: [{ path: "index" }] },
  });
  expect(pinFiles(input, course, { isExact: false }).faults).toMatchObject([
    { path: "log", bytes: 7 },
    { path: "index*" },
  ]);
  expect(pinFiles(input, course, { isExact: true }).faults![1]).toMatchObject({ path: "index" });
});

describe("shrinking a storm", () => {
  interface Options {
    readonly runsMax?: number;
    readonly goal?: ShrinkStage;
    readonly progress?: ShrinkProgress;
    readonly written?: string[];
    readonly isSeenInLoad?: boolean;
  }

  /** A candidate fails a second after its last fault. @returns also the seconds that all trials have simulated. */
  async function reduce(input: ScenarioInput, fails: (faults: FaultInput[]) => boolean, options: Options = {}) {
    const { isSeenInLoad = true } = options;
    let best = input;
    let simulated = 0;
    const shrunk = await shrink({
      input,
      target: { fingerprint: "f", time: createCourse(input).failedAt },
      goal: "cause",
      ...options,
      attempt(candidate, { deadline }) {
        const time = createCourse(candidate).failedAt;
        const hasFailed = fails(candidate.faults!);
        simulated += (hasFailed ? time : (deadline ?? time)) / SECOND;
        return Promise.resolve(hasFailed ? { fingerprint: "f", time } : "passes");
      },
      isTimed: true,
      findCourse: () => createCourse(best, {}, { isSeenInLoad, hasEndedEarly: isSeenInLoad }),
      onStep: (_, kept) => (best = kept),
    });
    return { ...shrunk, faults: shrunk.input.faults!, simulated };
  }
  const has = (faults: FaultInput[], ...ids: string[]) => ids.every((id) => faults.some((fault) => fault.id === id));
  const six = withFaults(...["a", "b", "c", "d", "e", "f"].map((id, i) => outage(id, 2 + 3 * i)));
  const long = { ...withFaults(...Array.from({ length: 30 }, (_, i) => outage(`f${i}`, 2 + 4 * i))), duration: "130s" };
  /** True for about one timing in five. */
  const isLucky = (faults: FaultInput[]) => hashText(JSON.stringify(faults.at(-1)?.at))[0] % 5 === 0;

  it("moves the last two of thirty faults to the start, for less than three runs of the storm", async () => {
    const { faults, needs, simulated } = await reduce(long, (kept) => has(kept, "f28", "f29"));
    expect(needs).toEqual(["f28", "f29"]);
    expect(parseDuration(faults[1]!.at as string)).toBeLessThan(8 * SECOND);
    expect(simulated).toBeLessThan(3 * 120);
  });

  it("finds an early fault whose damage only the final reads show, for less than five runs of the storm", async () => {
    const { needs, simulated } = await reduce(long, (kept) => has(kept, "f9"), { isSeenInLoad: false });
    expect(needs).toEqual(["f9"]);
    expect(simulated).toBeLessThan(5 * 120);
  });

  it.each([[["a", "c", "e"]], [["b", "e"]], [["a", "f"]]])("finds that %j of six faults are needed", async (ids) => {
    const { faults, needs } = await reduce(six, (kept) => has(kept, ...ids));
    expect(faults.map(({ id }) => id)).toEqual(ids);
    expect(needs).toEqual(ids);
  });

  it("does not take a fault for needed whose removal only changes the timing", async () => {
    const { needs } = await reduce(six, (kept) => kept.length === 6 || (has(kept, "f") && isLucky(kept)));
    expect(needs).toEqual(["f"]);
  });

  it("asks for more trials without a fault, the rarer the failure is with other timings", async () => {
    const two = withFaults(outage("a", 2), outage("b", 3));
    const steady = await reduce(two, (kept) => kept.length === 2);
    const fragile = await reduce(two, (kept) => JSON.stringify(kept) === JSON.stringify(two.faults));
    expect(steady).toMatchObject({ needs: ["a", "b"], runsWithout: { a: 3, b: 3 } });
    expect(fragile.needs).toEqual(["a", "b"]);
    expect(fragile.runsWithout["a"]).toBeGreaterThan(40);
  });

  it("names no fault as needed if its limit comes first", async () => {
    const { needs, progress } = await reduce(six, (kept) => has(kept, "a", "c", "e"), { runsMax: 6 });
    expect(needs).toEqual([]);
    expect(progress.finished).toEqual([]);
  });

  it("leaves a written fault at its time", async () => {
    const { faults } = await reduce(long, (kept) => has(kept, "f10", "f29"), { written: ["f10"] });
    expect(faults).toHaveLength(2);
    expect(faults[0]).toEqual(outage("f10", 42));
  });

  it("goes on after a pause as if there had been none", async () => {
    const fails = (kept: FaultInput[]) => has(kept, "b", "e");
    const paused = await reduce(six, fails);
    const progress = JSON.parse(JSON.stringify(paused.progress)) as ShrinkProgress;
    const resumed = await reduce(paused.input, fails, { goal: "polish", progress });
    const whole = await reduce(six, fails, { goal: "polish" });
    expect(resumed.runs).toBeGreaterThan(paused.runs);
    expect({ ...resumed, simulated: 0 }).toEqual({ ...whole, simulated: 0 });
  });

  it("tries a kill in place of a power loss, and keeps the evidence for both faults", async () => {
    const input = withFaults(outage("a", 2), outage("crash-1", 4, "crash"));
    const { faults, needs } = await reduce(input, (kept) => kept.length > 1);
    expect(faults).toMatchObject([{ kind: "pause" }, { kind: "kill" }]);
    expect(needs).toEqual(["a", "killed-1"]);
  });
});

it("no longer calls a finding unshrunk once it has been shrunk", () => {
  const found = { seed: "1.5", fingerprint: "f", version: "0.7.0" };
  const draft = asFound({ ...withFaults(outage("a", 2)), about: "Own words." }, "d", {
    ...found,
    reduction: "not-shrunk",
  });
  expect(draft.about).toBe("Not shrunk: found in c, seed 1.5, with 1 fault: pause. Own words.");
  expect(asFound(draft, "e", { ...found, reduction: "minimal" }).about).toBe(
    "Found in d, seed 1.5, with 1 fault that could not be dropped: pause. Own words.",
  );
});

it.each([
  ["a fast failover at once", [1], 1],
  ["the faster of two slow ones that agree", [5, 4], 4],
  ["the median after an unlucky one", [9, 1, 2], 2],
  ["the median after a lucky one", [6, 1, 5], 5],
])("the survey takes %s", async (_, seconds, typical) => {
  const left = [...seconds];
  const { takeover } = await findTypicalFailover(() => {
    const time = left.shift()!;
    return Promise.resolve({ findings: { takeover: time * 1e6 }, isSlow: time > 2.5 });
  });
  expect(takeover).toBe(typical * 1e6);
  expect(left).toEqual([]);
});
