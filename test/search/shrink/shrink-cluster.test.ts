import { describe, expect, it } from "vitest";
import { createCatalog } from "../../../src/catalog/catalog.ts";
import type { FaultInput, ScenarioInput } from "../../../src/lab/scenario/model.ts";
import { checkScenario } from "../../../src/lab/scenario/validate.ts";
import { asFound } from "../../../src/search/findings/shrunk-file.ts";
import { shrink, type ShrinkProgress, type ShrinkStage } from "../../../src/search/shrink/shrink.ts";
import type { Evidence, FaultEvidence } from "../../../src/search/shrink/evidence.ts";
import { pinFiles, removeFaults } from "../../../src/search/shrink/refit.ts";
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

/** Each fault lasts a second from its `at`, unless `facts` says otherwise. */
function createEvidence(facts: Record<string, Partial<FaultEvidence>> = {}, citedTimes: number[] = []): Evidence {
  const of = ({ id, at }: FaultInput): FaultEvidence => {
    const from = facts[id!]?.from ?? parseDuration(at as string)!;
    return { from, to: from + 1_000_000, hadEffect: true, isOnCausalChain: false, damage: [], ...facts[id!] };
  };
  return { scenario, run: { faults: [], endTime: 0 }, failedAt: 59_000_000, citedTimes, of };
}

describe("the faults after a removed one", () => {
  const atCall = { id: "b", kind: "crash", node: "n2", at: { answered: "c1 -> n2 PUT /*", nth: 24 }, for: "1s" };
  const cut = { id: "c", kind: "partition", shape: "split", groups: [["n2"], ["n1", "n3"]], at: "9s", until: "11s" };
  const input = withFaults(outage("a", 2), atCall, cut);
  const evidence = createEvidence({ a: { leader: "n1" }, b: { from: 8_000_000, leader: "n2" } });
  const removeFirst = (timing: object) => removeFaults(input, input.faults!.slice(0, 1), { evidence, timing }).faults;

  it("follow the leader, and count their calls from a time", () => {
    expect(removeFirst({})).toEqual([
      { ...atCall, node: "n1", at: { answered: "c -> n1 PUT /*", since: "7950ms" } },
      { ...cut, groups: [["n1"], ["n2", "n3"]] },
    ]);
  });

  it("move up together", () => {
    expect(removeFirst({ closesGap: true })).toMatchObject([{ at: { since: "1950ms" } }, { at: "3s", until: "5s" }]);
  });

  it("can keep their nodes", () => {
    expect(removeFirst({ keepsNodes: true })).toMatchObject([{ node: "n2" }, cut]);
  });

  it("are the only ones that change", () => {
    expect(removeFaults(input, input.faults!.slice(2), { evidence, timing: {} }).faults).toEqual([
      outage("a", 2),
      atCall,
    ]);
  });
});

it.each([
  ["ends soon after a violation at the faults", 3_000_000, "8s"],
  ["stays for a violation that came much later", 29_000_000, "30s"],
])("the load of a trial %s", (_, failedAt, until) => {
  const { duration: __, ...open } = withFaults(outage("a", 2));
  const input = { ...open, workload: [{ kind: "counter", client: "./client.js", until: "30s" }] };
  const evidence = { ...createEvidence(), failedAt };
  expect(removeFaults(input, [], { evidence, timing: { closesGap: true } }).workload).toMatchObject([{ until }]);
});

it("pins the file and the bytes that a fault has chosen", () => {
  const input = withFaults(
    { id: "a", kind: "damage", how: "truncate", at: "1s" },
    { id: "b", kind: "bit-rot", path: "*", at: "1s" },
  );
  const evidence = createEvidence({
    a: { damage: [{ path: "log", how: "truncate", bytes: 7 }] },
    b: { damage: [{ path: "index" }] },
  });
  expect(pinFiles(input, evidence, { isExact: false }).faults).toMatchObject([
    { path: "log", bytes: 7 },
    { path: "index*" },
  ]);
  expect(pinFiles(input, evidence, { isExact: true }).faults![1]).toMatchObject({ path: "index" });
});

