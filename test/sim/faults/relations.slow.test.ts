// Faults that depend on each other, and on the signs of a system.
import { describe, expect, it } from "vitest";
import { dropFaults, pinFault } from "../../../src/lab/scenario/drop-faults.ts";
import type { FaultInput } from "../../../src/lab/scenario/model.ts";
import type { RunResult } from "../../../src/results/result.ts";
import { project } from "../../lab/stack/project.ts";

const { load, run } = project({});

const SECOND = 1_000_000;
const raft = (faults: string, rest = "duration: 14s") => `
nodes: [{ program: ha-node, count: 3 }]
workload: [{ kind: kv, clients: 2, rate: 10/s }]
faults: [${faults}]
${rest}`;
const CUT = "{ id: cut, kind: partition, shape: isolate, node: leader, at: 3s, for: 4s }";

async function play(...faults: string[]) {
  const { result } = await run(raft(faults.join()));
  return {
    result,
    ...(Object.fromEntries(result.faults.map((fault) => [fault.id, fault])) as Record<
      "cut" | "next",
      RunResult["faults"][number]
    >),
  };
}

describe("a fault after another", () => {
  it("counts from its end, and hits its peers", async () => {
    const { cut, next } = await play(
      CUT,
      "{ id: next, kind: pause, node: cut.peers, since: cut.stop, at: 250ms, for: 100ms }",
    );
    expect(next.startedAt).toBe(cut.stoppedAt + 250_000);
    expect([...cut.groups[0]!, ...next.groups[0]!].sort()).toEqual(["n1", "n2", "n3"]);
  });

  it("lasts as long as it, at its victim", async () => {
    const { cut, next } = await play(
      CUT,
      "{ id: next, kind: skew, offset: -1s, node: cut.node, since: cut.start, until: cut.stop }",
    );
    expect(next).toMatchObject({ groups: cut.groups, startedAt: cut.startedAt, stoppedAt: cut.stoppedAt });
  });

  it.each(["takeover", "cut.peers unusual"])("hits a peer at the sign %s", async (sign) => {
    const { cut, next } = await play(
      CUT,
      `{ id: next, kind: pause, since: cut.start, at: { after: ${sign} }, for: 50ms }`,
    );
    expect(next.startedAt).toSatisfy((time: number) => time > cut.startedAt && time < cut.stoppedAt);
    expect(next.groups[0]).toHaveLength(1);
    expect(next.groups[0]).not.toEqual(cut.groups[0]);
  });

  it.each([
    ["no earlier fault", "{ kind: pause, node: n1, since: cut.stop, for: 1s }", 'No earlier fault has the id "cut"'],
    [
      "one without an end",
      "{ id: cut, kind: kill, node: n1, at: 1s }, { kind: pause, node: n2, since: cut.stop, for: 1s }",
      "never ends",
    ],
    ["a sign without a limit", "{ kind: pause, node: n1, at: 1s, until: { after: served } }", "may never come"],
  ])("is refused after %s", async (_, faults, message) => {
    await expect(load(raft(faults))).rejects.toThrow(message);
  });
});

it("ends a fault at the first write that the others serve", async () => {
  const { cut } = await play("{ id: cut, kind: kill, node: leader, at: 3s, until: { after: served }, for: 9s }");
  expect(cut.stoppedAt - cut.startedAt).toSatisfy((length: number) => length > SECOND / 10 && length < 6 * SECOND);
});

it("starts a fault without its step after `within`, unless it needs the step for its target", async () => {
  const never = "at: { before: n1 point nowhere, since: 2s, within: 1s }, for: 10ms, optional: true";
  const { cut, next } = await play(
    `{ id: cut, kind: pause, node: n2, ${never} }`,
    `{ id: next, kind: pause, ${never} }`,
  );
  expect([cut.startedAt, next.startedAt]).toEqual([3 * SECOND, -1]);
});

it("starts a partition with groups after `within`", async () => {
  const never = "at: { before: n1 point nowhere, since: 2s, within: 1s }, for: 10ms, optional: true";
  const { cut } = await play(`{ id: cut, kind: partition, shape: split, groups: [[n2], [rest]], ${never} }`);
  expect(cut.startedAt).toBe(3 * SECOND);
});

it("counts from the first acknowledged write with since: served", async () => {
  const { cut } = await play("{ id: cut, kind: pause, node: n1, since: served, at: 1s, for: 10ms }");
  expect(cut.origin).toBeGreaterThan(0);
  expect(cut.startedAt).toBe(cut.origin! + SECOND);
});

describe("the faults that depend on a removed one", () => {
  const NEXT =
    "{ id: next, kind: pause, node: cut.peers, since: cut.stop, at: { after: served, since: 100ms }, for: 1s }";

  it("keep their time and their nodes", async () => {
    const { result, next } = await play(CUT, NEXT);
    const faults = (result.scenario as { faults: FaultInput[] }).faults;
    expect(dropFaults(faults, ["cut"], { run: result })).toEqual([
      { id: "next", kind: "pause", nodes: next.groups[0], at: { after: "served", since: "7100ms" }, for: "1s" },
    ]);
    expect(pinFault(faults[1]!, result)?.at).toBeTypeOf("string");
  });

  it("move up if the gap is to close", async () => {
    const { result } = await play(CUT, NEXT);
    const faults = (result.scenario as { faults: FaultInput[] }).faults;
    expect(dropFaults(faults, ["cut"], { run: result, closesGap: true })).toMatchObject([
      { at: { after: "served", since: "3s" } },
    ]);
  });
});
