import { sandbox } from "./sandbox.ts";

/** Captured before the patches are installed. */
export const realTimeMs = performance.now.bind(performance);
// A runtime that lacks it must still load this file, to be refused by name.
const threadUsage = Reflect.get(process, "threadCpuUsage");

/** CPU time of this thread so far, ms. That of the process includes compiler, garbage collector and workers, so a starved thread would look busy. */
export function threadTimeMs(): number {
  const { user, system } = threadUsage.call(process);
  return (user + system) / 1_000 + sandbox.childCpuMs;
}
