import type { ProcessShims } from "../../api/shims.ts";
import type { OwnProcess, OwnProcessOptions } from "../own-process.ts";
import type { Runtime } from "../runtime.ts";
import type { Subprocess } from "./subprocess.ts";

/** Settings of a new runtime. */
export interface Launch extends Omit<OwnProcessOptions, "process"> {
  /** `node:cluster` of a cluster worker. */
  readonly cluster?: object;
}

/** A runtime, as the starter of subprocesses. */
export interface Parent {
  readonly shims: ProcessShims;
  readonly own: OwnProcess;
  readonly file: string;
  readonly args: readonly string[];
  /** Creates the {@link Runtime} of a subprocess. Call it in an event of that subprocess. */
  launch(child: Subprocess, launch: Launch): Runtime;
}

/** Copies variables as `process.env` holds them: as strings, and without undefined ones. */
export function copyVariables(given: object): Record<string, string> {
  const entries = Object.entries(given).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries.map(([name, value]) => [name, String(value)]));
}
