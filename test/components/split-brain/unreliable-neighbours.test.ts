// The split-brain components among neighbours that throw, reject, answer with the wrong thing, late or never, at moments that are drawn.
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { FailoverCoordinator } from "../../../src/components/failover/failover-coordinator.ts";
import { PromotionGuard } from "../../../src/components/failover/promotion-guard.ts";
import { createSplitBrainGuard } from "../../../src/components/guard/split-brain-guard.ts";
import { HealthMonitor, type HealthSource } from "../../../src/components/split-brain/health-monitor.ts";
import { SplitBrainCoordinator } from "../../../src/components/split-brain/split-brain-coordinator.ts";
import { SplitBrainDetector } from "../../../src/components/split-brain/split-brain-detector.ts";
import { silentObserver } from "../../../src/ports/observer.ts";
import type { ConflictResolutionStrategy } from "../../../src/ports/split-brain.ts";
import { ManualTime, settled } from "../circuit-breaker/breaker-world.ts";

/** How a neighbour behaves. `odd`: a promise where a value is expected, and a value where a promise is. `lost`: no answer until all is over. */
const MOODS = ["well", "throws", "odd", "rejects", "late", "lost"] as const;
type Mood = (typeof MOODS)[number];

const CALLS = [
  ...(["isLeaderElected", "isQuorumReached", "demoteFromLeader", "coordinateTransition", "state"] as const),
  ...(["fenceWriteAccess", "applyResolutionStrategy", "isReconciled", "onEvent", "onReintegrated"] as const),
];
type Call = (typeof CALLS)[number];

/** An application whose guard asks the coordinator at each write, and an election, a fence and listeners that may be unwell. */
class Application {
  readonly time = new ManualTime();
  readonly raft = { leads: true, hasQuorum: true };
  readonly moods = new Map<Call, Mood>();
  readonly asked: ConflictResolutionStrategy[] = [];
  readonly #late: (() => void)[] = [];
  readonly #lost: (() => void)[] = [];
  isOpen = true;

  readonly coordinator = new SplitBrainCoordinator({
    detector: new SplitBrainDetector({
      raft: {
        isLeaderElected: () => this.#value("isLeaderElected", () => this.raft.leads),
        isQuorumReached: () => this.#value("isQuorumReached", () => this.raft.hasQuorum),
        electAsLeader: () => undefined,
        demoteFromLeader: () => undefined,
        getElectionTimeout: () => 0.3,
        getHeartbeatInterval: () => 0.05,
        getClusterMembers: () => [],
        isMemberInCluster: () => true,
      },
      failureDetector: { heartbeat: () => undefined, phi: () => 0, available: () => true, lastHeartbeatFrom: () => 0 },
    }),
    resolver: {
      fenceWriteAccess: () =>
        this.#promise("fenceWriteAccess", () => {
          this.isOpen = false;
        }),
      applyResolutionStrategy: (strategy) =>
        this.#promise("applyResolutionStrategy", () => {
          this.asked.push(strategy);
        }),
      restoreWriteAccess: () => Promise.resolve(),
    },
    failover: this.#failover(),
    clock: this.time,
    observer: silentObserver,
    isReconciled: () => this.#value("isReconciled", () => true),
    onEvent: () => this.#value("onEvent", () => undefined),
    onReintegrated: () => this.#value("onReintegrated", () => undefined),
  });
  readonly guard = createSplitBrainGuard({
    coordinator: this.coordinator,
    clock: this.time,
    primary: { isPrimary: () => this.isOpen && this.raft.leads },
  });

  /** Whether a write is let in now. */
  write(): boolean {
    return this.guard.refusal() === undefined;
  }

  /** Whether this node can know that a majority is with it. */
  get isQuorumCertain(): boolean {
    const isWell = (call: Call): boolean => (this.moods.get(call) ?? "well") === "well";
    return this.raft.hasQuorum && isWell("isQuorumReached") && isWell("isLeaderElected");
  }

  async pass(ms: number): Promise<void> {
    for (const answer of this.#late.splice(0)) answer();
    await this.time.pass(ms);
  }

  /** Answers what nobody waits for any more. */
  async answerLost(): Promise<void> {
    for (const answer of this.#lost.splice(0)) answer();
    await settled();
  }

  #failover() {
    const isReplica = (): boolean => !this.raft.leads;
    const state = (): "primary" | "replica" => this.#value("state", () => (isReplica() ? "replica" : "primary"));
    return {
      get state() {
        return state();
      },
      leaderElection: {
        isLeaderElected: () => this.#value("isLeaderElected", () => this.raft.leads),
        demoteFromLeader: () =>
          this.#value("demoteFromLeader", () => {
            this.raft.leads = false;
          }),
      },
      coordinateTransition: () => this.#value("coordinateTransition", () => undefined),
    };
  }

  /** A port that answers at once, or ought to. */
  #value<T>(call: Call, answer: () => T): T {
    const mood = this.moods.get(call) ?? "well";
    if (mood === "well") return answer();
    if (mood === "throws") throw new Error(`${call} is away`);
    const promise = mood === "rejects" ? Promise.reject(new Error(`${call} is away`)) : Promise.resolve(answer());
    return promise as T;
  }

  #promise(call: Call, act: () => void): Promise<void> {
    const mood = this.moods.get(call) ?? "well";
    if (mood === "throws") throw new Error(`${call} is away`);
    if (mood === "rejects") return Promise.reject(new Error(`${call} is away`));
    if (mood === "lost") return new Promise<void>((resolve) => this.#lost.push(resolve));
    if (mood === "late") return new Promise<void>((resolve) => this.#late.push(resolve)).then(act);
    act();
    return mood === "odd" ? (undefined as unknown as Promise<void>) : Promise.resolve();
  }
}

