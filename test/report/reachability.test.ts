// The page's state of each link, against what the network does to the messages on it.
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { BUILT_IN_FAULTS } from "../../src/catalog/all-packs.ts";
import { buildModel } from "../../src/report/model/build-model.ts";
import { findLaneMarks, findLinksAt, findSidesAt } from "../../src/report/model/reachability.ts";
import { connect, measureDistance, placeMarks, placeNodes } from "../../src/report/viewer/map-layout.ts";
import { shapeSchema } from "../../src/sim/faults/network/partition.ts";
import type { FaultText } from "../../src/sim/faults/registry.ts";
import type { LinkState } from "../../src/trace/annotations.ts";
import { decodeTrace, encodeTrace } from "../../src/trace/codec.ts";
import { chatter, FaultWorld, follows, leads, nodes } from "../sim/faults/fault-world.ts";
import type { Body } from "../sim/world.ts";
import { syntheticRun } from "./synthetic.ts";

const LATENCY = 1_000;
const START = 5_000;
const END = 35_000;
const TIMES = { at: "5ms", for: "30ms" };
const { result: BASE } = syntheticRun({ seconds: 1 });

/** These act on connections or look-ups. Any other kind must give some link a state. */
const WITHOUT_STATE = ["cut-short", "no-answer", "refuse", "reset", "half-open", "idle-drop", "dns-slow", "dns-fails"];
/** Settings with which an example shows its effect within 30 messages. */
const SETTINGS: Record<string, object> = {
  delay: { by: "3ms" },
  jitter: { upTo: "3ms" },
  reorder: { rate: "50%", by: "3ms" },
  corrupt: { rate: "50%" },
  duplicate: { rate: "50%" },
  "burst-loss": { burst: "5ms", gap: "5ms" },
  "queue-limit": { messages: 1 },
  bandwidth: { rate: "64kB/s" },
};

async function run(faults: object[]) {
  // Two messages at a time overflow the shortest queue.
  const member =
    (role: Body): Body =>
    (env) => {
      role(env);
      chatter(env);
      if (faults.some((fault) => "messages" in fault)) chatter(env);
    };
  const world = await new FaultWorld({ ...nodes(5, member(follows)), n1: member(leads) }, faults as FaultText[]).run(
    50,
  );
  const members = world.cluster.nodes.map(({ id }) => ({ id, program: "own", role: "node" as const, config: {} }));
  const result = { ...BASE, nodes: members, faults: world.faults.outcomes(), story: [], verdicts: [], endTime: 50_000 };
  return { world, model: buildModel(result, decodeTrace(encodeTrace(world.cluster.trace.trace!))) };
}

/** The state of each link, from the messages that were sent in a period. */
function observe(world: FaultWorld, from: number, to: number): Record<string, LinkState> {
  const ends = Map.groupBy(
    world.all.filter((record) => record.kind === "delivered" || record.kind === "dropped"),
    ({ sent }) => sent,
  );
  const sent = world.records("sent").filter(({ time }) => time > from && time < to - LATENCY);
  const classify = (messages: typeof sent): LinkState => {
    const fates = messages.flatMap(({ id, time }) =>
      (ends.get(id) ?? []).map((end) => ({ ...end, took: end.time - time })),
    );
    const drops = fates.filter((fate) => fate.kind === "dropped");
    if (drops.some(({ reason }) => reason === "unknown-node")) return "misrouted";
    if (drops.length > 0) return drops.length === messages.length ? "cut" : "lossy";
    if (fates.every(({ time }) => time >= to)) return "held";
    if (fates.some(({ took }) => took > LATENCY)) return "slow";
    return fates.length > messages.length ? "duplicating" : "up";
  };
  const links = Map.groupBy(sent, (message) => `${message.node}>${message.to}`);
  return Object.fromEntries([...links].map(([link, messages]) => [link, classify(messages)]));
}

function expectAgreement({ world, model }: Awaited<ReturnType<typeof run>>, from: number, to: number): LinkState[] {
  const stateOf = findLinksAt(model, (from + to) / 2);
  const shown = model.names.flatMap((a, i) =>
    model.names.flatMap((b, j) => (i === j ? [] : [[`${a}>${b}`, stateOf(i, j)] as const])),
  );
  expect(Object.fromEntries(shown)).toEqual(observe(world, from, to));
  return shown.map(([, state]) => state);
}

const KINDS = BUILT_IN_FAULTS.all.filter(({ family }) => family === "network");

describe("the state of a link", () => {
  // `release` needs a hold, and has a test of its own.
  for (const { kind, examples, endsItself } of KINDS.filter((own) => own.kind !== "release"))
    it(`agrees with its messages under ${kind}`, async () => {
      const own = examples
        .map((text) => parse(text) as { kind: string; shape?: string })
        .filter((fault) => fault.kind === kind);
      expect(own).not.toEqual([]);
      if (kind === "partition")
        expect(new Set(own.map(({ shape }) => shape))).toEqual(
          new Set(shapeSchema.options.map(({ shape }) => shape.shape.value)),
        );
      for (const example of own) {
        const ran = await run([{ ...example, ...SETTINGS[kind], ...(endsItself ? { at: TIMES.at } : TIMES) }]);
        expect(expectAgreement(ran, START, END).every((state) => state === "up")).toBe(WITHOUT_STATE.includes(kind));
        expectAgreement(ran, END + 2 * LATENCY, 50_000);
      }
    });

  it("follows a release, the phases of a flap, and the worst of several faults", async () => {
    const ran = await run([
      { kind: "hold", node: "n2", ...TIMES },
      { kind: "release", links: [["n1", "n2"]], at: "20ms" },
      { kind: "delay", node: "n3", by: "1ms", ...TIMES },
      { kind: "flap", shape: { shape: "mute", node: "n4" }, down: "15ms", up: "20ms", ...TIMES },
    ]);
    expect(new Set(expectAgreement(ran, START, 20_000))).toEqual(new Set(["up", "slow", "held", "cut"]));
    expect(expectAgreement(ran, 22_000, END)).not.toContain("cut");
  });
});

describe("the lanes and the map", () => {
  const BRIDGE = {
    kind: "partition",
    shape: "bridge",
    groups: [
      ["n1", "n2"],
      ["n4", "n5"],
    ],
    bridge: "n3",
  };

  it.each([
    [BRIDGE, ["n4", "n5"]],
    [{ kind: "blackhole", node: "n1" }, ["n1"]],
    [{ kind: "hold" }, ["n1", "n2", "n3", "n4", "n5"]],
    [{ kind: "delay", node: "n1", by: "1ms" }, []],
  ])("mark those that are cut off by %j", async (fault, wanted) => {
    const { model } = await run([{ ...fault, ...TIMES }]);
    expect(model.names.filter((_, node) => findLaneMarks(model).cutOff[node]!.length > 0)).toEqual(wanted);
  });

  it("show a bridge as a side of its own, and keep each mark off the other links", async () => {
    const { model } = await run([{ ...BRIDGE, ...TIMES }]);
    expect(findSidesAt(model, START)).toEqual([[0, 1], [2], [3, 4]]);
    expect(model.faults[0]!.target).toBe("n3 bridges n1 n2 | n4 n5");
    const names = [...model.names, "c1"];
    const ring = placeNodes({ ...model, names });
    const links = names.flatMap((_, b) => names.slice(0, b).map((__, a) => [a, b] as const));
    for (const [i, mark] of placeMarks(ring, links).entries())
      for (const [a, b] of links.toSpliced(i, 1)) expect(measureDistance(mark, connect(ring, a, b))).toBeGreaterThan(5);
  });
});
