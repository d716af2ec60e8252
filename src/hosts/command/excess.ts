// The bounds on a guest that never waits. native/command/limits.c has those that only the kernel can see.

/** The most that a guest may print within one second of its clock. Each line is a record, which the run keeps in memory. */
const LINES_MAX = 200_000;
const MEGABYTES_MAX = 64;
const WINDOW_US = 1_000_000;

/** Counts what all processes of a guest print. */
export class OutputMeter {
  #windowStartUs = -Infinity;
  #lines = 0;
  #bytes = 0;

  /** @returns the rest of a sentence that begins with the guest's name, once it has printed too much. */
  add(bytes: string, nowUs: number): string | undefined {
    if (nowUs - this.#windowStartUs >= WINDOW_US) {
      this.#windowStartUs = nowUs;
      this.#lines = this.#bytes = 0;
    }
    this.#bytes += bytes.length;
    for (let at = bytes.indexOf("\n"); at >= 0; at = bytes.indexOf("\n", at + 1)) this.#lines++;
    if (this.#lines <= LINES_MAX && this.#bytes <= MEGABYTES_MAX * 1_024 * 1_024) return undefined;
    const amount = this.#lines > LINES_MAX ? `${LINES_MAX} lines` : `${MEGABYTES_MAX} MB`;
    return `printed more than ${amount} within one simulated second. If that is not an endless loop, lower its log level, or send the output to a file.`;
  }
}

/** The rest of such a sentence for the reply `endless`, whose field `a` names the limit. */
export function describeExcess(limit: number, cpuLimitMs: number): string {
  return (
    [
      `used ${cpuLimitMs} ms of CPU time without a wait. A busy wait that makes no system call never ends here. If it only computes, raise limits.cpuPerEvent in the scenario.`,
      "used more than the 4 GB of memory that its machine has. If that is no leak, give it a smaller heap or cache.",
      "wrote more than 2 GB to its files without a wait. If that is not an endless loop, give it smaller files.",
    ][limit] ?? "reached a limit."
  );
}
