import { convertOptions, toDelay, toNumber } from "../../ports/defaults/convert-options.ts";
import { addPorts, type Ports } from "../../ports/defaults/ports.ts";
import { createWarner } from "../../ports/defaults/warn.ts";
import { FaultlineError } from "../../ports/errors.ts";
import { OptionChecks } from "../../ports/option-checks.ts";
import type { SplitBrainEvent } from "./split-brain-coordinator.ts";

type WatchPorts = Pick<Ports, "clock" | "timers" | "observer">;

export interface WatchOptions extends Partial<WatchPorts> {
  /** Interval at which the election is asked, integer ms ≥ 1. Default 100. */
  readonly pollMs?: number;
  /**
   * A fenced node writes again only after it has had a quorum for twice this time, ms. Default: the election timeout of a Raft
   * group, and 300 for any other election.
   */
  readonly electionTimeoutMs?: number;
  /** A leader whose fence has not opened in this time steps down, ms. Each such failure doubles it until the fence opens. Default 2,000. */
  readonly openTimeoutMs?: number;
  /** Called at each change of the coordinator's state. */
  readonly onEvent?: (event: SplitBrainEvent) => void;
  /**
   * Receives `FENCE_DIRECTORY` if the fence cannot write its markers at the start, the reason why a leader could not open its fence, and
   * the errors of `onEvent`. Default: a warning of the process.
   */
  readonly onError?: (error: Error) => void;
}

/** {@link WatchOptions} with their defaults. */
export type WatchSettings = WatchOptions &
  WatchPorts &
  Required<Pick<WatchOptions, "pollMs" | "openTimeoutMs" | "onError">>;

/** @throws {FaultlineError} `OPTION_INVALID` */
export function toWatchSettings(given: WatchOptions): WatchSettings {
  const check = new OptionChecks("watch()");
  check.known(given, ["pollMs", "electionTimeoutMs", "openTimeoutMs", "onEvent", "onError"]);
  check.type("options", given, "object");
  const options = convertOptions("watch()", given, {
    pollMs: toDelay({ zeroMs: 1 }),
    electionTimeoutMs: (got) => (toNumber(got) === 0 ? 1 : toNumber(got)),
  });
  check.ports(options, ["clock", "timers", "observer"]);
  check.delayMs("pollMs", options.pollMs);
  check.positive("electionTimeoutMs", options.electionTimeoutMs, { mayBeInfinite: true });
  check.delayMs("openTimeoutMs", options.openTimeoutMs);
  check.functions(options, ["onEvent", "onError"]);
  const { pollMs = 100, openTimeoutMs = 2_000, onError = createWarner() } = options;
  return { ...addPorts(options, ["clock", "timers", "observer"]), pollMs, openTimeoutMs, onError };
}

/** @param task  What the fence tried to do. */
export function slowFenceError({ name }: { readonly name: string }, task: string, limitMs: number): FaultlineError {
  const fence = name === "" ? "The fence" : `The fence "${name}"`;
  const message = `${fence} could not ${task} within ${limitMs} ms. Writes stay refused; check the disk of this node.`;
  return new FaultlineError("FENCE_TIMEOUT", message, { name, limitMs });
}
