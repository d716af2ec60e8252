// A runner's message about a timeout does not say that the time was real, nor how far the simulation had come.
import { listOpenSimulations } from "../../lab/run/simulations.ts";
import { formatSeconds } from "../../text/units.ts";

/** A test may call `simulate` several times. */
const watched = new WeakSet<AbortSignal>();

/**
 * vitest aborts the signal of a test with the very error that it then reports.
 *
 * @param remedy  A sentence that says how to raise the limit.
 * @param addNotes  Receives that error, and the lines to put below its message.
 */
export function explainTimeout(
  signal: AbortSignal,
  remedy: string,
  addNotes: (error: unknown, notes: string[]) => void,
): void {
  if (watched.has(signal)) return;
  watched.add(signal);
  signal.addEventListener("abort", () => {
    if (!/timed out/i.test(String(signal.reason))) return;
    addNotes(signal.reason, [describeProgress(), `The limit is real time. ${remedy}`]);
  });
}

function describeProgress(): string {
  const [own, ...further] = listOpenSimulations();
  if (own === undefined) return "No simulation was under way at that moment.";
  const reached = `The simulation of seed ${own.seed} had reached ${formatSeconds(own.now)} of simulated time`;
  const last = further.at(-1);
  return last === undefined ? `${reached}.` : `${reached}, and its ${last.purpose} ${formatSeconds(last.now)}.`;
}
