import { url } from "node:inspector";
import { isMainThread } from "node:worker_threads";

/** Captured before the patches are installed. */
const findInspectorUrl = url;
/** A worker thread is debugged through the port of the main thread, which it knows only from the flags. */
const isInspectedThread =
  !isMainThread && /(?:^| )--inspect\b/.test([process.env["NODE_OPTIONS"], ...process.execArgv].join(" "));

/**
 * True while the inspector's port is open: after `--inspect`, `inspector.open()` or SIGUSR1. A debugger may then stop the code for any
 * time, so no limit of real time applies.
 */
export function mayBeDebugged(): boolean {
  return isInspectedThread || findInspectorUrl() !== undefined;
}
