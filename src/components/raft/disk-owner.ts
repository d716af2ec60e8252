import { FailStopError } from "../../ports/errors.ts";

/**
 * Rejects the data of another node before anything on the disk changes. Two nodes may have received one volume, or a
 * volume was moved.
 *
 * @param owner  Writer of the data; `""` if unknown.
 * @param file   Named in the error.
 * @throws {FailStopError}
 */
export function requireOwner(owner: string, id: string, file: string): void {
  if (owner === "" || owner === id) return;
  throw new FailStopError(
    `"${file}" was written by node ${owner}, and this is ${id}. Each node needs a disk of its own; this one was not touched.`,
    { node: id, owner, file },
  );
}
