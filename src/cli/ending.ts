import { onceWritten, stderr } from "../output/console/output.ts";
import { watchSignals } from "./signal-watch.ts";

/** Time in which what a command leaves behind may end by itself, real ms. */
const LEFT_MS = 500;

/** `timeout` and `npm` pass a signal on to a process that also gets it with its group. So quick repetitions count as one, real ms. */
const ECHO_MS = 500;

const SIGNAL_CODES = { SIGINT: 130, SIGTERM: 143 };

let isMeant = false;
/** False where a command runs within another program, such as a test. */
let ownsProcess = false;

/**
 * Sets a failing exit code until the command has finished. A program that ends the process early must not make a
 * failure look like a success.
 */
export function refuseEarlyEnds(): void {
  ownsProcess = true;
  process.exitCode = 70;
  process.on("exit", () => {
    if (isMeant) return;
    stderr.write(
      "The process ended before the command finished. A scenario or program called process.exit, or awaits a promise that never settles.\n",
    );
    process.exitCode = 70;
  });
}

/** False if the command runs within another program, such as a test. */
export function isOwnProcess(): boolean {
  return ownsProcess;
}

/** Ends the process at once. */
export function endNow(code: number): never {
  isMeant = true;
  process.exit(code);
}

/** Ends the process although something that a scenario began keeps it alive: a timer, a server. Everything written arrives first. */
export function endSoon(): void {
  isMeant = true;
  setTimeout(() => {
    onceWritten(() => process.exit());
  }, LEFT_MS).unref();
}

/**
 * The first signal ends what runs in order, with a partial report; a second one ends the process.
 *
 * @param options.mayBlock  False saves the thread that watches for signals, whose start is a tenth of a short command.
 */
export function onSignals({ mayBlock = true } = {}): { readonly signal: AbortSignal; release(): void } {
  const controller = new AbortController();
  const watch = ownsProcess && mayBlock ? watchSignals(SIGNAL_CODES) : undefined;
  let firstAtMs: number | undefined;
  const handlers = Object.entries(SIGNAL_CODES).map(([name, code]) => {
    const handler = (): void => {
      watch?.noteTaken();
      firstAtMs ??= performance.now();
      if (performance.now() - firstAtMs > ECHO_MS) endNow(code);
      controller.abort(code);
    };
    process.on(name, handler);
    return () => process.removeListener(name, handler);
  });
  return {
    signal: controller.signal,
    release() {
      for (const remove of handlers) remove();
      watch?.release();
    },
  };
}
