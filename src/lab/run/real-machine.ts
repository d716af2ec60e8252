import { cpus, release, type } from "node:os";
import type { RealMachine } from "../../results/result.ts";

let known: RealMachine | undefined;

/** The facts of this machine that installed software can notice during a run. */
export function describeRealMachine(): RealMachine {
  return (known ??= { kernel: `${type()} ${release()}`, processor: cpus()[0]?.model.trim() ?? process.arch });
}
