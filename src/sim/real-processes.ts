// For programs that drive real processes. The kernel waits for those, and virtual time stands still meanwhile.
import { KernelError } from "./kernel/kernel-error.ts";
import { sandbox } from "./node/patches/sandbox.ts";

export { outsideNodes } from "./node/patches/sandbox.ts";

/** Counts CPU time of a real process as that of the current event, which otherwise looks starved. */
export function chargeCpu(ms: number): void {
  sandbox.childCpuMs += ms;
}

/** Ends the run as not decided after the current event, because a real process does not stop computing. */
export function abortRun(message: string, facts: KernelError["facts"]): void {
  sandbox.failure ??= new KernelError("CHILD_WITHOUT_END", message, facts);
}
