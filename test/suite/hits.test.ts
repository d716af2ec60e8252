import { expect, it } from "vitest";
import "../../src/catalog/all-packs.ts";
import { toLoadedScenario } from "../../src/examine/run-spec.ts";
import type { FaultOutcome } from "../../src/results/result.ts";
import { sumHits } from "../../src/results/system.ts";
import { describeUnhit, findShape, listHits } from "../../src/suite/hits.ts";

const { scenario } = toLoadedScenario({
  name: "shop",
  nodes: [
    { name: "n", program: "ha-node", count: 3 },
    { name: "cache", program: "redis" },
    { name: "queue", program: "redis" },
  ],
  duration: "1s",
});

function fault(kind: string, groups: string[][], spec: object = {}, touched = 1): FaultOutcome {
  return { kind, groups, spec, touched } as unknown as FaultOutcome;
}

const list = (...faults: FaultOutcome[]) =>
  listHits(scenario, faults).parts.map(({ part, harm, runs }) => `${part}: ${harm} ${runs}`);

it("counts each kind of fault once for a run, and only if it had an effect", () => {
  const faults = [fault("kill", [["n1"]]), fault("kill", [["n2"]]), fault("pause", [["cache"]], {}, 0)];
  expect(list(...faults, fault("restart", [["queue"]], { how: "crash" }))).toEqual([
    "n: kills 1",
    "queue: power losses 1",
  ]);
  const hits = listHits(scenario, faults);
  expect(sumHits([hits, hits])).toEqual({ parts: [{ part: "n", harm: "kills", runs: 2 }], nodes: ["n1", "n2"] });
});

it("takes only the links that a fault names, and the links of an isolated node", () => {
  const links = [["n1"], ["cache"], ["n2"], ["queue"]];
  expect(list(fault("reset", links, { links }))).toEqual(["cache – n: losses 1", "n – queue: losses 1"]);
  expect(list(fault("partition", [["cache"]], { shape: "isolate" }))).toEqual([
    "cache – n: partitions 1",
    "cache – queue: partitions 1",
  ]);
});

it("does not take a delayed link for a broken one", () => {
  const shape = findShape(scenario, [
    ["n1", "n2"],
    ["n3", "cache"],
  ]);
  const faults = [fault("jitter", []), fault("partition", [["n1"], ["n2", "n3"]]), fault("pause", [["n1", "cache"]])];
  expect(describeUnhit(shape, listHits(scenario, faults))).toEqual([
    "Not hit: no row has stopped or paused queue, and none has broken the link cache – n.",
  ]);
});