const step = fc.record({
  call: fc.constantFrom(...CALLS),
  mood: fc.constantFrom(...MOODS),
  hasQuorum: fc.boolean(),
  ms: fc.constantFrom(0, 1, 20, 100, 700, 3_000),
});

describe("neighbours that misbehave at any moment", () => {
  it("never get a write let in without a known quorum, and writes come back once all is well", async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 25 }), async (steps) => {
        const app = new Application();
        await app.guard.start();
        const checks: Promise<unknown>[] = [];
        const check = (): void => void checks.push(app.coordinator.checkAndResolveSplitBrain());
        for (const { call, mood, hasQuorum, ms } of steps) {
          app.moods.set(call, mood);
          app.raft.hasQuorum = hasQuorum;
          check();
          if (app.write()) expect(app.isQuorumCertain).toBe(true);
          await app.pass(ms);
        }
        app.moods.clear();
        app.raft.hasQuorum = true;
        for (let poll = 0; poll < 60; poll++) {
          check();
          await app.pass(100);
        }
        expect(app.coordinator.state).toBe("healthy");
        // Elected again, and given access: nothing that is still under way from before takes it back.
        app.raft.leads = true;
        app.isOpen = true;
        await app.answerLost();
        app.write();
        await settled();
        expect(app.write()).toBe(true);
        // Every check has ended, and none with an error.
        await expect(Promise.all(checks)).resolves.toHaveLength(checks.length);
      }),
    );
  });

  it("are no reason to end the process when they are away for a moment", async () => {
    const app = new Application();
    await app.coordinator.checkAndResolveSplitBrain();
    for (const call of CALLS) app.moods.set(call, call === "applyResolutionStrategy" ? "well" : "throws");
    // A busy application: a write each millisecond.
    for (let ms = 0; ms < 50; ms++) {
      expect(app.write()).toBe(false);
      await app.pass(1);
    }
    expect(app.coordinator.state).toBe("failed");
    app.moods.clear();
    await expect(app.coordinator.checkAndResolveSplitBrain()).resolves.toBe("resolved");
    expect(app.asked).not.toContain("shutdown_safe");
    app.moods.set("isQuorumReached", "throws");
    await expect(app.coordinator.checkAndResolveSplitBrain()).resolves.toBe("resolved");
  });

  it("make a node leave that cannot be fenced: asked once, and again only when that failed", async () => {
    const app = new Application();
    app.raft.hasQuorum = false;
    app.moods.set("fenceWriteAccess", "rejects");
    for (let poll = 0; poll < 40; poll++) {
      await app.coordinator.checkAndResolveSplitBrain();
      await app.pass(100);
    }
    expect(app.asked.filter((strategy) => strategy === "shutdown_safe")).toHaveLength(1);
  });

  it("make a failover coordinator a replica until the election answers again", () => {
    const answers: unknown[] = [true, Promise.resolve(true), true];
    const leaderElection = {
      isLeaderElected: () => answers.shift() as boolean,
      electAsLeader: () => undefined,
      demoteFromLeader: () => undefined,
    };
    const failover = new FailoverCoordinator({ leaderElection, observer: silentObserver });
    const states = [1, 2, 3].map(() => {
      failover.coordinateTransition();
      return failover.state;
    });
    expect(states).toEqual(["primary", "replica", "primary"]);
  });

  it("make a new primary wait when the device that isolates the last one fails", async () => {
    const time = new ManualTime();
    const isolate = (): Promise<boolean> => {
      throw new Error("the device is away");
    };
    const guard = new PromotionGuard({
      policy: "isolate",
      clock: time,
      observer: silentObserver,
      waitMs: 300,
      isolate,
    });
    expect(guard.mayPromote(2)).toBe(false);
    await time.pass(300);
    expect(guard.mayPromote(2)).toBe(false);
    await time.pass(1);
    expect(guard.mayPromote(2)).toBe(true);
  });

  it("leave a health monitor's other sources as they are", () => {
    const source = (reason: string, level: HealthSource["level"]): HealthSource => ({ reason, level });
    const away = source("disk_slow", () => {
      throw new Error("no statistics");
    });
    const sampled = (...sources: HealthSource[]) =>
      new HealthMonitor({ clock: new ManualTime(), observer: silentObserver, sources }).sample();
    expect(sampled(away)).toMatchObject({ level: "degraded", isHealthy: true, reason: "disk_slow" });
    expect(
      sampled(
        away,
        source("disk_full", () => "unhealthy"),
      ),
    ).toMatchObject({ reason: "disk_full" });
    const odd = source("clock", () => Promise.resolve("healthy") as never);
    expect(sampled(odd)).toMatchObject({ level: "degraded", reason: "clock" });
  });
});
