// The start of a watch. Its election campaigns already, so a node whose fence cannot start must not keep a leadership.
import { DiskError, FaultlineError } from "../../ports/errors.ts";
import type { Election } from "../../ports/leader-election.ts";
import { Listeners } from "../../ports/listeners.ts";
import { OptionChecks } from "../../ports/option-checks.ts";
import { FenceWatch, type WatchParts } from "./fence-watch.ts";
import { slowFenceError, toWatchSettings, type WatchOptions, type WatchSettings } from "./watch-options.ts";
import type { WriteFence } from "../write-fence/write-fence.ts";

/** A disk that answers nothing for so long will not serve this process. */
const START_MS_MAX = 60_000;

/** Elections whose last watch failed to start, each with the function that lets it lead again. */
const unfenced = new WeakMap<Election, (() => void) | undefined>();

export async function startWatch(parts: WatchParts, options: WatchOptions): Promise<FenceWatch> {
  const { election } = parts;
  const check = new OptionChecks("watch()");
  check.required(parts, ["fence"]);
  check.methods("fence", parts.fence, ["open", "pass"]);
  const settings = toWatchSettings(options);
  unfenced.get(election)?.();
  try {
    await prepareInTime(parts, settings);
  } catch (error) {
    unfenced.set(
      election,
      election.onChange?.(() => election.isLeaderElected() && election.demoteFromLeader()),
    );
    election.demoteFromLeader();
    throw error;
  }
  return new FenceWatch(parts, settings);
}

/** The time grows by polls, so a pause of the process adds none. */
function prepareInTime({ election, fence }: WatchParts, settings: WatchSettings): Promise<void> {
  const { timers, pollMs, openTimeoutMs } = settings;
  const limitMs = Math.max(START_MS_MAX, openTimeoutMs);
  return new Promise((resolve, reject) => {
    let waitedMs = 0;
    const poll = timers.create("fence start", () => {
      waitedMs += pollMs;
      if (waitedMs > openTimeoutMs) election.demoteFromLeader();
      if (waitedMs > limitMs) reject(slowFenceError(fence, "read and write its directory", limitMs));
      else poll.arm(pollMs);
    });
    poll.arm(pollMs);
    prepare(fence, settings)
      .finally(() => poll.cancel())
      .then(resolve, reject);
  });
}

async function prepare(fence: WriteFence, { observer, onError }: WatchSettings): Promise<void> {
  await fence.open();
  try {
    await fence.probe();
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    // A full or failing disk may recover soon, and each leadership until then reports it.
    if (error.code !== "DISK_READ_ONLY" && error.code !== "DISK_PATH") return;
    // The node still serves as a follower, and leads once its directory can be written.
    const message = `The fence cannot write its markers, so it stays closed (${error.message}) Give the WriteFence a directory that this user can write to.`;
    const facts = { name: fence.name, path: error.facts["path"] };
    new Listeners(observer, onError).fail(new FaultlineError("FENCE_DIRECTORY", message, facts, { cause: error }));
  }
}