describe("the first runs of shrinking", () => {
  async function reduce(
    input: ScenarioInput,
    fails: (faults: FaultInput[]) => boolean,
    {
      citedTimes = [],
      ...options
    }: { citedTimes?: number[]; runsMax?: number; goal?: ShrinkStage; progress?: ShrinkProgress } = {},
  ) {
    const target = { fingerprint: "f", time: 59_990_000 };
    const shrunk = await shrink({
      input,
      target,
      goal: "cause",
      ...options,
      attempt: (candidate) =>
        Promise.resolve(
          candidate.duration !== input.duration ? "invalid" : fails(candidate.faults!) ? target : "passes",
        ),
      isTimed: true,
      findEvidence: () => createEvidence({}, citedTimes),
    });
    return { ...shrunk, faults: shrunk.input.faults! };
  }
  const has = (faults: FaultInput[], ...ids: string[]) => ids.every((id) => faults.some((fault) => fault.id === id));
  const six = withFaults(...["a", "b", "c", "d", "e", "f"].map((id, i) => outage(id, 2 + 3 * i)));

  it("begin with the episode that the violation cites", async () => {
    const shrunk = await reduce(six, (faults) => has(faults, "d"), { citedTimes: [10_900_000] });
    expect(shrunk).toMatchObject({ runs: 2, runsWithout: { d: 1 }, isMinimal: false });
  });

  it("show within twelve runs which three of six faults are needed", async () => {
    const { faults, needs } = await reduce(six, (kept) => has(kept, "a", "c", "e"), { runsMax: 12 });
    expect(faults).toHaveLength(3);
    expect(needs).toEqual(["a", "c", "e"]);
  });

  it("take one run for proof only if the failure survives another timing", async () => {
    const two = withFaults(outage("a", 2), outage("b", 5));
    const steady = await reduce(two, (kept) => kept.length === 2);
    expect(steady).toMatchObject({ needs: ["a", "b"], runsWithout: { b: 1 } });
    const isExact = (kept: FaultInput[]) => JSON.stringify(kept) === JSON.stringify(two.faults);
    expect(await reduce(two, isExact)).toMatchObject({ needs: [], runsWithout: { b: 1 } });
    expect((await reduce(two, isExact, { goal: "retry" })).needs).toEqual(["a", "b"]);
  });

  it("distrust single runs after a control has lost the failure, although it survived two removals", async () => {
    const four = withFaults(...["a", "b", "c", "d"].map((id, i) => outage(id, 2 + 3 * i)));
    const fails = (kept: FaultInput[]) => has(kept, "a", "b") && kept[0]!.at === "2s";
    const { faults, needs, progress } = await reduce(four, fails);
    expect(faults).toHaveLength(2);
    expect(progress.isFragile).toBe(true);
    expect(needs).not.toContain("b");
  });

  it("go on after a pause as if there had been none", async () => {
    const fails = (kept: FaultInput[]) => has(kept, "b", "e");
    const paused = await reduce(six, fails);
    const progress = JSON.parse(JSON.stringify(paused.progress)) as ShrinkProgress;
    const resumed = await reduce(paused.input, fails, { goal: "polish", progress });
    expect(resumed.runs).toBeGreaterThan(paused.runs);
    expect(resumed).toEqual(await reduce(six, fails, { goal: "polish" }));
  });

  it("find two episodes that are needed together", async () => {
    const { faults, needs } = await reduce(six, (kept) => has(kept, "b", "e"));
    expect(faults.map(({ id }) => id)).toEqual(["b", "e"]);
    expect(needs).toEqual(["b", "e"]);
  });

  it("try a kill in place of a power loss", async () => {
    const { faults } = await reduce(withFaults(outage("a", 2, "crash")), (kept) => kept.length > 0);
    expect(faults).toMatchObject([{ kind: "kill" }]);
  });

  it("do not take a fault for needed whose removal only changes the timing", async () => {
    const fails = (faults: FaultInput[]) =>
      has(faults, "a", "b") || faults.some(({ id, at }) => id === "b" && at === "2291ms");
    const { faults, needs } = await reduce(withFaults(outage("a", 2), outage("b", 2)), fails, { goal: "retry" });
    expect(faults).toHaveLength(1);
    expect(needs).toEqual(["b"]);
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
