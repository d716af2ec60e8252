// Ends the process after SIGINT or SIGTERM also while its main thread cannot take the signal, because one event of a run goes on and on.
//
// Node.js runs the listeners of signals only between the tasks of the main thread, and offers none to other threads. So a second thread
// uses the internal binding behind those listeners. Where a version of Node.js lacks that, a signal waits for the limit of the event.
import { closeSync, existsSync, readFileSync, writeSync } from "node:fs";
import { Worker } from "node:worker_threads";
import { captureFrames, toPath } from "../sim/node/loader/caller-file.ts";
import { LOADING } from "../sim/node/loader/progress.ts";

/** Time for the main thread to take the signal, and then for it to obey the inspector, which a blocking system call prevents; real ms. */
const TAKE_MS = 1_400;
const OBEY_MS = 450;
const END = Symbol.for("faultline.endAtSignal");
const OWN_FOLDER = toPath(new URL("..", import.meta.url).href);
const MESSAGE = "Interrupted while a program was computing, so this run has no result.\n";

/** The inspector interrupts any JavaScript, and needs no port within one process. */
const WATCHER = `
  const { workerData: { taken, codes } } = require("node:worker_threads");
  const { Signal } = require("internal/test/binding").internalBinding("signal_wrap");
  const end = (code) => {
    if (Atomics.load(taken, 0) !== 0) return;
    setTimeout(() => process.kill(process.pid, "SIGKILL"), ${OBEY_MS});
    try {
      const session = new (require("node:inspector").Session)();
      session.connectToMainThread();
      session.post("Runtime.evaluate", { expression: 'globalThis[Symbol.for("${END.description ?? ""}")](' + code + ")" });
    } catch {}
  };
  globalThis.handles = Object.entries(codes).map(([name, code]) => {
    const handle = new Signal();
    handle.onsignal = () => setTimeout(end, ${TAKE_MS}, code);
    handle.start(require("node:os").constants.signals[name]);
    return handle;
  });
`;

export interface SignalWatch {
  /** The main thread has taken the signal, and ends the command in order. */
  noteTaken(): void;
  release(): void;
}

/** Node.js takes about 1.3 GB of address space, and each thread reserves hundreds of megabytes more. */
const ADDRESS_SPACE_MIN = 4 * 1_024 * 1_024 * 1_024;

/** False under a low `ulimit -v`, where V8 would end the process for a second thread. */
function hasAddressSpace(): boolean {
  const limits = existsSync("/proc/self/limits") ? readFileSync("/proc/self/limits", "utf8") : "";
  return Number(/^Max address space +(\d+)/m.exec(limits)?.[1] ?? Infinity) >= ADDRESS_SPACE_MIN;
}

/** The inspector runs this on top of the interrupted code. */
function describePlace(): string {
  if (LOADING.lastFile === undefined) return "";
  const frame = captureFrames(describePlace, Infinity).find((caller) => {
    const file = caller.getFileName() ?? "";
    return file !== "" && !file.startsWith("node:") && !toPath(file).startsWith(OWN_FOLDER);
  });
  const place = frame && `It was at ${toPath(frame.getFileName() ?? "")}:${frame.getLineNumber() ?? 1}. `;
  return `${place ?? ""}The last file that began to load was ${LOADING.lastFile}.\n`;
}

/** @param codes  The exit code for each signal. */
export function watchSignals(codes: Readonly<Record<string, number>>): SignalWatch {
  // A run replaces these for its programs.
  const write = writeSync;
  const close = closeSync;
  const exit = (process as unknown as { reallyExit: (code: number) => void }).reallyExit.bind(process);
  const end = (code: number): void => {
    try {
      write(2, MESSAGE);
      write(2, describePlace());
      // Node.js would print that it waits for a debugger.
      close(2);
    } finally {
      exit(code);
    }
  };
  Object.defineProperty(globalThis, END, { value: end, configurable: true });
  const taken = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const execArgv = ["--expose-internals", "--no-warnings"];
  let worker: Worker | undefined;
  try {
    if (hasAddressSpace())
      worker = new Worker(WATCHER, { eval: true, execArgv, env: {}, workerData: { taken, codes } });
    worker?.on("error", () => undefined).unref();
  } catch {
    // The permission model forbids threads, or this version rejects the flag.
  }
  return { noteTaken: () => void Atomics.store(taken, 0, 1), release: () => void worker?.terminate() };
}
