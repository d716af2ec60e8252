// An error of programming is a bug whatever caused it to show, and whoever catches it.

/** Not a `SyntaxError`, which `JSON.parse` throws for bad data. */
const NAMES = /\b(?:TypeError|ReferenceError|RangeError)(?: \[\w+\])?: /;
/** `fetch` reports the errors of the network with that name too. */
const OF_NETWORK = /TypeError: (?:fetch failed|terminated)\b/;

/** @param frames  From the innermost. */
export function isProgrammingError(message: string, frames: readonly string[]): boolean {
  const thrower = frames.find((frame) => /:\d+:\d+\)?(?: \{)?$/.test(frame) && !/\bnode:/.test(frame));
  if (thrower === undefined || /node_modules[\\/]|^(?:at )?async /.test(thrower)) return false;
  return NAMES.test(message) && !OF_NETWORK.test(message);
}
