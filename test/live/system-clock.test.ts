import { describe, expect, it } from "vitest";
import { HlcClock } from "../../src/components/hlc/index.ts";
import type { HeldLock } from "../../src/components/lock/lock-port.ts";
import { RedisLock } from "../../src/components/lock/redis-lock.ts";
import { SystemClock } from "../../src/ports/defaults/system-clock.ts";
import { SystemRandom } from "../../src/ports/defaults/system-random.ts";
import { SystemTimers } from "../../src/ports/defaults/system-timers.ts";
import { silentObserver } from "../../src/ports/observer.ts";
import type { RedisPort } from "../../src/ports/redis.ts";

/** A machine that sleeps: what its process measures stops, as `CLOCK_MONOTONIC` does. */
class Machine {
  wallMs = 1_797_000_000_000;
  ranMs = 40.5;
  bootedMs = 86_400_000;
  readonly clock = new SystemClock({
    wall: () => this.wallMs,
    ran: () => this.ranMs,
    // In hundredths of a second, as Linux reports it.
    booted: () => Math.floor(this.bootedMs / 10) * 10,
  });

  run(ms: number): void {
    this.ranMs += ms;
    this.sleep(ms);
  }
  sleep(ms: number): void {
    this.wallMs += ms;
    this.bootedMs += ms;
  }
}

describe("the clock of this machine", () => {
  it("counts the time in which the machine slept", () => {
    const machine = new Machine();
    const seen = [machine.clock.monotonic()];
    machine.run(1_000);
    machine.sleep(28_800_000);
    seen.push(machine.clock.monotonic());
    machine.run(5);
    seen.push(machine.clock.monotonic());
    expect(seen).toEqual([40, 28_801_040, 28_801_045]);
  });

  it("does not follow a wall clock that is set, forward or back", () => {
    const machine = new Machine();
    machine.wallMs += 3_600_000;
    machine.run(10);
    const forward = machine.clock.monotonic();
    machine.wallMs -= 7_200_000;
    machine.run(10);
    expect([forward, machine.clock.monotonic()]).toEqual([50, 60]);
  });

  it("counts a sleep after which the wall clock is corrected at once", () => {
    const machine = new Machine();
    machine.sleep(60_000);
    machine.wallMs -= 500;
    expect(machine.clock.monotonic()).toBe(60_040);
  });
});

describe("a process that is stopped between two readings of its clocks", () => {
  it.each(Array.from({ length: 30 }, (_, i) => i))("gains no time, and its HLC stays healthy: reading %i", (stopAt) => {
    let trueMs = 0;
    let sleptMs = 0;
    let readings = 0;
    const read = (): number => (trueMs += readings++ === stopAt ? 400 : 0);
    const clock = new SystemClock({
      wall: () => 1_797_000_000_000 + read() + sleptMs,
      ran: read,
      booted: () => 86_400_000 + read() + sleptMs,
    });
    const hlc = new HlcClock({ clock, maxForwardJumpMs: 100 });
    const levels = Array.from({ length: 10 }, () => hlc.health.level());
    expect(new Set(levels)).toEqual(new Set(["healthy"]));
    expect(hlc.stats).toMatchObject({ backSteps: 0, forwardJumps: 0 });
    expect(clock.monotonic()).toBe(400);
    sleptMs = 5_000;
    expect(clock.monotonic()).toBe(5_400);
  });
});

describe("a lock on a machine that slept", () => {
  it("is not held any more when its time went by meanwhile, whatever the timers say", async () => {
    const machine = new Machine();
    const timers = new SystemTimers();
    const redis = { eval: async () => [machine.wallMs, "granted", "1"] } as unknown as RedisPort;
    const ports = { clock: machine.clock, timers, random: new SystemRandom(), observer: silentObserver };
    const got = await new RedisLock({ ...ports, redis }).acquire("job", { ttlMs: 30_000 });
    const { lock } = got as { lock: HeldLock };
    const before = lock.isHeld();
    machine.sleep(30_000);
    expect([before, lock.isHeld(), lock.signal.aborted, lock.leftMs()]).toEqual([true, false, true, 0]);
    timers.close();
  });
});
