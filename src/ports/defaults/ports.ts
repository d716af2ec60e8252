// The ports of a component that is given none. They use only the API of Node.js, so they work unchanged in a simulated process.
import type { Clock } from "../clock.ts";
import type { NodeEnv } from "../node.ts";
import { ChannelObserver } from "./channel-observer.ts";
import { SystemClock } from "./system-clock.ts";
import { SystemRandom } from "./system-random.ts";
import { SystemTimers } from "./system-timers.ts";

export type Ports = Pick<NodeEnv, "clock" | "timers" | "random" | "observer">;

/** Options in which these keys, which have defaults, may be left out. */
export type WithOptional<Options, Keys extends PropertyKey> = Omit<Options, Keys> &
  Partial<Pick<Options, Keys & keyof Options>>;

/** Options in which the ports may be left out. */
export type WithDefaultPorts<Options> = WithOptional<Options, keyof Ports>;

const DEFAULTS: { readonly [Name in keyof Ports]: () => Ports[Name] } = {
  clock: () => new SystemClock(),
  timers: () => new SystemTimers(),
  random: () => new SystemRandom(),
  observer: () => new ChannelObserver(),
};

/** A clock of the user, rounded down. `performance.now` gives fractions, but timers and timestamps need whole milliseconds. */
class WholeClock implements Clock {
  readonly #clock: Clock;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  wall(): number {
    return Math.floor(this.#clock.wall());
  }

  monotonic(): number {
    return Math.floor(this.#clock.monotonic());
  }
}

/** An object that is no clock at all is left for the checks of options to refuse. */
function isForeignClock(clock: Partial<Clock> | undefined): clock is Clock {
  if (clock instanceof SystemClock || clock instanceof WholeClock || clock?.monotonicMicros !== undefined) return false;
  return typeof clock?.wall === "function" && typeof clock.monotonic === "function";
}

/** Adds those of the named ports that are missing. Complete options are returned as they are. */
export function addPorts<Given extends Partial<Pick<Ports, Name>>, Name extends keyof Ports>(
  given: Given,
  names: readonly Name[],
): Given & Pick<Ports, Name> {
  const added: [string, unknown][] = names
    .filter((name) => given[name] === undefined)
    .map((name) => [name, DEFAULTS[name]()]);
  const { clock, timers } = given as Partial<Ports>;
  // A component that takes no timers only compares its readings.
  if (timers === undefined && (names as readonly string[]).includes("timers") && isForeignClock(clock))
    added.push(["clock", new WholeClock(clock)]);
  // The options may be an instance of a class, whose methods a copy would lose.
  const complete: unknown = added.length === 0 ? given : { ...given, ...Object.fromEntries(added) };
  return complete as Given & Pick<Ports, Name>;
}

export const ALL_PORTS = ["clock", "timers", "random", "observer"] as const;

/** A name for one object alone: the host's name, and a random number that tells its processes and objects apart. */
export function createUniqueName(): string {
  const host = process.getBuiltinModule("node:os").hostname().toLowerCase();
  const word = /[a-z][a-z0-9-]{0,22}/.exec(host)?.[0] ?? "node";
  return `${word}-${new SystemRandom().uint32().toString(16).padStart(8, "0")}`;
}
