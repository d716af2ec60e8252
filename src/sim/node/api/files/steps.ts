import type { Disk, DiskCall, DiskNow } from "../../../../system/ports/disk.ts";

/** One disk call of a file operation. */
export type Step = { [Call in DiskCall]: readonly [Call, ...Parameters<Disk[Call]>] }[DiskCall];

/**
 * A file operation as a generator of disk calls. The synchronous API runs the steps at once; callbacks and promises
 * wait for the disk.
 */
export type Steps<T> = Generator<Step, T, unknown>;

type Call = (...of: readonly unknown[]) => unknown;

export function doNow<T>(disk: DiskNow, steps: Steps<T>): T {
  let next = steps.next();
  while (next.done !== true) next = takeStep(disk as unknown as Record<string, Call>, steps, next.value);
  return next.value;
}

function takeStep<T>(disk: Record<string, Call>, steps: Steps<T>, [call, ...of]: Step): IteratorResult<Step, T> {
  let given: unknown;
  try {
    given = disk[call]?.(...of);
  } catch (error) {
    return steps.throw(error);
  }
  return steps.next(given);
}

/** @param turn  Waits for one event, for operations without disk calls. */
export async function doLater<T>(disk: Disk, steps: Steps<T>, turn: () => Promise<void>): Promise<T> {
  const calls = disk as unknown as Record<string, Call>;
  let next = steps.next();
  if (next.done === true) await turn();
  while (next.done !== true) {
    const [call, ...of] = next.value;
    let given: unknown;
    try {
      given = await calls[call]?.(...of);
    } catch (error) {
      next = steps.throw(error);
      continue;
    }
    next = steps.next(given);
  }
  return next.value;
}
