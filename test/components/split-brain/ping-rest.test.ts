import { describe, expect, it } from "vitest";
import { PingFailureDetector } from "../../../src/components/failure-detector/index.ts";
import { silentObserver } from "../../../src/ports/observer.ts";
import type { NodeId } from "../../../src/ports/node.ts";
import type { Message } from "../../../src/ports/transport.ts";

const [a, b] = ["a", "b"] as unknown as [NodeId, NodeId];

/** Detector `a` with its peer `b`, which only answers. */
function pair(own = {}, peers = {}) {
  const world = { now: 0, isCut: false, claim: { term: 1 } as Record<string, number>, tick: () => {} };
  const pings: number[] = [];
  const lost: Message[] = [];
  const shared = {
    ...({ kind: "fixed", heartbeatMs: 50, electionTimeoutMs: 300, restMs: 150, observer: silentObserver } as const),
    clock: { monotonic: () => world.now, wall: () => world.now },
    timers: {
      create(_name: string, tick: () => void) {
        world.tick = tick;
        return { isArmed: true, arm() {}, cancel() {} };
      },
    },
  };
  const peer = new PingFailureDetector({
    ...shared,
    ...peers,
    id: b,
    peers: [a],
    send: (_, ack) => (world.isCut ? lost.push(ack) : detector.receive(b, ack)),
  });
  const detector: PingFailureDetector = new PingFailureDetector({
    ...shared,
    ...own,
    id: a,
    peers: [b],
    claim: () => world.claim,
    send(_, ping) {
      pings.push(world.now);
      peer.receive(a, ping);
    },
  });
  const pingsBefore = (endMs: number, stepMs = 50) => {
    for (; world.now < endMs; world.now += stepMs) world.tick();
    return pings.splice(0);
  };
  return { world, detector, lost, pingsBefore };
}

describe("a rest between pings", () => {
  it.each([49, 50, 53])("lasts three heartbeats of a timer that takes %i ms", (stepMs) => {
    expect(pair().pingsBefore(350, stepMs)).toEqual([0, 3 * stepMs, 6 * stepMs]);
  });

  it("is the shorter one of both peers", () => {
    expect(pair({ restMs: 100 }).pingsBefore(250)).toEqual([0, 100, 200]);
    expect(pair({}, { restMs: 100 }).pingsBefore(250)).toEqual([0, 100, 200]);
  });

  it.each([{ restMs: undefined }, { kind: "phi" }, { kind: "adaptive" }])("is off if a side has %o", (options) => {
    expect(pair(options).pingsBefore(150)).toEqual([0, 50, 100]);
    expect(pair({}, options).pingsBefore(150)).toEqual([0, 50, 100]);
  });

  it("waits for an answer, and keeps a peer available through a silence of one election timeout", () => {
    const { world, detector, pingsBefore } = pair();
    pingsBefore(150);
    world.isCut = true;
    expect(pingsBefore(450)).toEqual([150, 200, 250, 300, 350, 400]);
    expect(detector.available(b)).toBe(true);
    pingsBefore(500);
    expect(detector.available(b)).toBe(false);
    world.isCut = false;
    expect(pingsBefore(700)).toEqual([500, 650]);
  });

  it.each([{ term: 2 }, { term: 1, health: 1 }, {}])("ends when the claim becomes %j", (claim) => {
    const { world, pingsBefore } = pair();
    pingsBefore(50);
    world.claim = claim;
    expect(pingsBefore(250)).toEqual([50, 200]);
  });

  it("does not begin with a late answer to an older claim", () => {
    const { world, detector, lost, pingsBefore } = pair();
    world.isCut = true;
    pingsBefore(50);
    world.claim["term"] = 2;
    pingsBefore(100);
    detector.receive(b, lost[0]!);
    expect(pingsBefore(150)).toEqual([100]);
  });

  it("does not hide the answer to a ping that was meant for another peer", () => {
    const { detector, pingsBefore } = pair();
    pingsBefore(100);
    detector.receive(b, { type: "detector.ack", seq: 2 });
    expect(detector.lastHeartbeatFrom(b)).toBe(0);
  });
});

it("keeps a peer that came back during the hold after a pause, also through a second pause", () => {
  const { world, detector, pingsBefore } = pair({ restMs: 0 });
  world.isCut = true;
  pingsBefore(500);
  world.now = 2_000;
  world.isCut = false;
  pingsBefore(2_100);
  world.now = 4_000;
  world.isCut = true;
  pingsBefore(4_400);
  expect(detector.available(b)).toBe(true);
  pingsBefore(4_500);
  expect(detector.available(b)).toBe(false);
});
