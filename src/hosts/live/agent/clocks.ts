// Clock faults in a real Node.js process. The clocks of the machine stay as they are: only this process's functions read others.
import { syncBuiltinESMExports } from "node:module";
import os from "node:os";
import timers from "node:timers";
import timerPromises from "node:timers/promises";
import type { ClockSetting } from "../protocol.ts";

const MILLION = 1_000_000;

/**
 * Replaces `Date`, the monotonic clocks and the delays of new timers.
 *
 * @param onRead  Called at the first reading of the wall clock after each change.
 * @returns the function that changes the clocks.
 */
export function installClocks(onRead: () => void): (setting: ClockSetting) => void {
  const readRealWall = Date.now;
  const readRealElapsed = performance.now.bind(performance);
  let setting: ClockSetting = { errorUs: 0, ppm: 0, smearPpm: 0, isFrozen: false };
  /** The real clocks at the last change, and the gain of the monotonic clock until then, ms. */
  let changed = { wallMs: readRealWall(), elapsedMs: readRealElapsed(), gainMs: 0 };
  let wasRead = true;

  const computeGainMs = (ppm: number): number => ((readRealElapsed() - changed.elapsedMs) * ppm) / MILLION;
  const readMonotonicGainMs = (): number => changed.gainMs + computeGainMs(setting.ppm);
  replaceWallClock(() => {
    if (!wasRead) onRead();
    wasRead = true;
    const runningMs = setting.isFrozen
      ? changed.wallMs
      : readRealWall() + computeGainMs(setting.ppm + setting.smearPpm);
    return Math.floor(runningMs + setting.errorUs / 1_000);
  });
  replaceMonotonicClocks(readMonotonicGainMs);
  scaleTimers(() => 1 + setting.ppm / MILLION);
  syncBuiltinESMExports();
  return (next) => {
    changed = { wallMs: readRealWall(), gainMs: readMonotonicGainMs(), elapsedMs: readRealElapsed() };
    setting = next;
    wasRead = false;
  };
}

function replaceWallClock(now: () => number): void {
  const RealDate = Date;
  RealDate.now = now;
  globalThis.Date = RealDate.prototype.constructor = new Proxy(RealDate, {
    construct: (target, parameters, derived) =>
      Reflect.construct(target, parameters.length === 0 ? [now()] : parameters, derived) as object,
    apply: () => new RealDate(now()).toString(),
  });
}

function replaceMonotonicClocks(readGainMs: () => number): void {
  const now = performance.now.bind(performance);
  const readNanos = process.hrtime.bigint.bind(process.hrtime);
  const bigint = (): bigint => readNanos() + BigInt(Math.round(readGainMs() * MILLION));
  const hrtime = ([seconds, nanos]: readonly [number, number] = [0, 0]): [number, number] => {
    const elapsed = bigint() - BigInt(seconds) * 1_000_000_000n - BigInt(nanos);
    return [Number(elapsed / 1_000_000_000n), Number(elapsed % 1_000_000_000n)];
  };
  performance.now = () => now() + readGainMs();
  process.hrtime = Object.assign(hrtime, { bigint });
  for (const owner of [process, os]) {
    const uptime = owner.uptime.bind(owner);
    owner.uptime = () => uptime() + readGainMs() / 1_000;
  }
}

/** A timer keeps the rate at which it was set. */
function scaleTimers(readRate: () => number): void {
  const scale = <Setter extends object>(setter: Setter, delayAt: number): Setter =>
    new Proxy(setter, {
      apply(target, self, parameters: unknown[]) {
        const delay = parameters[delayAt];
        const scaled =
          typeof delay === "number" && readRate() !== 1 ? parameters.with(delayAt, delay / readRate()) : parameters;
        return Reflect.apply(target as () => unknown, self, scaled) as unknown;
      },
    });
  for (const name of ["setTimeout", "setInterval"] as const) {
    const scaled = { [name]: scale(timers[name], 1) };
    Object.assign(globalThis, scaled);
    Object.assign(timers, scaled);
    Object.assign(timerPromises, { [name]: scale(timerPromises[name], 0) });
  }
}
