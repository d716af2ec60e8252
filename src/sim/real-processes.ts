// For programs that drive real processes. The kernel waits for those, and no virtual time passes meanwhile.
import { FailStopError } from "../ports/errors.ts";
import { KernelError } from "./kernel/kernel-error.ts";
import { describeMachineError } from "./node/machine-errors.ts";
import { outsideNodes, sandbox } from "./node/patches/sandbox.ts";

/** Adds the CPU time of a real process to that of the current event, so that the wait is not mistaken for an overloaded machine. */
export function chargeCpu(ms: number): void {
  const { node, childCpuMsByNode } = sandbox;
  sandbox.childCpuMs += ms;
  if (node !== undefined) childCpuMsByNode.set(node, (childCpuMsByNode.get(node) ?? 0) + ms);
}

/** The CPU time of the real processes of each node so far, over all runs of this process, in ms. */
export function readCpuByNode(): ReadonlyMap<string, number> {
  return new Map(sandbox.childCpuMsByNode);
}

/**
 * Lets a real process compute during the current event. Its driver stops it at `limits.cpuPerEvent`. If the simulator's
 * own timeout fires first, the run is repeated with more time.
 */
export function takeChildTurns<T>(work: () => T): T {
  const before = sandbox.isInChildTurns;
  sandbox.isInChildTurns = true;
  try {
    return work();
  } finally {
    sandbox.isInChildTurns = before;
  }
}

/** The error in the record of a process that a failure of the real machine has ended. */
export const MACHINE_HAS_FAILED = "The real machine has failed.";

/** Runs work on the real machine. Its errors, such as a full disk, are no errors of the node: they end the run without a verdict. */
export function onRealMachine<T>(work: () => T): T {
  if (sandbox.node === undefined) return work();
  try {
    return outsideNodes(work);
  } catch (error) {
    const message = outsideNodes(() => describeMachineError(error));
    sandbox.failure ??= new KernelError("MACHINE_FAILED", message, {});
    // Ends the process without the record of an uncaught error.
    throw new FailStopError(MACHINE_HAS_FAILED, {}, { cause: error });
  }
}

/** Ends the run without a result after the current event, because the machine or the scenario cannot start a real process. */
export function failSetUp(error: Error): void {
  sandbox.failure ??= error;
}

/** Ends the run as inconclusive after the current event, because a real process does not stop computing, or cannot be simulated. */
export function abortRun(
  message: string,
  facts: KernelError["facts"],
  code: "CHILD_WITHOUT_END" | "CHILD_UNSUPPORTED" = "CHILD_WITHOUT_END",
): void {
  sandbox.failure ??= new KernelError(code, message, facts);
}
