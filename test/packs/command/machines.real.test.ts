// What differs between the machines of a run and between their starts.
import { describe, expect, it } from "vitest";
import type { ScenarioInput } from "../../../src/lab/scenario/model.ts";
import { withStaggeredBoots } from "../../../src/plans/generate-plan.ts";
import { toLoadedScenario } from "../../../src/examine/run-spec.ts";
import { testFolder } from "../../e2e/run-cli.ts";
import { IS_SUPPORTED } from "../../hosts/threaded/installed.ts";
import { runGuests } from "./guests.ts";

const folder = testFolder();
const found = { seed: "1", fingerprint: "some-rule", version: "0.6.0" };
const restart = { kind: "kill", node: "box1", at: "2s", for: "1s" };
const boxes = (line: string, count = 2): ScenarioInput["nodes"] => [
  { prefix: "box", count, command: ["sh", "-c", `${line}; exec sleep 99`] },
];

async function print(line: string, keys: object = {}, count = 2): Promise<string[]> {
  return (await runGuests(folder.path, boxes(line, count), { faults: [restart], ...keys })).lines;
}

describe.runIf(IS_SUPPORTED)("the machine of a command", () => {
  it("has process ids that follow from the seed, the node and the start", async () => {
    const ids = await print("echo $$");
    expect(new Set([...ids, ...(await print("echo $$", { seed: "2" }))]).size).toBe(6);
    expect(await print("echo $$")).toEqual(ids);
  });

  it("does not take the id in an old pid file for a running process", async () => {
    const line = "test -f pid && { kill -0 $(cat pid) 2> /dev/null && echo running || echo stale; }; echo $$ > pid";
    expect(await print(line)).toEqual(["stale"]);
  });

  it("returns with a new address, which its own name has too", async () => {
    const faults = [{ kind: "restart", node: "box1", how: "kill", newAddress: true, at: "2s", down: "1s" }];
    const lines = await print("echo $(hostname -i) $(hostname -I)", { faults }, 1);
    const sameTwice: unknown = expect.stringMatching(/^(10\.\S+) \1$/);
    expect(lines).toEqual([sameTwice, sameTwice]);
    expect(lines[1]).not.toBe(lines[0]);
  });

  it("keeps the time of a folder across a restart", async () => {
    const line = "test -d lock || { sleep 1; mkdir lock; }; date -r lock +%FT%T";
    expect(await print(line, {}, 1)).toEqual(["2026-01-01T00:00:01", "2026-01-01T00:00:01"]);
  });

  it("has the same ids in a finding of an earlier release", async () => {
    expect(await print("echo $$", { found, kernelRevision: 1 })).toEqual(await print("echo $$"));
  });
});

describe.runIf(IS_SUPPORTED)("staggered boots", () => {
  const scenario = { name: "boxes", nodes: boxes("date +%3N", 5), duration: "1s" };
  const stagger = (seed: string, keys: object = {}): ScenarioInput["nodes"] =>
    withStaggeredBoots(toLoadedScenario({ ...scenario, ...keys }), seed).input.nodes;

  it("start each member in the millisecond that the scenario then states", async () => {
    const nodes = stagger("1");
    const stated = nodes[0]!.stagger!.map((time) => Number.parseInt(time, 10)).sort((a, b) => a - b);
    expect(new Set(stated).size).toBe(5);
    expect((await runGuests(folder.path, nodes)).lines.map(Number)).toEqual(stated);
  });

  it("follow the seed", () => {
    expect(stagger("1")).toEqual(stagger("1"));
    expect(stagger("2")).not.toEqual(stagger("1"));
  });

  it("leave a single command and stated times alone", () => {
    for (const nodes of [boxes("true", 1), [{ ...boxes("true")[0]!, stagger: ["5ms"] }]])
      expect(stagger("1", { nodes })).toEqual(nodes);
  });
});
